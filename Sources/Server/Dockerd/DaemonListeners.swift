import Engine
import EngineTypes
import HTTP
import LabServer
import LabStore
import NIOCore
import NIOPosix
import OSSupport
import SimBase
import SimKernel
import TLS

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A Unix or TCP address on which a daemon serves the Engine API. Source: moby/moby `opts/hosts.go`.
enum DaemonAddress: Equatable {
  case unix(String)
  /// A TCP address on the loopback interface. Any other IP address is replaced by 127.0.0.1.
  case tcp(String, port: Int)

  /// Parses a `--host` value.
  init(_ host: String, isSecure: Bool) throws(LabError) {
    if host.hasPrefix("unix://") {
      self = .unix(String(host.dropFirst(7)))
      if host.utf8.count - 7 < MemoryLayout.size(ofValue: sockaddr_un().sun_path) { return }
      throw .refused("invalid bind address (\(host)): the path is too long for a unix socket")
    }
    let socketAddress = host.hasPrefix("tcp://") ? String(host.dropFirst(6)) : host
    guard !socketAddress.contains("/"), let address = NetAddress(socketAddress, defaultPort: isSecure ? 2376 : 2375)
    else {
      throw .refused("invalid bind address (\(host)): write unix://PATH or tcp://ADDRESS:PORT")
    }
    let isLoopback = IPv4Address(address.ip)?.octets.first == 127
    let ipv4 = isLoopback ? address.ip : NetAddress.loopbackIP
    self = .tcp(address.ip == "[::1]" ? "::1" : ipv4, port: Int(address.port))
  }
}

/// One daemon's listening sockets and client connections. They all close together, as when a process exits.
final class DaemonListeners: ChannelInboundHandler {
  typealias InboundIn = any Channel

  private let addresses: [DaemonAddress]
  private let node: Int
  private let listeners: ListeningSocketBinder
  private var policies = SharedListenerSettings(
    pages: CrossSiteRequestFilter(nodes: [LocalMachineInfo.hostname]), folder: ".")
  private var secure: TLSListener?
  private var channels: [ObjectIdentifier: any Channel] = [:]
  private var isClosed = false

  /// Validates the listener settings for one node of this server. Nothing is bound until `open`.
  init(_ settings: DaemonOptionValues, node: Int, of server: LabServer) throws(LabError) {
    addresses = try settings.listenAddresses()
    self.node = node
    listeners = ListeningSocketBinder(loop: server.loop, server: NIOLoopBound(server, eventLoop: server.loop))
    policies.allowsOtherUsers = settings.isFlagEnabled("allow-other-users")
    for case .unix(let path) in addresses
    where Files.exists(path) && (!Files.isSocket(path) || UnixSocketChecker.isListening(path)) {
      throw .refused("failed to load listeners: can't create unix socket \(path): address already in use")
    }
    if !settings.isFlagEnabled("tlsverify") { return }
    func readSettingFile(_ name: String) throws(LabError) -> String {
      String(decoding: try Files.read(settings[name] ?? "", as: .text), as: UTF8.self)
    }
    let credentials = try DockerTLSCredentials(
      authority: readSettingFile("tlscacert"), certificate: readSettingFile("tlscert"),
      privateKey: readSettingFile("tlskey"))
    do { _ = try TLSContext(role: .server, credentials: credentials) } catch {
      throw .refused("invalid TLS configuration: \(error.reason)")
    }
    secure = TLSListener(on: server.loop) { credentials }
  }

  /// Binds all addresses, and passes the bound addresses to the completion handler.
  func open(then resume: @escaping (Result<[String], any Error>) -> Void) {
    EventLoopFuture.whenAllSucceed(addresses.map(bind), on: listeners.loop).assumeIsolated().whenComplete(resume)
  }

  private func bind(_ address: DaemonAddress) -> EventLoopFuture<String> {
    let binding: EventLoopFuture<any Channel>
    let endpoint = policies.unixSocketPolicy(forNode: node)
    let doing: String
    switch address {
    case .unix(let path):
      doing = "can't create unix socket \(path)"
      binding = listeners.makeServerBootstrap(policy: endpoint).bind(
        unixDomainSocketPath: path, cleanupExistingSocketFile: true)
    case .tcp(let ip, let port):
      doing = "listen tcp \(ip):\(port): bind"
      let plain = listeners.makeServerBootstrap(policy: policies.tcpPortPolicy(forNode: node))
      binding = (secure?.addingTLS(to: plain, policy: endpoint, service: listeners.server) ?? plain).bind(
        host: ip, port: port)
    }
    return binding.flatMapErrorThrowing {
      throw LabError.refused("\(doing): \(ListeningSocketBinder.errorMessage($0))")
    }
    .assumeIsolated().flatMapThrowing { [self] channel in
      try channel.pipeline.syncOperations.addHandler(self, position: .first)
      trackChannel(channel)
      switch address {
      case .unix(let path):
        chmod(path, 0o660)
        return path
      case .tcp(let ip, let port): return "\(ip):\(channel.localAddress?.port ?? port)"
      }
    }.nonisolated()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    trackChannel(unwrapInboundIn(data))
    context.fireChannelRead(data)
  }

  private func trackChannel(_ channel: any Channel) {
    if isClosed { return channel.close(promise: nil) }
    let key = ObjectIdentifier(channel)
    channels[key] = channel
    channel.closeFuture.assumeIsolated().whenComplete { [self] _ in channels[key] = nil }
  }

  /// Closes all listeners and client connections.
  func close() {
    isClosed = true
    for channel in channels.values { channel.close(promise: nil) }
  }
}
