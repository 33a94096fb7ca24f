import EngineTypes
import LabStore
import NIOCore

/// A UDP port on the laptop: whoever sends from one address has one flow into the lab, until he is silent for a minute.
final class PortDatagrams: ChannelInboundHandler {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>
  typealias OutboundOut = AddressedEnvelope<ByteBuffer>

  /// One sender's flow.
  private final class Flow: PortClient {
    let client: SocketAddress
    let channel: any Channel
    var call: RequestID?
    var lastHeard = NIODeadline.now()
    var unheard = 0

    init(_ client: SocketAddress, _ channel: any Channel) { (self.client, self.channel) = (client, channel) }

    func hear(_ bytes: [UInt8]) {
      lastHeard = .now()
      // As on any network: what finds no room is lost.
      if !channel.isWritable { return }
      let data = channel.allocator.buffer(bytes: bytes)
      channel.writeAndFlush(AddressedEnvelope(remoteAddress: client, data: data), promise: nil)
    }
    func hearEnd() { call = nil }
    func hearReset() { call = nil }
    func goOn() { unheard = 0 }
  }

  private let lab: any PortHost
  private let destination: () -> LabPort?
  private var flows: [SocketAddress: Flow] = [:]
  private var sweep: Scheduled<Void>?

  private static let patience = TimeAmount.seconds(60)
  private static let mostFlows = 1_000

  init(_ lab: any PortHost, to destination: @escaping () -> LabPort?) {
    (self.lab, self.destination) = (lab, destination)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let envelope = unwrapInboundIn(data)
    guard let flow = flow(of: envelope.remoteAddress, context), let call = flow.call else { return }
    flow.lastHeard = .now()
    if flow.unheard >= sendWindow { return lab.holdUp(flow, call) }
    let bytes = Array(envelope.data.readableBytesView)
    flow.unheard += bytes.count
    lab.say(bytes, for: call)
  }

  /// The flow of a client. One that the lab has ended begins anew.
  private func flow(of client: SocketAddress, _ context: ChannelHandlerContext) -> Flow? {
    if let flow = flows[client], flow.call != nil { return flow }
    if flows.count >= PortDatagrams.mostFlows { forgetSilent() }
    guard flows.count < PortDatagrams.mostFlows, let port = destination() else { return nil }
    let flow = Flow(client, context.channel)
    flow.call = lab.connect(flow, to: port)
    flows[client] = flow
    if sweep == nil { sweepLater(context.eventLoop) }
    return flow
  }

  private func sweepLater(_ loop: any EventLoop) {
    sweep = loop.assumeIsolated().scheduleTask(in: PortDatagrams.patience) { [weak self] in
      guard let self else { return }
      forgetSilent()
      sweep = nil
      if !flows.isEmpty { sweepLater(loop) }
    }
  }

  private func forgetSilent() {
    let limit = NIODeadline.now() - PortDatagrams.patience
    for (client, flow) in flows where flow.lastHeard <= limit || flow.call == nil {
      flows[client] = nil
      if let call = flow.call { lab.hangUp(call) }
    }
  }

  func channelInactive(context: ChannelHandlerContext) {
    sweep?.cancel()
    for flow in flows.values { if let call = flow.call { lab.hangUp(call) } }
    flows = [:]
  }

  /// A client who is gone makes the socket complain; the others stay.
  func errorCaught(context: ChannelHandlerContext, error: any Error) {}
}
