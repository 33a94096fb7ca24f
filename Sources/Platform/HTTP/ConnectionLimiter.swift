import NIOCore
import NIOPosix
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Limits client connections so that the process does not run out of file descriptors.
///
/// The lab needs some descriptors to persist its state. At the limit, the nodes' listeners stop accepting, and new
/// clients wait in the kernel's backlog until a connection closes. The control socket keeps accepting, so that the lab
/// can still be inspected and stopped.
package final class ConnectionLimiter {
  /// The number of open client connections.
  package private(set) var count = 0
  /// How many files this process may have open.
  package var fileLimit: Int
  private let log: (String) -> Void
  private var endpoints: [ObjectIdentifier: any Channel] = [:]
  private var isFull = false
  private var lastWarningTime: NIODeadline?

  /// Creates a limiter that logs a warning when the limit is reached.
  package init(fileLimit: Int = CurrentProcess.descriptorLimit, log: @escaping (String) -> Void) {
    self.fileLimit = fileLimit
    self.log = log
  }

  /// The maximum number of client connections.
  private var maxConnections: Int { fileLimit - endpoints.count - max(32, fileLimit / 8) }

  fileprivate func listenerDidOpen(_ listener: any Channel) {
    endpoints[ObjectIdentifier(listener)] = listener
    if isFull { setAcceptsConnections(on: listener, to: false) }
  }

  fileprivate func listenerDidClose(_ listener: any Channel) { endpoints[ObjectIdentifier(listener)] = nil }

  fileprivate func connectionDidOpen() {
    count += 1
    if count >= maxConnections {
      pauseAccepting(reason: "it may have \(fileLimit) files open, and \(count) clients have one each")
    }
  }

  fileprivate func connectionDidClose() {
    count -= 1
    if isFull && count < maxConnections { resumeAccepting() }
  }

  /// Handles a failed `accept` by pausing the listener briefly, because an immediate retry would spin the event loop.
  fileprivate func handleAcceptFailure(errorCode code: Int32, on listener: any Channel) {
    pauseAccepting(reason: errnoMessage(code))
    setAcceptsConnections(on: listener, to: false)
    listener.eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(100)) { [self] in
      if isFull && count < maxConnections { resumeAccepting() }
      if endpoints[ObjectIdentifier(listener)] == nil || !isFull { setAcceptsConnections(on: listener, to: true) }
    }
  }

  private func pauseAccepting(reason: String) {
    if !isFull { for endpoint in endpoints.values { setAcceptsConnections(on: endpoint, to: false) } }
    isFull = true
    let now = NIODeadline.now()
    if let toldAt = lastWarningTime, now - toldAt < .minutes(1) { return }
    lastWarningTime = now
    log(
      "clients have to wait until others leave: this process has no room for more (\(reason)). `ulimit -n` before "
        + "`swarmlab up` makes room.")
  }

  private func resumeAccepting() {
    isFull = false
    for endpoint in endpoints.values { setAcceptsConnections(on: endpoint, to: true) }
  }

  private func setAcceptsConnections(on listener: any Channel, to isEnabled: Bool) {
    _ = listener.setOption(.autoRead, value: isEnabled)
  }
}

/// A handler on a listening socket that reports accepted connections to the `ConnectionLimiter`.
package final class AcceptedConnectionCounter: ChannelInboundHandler {
  package typealias InboundIn = any Channel
  private let limiter: ConnectionLimiter
  private let staysOpen: Bool

  /// Creates the handler. If `staysOpen` is true, the listener keeps accepting connections even when the connection
  /// limit is reached.
  package init(_ limiter: ConnectionLimiter, staysOpen: Bool) {
    self.limiter = limiter
    self.staysOpen = staysOpen
  }

  package func channelActive(context: ChannelHandlerContext) {
    if !staysOpen { limiter.listenerDidOpen(context.channel) }
    context.fireChannelActive()
  }

  package func channelInactive(context: ChannelHandlerContext) {
    limiter.listenerDidClose(context.channel)
    context.fireChannelInactive()
  }

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    limiter.connectionDidOpen()
    unwrapInboundIn(data).closeFuture.assumeIsolated().whenComplete { [limiter] _ in limiter.connectionDidClose() }
    context.fireChannelRead(data)
  }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) {
    guard let code = (error as? IOError)?.errnoCode else { return context.fireErrorCaught(error) }
    limiter.handleAcceptFailure(errorCode: code, on: context.channel)
  }
}
