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
  private let tls: TLSContext?
  private var idle: EngineConnectionHandler?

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
  package init(_ address: EngineAddress, credentials: DockerTLSCredentials? = nil, verifying: Bool = true)
    throws(EngineUnreachableError)
  {
    self.address = address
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
    let texts = [request.method, request.target] + request.headers.flatMap { [$0.name, $0.value] }
    if texts.contains(where: { $0.utf8.contains { $0 == 0x0A || $0 == 0x0D } })
      || request.headers.contains(where: { !$0.name.allSatisfy(\.isASCII) })
    {
      throw EngineUnreachableError(reason: "net/http: invalid header field value")
    }
    return SocketHTTPRequest(request, to: self, waking: wakeup)
  }

  func takeIdleConnection() -> EngineConnectionHandler? { idle.take().flatMap { $0.channel.isActive ? $0 : nil } }

  func keepIdleConnectionForReuse(_ connection: EngineConnectionHandler) {
    idle?.channel.close(promise: nil)
    idle = connection
  }

  func connect(completion use: @escaping (Result<EngineConnectionHandler, EngineUnreachableError>) -> Void) {
    openChannel(using: ClientBootstrap(group: Self.loop)).assumeIsolated().flatMapThrowing {
      try EngineConnectionHandler($0)
    }
    .whenComplete { [self] in use($0.mapError(makeUnreachableError)) }
  }

  /// Opens a new connection, on which nothing has been sent but the TLS handshake. Any thread may call it.
  package func openChannel(using bootstrap: ClientBootstrap) -> EventLoopFuture<any Channel> {
    dial(bootstrap.channelOption(.allowRemoteHalfClosure, value: true).channelOption(.autoRead, value: true))
      .flatMap { [self] in startTLSIfNeeded($0) }
      .flatMapErrorThrowing { [self] in throw makeUnreachableError(from: $0) }
  }

  private func dial(_ bootstrap: ClientBootstrap) -> EventLoopFuture<any Channel> {
    switch address {
    case .unix(let path): return bootstrap.connect(unixDomainSocketPath: path)
    case .tcp(let host, let port):
      let numeric = try? SocketAddress(ipAddress: host == "localhost" ? "127.0.0.1" : host, port: Int(port))
      return numeric.map { bootstrap.connect(to: $0) } ?? bootstrap.connect(host: host, port: Int(port))
    case .command(let commandLine):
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

  private func startTLSIfNeeded(_ channel: any Channel) -> EventLoopFuture<any Channel> {
    guard let tls, case .tcp(let host, _) = address else { return channel.eventLoop.makeSucceededFuture(channel) }
    let handshake = channel.eventLoop.makePromise(of: Void.self)
    do {
      let handler = TLSHandler(client: try TLSSession(tls, peer: host), handshake: handshake)
      try channel.pipeline.syncOperations.addHandler(handler, position: .first)
    } catch { handshake.fail(error) }
    return handshake.futureResult.map { channel }
  }

  private func makeUnreachableError(from error: any Error) -> EngineUnreachableError {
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
    return EngineUnreachableError(reason: "dial \(address.dialText): \(message)")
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
