import Engine
import EngineTypes
import SimBase
import SwarmModel
import SwarmNode
import Workloads

/// Handles `docker logs`: sends a container's past output and, with `follow`, new output until the container exits.
///
/// Each line is one frame. Following ends when the container's process exits, even if its restart policy restarts it.
/// A long log is sent in batches, so that other work can run in between.
///
/// Source: moby/moby `daemon/logs.go`, `daemon/server/httputils/write_log_stream.go`.
struct ContainerLogsOperation: PendingAPIOperation {
  private let name: String
  private let options: LogOptions
  private let version: APIVersion
  /// The container whose log is being sent; nil if no more lines will follow.
  private var container: ContainerID?
  private var isFollowing = false
  private var framing = ContainerOutputFrameEncoder(isRaw: false)
  private var selection = ContainerLogFilter()
  /// The indices of the log lines that have not been sent yet.
  private var unsentLines = 0..<0
  private var attributes = Labels()

  init(_ name: String, _ options: LogOptions, for version: APIVersion) {
    self.name = name
    self.version = version
    self.options = options
  }

  /// The number of lines sent in one batch.
  private static var batchSize: Int { 10_000 }

  var nextDeadline: Instant? {
    if container == nil { return nil }
    return unsentLines.isEmpty ? options.until : Instant.zero
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    selection.output = options.stdout
    selection.error = options.stderr
    selection.tail = options.lineLimit
    selection.since = options.since
    selection.until = options.until
    do throws(APIError) {
      let selection = selection
      let key = ContainerReference.typed(name)
      let known = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(key) }
      unsentLines = try rethrowingAsAPIError { () throws(EngineError) in
        try node.engine.logLineNumberRange(of: key, selection: selection)
      }
      framing = ContainerOutputFrameEncoder(isRaw: known.config.value.tty)
      if options.details { attributes = node.engine.logAttributes(of: known.id) }
      context.beginStream(headers: [framing.contentType(for: version)])
      container = known.id
      sendNextBatchOfLines(&context, on: node)
      let isOver = options.until.map { $0 <= context.now } ?? false
      if options.follow && known.state.isRunning && !isOver {
        isFollowing = true
        node.mutateEngine(at: context.now) { engine, _ in engine.addLogFollower(of: known.id) }
      } else if unsentLines.isEmpty {
        context.finishStream()
      }
    } catch {
      context.respond(.errorResponse(error))
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard let container else { return }
    switch operationEvent {
    case .due where !unsentLines.isEmpty: sendNextBatchOfLines(&context, on: node)
    case .notice(.logged(container)) where isFollowing:
      queueNewLines(from: node)
      sendNextBatchOfLines(&context, on: node)
      return
    case .notice(.died(container, _)) where isFollowing, .notice(.removed(container)) where isFollowing, .due:
      queueNewLines(from: node)
      sendNextBatchOfLines(&context, on: node)
      releaseResources(at: context.now, on: &node)
    default: return
    }
    if !isFollowing && unsentLines.isEmpty { context.finishStream() }
  }

  mutating func releaseResources(at now: Instant, on node: inout SwarmNode) {
    guard let container, isFollowing else { return }
    node.mutateEngine(at: now) { engine, _ in engine.removeLogFollower(of: container) }
    isFollowing = false
  }

  private mutating func queueNewLines(from node: SwarmNode) {
    guard let container else { return }
    unsentLines = unsentLines.lowerBound..<max(unsentLines.lowerBound, node.engine.nextLogLineNumber(of: container))
  }

  private mutating func sendNextBatchOfLines(_ context: inout APIResponseWriter, on node: SwarmNode) {
    guard let container else { return }
    let piece = unsentLines.prefix(ContainerLogsOperation.batchSize)
    unsentLines = piece.upperBound..<unsentLines.upperBound
    sendLines(node.engine.logLines(of: container, in: piece).filter { selection.includes($0) }, &context)
  }

  private func sendLines(_ lines: [LogLine], _ context: inout APIResponseWriter) {
    var bytes = DatePlaceholderBuffer()
    for line in lines { bytes.append(encodeLogFrame(line)) }
    context.sendBody(bytes)
  }

  private func encodeLogFrame(_ line: LogLine) -> DatePlaceholderBuffer {
    var content = DatePlaceholderBuffer()
    if options.timestamps {
      content.append(line.instant, as: .plain)
      content.append(UInt8(ascii: " "))
    }
    // The space after the attributes is written even if there are none.
    if options.details { content.append("\(formatLogDetails(attributes)) ".utf8) }
    content.append(line.text.utf8)
    if line.isWhole { content.append(UInt8(ascii: "\n")) }
    return framing.encodeFrame(content, stream: line.stream, timestampCount: options.timestamps ? 1 : 0)
  }
}
