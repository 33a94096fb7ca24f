import EngineTypes
import HTTP
import LabStore
import NIOCore
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A TCP connection from the user's machine to a container. It relays bytes in both directions until both sides close.
///
/// Output for a slow client is buffered (`ConnectionOutputQueue`). If the lab is slow to accept data, because it is paused or
/// partitioned, reading from the client stops. The real connection is accepted before the simulated one, so a refusal
/// in the lab reaches the client as a reset.
final class PublishedPortConnection: ChannelInboundHandler, PublishedPortClient {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private let lab: any PortForwardingDelegate
  private let channel: any Channel
  private let output: ConnectionOutputQueue
  /// A closure that returns the port to connect to. It is called when the client connects. The closure is nil for a
  /// proxy connection, because the client's request names the port.
  private let destination: (() -> NodePortEndpoint?)?
  private var port: NodePortEndpoint?
  /// The connection's ID in the lab, or nil before it is connected and after the lab has closed it.
  private var connectionID: RequestID?
  /// The response to send instead of a reset if the port refuses the connection.
  private var refusalResponse: [UInt8]?
  private var bytesInFlight = 0
  private var hasFinished = false
  private var isEnding = false
  private var isBehind = false
  private var isListening = true

  private init(
    _ channel: any Channel, _ lab: any PortForwardingDelegate, folder: String,
    to destination: (() -> NodePortEndpoint?)?
  ) {
    self.channel = channel
    self.lab = lab
    self.destination = destination
    output = ConnectionOutputQueue(channel, folder: folder, limit: lab.unreadLimit)
  }

  /// Adds a `PublishedPortConnection` to a new channel's pipeline.
  static func install(
    on channel: any Channel, host lab: any PortForwardingDelegate, bufferFolder folder: String,
    to destination: @escaping () -> NodePortEndpoint?
  ) throws {
    let connection = PublishedPortConnection(channel, lab, folder: folder, to: destination)
    try channel.pipeline.syncOperations.addHandler(connection)
  }

  /// Adds a `PublishedPortConnection` behind a `HTTPProxyHandler`, which reads the destination from the client's request.
  static func installProxy(on channel: any Channel, host lab: any PortForwardingDelegate, bufferFolder folder: String)
    throws
  {
    let connection = PublishedPortConnection(channel, lab, folder: folder, to: nil)
    try channel.pipeline.syncOperations.addHandlers(HTTPProxyHandler(connection, lab).handlers + [connection])
  }

  // MARK: From the client

  func channelActive(context: ChannelHandlerContext) {
    guard let destination else { return }
    if let port = destination() { connect(to: port) } else { closeWithReset() }
  }

  /// Connects the client to a port. If the port refuses, the client gets `refusalResponse` or, if that is nil, a reset.
  func connect(to port: NodePortEndpoint, refusalResponse: [UInt8]? = nil) {
    self.port = port
    self.refusalResponse = refusalResponse
    connectionID = lab.connect(self, to: port)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard let connectionID else { return }
    let bytes = Array(unwrapInboundIn(data).readableBytesView)
    lab.sendBytes(bytes, for: connectionID)
    bytesInFlight += bytes.count
    if bytesInFlight >= sendWindow { lab.waitForDelivery(from: self, connectionID: connectionID) }
    updateReadBackpressure()
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard case .inputClosed? = event as? ChannelEvent else { return context.fireUserInboundEventTriggered(event) }
    hasFinished = true
    if let connectionID { lab.closeWriting(connectionID) } else { channel.close(promise: nil) }
  }

  func channelInactive(context: ChannelHandlerContext) {
    updateSlowReaderCount(isClientReadingSlowly: false)
    disconnectFromLab()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { channel.close(promise: nil) }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    if channel.isWritable && output.isBehind {
      writeOrCloseOnError { () throws(LabError) in try output.sendBufferedOutput() }
      if isEnding { closeAfterFlush() }
    }
  }

  /// Pauses reading from the client while too much of its data is in transit, or while its output queue is full.
  /// Resumes reading otherwise.
  private func updateReadBackpressure() {
    let listens = bytesInFlight < sendWindow && !output.isFull
    if listens == isListening { return }
    isListening = listens
    _ = channel.setOption(.autoRead, value: listens)
  }

  private func disconnectFromLab() {
    guard let connectionID else { return }
    self.connectionID = nil
    lab.hangUp(connectionID)
  }

  // MARK: From the lab

  var isReadingSlowly: Bool { output.isBehind }

  func deliver(_ bytes: [UInt8]) {
    refusalResponse = nil
    writeOrCloseOnError { () throws(LabError) in try output.write(bytes) }
  }

  func deliverEnd() {
    connectionID = nil
    isEnding = true
    closeAfterFlush()
  }

  func deliverReset() {
    connectionID = nil
    guard let refusalResponse else { return closeWithReset() }
    respondAndClose(refusalResponse)
  }

  func resumeSending() {
    bytesInFlight = 0
    updateReadBackpressure()
  }

  /// Sends a response generated by the server itself, and closes the connection.
  func respondAndClose(_ bytes: [UInt8]) {
    writeOrCloseOnError { () throws(LabError) in try output.write(bytes) }
    deliverEnd()
  }

  private func closeAfterFlush() {
    if !output.isBehind { channel.closeAfterFlush(peerHasFinishedSending: hasFinished) }
  }

  /// Closes the connection with a TCP reset.
  private func closeWithReset() {
    isEnding = true
    if let options = channel as? any SocketOptionProvider {
      options.setSoLinger(linger(l_onoff: 1, l_linger: 0)).assumeIsolated().whenComplete { [channel] _ in
        channel.close(promise: nil)
      }
    } else {
      channel.close(promise: nil)
    }
  }

  /// Performs a write. If it fails, logs the error and closes the connection.
  private func writeOrCloseOnError(_ writeOperation: () throws(LabError) -> Void) {
    do throws(LabError) {
      try writeOperation()
      updateSlowReaderCount(isClientReadingSlowly: output.isBehind)
      updateReadBackpressure()
    } catch {
      lab.log("a client of port \(port?.number ?? 0) was disconnected: \(error)")
      channel.close(promise: nil)
    }
  }

  private func updateSlowReaderCount(isClientReadingSlowly isBehind: Bool) {
    if isBehind == self.isBehind { return }
    self.isBehind = isBehind
    lab.slowReaderCount += isBehind ? 1 : -1
  }
}
