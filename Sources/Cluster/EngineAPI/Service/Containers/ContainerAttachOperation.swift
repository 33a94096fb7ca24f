import Engine
import EngineTypes
import SimBase
import SwarmNode
import Workloads

/// Handles `docker attach`: relays a container's input and output over a hijacked connection until the container exits.
///
/// A client may attach before the container starts, as `docker run` does. Errors are sent as plain text on the hijacked
/// connection.
///
/// Clients that cannot hijack a connection, such as browsers, use a WebSocket instead. Over a WebSocket, standard
/// output and standard error are not distinguished, and errors are ordinary HTTP responses.
///
/// Source: moby/moby `daemon/attach.go`, `daemon/server/router/container/container_routes.go` (`postContainersAttach`,
/// `wsContainersAttach`).
struct ContainerAttachOperation: PendingAPIOperation {
  private let name: String
  private let options: AttachOptions
  private let version: APIVersion
  private var container: ContainerID?
  private var framing = ContainerOutputFrameEncoder(isRaw: false)
  private var detachKeys: DetachKeyScanner?
  private let handshake: [HTTPHeader]?
  private var socket: WebSocket?

  init(_ name: String, _ options: AttachOptions, for version: APIVersion) {
    self.name = name
    self.version = version
    self.options = options
    handshake = nil
  }

  /// Creates an attach operation that uses a WebSocket.
  ///
  /// - Parameter handshake: the headers of the handshake response; nil if the request was not a WebSocket handshake.
  init(_ name: String, _ options: AttachOptions, overWebSocket handshake: [HTTPHeader]?, for version: APIVersion) {
    self.name = name
    self.version = version
    self.handshake = handshake ?? []
    var options = options
    if version < APIVersion("1.42") {
      options.stdin = true
      options.stdout = true
      options.stderr = true
    }
    self.options = options
    socket = WebSocket(isBinary: version >= APIVersion("1.28"))
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    let now = context.now
    do throws(APIError) {
      let known = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(.typed(name)) }
      try checkAttachable(known)
      let keys = try DetachKeyScanner(options.detachKeys)
      if known.config.value.tty { detachKeys = keys }
      framing = ContainerOutputFrameEncoder(isRaw: known.config.value.tty || socket != nil)
      if let handshake {
        if handshake.isEmpty { throw APIError(.invalidParameter, "bad websocket handshake") }
        context.hijackConnection(status: 101, headers: handshake)
      } else {
        let head = framing.hijackedStatusAndHeaders(isUpgradeRequested: options.upgrades, for: version)
        context.hijackConnection(status: head.status, headers: head.headers)
      }
      if options.logs { replayLog(of: known.id, &context, on: node) }
      if !options.stream { return closeConnection(&context) }
      container = try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.attachClient(to: .id(known.id), at: now, into: &out)
      }
    } catch {
      if socket != nil { return context.respond(.errorResponse(error)) }
      context.hijackConnection(
        status: error.status, headers: [HTTPHeader("Content-Type", ContainerOutputFrameEncoder.raw)])
      context.sendBody(DatePlaceholderBuffer(error.message + "\r\n"))
      context.finishStream()
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard let container else { return }
    let now = context.now
    switch operationEvent {
    case .notice(.output(container, let stream, let bytes)):
      if stream == .output ? options.stdout : options.stderr { sendOutput(bytes, stream: stream, &context) }
    case .input(let bytes):
      guard let events = socket?.decodeEvents(bytes) else {
        return forwardInput(bytes, to: container, &context, on: &node)
      }
      for event in events {
        switch event {
        case .bytes(let bytes): forwardInput(bytes, to: container, &context, on: &node)
        case .ping(let bytes): context.sendBody(DatePlaceholderBuffer(WebSocket.encodePongFrame(bytes)))
        case .closed:
          closeInput(of: container, at: now, on: &node)
          closeConnection(&context)
          return releaseResources(at: now, on: &node)
        }
      }
    case .inputEnded: closeInput(of: container, at: now, on: &node)
    case .notice(.died(container, _)), .notice(.removed(container)), .notice(.startFailed(container, _)):
      closeConnection(&context)
      releaseResources(at: context.now, on: &node)
    default: break
    }
  }

  private func sendOutput(_ bytes: [UInt8], stream: OutputStream, _ context: inout APIResponseWriter) {
    if let socket {
      context.sendBody(DatePlaceholderBuffer(socket.encodeDataFrame(bytes)))
    } else {
      context.sendBody(framing.encodeFrame(bytes, stream: stream))
    }
  }

  private func closeConnection(_ context: inout APIResponseWriter) {
    if socket != nil { context.sendBody(DatePlaceholderBuffer(WebSocket.close)) }
    context.finishStream()
  }

  private func closeInput(
    of container: ContainerID, at now: Instant, on node: inout SwarmNode
  ) {
    if !options.stdin { return }
    node.mutateEngine(at: now) { engine, out in
      // The process that reads the input may already have exited.
      try? engine.closeInput(of: .id(container), at: now, into: &out)
    }
  }

  mutating func releaseResources(at now: Instant, on node: inout SwarmNode) {
    guard let container else { return }
    node.mutateEngine(at: now) { engine, out in engine.detachClient(from: container, at: now, into: &out) }
    self.container = nil
  }

  private mutating func forwardInput(
    _ bytes: [UInt8], to container: ContainerID, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    if !options.stdin { return }
    let now = context.now
    let typed = detachKeys?.scanForDetachSequence(bytes) ?? (passed: bytes, isDetached: false)
    node.mutateEngine(at: now) { engine, out in
      try? engine.sendInput(to: .id(container), bytes: typed.passed, at: now, into: &out)
    }
    if typed.isDetached {
      closeConnection(&context)
      releaseResources(at: now, on: &node)
    }
  }

  private func checkAttachable(_ container: Container) throws(APIError) {
    switch container.state.status {
    case .paused:
      throw APIError(.conflict, "container \(name) is paused, unpause the container before attach")
    case .restarting:
      throw APIError(.conflict, "container \(name) is restarting, wait until the container is running before attach")
    case .created, .running, .removing, .exited, .dead: break
    }
  }

  private func replayLog(of id: ContainerID, _ context: inout APIResponseWriter, on node: SwarmNode) {
    var selection = ContainerLogFilter()
    selection.output = options.stdout
    selection.error = options.stderr
    // A log that cannot be read is not replayed.
    for line in (try? node.engine.readLog(of: .id(id), selection: selection).lines) ?? [] {
      sendOutput(Array((line.text + (line.isWhole ? "\n" : "")).utf8), stream: line.stream, &context)
    }
  }
}
