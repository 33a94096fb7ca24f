import EngineTypes
import NIOCore
import NIOHTTP1
import OSSupport
import SimBase

/// One connection to a listener: HTTP/1.1 in, one request at a time, and the answer out as the service gives it.
///
/// A connection is idle, receives a request, waits for its answer, streams it, or is hijacked: a two-way pipe of bytes for
/// ever. We write answers ourselves instead of through NIO's encoder, because a hijack then has one handler less to take
/// out of the pipeline, and the head goes out in the order in which the engine gave it. Requests that come before the
/// last answer is out wait in line.
///
/// Source: RFC 9112; moby/moby `api/server/router/container/exec.go`, `container_routes.go` (hijack).
package final class HTTPConnection: ChannelInboundHandler {
  package typealias InboundIn = HTTPServerRequestPart
  package typealias OutboundOut = ByteBuffer

  private enum State {
    case idle
    case receiving
    case waiting
    case streaming(isChunked: Bool)
    case hijacked
    case closing
  }

  /// Which listener the connection came in by.
  package let endpoint: ListenerPolicy
  /// The request that is being answered, as the service numbered it.
  package var request: RequestID?
  /// Who gets the bytes of a hijacked connection that the world does not answer: BuildKit, or a real engine.
  package var receiver: (receive: ([UInt8]) -> Void, close: () -> Void)?

  private let service: any HTTPService
  private let gate: EarlyBytesGate
  private let decoder: ByteToMessageHandler<HTTPRequestDecoder>
  private let output: OutputQueue
  private(set) var context: ChannelHandlerContext?
  private var state = State.idle
  private(set) var head = HTTPRequestHead(version: .http1_1, method: .GET, uri: "/")
  private var body: [UInt8] = []
  private var queued: [HTTPServerRequestPart] = []
  private var peerClosed = false
  /// Whether the connection has been hijacked, and so speaks HTTP no more.
  private var isPipe = false
  /// What comes after a hijacked connection's head, until that has surely been read; nil when it goes out at once.
  private var held: [UInt8]?
  private var isBehind = false
  private var isListening = true
  private let isAdmitted: Bool
  private var streamsJSON: Bool = false
  private var idleTimer: Scheduled<Void>?

  private static let queueLimit = 64

  private init(_ channel: any Channel, endpoint: ListenerPolicy, service: any HTTPService, gate: EarlyBytesGate) {
    self.endpoint = endpoint
    self.service = service
    self.gate = gate
    isAdmitted = !endpoint.isOwnerOnly || PeerUser.isOwner(channel)
    output = OutputQueue(channel, folder: endpoint.folder, limit: service.unreadLimit)
    decoder = ByteToMessageHandler(HTTPRequestDecoder(leftOverBytesStrategy: .forwardBytes))
  }

  /// Puts a connection's handlers into a new channel.
  package static func install(on channel: any Channel, endpoint: ListenerPolicy, service: any HTTPService) throws {
    let gate = EarlyBytesGate()
    let connection = HTTPConnection(channel, endpoint: endpoint, service: service, gate: gate)
    gate.changed = { [weak connection] in connection?.listen() }
    let pipeline = channel.pipeline.syncOperations
    try pipeline.addHandlers([gate, connection.decoder, connection, RawBytes(of: connection)])
  }

  // MARK: In

  /// The client's IP address; empty on a unix socket.
  package var peerAddress: String { context?.remoteAddress?.ipAddress ?? "" }

  package func handlerAdded(context: ChannelHandlerContext) {
    (self.context, output.origin) = (context, context)
    startIdleTimer()
  }

  package func handlerRemoved(context: ChannelHandlerContext) {
    (self.context, output.origin) = (nil, nil)
    idleTimer.take()?.cancel()
  }

  private func startIdleTimer() {
    guard let limit = endpoint.idleLimit, let channel = context?.channel else { return }
    idleTimer?.cancel()
    idleTimer = channel.eventLoop.scheduleTask(in: limit) { channel.close(promise: nil) }
  }

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    // Once the decoder is on its way out, what comes is bytes: they are the next handler's. A client may well go on
    // writing after the end of what it was attached to.
    if isPipe {
      context.fireChannelRead(data)
      return
    }
    take(unwrapInboundIn(data))
  }

  private func take(_ part: HTTPServerRequestPart) {
    switch (state, part) {
    case (.idle, .head(let head)): begin(head)
    case (.receiving, .body(let buffer)):
      if body.count + buffer.readableBytes > bodyLimit {
        refuseLargeBody()
      } else {
        body.append(contentsOf: buffer.readableBytesView)
      }
    case (.receiving, .end): dispatch()
    case (.waiting, _), (.streaming, _):
      queued.append(part)
      listen()
    case (.idle, _), (.receiving, _), (.hijacked, _), (.closing, _): break
    }
  }

  private func begin(_ head: HTTPRequestHead) {
    self.head = head
    body = []
    state = .receiving
    if !isAdmitted {
      refuse(403, PeerUser.isKnowable ? ListenerPolicy.otherUserRefusal : ListenerPolicy.unknownUserRefusal)
    } else if head.version == .http1_1 && !head.headers.contains(name: "Host") {
      refuse(400, "missing required Host header")
    } else if let reason = endpoint.pages?.refusal(of: head.headers) {
      refuse(403, reason)
    } else if head.headers.first(name: "Content-Length").flatMap({ Int($0) }) ?? 0 > bodyLimit {
      refuseLargeBody()
    } else if head.headers[canonicalForm: "Expect"].contains(where: { $0.lowercased() == "100-continue" }) {
      write(Array("HTTP/1.1 100 Continue\r\n\r\n".utf8))
    }
  }

  private var bodyLimit: Int {
    if let limit = endpoint.bodyLimit { return limit }
    let path = head.uri.prefix { $0 != "?" }
    if path.hasSuffix("/build") { return InputLimits.buildContextBytes }
    let takesArchive = ["/archive", "/files", "/images/load", "/images/create", "/plugins/create"].contains {
      path.hasSuffix($0)
    }
    return takesArchive ? InputLimits.archiveBytes : InputLimits.jsonBytes
  }

  private func refuseLargeBody() {
    body = []
    refuse(413, "request body is larger than a lab's limit of \(bodyLimit >> 20) MiB")
  }

  private func dispatch() {
    state = .waiting
    idleTimer.take()?.cancel()
    if isUpgrade { gate.hold() }
    var request = EngineRequest(head.method.rawValue, head.uri)
    request.headers = head.headers.map { HTTPHeader($0.name, $0.value) }
    request.body = body
    body = []
    service.received(request, from: self)
  }

  /// Whether the client asked for another protocol: the decoder has then stopped for good, answer or no answer.
  private var isUpgrade: Bool {
    head.headers.contains(name: "Upgrade")
      && head.headers[canonicalForm: "Connection"].contains { $0.lowercased() == "upgrade" }
  }

  package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard case .inputClosed? = event as? ChannelEvent else {
      context.fireUserInboundEventTriggered(event)
      return
    }
    peerClosed = true
    switch state {
    case .idle, .receiving, .closing:
      // It may have yet to read what it has been answered.
      state = .closing
      if held == nil { closeAfterFlush() }
    case .waiting: break  // Whoever half-closed may still read: the answer comes, then the end.
    case .streaming:
      // As Go's server: a stream's reader that closes its side wants no more of it.
      service.hungUp(self)
      context.close(promise: nil)
    case .hijacked: service.closedWriting(self)
    }
  }

  package func channelInactive(context: ChannelHandlerContext) {
    let wasAnswering =
      switch state {
      case .waiting, .streaming, .hijacked: true
      case .idle, .receiving, .closing: false
      }
    state = .closing
    note(isBehind: false)
    if wasAnswering { service.hungUp(self) }
  }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) {
    if error is HTTPParserError, case .idle = state {
      let words = "400 Bad Request"
      write(
        Array(
          "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n\(words)"
            .utf8))
      closeAfterFlush()
    } else {
      context.close(promise: nil)
    }
  }

  package func channelWritabilityChanged(context: ChannelHandlerContext) {
    if context.channel.isWritable && output.isBehind {
      carry { () throws(LabError) in try output.goOn() }
      // What was over before the client had read it all.
      if case .closing = state, !output.isBehind, held == nil { closeAfterFlush() }
    }
    context.fireChannelWritabilityChanged()
  }

  /// Reads from the client, unless it has said more than can be answered yet or has much to read itself.
  private func listen() {
    let listens = queued.count < HTTPConnection.queueLimit && !output.isFull && !gate.isFull
    if listens == isListening { return }
    isListening = listens
    // A read that autoRead held back is asked for by the option's change itself.
    _ = context?.channel.setOption(.autoRead, value: listens)
  }

  // MARK: Out

  /// Whether its client waits for an answer.
  package var isWaiting: Bool { if case .waiting = state { true } else { false } }

  /// Writes a whole answer, and turns to the next request.
  package func answer(_ response: EngineResponse, _ body: [UInt8]) {
    guard case .waiting = state else { return }
    request = nil
    let isLast = isLastAnswer
    var headers = response.headers
    let hasNoBody = response.status == 204 || response.status == 304 || response.status < 200
    if !hasNoBody && headers.value(of: "Content-Length") == nil {
      headers.append(HTTPHeader("Content-Length", String(body.count)))
    }
    var bytes = headBytes(response.status, headers, isLast: isLast)
    if head.method != .HEAD && !hasNoBody { bytes.append(contentsOf: body) }
    write(bytes)
    finish(isLast: isLast)
  }

  /// Writes the head of an answer whose body streams; 101 hijacks the connection.
  package func begin(_ response: EngineResponse) {
    guard case .waiting = state else { return }
    streamsJSON = response.header("Content-Type") == "application/json"
    if response.status == 101 {
      hijack(response)
      return
    }
    let isChunked = head.version == .http1_1
    var headers = response.headers
    if isChunked { headers.append(HTTPHeader("Transfer-Encoding", "chunked")) }
    state = .streaming(isChunked: isChunked)
    write(headBytes(response.status, headers, isLast: isLastAnswer || !isChunked))
  }

  /// Writes a piece of a stream.
  package func send(_ bytes: [UInt8]) {
    if bytes.isEmpty { return }
    switch state {
    case .hijacked:
      if held == nil { write(bytes) } else { held?.append(contentsOf: bytes) }
    case .streaming(isChunked: false): write(bytes)
    case .streaming(isChunked: true):
      if head.method == .HEAD { return }
      write(Array("\(String(bytes.count, radix: 16))\r\n".utf8) + bytes + [0x0D, 0x0A])
    case .idle, .receiving, .waiting, .closing: break
    }
  }

  /// Ends a stream.
  package func end() {
    request = nil
    switch state {
    case .hijacked:
      state = .closing
      if held == nil { closeAfterFlush() }
    case .streaming(let isChunked):
      if isChunked && head.method != .HEAD { write(Array("0\r\n\r\n".utf8)) }
      finish(isLast: isLastAnswer || !isChunked)
    case .idle, .receiving, .waiting, .closing: break
    }
  }

  /// Ends a stream, with an error as its last line if it is one of JSON progress messages.
  package func fail(_ message: String) {
    let line: JSON = ["errorDetail": ["message": .string(message)], "error": .string(message)]
    if streamsJSON { send(Array((line.text + "\r\n").utf8)) }
    end()
  }

  /// Answers with an error of the server's own, in the engine's form, and hangs up.
  package func refuse(_ status: Int, _ message: String) {
    var writer = JSONWriter()
    writer.object { $0.field("message", message) }
    state = .waiting
    head.headers.replaceOrAdd(name: "Connection", value: "close")
    answer(
      EngineResponse(status: status, headers: [HTTPHeader("Content-Type", "application/json")]), writer.bytes + [0x0A])
  }

  /// Drops the connection at once: the node behind it is dead.
  package func drop() {
    request = nil
    state = .closing
    context?.close(promise: nil)
  }

  private var isLastAnswer: Bool { !head.isKeepAlive || isUpgrade || peerClosed }

  private func finish(isLast: Bool) {
    // The client may have been hung up on in the middle of it.
    if case .closing = state { return }
    startIdleTimer()
    if isLast {
      state = .closing
      closeAfterFlush()
      return
    }
    state = .idle
    let parts = queued
    queued = []
    listen()
    for part in parts { take(part) }
  }

  private func headBytes(_ status: Int, _ headers: [HTTPHeader], isLast: Bool) -> [UInt8] {
    var text = "HTTP/1.1 \(status) \(HTTPResponseStatus(statusCode: status).reasonPhrase)\r\n"
    for header in headers where header.name.lowercased() != "connection" {
      text += "\(header.name): \(header.value)\r\n"
    }
    text += "Date: \(service.date.rfc1123("GMT"))\r\n"
    if isLast { text += "Connection: close\r\n" }
    text += "\r\n"
    return Array(text.utf8)
  }

  /// From here on the connection is a pipe: the decoder goes, and what it had already read comes on as bytes.
  private func hijack(_ response: EngineResponse) {
    guard let context else { return }
    // To ask for it, the header is enough; Go's own clients leave `Connection` out.
    let asked = head.headers.contains(name: "Upgrade")
    let kind = response.header("Upgrade") ?? "tcp"
    var text = "HTTP/1.1 200 OK\r\n"
    if asked { text = kind == "tcp" ? "HTTP/1.1 101 UPGRADED\r\n" : "HTTP/1.1 101 Switching Protocols\r\n" }
    for header in response.headers where !["connection", "upgrade"].contains(header.name.lowercased()) {
      text += "\(header.name): \(header.value)\r\n"
    }
    if asked { text += "Connection: Upgrade\r\nUpgrade: \(kind)\r\n" }
    state = .hijacked
    gate.hold()
    write(Array((text + "\r\n").utf8))
    held = []
    isPipe = true
    let connection = NIOLoopBound(self, eventLoop: context.eventLoop)
    context.eventLoop.scheduleTask(in: HTTPConnection.pauseAfterHijack) { connection.value.releaseHeld() }
    let gate = NIOLoopBound(self.gate, eventLoop: context.eventLoop)
    context.pipeline.syncOperations.removeHandler(decoder).whenComplete { _ in gate.value.release() }
  }

  /// A real engine takes at least as long between a hijacked connection's head and its first bytes. Clients rely on it: those
  /// of Python read the head through a buffer, and then the socket below it.
  private static let pauseAfterHijack = TimeAmount.milliseconds(60)

  private func releaseHeld() {
    guard let bytes = held else { return }
    held = nil
    if !bytes.isEmpty { write(bytes) }
    if case .closing = state { closeAfterFlush() }
  }

  func receivedRaw(_ bytes: [UInt8]) {
    if case .hijacked = state { service.received(bytes, from: self) }
  }

  private func write(_ bytes: [UInt8]) {
    if context != nil { carry { () throws(LabError) in try output.write(bytes) } }
  }

  /// Sends something. Where that cannot be done this client is hung up on, and the log says why.
  private func carry(_ sending: () throws(LabError) -> Void) {
    do throws(LabError) {
      try sending()
      note(isBehind: output.isBehind)
      listen()
    } catch {
      service.log("a client was hung up on in the middle of \(head.method) \(head.uri): \(error)")
      context?.close(promise: nil)
    }
  }

  private func note(isBehind: Bool) {
    if isBehind == self.isBehind { return }
    self.isBehind = isBehind
    service.fellBehind(self, isBehind)
  }

  /// Closes once all that was written is out.
  private func closeAfterFlush() {
    guard let context, !output.isBehind else { return }
    context.channel.closeAfterFlush(isHalfClosed: peerClosed, from: context)
  }
}
