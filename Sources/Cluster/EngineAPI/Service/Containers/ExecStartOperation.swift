import Engine
import EngineTypes
import SimBase
import SwarmNode
import Workloads

/// Starts a process in a container: detached, or with its streams on a hijacked connection until it ends.
///
/// Errors that occur after the connection is hijacked are written to standard output.
///
/// Source: moby/moby `daemon/server/router/container/exec.go`, `daemon/exec.go`.
struct ExecStartOperation: PendingAPIOperation {
  private let text: String
  private let isDetached: Bool
  private let upgrades: Bool
  private let version: APIVersion
  private let framing: ContainerOutputFrameEncoder
  private var exec: ExecID?
  private var takesInput = false
  /// The detach sequence, if the process has a terminal.
  private var detachKeys: DetachKeyScanner?

  init(_ text: String, detach: Bool, tty: Bool, upgrades: Bool, for version: APIVersion) {
    self.text = text
    self.version = version
    isDetached = detach
    self.upgrades = upgrades
    framing = ContainerOutputFrameEncoder(isRaw: tty)
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    let text = text
    let now = context.now
    let detach = isDetached
    do throws(EngineError) {
      let known = try node.engine.findExec(text)
      try node.mutateEngineAndDeliverEvents(at: now) { engine, out throws(EngineError) in
        try engine.startExec(text, detach: detach, at: now, into: &out)
      }
      exec = known.id
      takesInput = known.spec.attachStdin && !detach
      // The detach keys were validated when the exec was created.
      if known.spec.tty { detachKeys = try? DetachKeyScanner(known.spec.detachKeys) }
      if !detach { hijackConnection(&context) }
    } catch {
      switch error {
      case .execHasRun, .execIsRunning:
        if detach {
          context.respond(.errorResponse(APIError(error)))
        } else {
          hijackConnection(&context)
          context.sendBody(framing.encodeFrame(Array((error.message + "\r\n").utf8), stream: .output))
          context.finishStream()
        }
      default: context.respond(.errorResponse(APIError(error)))
      }
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard let exec else { return }
    let text = text
    let now = context.now
    switch operationEvent {
    case .input(let bytes):
      let typed = detachKeys?.scanForDetachSequence(bytes) ?? (passed: bytes, isDetached: false)
      node.mutateEngine(at: now) { engine, out in
        // The process that reads the input may already have exited.
        if takesInput { try? engine.sendInput(toExec: text, bytes: typed.passed, at: now, into: &out) }
      }
      if typed.isDetached { context.finishStream() }
    case .inputEnded:
      node.mutateEngine(at: now) { engine, out in
        if takesInput { try? engine.closeInput(ofExec: text, at: now, into: &out) }
      }
    case .notice(.execStarted(exec)): if isDetached { context.respond(.emptyResponse()) }
    case .notice(.execOutput(exec, _, let bytes)) where isDetached:
      // The only output of a detached exec is the reason why it could not start.
      context.respond(.errorResponse(APIError(.invalidParameter, String(decoding: bytes.dropLast(2), as: UTF8.self))))
    case .notice(.execOutput(exec, let stream, let bytes)): context.sendBody(framing.encodeFrame(bytes, stream: stream))
    case .notice(.execEnded(exec, _)):
      if isDetached { context.respond(.emptyResponse()) } else { context.finishStream() }
    default: break
    }
  }

  /// Turns the HTTP connection into a raw stream. The response has the stream headers and then the headers of an
  /// ordinary API response. `docker attach` sends only the stream headers.
  private func hijackConnection(_ context: inout APIResponseWriter) {
    let head = framing.hijackedStatusAndHeaders(isUpgradeRequested: upgrades, for: version)
    context.hijackConnection(
      status: head.status, headers: head.headers + SimulatedAPIResponse(status: head.status).headers)
  }
}
