import EngineTypes
import NIOCore
import NIOHTTP1
import OSSupport
import SimBase

/// A server-side HTTP/1.1 connection that passes requests to an `HTTPService` one at a time and writes its responses.
///
/// A connection is idle, receiving a request, waiting for the response, streaming it, or hijacked: permanently a
/// two-way byte pipe. Responses are written without NIO's encoder, so a hijack has one handler less to remove and
/// headers keep the engine's order. Pipelined requests are queued.
///
/// Source: RFC 9112; moby/moby `api/server/router/container/exec.go`, `container_routes.go` (hijack).
package final class HTTPConnection: ChannelInboundHandler {
  package typealias InboundIn = HTTPServerRequestPart
  package typealias OutboundOut = ByteBuffer

  private enum ConnectionPhase {
    case idle
    case receiving
    case waiting
    case streaming(isChunked: Bool)
    case hijacked
    case closing
  }

  /// The policy of the listener that accepted this connection.
  package let endpoint: ListenerAccessPolicy
  /// The ID that the `HTTPService` assigned to the request in progress.
  package var request: RequestID?
  /// The calendar in which the client reads and writes dates; nil for the service's own.
  package var epoch: VirtualTimeEpoch?
  /// The number of the docker command that has begun on this connection.
  package var dockerCommand: Int?
  /// Callbacks for a hijacked connection that BuildKit or a real Docker engine serves. `receive` gets the client's
  /// bytes, and `close` is called when the connection closes. Nil if a simulated engine serves the connection.
  package var receiver: (receive: ([UInt8]) -> Void, close: () -> Void)?

  private let service: any HTTPService
  private let gate: HijackInputBuffer
  private let decoder: ByteToMessageHandler<HTTPRequestDecoder>
  private let output: ConnectionOutputQueue
  private(set) var context: ChannelHandlerContext?
  private var state = ConnectionPhase.idle
  private(set) var head = HTTPRequestHead(version: .http1_1, method: .GET, uri: "/")
  private var body: [UInt8] = []
  private var queued: [HTTPServerRequestPart] = []
  private var peerClosed = false
  /// Whether the connection has been hijacked and no longer carries HTTP.
  private var isPipe = false
  /// Output that is held back after a connection is hijacked, until the client has had time to read the response
  /// headers. Nil when no output is being held back.
  private var delayedOutput: [UInt8]?
  private var isBehind = false
  private var isListening = true
  private let isAdmitted: Bool
  private var streamsJSON: Bool = false
  private var idleTimer: Scheduled<Void>?

  private static let queueLimit = 64

  private init(
    _ channel: any Channel, endpoint: ListenerAccessPolicy, service: any HTTPService, gate: HijackInputBuffer
  ) {
    self.endpoint = endpoint
    self.service = service
    self.gate = gate
    isAdmitted = !endpoint.isOwnerOnly || PeerUserLookup.isPeerCurrentUserOrRoot(on: channel)
    output = ConnectionOutputQueue(channel, folder: endpoint.folder, limit: service.unreadLimit)
    decoder = ByteToMessageHandler(HTTPRequestDecoder(leftOverBytesStrategy: .forwardBytes))
  }

  /// Adds the handlers of an HTTP server connection to a new channel's pipeline.
  package static func addHandlers(
    to channel: any Channel, accessPolicy endpoint: ListenerAccessPolicy, service: any HTTPService
  ) throws {
    let gate = HijackInputBuffer()
    let connection = HTTPConnection(channel, endpoint: endpoint, service: service, gate: gate)
    gate.onFullnessChange = { [weak connection] in connection?.pauseOrResumeReading() }
    let pipeline = channel.pipeline.syncOperations
    try pipeline.addHandlers([gate, connection.decoder, connection, HijackedBytesHandler(of: connection)])
  }

  // MARK: Reading

  /// The client's IP address; empty on a unix socket.
  package var peerAddress: String { context?.remoteAddress?.ipAddress ?? "" }

  package func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    output.origin = context
    startIdleTimer()
  }

  package func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    output.origin = nil
    idleTimer.take()?.cancel()
  }

  private func startIdleTimer() {
    guard let limit = endpoint.idleLimit, let channel = context?.channel else { return }
    idleTimer?.cancel()
    idleTimer = channel.eventLoop.scheduleTask(in: limit) { channel.close(promise: nil) }
  }

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    // After a hijack, input is raw bytes for the next handler. A client may keep writing after the process that it
    // attached to has ended.
    if isPipe {
      context.fireChannelRead(data)
      return
    }
    handleRequestPart(unwrapInboundIn(data))
  }

  private func handleRequestPart(_ part: HTTPServerRequestPart) {
    switch (state, part) {
    case (.idle, .head(let head)): beginRequest(head)
    case (.receiving, .body(let buffer)):
      if body.count + buffer.readableBytes > bodyLimit {
        refuseLargeBody()
      } else {
        body.append(contentsOf: buffer.readableBytesView)
      }
    case (.receiving, .end): dispatchRequest()
    case (.waiting, _), (.streaming, _):
      queued.append(part)
      pauseOrResumeReading()
    case (.idle, _), (.receiving, _), (.hijacked, _), (.closing, _): break
    }
  }

  private func beginRequest(_ head: HTTPRequestHead) {
    self.head = head
    body = []
    state = .receiving
    if !isAdmitted {
      sendErrorAndClose(
        status: 403,
        message: PeerUserLookup.isSupported
          ? ListenerAccessPolicy.otherUserRefusal : ListenerAccessPolicy.unknownUserRefusal)
    } else if head.version == .http1_1 && !head.headers.contains(name: "Host") {
      sendErrorAndClose(status: 400, message: "missing required Host header")
    } else if let reason = endpoint.originGuard?.rejectionReason(for: head.headers) {
      sendErrorAndClose(status: 403, message: reason)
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
    sendErrorAndClose(status: 413, message: "request body is larger than a lab's limit of \(bodyLimit >> 20) MiB")
  }

  private func dispatchRequest() {
    state = .waiting
    idleTimer.take()?.cancel()
    if isUpgrade { gate.startBufferingInput() }
    var request = EngineRequest(head.method.rawValue, head.uri)
    request.headers = head.headers.map { HTTPHeader($0.name, $0.value) }
    request.body = body
    body = []
    service.handleRequest(request, from: self)
  }

  /// Whether the client requested a protocol upgrade. After such a request the HTTP decoder reads no further requests,
  /// whatever the response is.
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
      // The client may not have read the response yet.
      state = .closing
      if delayedOutput == nil { closeAfterFlush() }
    case .waiting: break  // A half-closed client can still read: send the response, then close.
    case .streaming:
      // Like Go's server, treat a half-close during a stream as the client disconnecting.
      service.clientDidDisconnect(from: self)
      context.close(promise: nil)
    case .hijacked: service.clientDidCloseWriteSide(of: self)
    }
  }

  package func channelInactive(context: ChannelHandlerContext) {
    let wasAnswering =
      switch state {
      case .waiting, .streaming, .hijacked: true
      case .idle, .receiving, .closing: false
      }
    state = .closing
    updateBackpressure(isClientBehind: false)
    if wasAnswering { service.clientDidDisconnect(from: self) }
  }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) {
    if error is HTTPParserError, case .idle = state {
      let message = "400 Bad Request"
      write(
        Array(
          "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n\(message)"
            .utf8))
      closeAfterFlush()
    } else {
      context.close(promise: nil)
    }
  }

  package func channelWritabilityChanged(context: ChannelHandlerContext) {
    if context.channel.isWritable && output.isBehind {
      writeOrCloseOnFailure { () throws(LabError) in try output.sendBufferedOutput() }
      // Close now if the response ended while output was still queued.
      if case .closing = state, !output.isBehind, delayedOutput == nil { closeAfterFlush() }
    }
    context.fireChannelWritabilityChanged()
  }

  /// Pauses reading from the client while too many requests, input bytes or output bytes are queued. Resumes reading
  /// once the queues are within their limits.
  private func pauseOrResumeReading() {
    let listens = queued.count < HTTPConnection.queueLimit && !output.isFull && !gate.isFull
    if listens == isListening { return }
    isListening = listens
    // Turning autoRead back on triggers a read by itself.
    _ = context?.channel.setOption(.autoRead, value: listens)
  }

  // MARK: Writing

  /// Whether the client is waiting for a response.
  package var isWaiting: Bool { if case .waiting = state { true } else { false } }

  /// Writes a complete response and moves on to the next request.
  package func sendResponse(_ response: EngineResponse, body: [UInt8]) {
    guard case .waiting = state else { return }
    request = nil
    let isLast = isLastAnswer
    var headers = response.headers
    let hasNoBody = response.status == 204 || response.status == 304 || response.status < 200
    if !hasNoBody && headers.value(of: "Content-Length") == nil {
      headers.append(HTTPHeader("Content-Length", String(body.count)))
    }
    var bytes = encodeResponseHead(status: response.status, headers: headers, isLastOnConnection: isLast)
    if head.method != .HEAD && !hasNoBody { bytes.append(contentsOf: body) }
    write(bytes)
    finishResponse(isLastOnConnection: isLast)
  }

  /// Writes the head of a streaming response. Status 101 hijacks the connection.
  package func beginStreaming(_ response: EngineResponse) {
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
    write(encodeResponseHead(status: response.status, headers: headers, isLastOnConnection: isLastAnswer || !isChunked))
  }

  /// Writes a chunk of a streaming response.
  package func sendChunk(_ bytes: [UInt8]) {
    if bytes.isEmpty { return }
    switch state {
    case .hijacked:
      if delayedOutput == nil { write(bytes) } else { delayedOutput?.append(contentsOf: bytes) }
    case .streaming(isChunked: false): write(bytes)
    case .streaming(isChunked: true):
      if head.method == .HEAD { return }
      write(Array("\(String(bytes.count, radix: 16))\r\n".utf8) + bytes + [0x0D, 0x0A])
    case .idle, .receiving, .waiting, .closing: break
    }
  }

  /// Ends the streaming response normally.
  package func endStream() {
    request = nil
    switch state {
    case .hijacked:
      state = .closing
      if delayedOutput == nil { closeAfterFlush() }
    case .streaming(let isChunked):
      if isChunked && head.method != .HEAD { write(Array("0\r\n\r\n".utf8)) }
      finishResponse(isLastOnConnection: isLastAnswer || !isChunked)
    case .idle, .receiving, .waiting, .closing: break
    }
  }

  /// Ends the streaming response after an error. A stream of JSON progress messages gets `message` as its last line.
  package func failStream(_ message: String) {
    let line: JSON = ["errorDetail": ["message": .string(message)], "error": .string(message)]
    if streamsJSON { sendChunk(Array((line.text + "\r\n").utf8)) }
    endStream()
  }

  /// Sends an error response in the Engine API's format and closes the connection.
  package func sendErrorAndClose(status: Int, message: String) {
    sendErrorAndClose(status: status, body: ["message": .string(message)])
  }

  package func sendErrorAndClose(status: Int, body: JSON) {
    state = .waiting
    head.headers.replaceOrAdd(name: "Connection", value: "close")
    sendResponse(
      EngineResponse(status: status, headers: [HTTPHeader("Content-Type", "application/json")]),
      body: Array((body.text + "\n").utf8))
  }

  /// Closes the connection immediately, because the simulated node that serves it has gone down.
  package func closeImmediately() {
    request = nil
    state = .closing
    context?.close(promise: nil)
  }

  private var isLastAnswer: Bool { !head.isKeepAlive || isUpgrade || peerClosed }

  private func finishResponse(isLastOnConnection isLast: Bool) {
    // The connection may have been closed while the response was being written.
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
    pauseOrResumeReading()
    for part in parts { handleRequestPart(part) }
  }

  private func encodeResponseHead(status: Int, headers: [HTTPHeader], isLastOnConnection isLast: Bool) -> [UInt8] {
    var text = "HTTP/1.1 \(status) \(HTTPResponseStatus(statusCode: status).reasonPhrase)\r\n"
    for header in headers where header.name.lowercased() != "connection" {
      text += "\(header.name): \(header.value)\r\n"
    }
    text += "Date: \(service.date.rfc1123Text(zone: "GMT"))\r\n"
    if isLast { text += "Connection: close\r\n" }
    text += "\r\n"
    return Array(text.utf8)
  }

  /// Switches the connection from HTTP to a raw byte stream. The HTTP decoder is removed, and any input that it has
  /// buffered is forwarded as raw bytes.
  private func hijack(_ response: EngineResponse) {
    guard let context else { return }
    // The `Upgrade` header alone requests an upgrade; Go's own clients omit `Connection`.
    let wantsUpgrade = head.headers.contains(name: "Upgrade")
    let kind = response.header("Upgrade") ?? "tcp"
    var text = "HTTP/1.1 200 OK\r\n"
    if wantsUpgrade { text = kind == "tcp" ? "HTTP/1.1 101 UPGRADED\r\n" : "HTTP/1.1 101 Switching Protocols\r\n" }
    for header in response.headers where !["connection", "upgrade"].contains(header.name.lowercased()) {
      text += "\(header.name): \(header.value)\r\n"
    }
    if wantsUpgrade { text += "Connection: Upgrade\r\nUpgrade: \(kind)\r\n" }
    state = .hijacked
    gate.startBufferingInput()
    write(Array((text + "\r\n").utf8))
    delayedOutput = []
    isPipe = true
    let connection = NIOLoopBound(self, eventLoop: context.eventLoop)
    context.eventLoop.scheduleTask(in: HTTPConnection.pauseAfterHijack) { connection.value.flushDelayedOutput() }
    let gate = NIOLoopBound(self.gate, eventLoop: context.eventLoop)
    context.pipeline.syncOperations.removeHandler(decoder).whenComplete { _ in gate.value.forwardBufferedInput() }
  }

  /// The delay between the headers of a hijack response and the first bytes of the raw stream. A real engine takes at
  /// least this long.
  ///
  /// Python clients rely on the delay. They read the headers through a buffer and then read the socket directly, so
  /// stream bytes that arrive early would be lost in that buffer.
  private static let pauseAfterHijack = TimeAmount.milliseconds(60)

  private func flushDelayedOutput() {
    guard let bytes = delayedOutput else { return }
    delayedOutput = nil
    if !bytes.isEmpty { write(bytes) }
    if case .closing = state { closeAfterFlush() }
  }

  func handleHijackedBytes(_ bytes: [UInt8]) {
    if case .hijacked = state { service.handleHijackedBytes(bytes, from: self) }
  }

  private func write(_ bytes: [UInt8]) {
    if context != nil { writeOrCloseOnFailure { () throws(LabError) in try output.write(bytes) } }
  }

  /// Runs a closure that writes to the client. If the closure throws, logs the error and closes the connection.
  private func writeOrCloseOnFailure(_ writeOperation: () throws(LabError) -> Void) {
    do throws(LabError) {
      try writeOperation()
      updateBackpressure(isClientBehind: output.isBehind)
      pauseOrResumeReading()
    } catch {
      service.log("a client was disconnected during \(head.method) \(head.uri): \(error)")
      context?.close(promise: nil)
    }
  }

  private func updateBackpressure(isClientBehind isBehind: Bool) {
    if isBehind == self.isBehind { return }
    self.isBehind = isBehind
    service.backpressureDidChange(on: self, isClientBehind: isBehind)
  }

  /// Closes the connection after all queued output has been sent.
  private func closeAfterFlush() {
    guard let context, !output.isBehind else { return }
    context.channel.closeAfterFlush(peerHasFinishedSending: peerClosed, from: context)
  }
}
