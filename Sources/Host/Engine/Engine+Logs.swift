import Shell
import SimBase
import Workloads

/// The filter options of a `docker logs` request.
public struct ContainerLogFilter: Sendable, Hashable {
  /// Whether to include stdout.
  public var output = true
  /// Whether to include stderr.
  public var error = true
  /// The number of lines to return from the end of the log; nil for all.
  public var tail: Int?
  /// The earliest timestamp to include.
  public var since: Instant?
  /// The latest timestamp to include.
  public var until: Instant?

  /// Selects all lines.
  public init() {}

  /// Returns whether a line passes the stream and time filters. `tail` is not applied.
  public func includes(_ line: LogLine) -> Bool {
    (line.stream == .output ? output : error) && since.map { line.instant >= $0 } ?? true
      && until.map { line.instant <= $0 } ?? true
  }
}

extension Engine {
  /// The names of the available log drivers.
  public static let logDrivers = [
    "awslogs", "fluentd", "gcplogs", "gelf", "journald", "json-file", "local", "splunk", "syslog",
  ]

  /// Returns the log lines that match the filter, oldest first. Also returns the line number from which to continue
  /// when following the log.
  public func readLog(of key: ContainerReference, selection: ContainerLogFilter = ContainerLogFilter())
    throws(EngineError) -> (
      lines: [LogLine], next: Int
    )
  {
    let range = try logLineNumberRange(of: key, selection: selection)
    let log = try container(key).log
    return (log.retainedLines(in: range).filter { selection.includes($0) }, log.endNumber)
  }

  /// Returns a range of line numbers that contains every log line that matches the filter. The range is found without
  /// scanning the log.
  ///
  /// Source: moby/moby `daemon/logger/loggerutils/logfile.go`: `tail` is applied before the other filters.
  public func logLineNumberRange(of key: ContainerReference, selection: ContainerLogFilter) throws(EngineError)
    -> Range<Int>
  {
    let container = try container(key)
    if container.host.value.logDriver == "none" { throw .logsNotReadable }
    let log = container.log
    var start = selection.tail.map { max(log.firstNumber, log.endNumber - max(0, $0)) } ?? log.firstNumber
    if let since = selection.since { start = max(start, log.firstLineNumber(notBefore: since)) }
    let end = selection.until.map { log.firstLineNumber(notBefore: $0 + .nanoseconds(1)) } ?? log.endNumber
    return start..<max(start, end)
  }

  /// Returns the extra attributes of a container's log lines: the labels and variables named by its log options.
  ///
  /// **Differs from Docker:** `labels-regex` and `env-regex` are ignored.
  /// Source: moby/moby `daemon/logger/loginfo.go` (`ExtraAttributes`).
  public func logAttributes(of id: ContainerID) -> SortedMap<String, String> {
    guard let container = container(id) else { return [:] }
    let options = container.host.value.logOptions
    if options.isEmpty { return [:] }
    func commaSeparatedValues(ofLogOption option: String) -> [String] {
      (options[option] ?? "").split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }
    var attributes = SortedMap<String, String>()
    for name in commaSeparatedValues(ofLogOption: "labels") {
      if let value = container.config.value.labels[name] { attributes[name] = value }
    }
    for name in commaSeparatedValues(ofLogOption: "env") {
      if let entry = container.config.value.env.last(where: { $0.hasPrefix(name + "=") }) {
        attributes[name] = String(entry.dropFirst(name.count + 1))
      }
    }
    if let tag = options["tag"], !tag.isEmpty { attributes["tag"] = tag }
    return attributes
  }

  /// Returns a container's log lines starting at line `number`; none if the container no longer exists.
  public func logLines(of id: ContainerID, fromLineNumber number: Int) -> [LogLine] {
    container(id)?.log.retainedLines(fromLineNumber: number) ?? []
  }

  /// Returns a container's retained log lines whose numbers are in `range`.
  public func logLines(of id: ContainerID, in range: Range<Int>) -> [LogLine] {
    container(id)?.log.retainedLines(in: range) ?? []
  }

  /// Returns the line number that a container's next log line will get. A log follower that has read everything so far
  /// resumes from this number.
  public func nextLogLineNumber(of id: ContainerID) -> Int { container(id)?.log.endNumber ?? 0 }

  /// Registers a log follower, so that `.logged` is posted for the container's new lines.
  public mutating func addLogFollower(of id: ContainerID) {
    guard let number = disk.numbers[id] else { return }
    memory.watches[number, default: AttachedClientCounts()].logs += 1
    rescheduleHealthCheck(of: number)
  }
  /// Unregisters a log follower.
  public mutating func removeLogFollower(of id: ContainerID) {
    if let number = disk.numbers[id] { memory.watches.update(number) { $0.logs = max(0, $0.logs - 1) } }
  }

  /// Attaches a client to a container, so that `.output` is posted for everything that it writes.
  public mutating func attachClient(
    to key: ContainerReference, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) -> ContainerID {
    let number = try findContainerNumber(key)
    let container = disk.containers[existing: number]
    if container.state.status == .paused { throw .execInPaused(container.id.description) }
    if container.state.status == .restarting { throw .isRestarting(container.id) }
    memory.watches[number, default: AttachedClientCounts()].outputs += 1
    rescheduleHealthCheck(of: number)
    recordEvent(EngineEvent("attach", container: container, attributes: [], at: now), into: &out)
    return container.id
  }

  /// Detaches a client from a container.
  public mutating func detachClient(
    from id: ContainerID, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let number = disk.numbers[id] else { return }
    memory.watches.update(number) { $0.outputs = max(0, $0.outputs - 1) }
    // Input buffered before the start is discarded when the last client detaches.
    if memory.watches[number]?.outputs ?? 0 == 0 { memory.earlyInput[number] = nil }
    recordEvent(
      EngineEvent("detach", container: disk.containers[existing: number], attributes: [], at: now), into: &out)
  }

  /// Sends a container's output to attached clients and appends it to the log, line by line.
  mutating func writeContainerOutput(
    _ bytes: [UInt8], to stream: OutputStream, of containerNumber: ContainerNumber, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    let id = disk.containers[existing: containerNumber].id
    let watch = memory.watches[containerNumber]
    if watch?.outputs ?? 0 > 0 { out.post(.output(id, stream, bytes)) }
    var rest: [UInt8] = []
    memory.running.update(containerNumber) { run in
      if stream == .output { swap(&rest, &run.unfinishedOutput) } else { swap(&rest, &run.unfinishedError) }
    }
    if rest.isEmpty { rest = bytes } else { rest += bytes }
    var lines: [LogLine] = []
    let end = Engine.consumeCompleteLines(rest, stream: stream, at: now, into: &lines)
    rest = end == 0 ? rest : Array(rest[end...])
    memory.running.update(containerNumber) { run in
      if stream == .output { run.unfinishedOutput = rest } else { run.unfinishedError = rest }
    }
    appendLogLines(lines, to: containerNumber, into: &out)
  }

  /// Splits output into log lines. A line longer than Docker's buffer is split into fragments. Returns the number of
  /// bytes consumed; the remaining bytes are an incomplete line.
  ///
  /// Source: moby/moby `daemon/logger/copier.go` (`defaultBufSize`).
  private static func consumeCompleteLines(
    _ bytes: [UInt8], stream: OutputStream, at now: Instant, into lines: inout [LogLine]
  ) -> Int {
    var start = 0
    func appendLine(upTo end: Int, endsWithNewline isWhole: Bool) {
      lines.append(LogLine(String(decoding: bytes[start..<end], as: UTF8.self), stream, at: now, isWhole: isWhole))
      start = end
    }
    while start < bytes.count {
      let limit = min(start + 16_384, bytes.count)
      if let end = bytes.firstLineFeed(in: start..<limit) {
        appendLine(upTo: end, endsWithNewline: true)
        start += 1
      } else if limit - start == 16_384 {
        // Do not split a UTF-8 sequence.
        var end = limit
        while end > limit - 4, end < bytes.count, bytes[end] & 0xC0 == 0x80 { end -= 1 }
        appendLine(upTo: end, endsWithNewline: false)
      } else {
        break
      }
    }
    return start
  }

  /// Appends an exited process's last, unterminated line of output to the container's log.
  mutating func flushOutput(
    of containerNumber: ContainerNumber, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let run = memory.running[containerNumber] else { return }
    var lines: [LogLine] = []
    for (rest, stream) in [(run.unfinishedOutput, OutputStream.output), (run.unfinishedError, .error)]
    where !rest.isEmpty {
      lines.append(LogLine(String(decoding: rest, as: UTF8.self), stream, at: run.endedAt ?? now, isWhole: false))
    }
    appendLogLines(lines, to: containerNumber, into: &out)
  }

  private mutating func appendLogLines(
    _ lines: [LogLine], to containerNumber: ContainerNumber, into out: inout Outbox<EngineClientNotification>
  ) {
    let host = disk.containers[existing: containerNumber].host.value
    if lines.isEmpty || host.logDriver == "none" { return }
    let rotation = LogRotation(host)
    let before = disk.containers[existing: containerNumber].log.size
    disk.containers.update(containerNumber) { container in
      for line in lines {
        if let rotation { container.log.append(line, rotation: rotation) } else { container.log.append(line) }
      }
    }
    // Check the total size of all logs only when this one crosses a mebibyte boundary.
    if disk.containers[existing: containerNumber].log.size >> 20 != before >> 20 { trimLogsToSpaceLimit() }
    if memory.watches[containerNumber]?.logs ?? 0 > 0 {
      out.post(.logged(disk.containers[existing: containerNumber].id))
    }
  }

  /// Trims the largest logs until all logs together fit in `config.logSpace`.
  private mutating func trimLogsToSpaceLimit() {
    var sizes = disk.containers.map { (size: $0.value.log.size, number: $0.key) }
    var excess = sizes.reduce(-config.logSpace) { $0 + $1.size }
    sizes.sort { ($0.size, $0.number) > ($1.size, $1.number) }
    for (index, (size, number)) in sizes.enumerated() where excess > 0 {
      let next = index + 1 < sizes.count ? sizes[index + 1].size : 0
      // Trim only to the size of the next largest log, so that large logs share the loss.
      let goal = max(next, size - excess)
      disk.containers[existing: number].log.dropOldestChunks(toFitBytes: goal)
      excess -= size - disk.containers[existing: number].log.size
    }
  }
}
