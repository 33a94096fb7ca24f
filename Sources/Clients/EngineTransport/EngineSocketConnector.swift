import EngineTypes
import HTTP
import NIOCore
import NIOPosix
import OSSupport
import TLS

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Connects to one engine, and reuses a connection between requests as the docker CLI does.
///
/// Its state is accessed only on `loop`.
package final class EngineSocketConnector: @unchecked Sendable {
  let address: EngineAddress
  private let route: EngineRoute
  private let tls: TLSContext?
  private var idle: EngineConnectionHandler?
  private var idleSince: NIODeadline = .distantPast

  /// A gateway may drop a TCP connection that is idle for longer, and a write on that could not be repeated.
  private static let idleLimit: TimeAmount = .seconds(30)
  private static let keepAliveSeconds: SocketOptionValue = 15

  /// The event loop shared by all clients. Its thread blocks all signals, so that they are delivered to other threads.
  static let loop: any EventLoop = {
    var all = sigset_t()
    var before = sigset_t()
    sigfillset(&all)
    pthread_sigmask(SIG_BLOCK, &all, &before)
    defer { pthread_sigmask(SIG_SETMASK, &before, nil) }
    return MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
  }()

  /// Creates a connector. With credentials, TCP connections use TLS. If `verifying` is false, any server certificate is
  /// accepted.
  package init(
    _ address: EngineAddress, route: EngineRoute? = nil, credentials: DockerTLSCredentials? = nil,
    verifying: Bool = true
  ) throws(EngineUnreachableError) {
    self.address = address
    self.route = route ?? EngineRoute()
    guard let credentials, case .tcp = address else {
      tls = nil
      return
    }
    do { tls = try TLSContext(role: .client(verifies: verifying), credentials: credentials) } catch {
      throw EngineUnreachableError(reason: error.reason)
    }
  }

  deinit { idle?.channel.close(promise: nil) }

  /// Sends a request. `wakeup` is signalled whenever the request's state changes, such as when more of the response
  /// arrives.
  package func startExchange(_ request: EngineRequest, signalling wakeup: BinarySemaphore)
    throws(EngineUnreachableError)
    -> any InFlightHTTPRequest
  {
    let sent = addressed(request)
    let texts = [sent.method, sent.target] + sent.headers.flatMap { [$0.name, $0.value] }
    if texts.contains(where: { $0.utf8.contains { $0 == 0x0A || $0 == 0x0D } })
      || sent.headers.contains(where: { !$0.name.allSatisfy(\.isASCII) })
    {
      throw EngineUnreachableError(reason: "net/http: invalid header field value")
    }
    return SocketHTTPRequest(request, to: self, waking: wakeup)
  }

  /// Returns a request with the path and the headers that lead it to the engine.
  package func addressed(_ request: EngineRequest) -> EngineRequest {
    route.apply(to: request, host: address.hostHeader, usesTLS: tls != nil)
  }

  func takeIdleConnection(for request: EngineRequest) -> EngineConnectionHandler? {
    guard route.sharesConnections(with: request), let connection = idle.take() else { return nil }
    if case .tcp = address, NIODeadline.now() - idleSince > Self.idleLimit {
      connection.channel.close(promise: nil)
      return nil
    }
    return connection.channel.isActive ? connection : nil
  }

  func keepIdleConnectionForReuse(_ connection: EngineConnectionHandler) {
    idle?.channel.close(promise: nil)
    idle = connection
    idleSince = .now()
  }

  func connect(
    for request: EngineRequest,
    completion use: @escaping (Result<EngineConnectionHandler, EngineUnreachableError>) -> Void
  ) {
    openChannel(for: request, using: ClientBootstrap(group: Self.loop)).assumeIsolated().flatMapThrowing {
      try EngineConnectionHandler($0)
    }
    .whenComplete { [self] result in use(result.mapError { makeUnreachableError(from: $0) }) }
  }

  /// Opens a new connection for a request, which is not sent yet. Any thread may call it.
  package func openChannel(for request: EngineRequest, using bootstrap: ClientBootstrap) -> EventLoopFuture<any Channel>
  {
    let proxy = route.proxy(for: request)
    let peer = proxy.map { EngineAddress.tcp(host: $0.host, port: $0.port) } ?? address
    let reading = bootstrap.channelOption(.allowRemoteHalfClosure, value: true).channelOption(.autoRead, value: true)
    return dial(peer, using: reading)
      .flatMap { [self] in startTLSIfNeeded(withProxy: proxy, on: $0) }
      .flatMap { [self] in openTunnelIfNeeded(through: proxy, on: $0) }
      .flatMap { [self] in startTLSIfNeeded($0) }
      .flatMapErrorThrowing { [self] in throw makeUnreachableError(from: $0, proxy: proxy == nil ? nil : peer) }
  }

  /// Makes the kernel probe a silent connection, so that a stream from a machine that is gone comes to an end.
  private static func enablingKeepAlive(_ bootstrap: ClientBootstrap) -> ClientBootstrap {
    #if canImport(Darwin)
      let idleOption = TCP_KEEPALIVE
    #else
      let idleOption = TCP_KEEPIDLE
    #endif
    return bootstrap.channelOption(.socketOption(.so_keepalive), value: 1)
      .channelOption(.tcpOption(NIOBSDSocket.Option(rawValue: idleOption)), value: keepAliveSeconds)
      .channelOption(.tcpOption(NIOBSDSocket.Option(rawValue: TCP_KEEPINTVL)), value: keepAliveSeconds)
  }

  private func dial(_ peer: EngineAddress, using bootstrap: ClientBootstrap) -> EventLoopFuture<any Channel> {
    switch peer {
    case .unix(let path): return bootstrap.connect(unixDomainSocketPath: path)
    case .tcp(let host, let port):
      let probing = Self.enablingKeepAlive(bootstrap)
      let numeric = try? SocketAddress(ipAddress: host == "localhost" ? "127.0.0.1" : host, port: Int(port))
      return numeric.map { probing.connect(to: $0) } ?? probing.connect(host: host, port: Int(port))
    case .command(let commandLine):
      let folders = (CurrentProcess.environmentVariable(named: "PATH") ?? "/usr/bin:/bin").split(separator: ":")
      if let name = commandLine.first, !name.contains("/"), !folders.contains(where: { Files.exists("\($0)/\(name)") })
      {
        return Self.loop.makeFailedFuture(
          EngineUnreachableError(reason: "\(name) was not found on the PATH; install it"))
      }
      do {
        let (socket, errors, child) = try ChildProcess.spawnConnectedToSocket(commandLine: commandLine)
        let connecting = bootstrap.withConnectedSocket(socket).flatMapThrowing { channel in
          try channel.pipeline.syncOperations.addHandler(SubprocessFailureHandler(errors: errors))
          return channel
        }
        connecting.flatMap(\.closeFuture).whenComplete { _ in
          ChildProcess.killAndReap(child)
          close(errors)
        }
        return connecting
      } catch { return Self.loop.makeFailedFuture(error) }
    }
  }

  /// As in docker, a proxy's certificate is checked by the engine's TLS settings, if there are any.
  private func startTLSIfNeeded(withProxy proxy: HTTPProxy?, on channel: any Channel) -> EventLoopFuture<any Channel> {
    guard let proxy, proxy.kind == .https else { return channel.eventLoop.makeSucceededFuture(channel) }
    let noFiles = DockerTLSCredentials(authority: "", certificate: "", privateKey: "")
    do {
      let context = try tls ?? TLSContext(role: .client(verifies: true), credentials: noFiles)
      return Self.startTLS(context, peer: proxy.host, on: channel)
    } catch { return channel.eventLoop.makeFailedFuture(error) }
  }

  private func openTunnelIfNeeded(through proxy: HTTPProxy?, on channel: any Channel) -> EventLoopFuture<any Channel> {
    guard let proxy, proxy.isTunnel(forTLS: tls != nil), case .tcp(let host, let port) = address else {
      return channel.eventLoop.makeSucceededFuture(channel)
    }
    let handshake = proxy.makeHandshake(host: host, port: port)
    return ProxyTunnelHandler.openTunnel(with: handshake, on: channel, at: Self.nextLayer(of: channel))
  }

  private func startTLSIfNeeded(_ channel: any Channel) -> EventLoopFuture<any Channel> {
    guard let tls, case .tcp(let host, _) = address else { return channel.eventLoop.makeSucceededFuture(channel) }
    return Self.startTLS(tls, peer: host, on: channel)
  }

  private static func startTLS(_ context: TLSContext, peer: String, on channel: any Channel)
    -> EventLoopFuture<any Channel>
  {
    let handshake = channel.eventLoop.makePromise(of: Void.self)
    do {
      let handler = TLSHandler(client: try TLSSession(context, peer: peer), handshake: handshake)
      try channel.pipeline.syncOperations.addHandler(handler, position: nextLayer(of: channel))
    } catch { handshake.fail(error) }
    return handshake.futureResult.map { channel }
  }

  /// Returns the place for a handler below the caller's: inside the TLS connection to a proxy, if there is one.
  private static func nextLayer(of channel: any Channel) -> ChannelPipeline.SynchronousOperations.Position {
    (try? channel.pipeline.syncOperations.handler(type: TLSHandler.self)).map { .after($0) } ?? .first
  }

  private func makeUnreachableError(from error: any Error, proxy: EngineAddress? = nil) -> EngineUnreachableError {
    if let error = error as? EngineUnreachableError { return error }
    if let error = error as? TLSError { return EngineUnreachableError(reason: error.reason) }
    let cause = (error as? NIOConnectionError)?.connectionErrors.first?.error ?? error
    let message: String =
      switch cause {
      case let error as IOError: "connect: " + errnoMessage(error.errnoCode)
      case SocketAddressError.unixDomainSocketPathTooLong: "connect: invalid argument"
      case is NIOConnectionError: "no such host"
      case is ChannelError: "i/o timeout"
      default: "\(cause)"
      }
    guard let proxy else { return EngineUnreachableError(reason: "dial \(address.dialText): \(message)") }
    return EngineUnreachableError(
      reason: "proxyconnect tcp: dial \(proxy.dialText): \(message); NO_PROXY lists the hosts that need no proxy")
  }
}

/// A channel handler for a connection made through a subprocess such as `ssh`. When the connection closes, it reports
/// an error with the last line of the subprocess's standard error, such as `Permission denied`.
private final class SubprocessFailureHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private let errors: Int32

  init(errors: Int32) { self.errors = errors }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if case .inputClosed? = event as? ChannelEvent, let message = errorFromLastStderrLine() {
      context.fireErrorCaught(message)
    }
    context.fireUserInboundEventTriggered(event)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    context.fireErrorCaught(errorFromLastStderrLine() ?? error)
  }

  private func errorFromLastStderrLine() -> EngineUnreachableError? {
    let text = String(decoding: (try? Files.readChunk(fromDescriptor: errors)) ?? [], as: UTF8.self)
    return text.split(whereSeparator: \.isNewline).last.map { EngineUnreachableError(reason: String($0)) }
  }
}
