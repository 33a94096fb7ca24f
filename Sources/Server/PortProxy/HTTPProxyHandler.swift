import EngineTypes
import HTTP
import LabStore
import NIOCore
import NIOHTTP1

/// Reads the first request on a connection to the lab's HTTP proxy, and connects the client to the node that it names.
///
/// The proxy reaches only the lab's nodes, never the internet or programs on the user's machine.
final class HTTPProxyHandler: ChannelInboundHandler {
  typealias InboundIn = HTTPServerRequestPart
  typealias InboundOut = ByteBuffer

  private let connection: PublishedPortConnection
  private let lab: any PortForwardingDelegate
  private let gate: HTTPHeadBodySplitter = HTTPHeadBodySplitter()
  private var context: ChannelHandlerContext?

  init(_ connection: PublishedPortConnection, _ lab: any PortForwardingDelegate) {
    (self.connection, self.lab) = (connection, lab)
  }

  /// The pipeline handlers to install, ending with this one.
  var handlers: [any ChannelHandler] { [gate, ByteToMessageHandler(HTTPRequestDecoder()), self] }

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }
  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard case .head(let head) = unwrapInboundIn(data) else { return }
    gate.bypass = { [self] in self.context?.fireChannelRead(wrapInboundOut($0)) }
    do { try forwardRequest(ProxyRequest(head), context) } catch {
      connection.respondAndClose(HTTPProxyHandler.errorResponse(error))
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    guard let error = error as? HTTPParserError else { return context.fireErrorCaught(error) }
    // The decoder receives nothing after the request head, so it complains about a missing body.
    if gate.bypass != nil { return }
    gate.bypass = { _ in }
    let (status, message) =
      error == .headerOverflow
      ? (431, "the request's head is too long") : (400, "this is the lab's proxy, and it accepts only HTTP/1 requests")
    connection.respondAndClose(
      HTTPProxyHandler.errorResponse(ProxyRequest.RefusalError(status: status, message: message)))
  }

  private func forwardRequest(_ request: ProxyRequest, _ context: ChannelHandlerContext) throws(ProxyRequest
    .RefusalError)
  {
    guard let node = nodeIndex(forHost: request.host) else {
      throw ProxyRequest.RefusalError(
        status: 403,
        message:
          "\(request.host) is not a node of the lab, and this proxy reaches only those. `swarmlab ports` lists them; "
          + "add other hosts to no_proxy")
    }
    let port = NodePortEndpoint(node: node, number: request.port)
    let refusal = ProxyRequest.RefusalError(
      status: 502, message: "nothing answers on port \(request.port) of \(lab.machines[node].name)")
    if request.isConnect {
      // The lab does not report established connections, so refuse ports known to be closed and assume the rest work.
      if !(lab.ports?.isReachableFromOutsideNode(port) ?? true) { throw refusal }
      connection.connect(to: port)
      connection.deliver(Array("HTTP/1.1 200 Connection established\r\n\r\n".utf8))
    } else {
      connection.connect(to: port, refusalResponse: HTTPProxyHandler.errorResponse(refusal))
    }
    if !request.forwardedHead.isEmpty {
      context.fireChannelRead(wrapInboundOut(context.channel.allocator.buffer(bytes: request.forwardedHead)))
    }
  }

  /// Returns the index of the node with this name, simulated address or loopback address.
  private func nodeIndex(forHost host: String) -> Int? {
    let known = lab.machines.firstIndex { machine in
      machine.exists && (machine.address == host || machine.name.lowercased() == host)
    }
    if let known { return known }
    let addresses = (lab.ports?.addresses ?? []).prefix(lab.machines.count)
    return host == "127.0.0.1" ? nil : addresses.firstIndex(of: host)
  }

  private static func errorResponse(_ refusal: ProxyRequest.RefusalError) -> [UInt8] {
    let body = "swarmlab: \(refusal.message).\n"
    let phrase = HTTPResponseStatus(statusCode: refusal.status).reasonPhrase
    return Array(
      ("HTTP/1.1 \(refusal.status) \(phrase)\r\nContent-Type: text/plain; charset=utf-8\r\n"
        + "Content-Length: \(body.utf8.count)\r\nConnection: close\r\n\r\n\(body)").utf8)
  }
}
