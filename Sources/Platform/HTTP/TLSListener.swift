import EngineTypes
import NIOCore
import NIOPosix
import TLS

/// A node's port 2376: its Engine API over TLS, for clients that show a certificate of the node's own authority.
///
/// It costs a lab nothing until somebody comes: only then are its certificates signed and OpenSSL is opened. Where there is none,
/// the log says so and every client is told.
package struct TLSListener: Sendable {
  private let credentials: @Sendable () -> DockerCredentials
  /// What all its connections share, made for the first one.
  private let context: NIOLoopBoundBox<Result<TLSContext, TLSError>?>

  /// A listener that shows the certificate of these credentials, and lets in whom their authority has certified.
  package init(on loop: any EventLoop, credentials: @escaping @Sendable () -> DockerCredentials) {
    self.credentials = credentials
    context = .makeEmptyBox(valueType: Result<TLSContext, TLSError>.self, eventLoop: loop)
  }

  /// A bootstrap for sockets that are this listener, made of one that is set up as for a plain one.
  package func bootstrap<Service: HTTPService>(
    _ plain: ServerBootstrap, endpoint: ListenerPolicy, service: NIOLoopBound<Service>
  ) -> ServerBootstrap {
    plain.childChannelInitializer { channel in
      channel.eventLoop.makeCompletedFuture {
        try channel.pipeline.syncOperations.addHandler(handler(log: service.value.log))
        try HTTPConnection.install(on: channel, endpoint: endpoint, service: service.value)
      }
    }
  }

  /// The handler that goes before all others of a new connection.
  private func handler(log: (String) -> Void) -> TLSHandler {
    let shared = context.value ?? Result { () throws(TLSError) in try TLSContext(.server, credentials()) }
    if context.value == nil, case .failure(let trouble) = shared { log("port 2376 answers nobody: \(trouble.reason)") }
    context.value = shared
    return TLSHandler(shared.flatMap { context in Result { () throws(TLSError) in try TLSSession(context) } })
  }
}
