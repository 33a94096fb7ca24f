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

/// A connection from the laptop to a container: a pipe of bytes, both ways, until both sides have said all.
///
/// What the client is slow to read waits as any answer does (`OutputQueue`); what the lab is slow to take in, because its clock
/// stands or a cable is cut, the client keeps. A port that refuses in the lab has let the client in here already, so he finds
/// the connection reset.
final class PortConnection: ChannelInboundHandler, PortClient {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  private let lab: any PortHost
  private let channel: any Channel
  private let output: OutputQueue
  /// Finds the port that the client means, at the moment at which he comes; nil where a proxy has yet to read it.
  private let destination: (() -> LabPort?)?
  private var port: LabPort?
  /// His number in the lab; nil before he is connected, and once the lab has no more to do with him.
  private var call: RequestID?
  /// Said instead of a reset if nobody answers.
  private var excuse: [UInt8]?
  private var unheard = 0
  private var hasFinished = false
  private var isEnding = false
  private var isBehind = false
  private var isListening = true

  private init(_ channel: any Channel, _ lab: any PortHost, folder: String, to destination: (() -> LabPort?)?) {
    (self.channel, self.lab, self.destination) = (channel, lab, destination)
    output = OutputQueue(channel, folder: folder, limit: lab.unreadLimit)
  }

  /// Puts a connection's handler into a new channel.
  static func install(
    on channel: any Channel, _ lab: any PortHost, folder: String, to destination: @escaping () -> LabPort?
  ) throws {
    let connection = PortConnection(channel, lab, folder: folder, to: destination)
    try channel.pipeline.syncOperations.addHandler(connection)
  }

  /// Puts one into a new channel whose client says first where he wants to go.
  static func installProxy(on channel: any Channel, _ lab: any PortHost, folder: String) throws {
    let connection = PortConnection(channel, lab, folder: folder, to: nil)
    try channel.pipeline.syncOperations.addHandlers(ProxyHandler(connection, lab).handlers + [connection])
  }

  // MARK: From the client

  func channelActive(context: ChannelHandlerContext) {
    guard let destination else { return }
    if let port = destination() { connect(to: port) } else { reset() }
  }

  /// Connects him to a port. Where nobody answers he is told the excuse, or finds the connection reset.
  func connect(to port: LabPort, excuse: [UInt8]? = nil) {
    (self.port, self.excuse) = (port, excuse)
    call = lab.connect(self, to: port)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard let call else { return }
    let bytes = Array(unwrapInboundIn(data).readableBytesView)
    lab.say(bytes, for: call)
    unheard += bytes.count
    if unheard >= sendWindow { lab.holdUp(self, call) }
    listen()
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard case .inputClosed? = event as? ChannelEvent else { return context.fireUserInboundEventTriggered(event) }
    hasFinished = true
    if let call { lab.finish(call) } else { channel.close(promise: nil) }
  }

  func channelInactive(context: ChannelHandlerContext) {
    note(isBehind: false)
    leave()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { channel.close(promise: nil) }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    if channel.isWritable && output.isBehind {
      carry { () throws(LabError) in try output.goOn() }
      if isEnding { closeAfterFlush() }
    }
  }

  /// Reads from the client, unless the lab has yet to hear what he has said, or he has much to read himself.
  private func listen() {
    let listens = unheard < sendWindow && !output.isFull
    if listens == isListening { return }
    isListening = listens
    _ = channel.setOption(.autoRead, value: listens)
  }

  private func leave() {
    guard let call else { return }
    self.call = nil
    lab.hangUp(call)
  }

  // MARK: From the lab

  func hear(_ bytes: [UInt8]) {
    excuse = nil
    carry { () throws(LabError) in try output.write(bytes) }
  }

  func hearEnd() {
    call = nil
    isEnding = true
    closeAfterFlush()
  }

  func hearReset() {
    call = nil
    guard let excuse else { return reset() }
    answer(excuse)
  }

  func goOn() {
    unheard = 0
    listen()
  }

  /// Says something of the server's own, and hangs up.
  func answer(_ bytes: [UInt8]) {
    carry { () throws(LabError) in try output.write(bytes) }
    hearEnd()
  }

  private func closeAfterFlush() { if !output.isBehind { channel.closeAfterFlush(isHalfClosed: hasFinished) } }

  /// Closes so that the client finds the connection reset.
  private func reset() {
    isEnding = true
    if let options = channel as? any SocketOptionProvider {
      options.setSoLinger(linger(l_onoff: 1, l_linger: 0)).assumeIsolated().whenComplete { [channel] _ in
        channel.close(promise: nil)
      }
    } else {
      channel.close(promise: nil)
    }
  }

  /// Sends something. Where that cannot be done this client is hung up on, and the log says why.
  private func carry(_ sending: () throws(LabError) -> Void) {
    do throws(LabError) {
      try sending()
      note(isBehind: output.isBehind)
      listen()
    } catch {
      lab.log("a client of port \(port?.number ?? 0) was hung up on: \(error)")
      channel.close(promise: nil)
    }
  }

  private func note(isBehind: Bool) {
    if isBehind == self.isBehind { return }
    self.isBehind = isBehind
    lab.behindCount += isBehind ? 1 : -1
  }
}
