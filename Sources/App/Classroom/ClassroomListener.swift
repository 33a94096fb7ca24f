import EngineTypes
import HTTP
import LabStore
import NIOCore
import NIOPosix
import OSSupport
import TLS

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Accepts connections on the class's TCP port, with or without TLS.
final class ClassroomListener {
  let classroom: Classroom
  private let gateway: ClassroomGateway
  private let tls: TLSContext?
  private let limiter: ConnectionLimiter
  private var socket: (any Channel)?
  private var clients: [String: [ObjectIdentifier: any Channel]] = [:]

  init(_ classroom: Classroom, credentials: DockerTLSCredentials?) throws(LabError) {
    self.classroom = classroom
    gateway = ClassroomGateway(classroom)
    // Each client may need a second file descriptor, for the connection to its lab.
    limiter = ConnectionLimiter(fileLimit: CurrentProcess.descriptorLimit / 2, log: CurrentProcess.log)
    do throws(TLSError) {
      tls = try credentials.map { own throws(TLSError) in try TLSContext(role: .webServer, credentials: own) }
    } catch {
      throw .refused("--tls-cert and --tls-key must be PEM files of one pair, without a passphrase: \(error.reason)")
    }
  }

  /// Binds the port and persists its number, so that the links stay valid after a restart.
  func startListening() -> EventLoopFuture<Void> {
    let address = classroom.record.listen
    let own = NIOLoopBound(self, eventLoop: classroom.loop)
    let bootstrap = ServerBootstrap(group: classroom.loop)
      .serverChannelOption(.backlog, value: ListeningSocket.backlog)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .serverChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(AcceptedConnectionCounter(own.value.limiter, staysOpen: false))
        }
      }
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelOption(.socketOption(.so_keepalive), value: 1)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture { try own.value.acceptConnection(channel) }
      }
    return bootstrap.bind(host: address.host, port: address.port == 0 ? ListenAddress.defaultPort : address.port)
      .assumeIsolated()
      .flatMapError { [loop = classroom.loop] error in
        address.port == 0 ? bootstrap.bind(host: address.host, port: 0) : loop.makeFailedFuture(error)
      }
      .flatMapErrorThrowing { error in
        let reason = (error as? IOError).map { errnoMessage($0.errnoCode) } ?? "\(error)"
        throw LabError.cannotListen(address.description, reason: reason + ". Choose another address with --listen")
      }
      .flatMapThrowing { [self] channel in
        socket = channel
        try classroom.updateAndPersistState { $0.listen.port = channel.localAddress?.port ?? 0 }
      }.nonisolated()
  }

  /// Closes all connections. The future succeeds once no lab is being started.
  func close() -> EventLoopFuture<Void> {
    socket?.close(promise: nil)
    classroom.rewriteClassFileIfDamaged()
    for channel in clients.values.flatMap(\.values) { channel.close(promise: nil) }
    return .andAllComplete(classroom.labs.values.map(\.idle), on: classroom.loop)
  }

  private func acceptConnection(_ channel: any Channel) throws {
    let peer = channel.remoteAddress?.ipAddress ?? ""
    let id = ObjectIdentifier(channel)
    // The limit admits a whole class behind one IP address without exhausting this process's file descriptors.
    if clients[peer]?.count ?? 0 >= 64 + 16 * classroom.record.seats {
      throw ClassroomRequestError(429, "too many connections")
    }
    clients[peer, default: [:]][id] = channel
    channel.closeFuture.assumeIsolated().whenComplete { [self] _ in
      clients[peer]?[id] = nil
      if clients[peer]?.isEmpty == true { clients[peer] = nil }
    }
    if let tls {
      try channel.pipeline.syncOperations.addHandler(TLSHandler(Result { () throws(TLSError) in try TLSSession(tls) }))
    }
    var policy = ListenerAccessPolicy(node: nil, pages: nil, folder: classroom.folder.server.absolutePath)
    policy.bodyLimit = 1 << 20
    policy.idleLimit = .seconds(60)
    try HTTPConnection.addHandlers(to: channel, accessPolicy: policy, service: gateway)
  }
}
