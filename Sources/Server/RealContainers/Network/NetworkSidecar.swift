import Engine
import EngineTypes
import LabStore
import SimBase
import SimSockets

/// The lab's connection to the sidecar container that relays a real container's network traffic. The sidecar runs
/// `NetworkSidecarProgram`.
@RealContainerActor final class NetworkSidecar {
  let router: PacketRouter
  let traffic: TrafficCounter = TrafficCounter()
  private let connection: DuplexStream
  private let outside: ContainerInternetProxy
  private let lost: (String) -> Void
  private var (streams, frames) = (StreamFrameCodec(), StreamFrameCodec())
  private var errorOutput = ""
  private var request = JSON.null
  private var isClosed = false
  /// Nil until the container has started.
  private var recorder: ContainerActivityRecorder?
  private var isReadingPorts: Bool = false

  init(_ connection: DuplexStream, of container: RealContainer, run: RealProcessID) {
    let outside = ContainerInternetProxy(of: container)
    self.connection = connection
    self.outside = outside
    lost = { container.sendReportToSimulation(.failed(run, $0)) }
    router = PacketRouter { [traffic] kind, bytes in
      if kind == .packet { traffic.count(bytes, isReceived: true) }
      connection.write(StreamFrameCodec.encodeFrame(streamType: kind.rawValue, payload: bytes))
    } order: { order in
      if !outside.tryPerformIfInternetBound(order) {
        container.sendReportToSimulation(.performedNetworkAction(run, order))
      }
    }
    outside.router = router
    router.onDial = { [weak self] in self?.recorder?.record($0) }
  }

  /// Sends the container's network configuration, and waits until it has been applied.
  func configureNetwork(_ plan: RealContainerDesiredState) async throws {
    updateNetworkConfig(plan)
    while let frames = await readFrames() {
      guard let answer = frames.first(where: { $0.kind == SidecarFrameKind.setUp.rawValue }) else { continue }
      if answer.bytes.isEmpty { return }
      errorOutput = String(decoding: answer.bytes, as: UTF8.self)
      break
    }
    throw RealEngineError("failed to set up container networking on the real engine: \(errorOutput.trimmed())")
  }

  /// Updates the container's addresses, hosts file and resolver to match the networks that it has in the lab.
  func updateNetworkConfig(_ plan: RealContainerDesiredState) {
    let host = plan.container.host.value
    var resolver = "nameserver 127.0.0.11\n"
    if let domains = host.dnsSearch, !domains.isEmpty { resolver += "search \(domains.joined(separator: " "))\n" }
    resolver += "options \((["ndots:0"] + (host.dnsOptions ?? [])).joined(separator: " "))\n"
    let new: JSON = [
      "addresses": JSON(texts: plan.interfaces.map { "\($0.address)/\($0.subnet.prefixLength)" }),
      "leadsOut": .bool(plan.hasExternalConnectivity),
      "files": ["/etc/hosts": .string(plan.hosts), "/etc/resolv.conf": .string(resolver)],
    ]
    if new == request { return }
    request = new
    traffic.setAddresses(plan.interfaces.map(\.address))
    router.interfaces = plan.interfaces.map { ($0.address, $0.subnet) }
    connection.write(
      StreamFrameCodec.encodeFrame(streamType: SidecarFrameKind.setUp.rawValue, payload: Array(request.text.utf8)))
  }

  /// Starts forwarding the container's packets and DNS queries.
  func startForwarding() {
    recorder = ContainerActivityRecorder()
    Task {
      while let frames = await readFrames() {
        for (kind, bytes) in frames {
          if kind == SidecarFrameKind.packet.rawValue {
            traffic.count(bytes, isReceived: false)
            router.receive(packet: bytes)
          }
          if kind == SidecarFrameKind.name.rawValue { router.receive(dnsQuery: bytes) }
          if kind == SidecarFrameKind.listeningPorts.rawValue { recordListeningPorts(bytes) }
        }
      }
      // Wait first: if the whole engine has gone, the container's own exit gives the better error.
      await sleepFor(milliseconds: 1_000)
      if !isClosed { lost("its network sidecar was stopped on the real engine, so it has no network") }
    }
    Task {
      while !isClosed {
        await sleepFor(milliseconds: PacketRouter.tickMilliseconds)
        router.retransmitAndExpireConnections()
      }
    }
  }

  /// Delivers an event from the simulated network to the container.
  func deliver(_ event: NetworkProgramEvent) {
    if !outside.tryResolveWithRealDNS(event) { router.handleNetworkEvent(event) }
  }

  /// Returns the container's activity so far, and has its ports read again for the next call.
  func collectActivity() -> RealContainerActivity? {
    if recorder != nil, !isReadingPorts, !isClosed {
      isReadingPorts = true
      connection.write(StreamFrameCodec.encodeFrame(streamType: SidecarFrameKind.listeningPorts.rawValue, payload: []))
    }
    return recorder?.collect()
  }

  private func recordListeningPorts(_ reply: [UInt8]) {
    isReadingPorts = false
    recorder?.record(listeningPorts: (0..<reply.count / 2).map { reply.uint16(at: 2 * $0) })
  }

  func close() {
    isClosed = true
    connection.close()
    outside.close()
  }

  private func readFrames() async -> [(kind: UInt8, bytes: [UInt8])]? {
    guard let bytes = await connection.read() else { return nil }
    var output: [UInt8] = []
    for (stream, piece) in streams.decode(bytes) {
      if stream == 1 { output += piece } else { errorOutput = String(decoding: piece, as: UTF8.self) }
    }
    return frames.decode(output)
  }
}
