import EngineTypes
import NIOCore
import NIOHTTP1

/// An HTTP/1.1 client handler that supports Docker's connection hijacking.
///
/// Later handlers receive the response body. Their writes are sent unchanged, as on a hijacked connection.
package final class HTTPClientHandler: ChannelDuplexHandler {
  package typealias InboundIn = HTTPClientResponsePart
  package typealias InboundOut = ByteBuffer
  package typealias OutboundIn = ByteBuffer
  package typealias OutboundOut = HTTPClientRequestPart

  package var onHead: (EngineResponse) -> Void = { _ in }
  /// Called when the response is complete, with whether the connection can be reused.
  package var onEnd: (_ isReusable: Bool) -> Void = { _ in }
  package private(set) var isHijacked: Bool = false

  private let gate: HTTPHeadBodySplitter = HTTPHeadBodySplitter()
  private var context: ChannelHandlerContext?
  private var gateContext: ChannelHandlerContext?
  private var awaitsHead: Bool = false
  private var isKeepAlive: Bool = false

  /// Creates the handler and adds it to the channel's pipeline, together with NIO's HTTP encoder and decoder. They are
  /// inserted before `reader`, or at the end if `reader` is nil.
  package init(on channel: any Channel, before reader: (any ChannelHandler)? = nil) throws {
    let pipeline = channel.pipeline.syncOperations
    var configuration = HTTPRequestEncoder.Configuration()
    configuration.automaticallySetFramingHeaders = false
    try pipeline.addHandlers(
      [
        gate, HTTPRequestEncoder(configuration: configuration), ByteToMessageHandler(HTTPResponseDecoder()), self,
      ], position: reader.map { .before($0) } ?? .last)
    gateContext = try pipeline.context(handler: gate)
  }

  /// Sends a request. Its header names must be ASCII.
  package func send(_ request: EngineRequest, host: String) {
    var headers = HTTPHeaders(request.headers.map { ($0.name, $0.value) })
    if !headers.contains(name: "Host") { headers.add(name: "Host", value: host) }
    if ["POST", "PUT"].contains(request.method) || !request.body.isEmpty, !headers.contains(name: "Content-Length") {
      headers.add(name: "Content-Length", value: String(request.body.count))
    }
    gate.feedsLines = headers.contains(name: "Upgrade")
    awaitsHead = true
    let head = HTTPRequestHead(
      version: .http1_1, method: HTTPMethod(rawValue: request.method), uri: request.target, headers: headers)
    context?.write(wrapOutboundOut(.head(head)), promise: nil)
    context?.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(bytes: request.body)))), promise: nil)
    context?.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
    context?.read()
  }

  package func handlerAdded(context: ChannelHandlerContext) { self.context = context }

  package func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    gateContext = nil
    onHead = { _ in }
    onEnd = { _ in }
  }

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    switch unwrapInboundIn(data) {
    case .head(let head):
      awaitsHead = false
      isHijacked = head.status == .switchingProtocols
      isKeepAlive = head.isKeepAlive && !gate.feedsLines
      gate.feedsLines = false
      if isHijacked { gate.bypass = { [self] in self.context?.fireChannelRead(wrapInboundOut($0)) } }
      onHead(EngineResponse(status: Int(head.status.code), headers: head.headers.map { HTTPHeader($0.name, $0.value) }))
    case .body(let bytes): context.fireChannelRead(wrapInboundOut(bytes))
    case .end: if !isHijacked { onEnd(isKeepAlive) }
    }
  }

  package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    context.fireUserInboundEventTriggered(event)
    if awaitsHead, case .inputClosed? = event as? ChannelEvent { context.close(promise: nil) }
  }

  package func channelReadComplete(context: ChannelHandlerContext) {
    // `autoRead` may be off, and no later handler requests a read before the response head.
    if awaitsHead { context.read() }
    context.fireChannelReadComplete()
  }

  package func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    gateContext?.write(data, promise: promise)
  }
}
