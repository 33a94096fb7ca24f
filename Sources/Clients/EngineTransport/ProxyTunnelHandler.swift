import EngineTypes
import NIOCore

/// Asks an HTTP proxy for a tunnel, and leaves the pipeline once that is open.
///
/// Source: RFC 9110, 9.3.6.
final class ProxyTunnelHandler: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer

  private static let answerByteLimit: Int = 64 << 10

  private let opened: EventLoopPromise<Void>
  private var answer: String = ""

  private init(opened: EventLoopPromise<Void>) { self.opened = opened }

  /// Turns a new connection to the proxy into one to `target`, which is `HOST:PORT`. Call it on the channel's loop.
  static func openTunnel(to target: String, through proxy: HTTPProxy, on channel: any Channel)
    -> EventLoopFuture<any Channel>
  {
    let opened = channel.eventLoop.makePromise(of: Void.self)
    let headers = ([HTTPHeader("Host", target)] + proxy.loginHeaders).map { "\($0.name): \($0.value)\r\n" }
    do {
      try channel.pipeline.syncOperations.addHandler(ProxyTunnelHandler(opened: opened), position: .first)
      channel.writeAndFlush(ByteBuffer(string: "CONNECT \(target) HTTP/1.1\r\n\(headers.joined())\r\n"), promise: nil)
    } catch { opened.fail(error) }
    let deadline = channel.eventLoop.scheduleTask(in: .seconds(30)) { opened.fail(failure("did not answer")) }
    opened.futureResult.whenComplete { _ in deadline.cancel() }
    opened.futureResult.whenFailure { _ in channel.close(promise: nil) }
    return opened.futureResult.map { channel }
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    answer += String(buffer: unwrapInboundIn(data))
    guard answer.contains("\r\n\r\n") || answer.utf8.count > Self.answerByteLimit else { return }
    let status = answer.prefix { !$0.isNewline }.drop { $0 != " " }.dropFirst()
    guard status.hasPrefix("200") else { return opened.fail(Self.failure("answered \(status.prefix(60))")) }
    context.pipeline.syncOperations.removeHandler(context: context, promise: opened)
  }

  func channelInactive(context: ChannelHandlerContext) {
    opened.fail(Self.failure("closed the connection"))
    context.fireChannelInactive()
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case .inputClosed? = event as? ChannelEvent { context.close(promise: nil) }
  }

  private static func failure(_ what: String) -> EngineUnreachableError {
    EngineUnreachableError(reason: "the proxy of HTTPS_PROXY \(what); NO_PROXY lists the hosts that need none")
  }
}
