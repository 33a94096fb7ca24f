import EngineTypes
import LabStore
import NIOCore

/// Relays a published UDP port. Each sender address gets its own simulated connection into the lab. A connection
/// expires after one minute without traffic.
final class UDPPortRelay: ChannelInboundHandler {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>
  typealias OutboundOut = AddressedEnvelope<ByteBuffer>

  /// The simulated connection that carries the UDP datagrams of one sender address.
  private final class PerSenderConnection: PublishedPortClient {
    let isReadingSlowly: Bool = false
    let client: SocketAddress
    let channel: any Channel
    var connectionID: RequestID?
    var lastActivity = NIODeadline.now()
    var bytesInFlight = 0

    init(_ client: SocketAddress, _ channel: any Channel) {
      self.client = client
      self.channel = channel
    }

    func deliver(_ bytes: [UInt8]) {
      lastActivity = .now()
      // Drop the datagram if the send buffer is full, as a real network would.
      if !channel.isWritable { return }
      let data = channel.allocator.buffer(bytes: bytes)
      channel.writeAndFlush(AddressedEnvelope(remoteAddress: client, data: data), promise: nil)
    }
    func deliverEnd() { connectionID = nil }
    func deliverReset() { connectionID = nil }
    func resumeSending() { bytesInFlight = 0 }
  }

  private let lab: any PortForwardingDelegate
  private let destination: () -> NodePortEndpoint?
  private var flows: [SocketAddress: PerSenderConnection] = [:]
  private var sweep: Scheduled<Void>?

  private static let timeout = TimeAmount.seconds(60)
  private static let maximumFlows = 1_000

  init(_ lab: any PortForwardingDelegate, to destination: @escaping () -> NodePortEndpoint?) {
    self.lab = lab
    self.destination = destination
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let envelope = unwrapInboundIn(data)
    guard let flow = findOrCreateFlow(forSender: envelope.remoteAddress, context: context),
      let connectionID = flow.connectionID
    else {
      return
    }
    flow.lastActivity = .now()
    if flow.bytesInFlight >= sendWindow { return lab.waitForDelivery(from: flow, connectionID: connectionID) }
    let bytes = Array(envelope.data.readableBytesView)
    flow.bytesInFlight += bytes.count
    lab.sendBytes(bytes, for: connectionID)
  }

  /// Returns the simulated connection for a UDP sender. Creates a new connection if the sender has none, or if the lab
  /// has closed it.
  private func findOrCreateFlow(forSender client: SocketAddress, context: ChannelHandlerContext) -> PerSenderConnection?
  {
    if let flow = flows[client], flow.connectionID != nil { return flow }
    if flows.count >= UDPPortRelay.maximumFlows { removeIdleFlows() }
    guard flows.count < UDPPortRelay.maximumFlows, let port = destination() else { return nil }
    let flow = PerSenderConnection(client, context.channel)
    flow.connectionID = lab.connect(flow, to: port)
    flows[client] = flow
    if sweep == nil { scheduleIdleFlowCleanup(on: context.eventLoop) }
    return flow
  }

  private func scheduleIdleFlowCleanup(on loop: any EventLoop) {
    sweep = loop.assumeIsolated().scheduleTask(in: UDPPortRelay.timeout) { [weak self] in
      guard let self else { return }
      removeIdleFlows()
      sweep = nil
      if !flows.isEmpty { scheduleIdleFlowCleanup(on: loop) }
    }
  }

  private func removeIdleFlows() {
    let limit = NIODeadline.now() - UDPPortRelay.timeout
    for (client, flow) in flows where flow.lastActivity <= limit || flow.connectionID == nil {
      flows[client] = nil
      if let connectionID = flow.connectionID { lab.hangUp(connectionID) }
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    sweep?.cancel()
    for flow in flows.values { if let connectionID = flow.connectionID { lab.hangUp(connectionID) } }
    flows = [:]
  }

  /// Ignores socket errors: one caused by a departed client must not close the port for the others.
  func errorCaught(context: ChannelHandlerContext, error: any Error) {}
}
