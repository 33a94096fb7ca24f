import EngineTypes
import HTTP
import LabClient
import LabStore
import NIOCore
import NIOPosix
import OSSupport

/// Joins a client's connection to a node's Engine API socket, or to a published port.
final class NodeRelay: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  enum Target {
    /// Nil stands for the first node of whichever lab is in the folder. The relay stands behind a `TLSHandler`, and
    /// connects only once that has passed on bytes, so the client's certificate is valid.
    case engine(String?)
    /// The relay connects at once, as some servers speak first.
    case publishedPort(Int)
  }

  private let folder: LabFolder
  private let target: Target
  private var node: EventLoopFuture<any Channel>?
  private var idleTimer: Scheduled<Void>?

  init(to target: Target, in folder: LabFolder) {
    self.target = target
    self.folder = folder
  }

  func handlerAdded(context: ChannelHandlerContext) {
    let client = context.channel
    // `docker run -i` and `exec -i` end their input this way.
    _ = client.setOption(.allowRemoteHalfClosure, value: true)
    if case .publishedPort(let port) = target { return node = connect(client, toPort: port) }
    idleTimer = client.eventLoop.scheduleTask(in: GatewayPorts.idleLimit) { client.close(promise: nil) }
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let bytes = unwrapInboundIn(data)
    let client = context.channel
    if node == nil, case .engine(let name) = target { node = connect(client, toEngineOf: name) }
    node?.whenSuccess { $0.relay(bytes, from: client) }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard case .inputClosed? = event as? ChannelEvent else { return }
    guard let node else { return context.close(promise: nil) }
    node.whenSuccess { node in
      node.writeAndFlush(ByteBuffer()).whenComplete { _ in node.close(mode: .output, promise: nil) }
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    idleTimer?.cancel()
    node?.whenSuccess { $0.close(promise: nil) }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  private static func bootstrap(for client: any Channel) -> ClientBootstrap {
    ClientBootstrap(group: client.eventLoop).channelInitializer {
      $0.pipeline.addHandler(ResponseRelay(client: client))
    }
  }

  private func connect(_ client: any Channel, toPort port: Int) -> EventLoopFuture<any Channel> {
    let address = client.eventLoop.runOnSeparateThread { [folder] () -> String? in
      let nodes = (try? LabControlSocketClient(folder).get("/ports"))?["nodes"].array ?? []
      let ports = nodes.flatMap { $0["ports"].array ?? [] }.filter {
        $0["port"].int == Int64(port) && $0["protocol"] == "tcp"
      }
      // The node behind 127.0.0.1 has two addresses.
      return ports.compactMap { $0["answersOn"].array }.max { $0.count < $1.count }?.last?.string
    }
    let connection = address.flatMap { text -> EventLoopFuture<any Channel> in
      guard let place = text.flatMap({ ListenAddress($0) }) else {
        return client.eventLoop.makeFailedFuture(ChannelError.operationUnsupported)
      }
      return Self.bootstrap(for: client).connect(host: place.host, port: place.port)
    }
    connection.whenFailure { _ in client.close(promise: nil) }
    return connection
  }

  private func connect(_ client: any Channel, toEngineOf nodeName: String?) -> EventLoopFuture<any Channel> {
    idleTimer?.cancel()
    let nodes = (try? folder.readConfiguration().nodes.map(\.name)) ?? []
    let name = nodeName ?? nodes.first
    // The laptop's Docker can read the user's files, so it is never served.
    let served = name?.lowercased() == LabSocketFolder.clientMachineName(avoiding: nodes) ? nil : name
    let connection =
      served.map {
        Self.bootstrap(for: client).connect(unixDomainSocketPath: folder.sockets.nodeSocketPath(forNode: $0))
      }
      ?? client.eventLoop.makeFailedFuture(ChannelError.operationUnsupported)
    connection.whenFailure { _ in
      let body = "\(name ?? "the first node") is down, or is not a node of this lab\n"
      let head = "HTTP/1.1 502 Bad Gateway\r\nContent-Type: text/plain\r\nContent-Length: \(body.utf8.count)\r\n"
      client.write(ByteBuffer(string: head + "Connection: close\r\n\r\n" + body), promise: nil)
      client.closeAfterFlush(peerHasFinishedSending: false)
    }
    return connection
  }

  private final class ResponseRelay: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer

    private let client: any Channel

    init(client: any Channel) { self.client = client }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      client.relay(unwrapInboundIn(data), from: context.channel)
    }

    func channelInactive(context: ChannelHandlerContext) { client.closeAfterFlush(peerHasFinishedSending: false) }
    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
  }
}

extension Channel {
  /// Writes bytes that `source` has received. If that fills this channel's buffer, `source` waits until they are sent.
  fileprivate func relay(_ bytes: ByteBuffer, from source: any Channel) {
    let sent = writeAndFlush(bytes)
    if isWritable { return }
    _ = source.setOption(.autoRead, value: false)
    sent.whenComplete { _ in _ = source.setOption(.autoRead, value: true) }
  }
}
