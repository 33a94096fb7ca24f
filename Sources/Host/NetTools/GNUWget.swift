import SimBase
import SimSockets

/// Simulates GNU `wget`, as in Debian images. Unlike busybox's, it logs in detail, retries broken connections, reuses
/// connections and continues with the next URL after an error.
///
/// The exit code is 8 for an HTTP error response and 4 for a network failure; the lower code wins.
///
/// **Differs from Docker:** dates count from 1 January 2026.
///
/// Source: GNU Wget 1.21 `src/http.c`, `src/exits.c`.
struct GNUWget: NetProgram {
  private let options: WgetOptions
  private var urls: ArraySlice<String>
  private var url = WebURL("")
  private var fileName = ""
  private var tries = 0
  private var redirections = 0
  private var code: Int32 = 0

  private var address: IPv4Address?
  private var connection = 0
  /// The host and port of the idle keep-alive connection; nil if there is none.
  private var idleEndpoint: String?
  private var isUp = false
  private var isReused = false
  private var reader = WebMessageReader(isAnswer: true)
  private var head: WebMessage?
  private var content: [UInt8] = []
  private var count = 0
  private var bodyStart = Instant.zero

  private var start = Instant.zero
  private var files = 0
  private var total = 0
  private var totalTime = Duration.zero
  /// The time at which the current connect or read times out.
  private var deadline: Instant?
  private var wake: Instant?

  init(_ words: ArraySlice<String>) throws(ToolUsageError) {
    options = try WgetOptions(words, flavor: .debian)
    urls = options.urls[...]
  }

  var nextDeadline: Instant? { earliest(deadline, wake) }

  mutating func step(
    _ event: NetEvent, in place: ProgramEnvironment, at now: Instant, into out: inout Outbox<NetAction>
  ) {
    switch event {
    case .started:
      start = now
      if options.isSpider { logProgress("Spider mode enabled. Check if remote file exists.\n", &out) }
      startNextURL(place, now, &out)
    case .due:
      if let wake, wake <= now {
        self.wake = nil
        requestCurrentURL(now, &out)
      } else if let deadline, deadline <= now {
        self.deadline = nil
        out.post(.close(.own(connection)))
        if !isUp { logProgress("failed: Connection timed out.\n", &out) }
        retryOrGiveUp(isUp ? "Read error (Connection timed out) in headers." : nil, place, now, &out)
      }
    case .resolved(_, let answer): handleDNSAnswer(answer, place, now, &out)
    case .connected(.own(connection)):
      isUp = true
      logProgress("connected.\n", &out)
      sendRequest(now, &out)
    case .failed(.own(connection), let failure):
      deadline = nil
      logProgress("failed: \(ToolErrorMessages.connectFailureMessage(failure, .debian)).\n", &out)
      if failure == .timedOut { return retryOrGiveUp(nil, place, now, &out) }
      finishURL(4, place, now, &out)
    case .received(.own(connection), let bytes): handleResponseBytes(bytes, place, now, &out)
    case .finished(.own(connection)): handleConnectionClosed("No data received.", place, now, &out)
    case .reset(.own(connection)):
      handleConnectionClosed("Read error (Connection reset by peer) in headers.", place, now, &out)
    case .signal(let signal): out.exitFromSignal(of: signal)
    case .input, .inputEnded, .accepted, .connected, .failed, .received, .finished, .reset, .echoed, .answered: break
    }
  }

  private func logProgress(_ text: String, _ out: inout Outbox<NetAction>) {
    if !options.isQuiet, !options.isBrief { out.post(.write(.error, Array(text.utf8))) }
  }

  private func formatTimestamp(_ now: Instant) -> String { String(Epoch.fixed.date(now).dateAndTime(" ").prefix(19)) }

  // MARK: Connecting

  private mutating func startNextURL(_ place: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>) {
    guard let text = urls.popFirst() else {
      if options.urls.count > 1, files > 0 {
        let speed = GNUWgetProgressMeter.formatSpeed(total, in: totalTime)
        logProgress(
          "FINISHED --\(formatTimestamp(now))--\nTotal wall clock time: \(GNUWgetProgressMeter.formatSeconds(now - start))s\n",
          &out)
        logProgress(
          "Downloaded: \(files) files, \(total) in \(GNUWgetProgressMeter.formatSeconds(totalTime))s (\(speed))\n", &out
        )
      }
      return out.post(.exit(code))
    }
    url = WebURL(text.includes("://") ? text : "http://" + text)
    tries = 0
    redirections = 0
    let last = url.target.split(separator: "/", omittingEmptySubsequences: false).last.map(String.init) ?? ""
    let name = (options.folder.map { $0 + "/" } ?? "") + (last.isEmpty ? "index.html" : last)
    fileName = options.output ?? name
    var number = 0
    while options.output == nil, place.read(fileName) != nil {
      number += 1
      fileName = "\(name).\(number)"
    }
    requestCurrentURL(now, &out)
  }

  private mutating func requestCurrentURL(_ now: Instant, _ out: inout Outbox<NetAction>) {
    tries += 1
    logProgress(
      "--\(formatTimestamp(now))--  \(tries > 1 ? "(try:\(String(tries).leftPadded(to: 2)))  " : "")\(url.text)\n", &out
    )
    head = nil
    content = []
    count = 0
    let end = "\(url.host):\(url.port ?? 80)"
    isReused = idleEndpoint == end
    if isReused {
      logProgress("Reusing existing connection to \(end).\n", &out)
      return sendRequest(now, &out)
    }
    if idleEndpoint != nil { out.post(.close(.own(connection))) }
    idleEndpoint = nil
    if let address = IPv4Address(typed: url.host) { return openConnection(address, now, &out) }
    logProgress("Resolving \(url.host) (\(url.host))... ", &out)
    out.post(.resolve(DNSLookup(url.host)))
  }

  private mutating func handleDNSAnswer(
    _ answer: DNSLookupResult, _ place: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>
  ) {
    guard case .addresses(let all) = answer, let first = all.first else {
      logProgress(
        "failed: \(ToolErrorMessages.lookupFailureMessage(answer)).\nwget: unable to resolve host address ‘\(url.host)’\n",
        &out)
      return finishURL(4, place, now, &out)
    }
    logProgress(all.map(\.description).joined(separator: ", ") + "\n", &out)
    openConnection(first, now, &out)
  }

  private mutating func openConnection(_ address: IPv4Address, _ now: Instant, _ out: inout Outbox<NetAction>) {
    let port = url.port ?? 80
    let isNamed = IPv4Address(typed: url.host) == nil
    logProgress("Connecting to \(isNamed ? "\(url.host) (\(url.host))|\(address)|" : url.host):\(port)... ", &out)
    connection += 1
    isUp = false
    self.address = address
    deadline = options.isTimed ? now + options.timeout : nil
    out.post(.dial(.own(connection), to: SocketAddress(address, port)))
  }

  private mutating func sendRequest(_ now: Instant, _ out: inout Outbox<NetAction>) {
    logProgress("HTTP request sent, awaiting response... ", &out)
    reader = WebMessageReader(isAnswer: true, answersHead: options.isSpider)
    idleEndpoint = nil
    deadline = now + options.timeout
    out.post(.send(.own(connection), options.requestBytes(url)))
  }

  // MARK: The response

  private mutating func handleResponseBytes(
    _ bytes: [UInt8], _ place: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>
  ) {
    deadline = now + options.timeout
    for part in reader.parseParts(bytes) {
      switch part {
      case .head(let head): if !handleResponseHead(head, place, now, &out) { return }
      case .body(let bytes):
        // The body of an error or a redirect is discarded.
        guard (head?.status ?? 0) / 100 == 2 else { continue }
        count += bytes.count
        if fileName == "-" { out.post(.write(.output, Array(bytes))) } else { content += bytes }
      case .end: return finishResponse(place, now, &out)
      case .failure: return retryOrGiveUp("Read error in headers.", place, now, &out)
      }
    }
  }

  /// Logs and stores the response headers. Returns false if the rest of the response should not be read.
  private mutating func handleResponseHead(
    _ head: WebMessage, _ place: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>
  ) -> Bool {
    let status = head.status ?? 0
    if status / 100 == 1 { return true }
    self.head = head
    let words = head.start.split(separator: " ", maxSplits: 1).last.map(String.init) ?? ""
    let lines = [head.start] + head.headers.map { "\($0.name): \($0.value)" }
    logProgress(options.showsAnswer ? "\n" + lines.map { "  \($0)\n" }.joined() : words + "\n", &out)
    bodyStart = now
    guard status / 100 == 2 else { return true }
    let type = head.header("Content-Type").map { " [\($0.prefix { $0 != ";" }.trimmed())]" } ?? ""
    let length = head.header("Content-Length").flatMap { Int($0) }
    logProgress("Length: \(length.map(GNUWgetProgressMeter.formatContentLength) ?? "unspecified")\(type)\n", &out)
    if options.isSpider {
      logProgress("Remote file exists.\n\n", &out)
      out.post(.close(.own(connection)))
      finishURL(0, place, now, &out)
      return false
    }
    logProgress("Saving to: ‘\(fileName == "-" ? "STDOUT" : fileName)’\n", &out)
    return true
  }

  private mutating func finishResponse(_ place: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>) {
    guard let head, let status = head.status else { return finishURL(4, place, now, &out) }
    deadline = nil
    if head.keepsAlive { idleEndpoint = "\(url.host):\(url.port ?? 80)" } else { out.post(.close(.own(connection))) }
    if status / 100 == 3, let location = head.header("Location") {
      logProgress("Location: \(location) [following]\n", &out)
      redirections += 1
      if redirections > 20 {
        logProgress("20 redirections exceeded.\n", &out)
        return finishURL(8, place, now, &out)
      }
      url = url.resolvingRedirect(location)
      tries = 0
      return requestCurrentURL(now, &out)
    }
    guard status / 100 == 2 else {
      let reason = head.start.split(separator: " ", maxSplits: 2).dropFirst(2).first ?? ""
      if options.isSpider { logProgress("Remote file does not exist -- broken link!!!\n\n", &out) }
      let text = "\(formatTimestamp(now)) ERROR \(status): \(reason)."
      if options.isBrief {
        out.writeError("\(url.text):\n\(text)")
      } else if !options.isSpider {
        logProgress("\(text)\n\n", &out)
      }
      return finishURL(8, place, now, &out)
    }
    let time = now - bodyStart
    let size = head.header("Content-Length").flatMap { Int($0) }
    let sizes = "[\(count)\(size.map { "/\($0)" } ?? "")]"
    logProgress("\n" + GNUWgetProgressMeter.formatDotRows(count, of: size, in: time), &out)
    let target = fileName == "-" ? "written to stdout" : "‘\(fileName)’ saved"
    logProgress(
      "\n\(formatTimestamp(now)) (\(GNUWgetProgressMeter.formatSpeed(count, in: time))) - \(target) \(sizes)\n\n", &out)
    if options.isBrief {
      out.writeError("\(formatTimestamp(now)) URL:\(url.text) \(sizes) -> \"\(fileName)\" [\(tries)]")
    }
    if fileName != "-" { out.post(.save(path: fileName, content)) }
    files += 1
    total += count
    totalTime += time
    finishURL(0, place, now, &out)
  }

  private mutating func handleConnectionClosed(
    _ reason: String, _ place: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>
  ) {
    if idleEndpoint != nil {
      idleEndpoint = nil
    } else if isReused, reader.isUntouched, let address {
      // The server closed the reused connection before the request arrived.
      isReused = false
      openConnection(address, now, &out)
    } else if reader.mayEnd {
      finishResponse(place, now, &out)
    } else if count > 0 {
      let size = head?.header("Content-Length").flatMap { Int($0) }
      let speed = GNUWgetProgressMeter.formatSpeed(count, in: now - bodyStart)
      logProgress("\n" + GNUWgetProgressMeter.formatDotRows(count, of: size, in: now - bodyStart), &out)
      retryOrGiveUp("\n\(formatTimestamp(now)) (\(speed)) - Connection closed at byte \(count).", place, now, &out)
    } else {
      retryOrGiveUp(reason, place, now, &out)
    }
  }

  /// Retries after a broken connection, waiting one second longer each time, until the tries are used up.
  private mutating func retryOrGiveUp(
    _ reason: String?, _ place: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>
  ) {
    deadline = nil
    let mayTry = options.tries == 0 || tries < options.tries
    logProgress(
      (reason.map { $0 + (count > 0 ? " " : "\n") } ?? "") + (mayTry ? "Retrying.\n\n" : "Giving up.\n\n"), &out)
    if !mayTry { return finishURL(4, place, now, &out) }
    wake = now + .seconds(Int64(min(tries, 10)))
  }

  private mutating func finishURL(
    _ code: Int32, _ place: ProgramEnvironment, _ now: Instant, _ out: inout Outbox<NetAction>
  ) {
    deadline = nil
    if code != 0 { self.code = self.code == 0 ? code : min(self.code, code) }
    startNextURL(place, now, &out)
  }
}
