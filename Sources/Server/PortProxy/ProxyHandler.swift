import EngineTypes
import HTTP
import LabStore
import NIOCore
import NIOHTTP1

/// Stands before a connection that has come to the lab's proxy, until its client has said where he wants to go.
///
/// The proxy leads into the lab and nowhere else: not to the internet, and not to programs of the laptop.
final class ProxyHandler: ChannelInboundHandler {
  typealias InboundIn = HTTPServerRequestPart
  typealias InboundOut = ByteBuffer

  private let connection: PortConnection
  private let lab: any PortHost
  private let gate: HeadGate = HeadGate()
  private var context: ChannelHandlerContext?

  init(_ connection: PortConnection, _ lab: any PortHost) { (self.connection, self.lab) = (connection, lab) }

  /// It and the handlers that go before it.
  var handlers: [any ChannelHandler] { [gate, ByteToMessageHandler(HTTPRequestDecoder()), self] }

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }
  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard case .head(let head) = unwrapInboundIn(data) else { return }
    gate.bypass = { [self] in self.context?.fireChannelRead(wrapInboundOut($0)) }
    do { try forward(ProxyRequest(head), context) } catch { connection.answer(ProxyHandler.answer(error)) }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    guard let error = error as? HTTPParserError else { return context.fireErrorCaught(error) }
    // After the head the decoder sees no more, and misses the body.
    if gate.bypass != nil { return }
    gate.bypass = { _ in }
    let (status, words) =
      error == .headerOverflow
      ? (431, "the request's head is too long") : (400, "this is the lab's proxy, and that was no request of HTTP/1")
    connection.answer(ProxyHandler.answer(ProxyRequest.Refusal(status: status, words: words)))
  }

  private func forward(_ request: ProxyRequest, _ context: ChannelHandlerContext) throws(ProxyRequest.Refusal) {
    guard let node = node(at: request.host) else {
      throw ProxyRequest.Refusal(
        status: 403,
        words:
          "\(request.host) is none of the lab's nodes, and this proxy leads to them alone. `swarmlab ports` lists them; "
          + "programs that are to reach others must not use it (no_proxy)")
    }
    let port = LabPort(node: node, number: request.port)
    let refusal = ProxyRequest.Refusal(
      status: 502, words: "nobody answers on port \(request.port) of \(lab.machines[node].name)")
    if request.isConnect {
      // Nobody says when a connection stands. So what is known to be closed is refused, and the rest is taken to be open.
      if !(lab.ports?.isOpen(port) ?? true) { throw refusal }
      connection.connect(to: port)
      connection.hear(Array("HTTP/1.1 200 Connection established\r\n\r\n".utf8))
    } else {
      connection.connect(to: port, excuse: ProxyHandler.answer(refusal))
    }
    if !request.onward.isEmpty {
      context.fireChannelRead(wrapInboundOut(context.channel.allocator.buffer(bytes: request.onward)))
    }
  }

  /// The node that a name or an address means: its own, or the loopback address that leads to it.
  private func node(at host: String) -> Int? {
    let known = lab.machines.firstIndex { machine in
      machine.isThere && (machine.address == host || machine.name.lowercased() == host)
    }
    if let known { return known }
    let addresses = (lab.ports?.addresses ?? []).prefix(lab.machines.count)
    return host == "127.0.0.1" ? nil : addresses.firstIndex(of: host)
  }

  private static func answer(_ refusal: ProxyRequest.Refusal) -> [UInt8] {
    let body = "swarmlab: \(refusal.words).\n"
    let phrase = HTTPResponseStatus(statusCode: refusal.status).reasonPhrase
    return Array(
      ("HTTP/1.1 \(refusal.status) \(phrase)\r\nContent-Type: text/plain; charset=utf-8\r\n"
        + "Content-Length: \(body.utf8.count)\r\nConnection: close\r\n\r\n\(body)").utf8)
  }
}
