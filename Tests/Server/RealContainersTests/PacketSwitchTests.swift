import Engine
import SimBase
import SimSockets
import Testing
import World

@testable import RealContainers

/// A client at 10.0.1.2 has called the virtual IP 10.0.1.9, and the load balancer at 10.0.1.4 has chosen 10.0.1.3.
@Suite final class PacketSwitchTests {
  private final class Container {
    var frames: [(kind: SidecarFrame.Kind, payload: [UInt8], delay: Duration)] = []
    lazy var port = SwitchPort(socketName: [UInt8](repeating: 97, count: 16)) { [unowned self] sent, delay in
      frames += sent.map { ($0.kind, $0.payload, delay) }
    }

    init(_ number: UInt8) {
      let address = IPv4Address(10, 0, 1, number)
      port.interfaces = [(address, IPv4Subnet(containing: address, prefixLength: 24))]
      port.hasSocket = true
    }

    func takeKinds() -> [SidecarFrame.Kind] {
      defer { frames = [] }
      return frames.map(\.kind)
    }
  }

  private var now = Instant.zero
  private var draw = 0.5
  private var reportedDropSizes: [Int] = []
  private lazy var packets = PacketSwitch(
    now: { [unowned self] in now }, random: { [unowned self] in draw },
    onFirstDrop: { [unowned self] _, size in reportedDropSizes.append(size) })
  private let client = Container(2)
  private let server = Container(3)

  private static func address(_ number: UInt8, _ port: UInt16) -> SocketAddress {
    SocketAddress(IPv4Address(10, 0, 1, number), port)
  }

  private let clientKey = ConnectionKey(kind: .tcp, near: address(2, 40_000), far: address(9, 80))
  private let serverKey = ConnectionKey(kind: .tcp, near: address(3, 80), far: address(4, 40_000))

  private func segment(_ flags: TCPSegment.Flags, on key: ConnectionKey, number: UInt32 = 7, size: Int = 0) -> [UInt8] {
    let rest = TCPSegment(flags: flags, number: number, acknowledged: 0, data: [UInt8](repeating: 0, count: size)).bytes
    let body = key.near.port.bigEndianBytes + key.far.port.bigEndianBytes + rest
    return IPv4Packet(kind: .tcp, source: key.near.ip, target: key.far.ip, body: body).bytes
  }

  private func setPassage(_ change: (inout PacketPassage) -> Void = { _ in }) {
    var passage = PacketPassage()
    change(&passage)
    packets.setPassages([passage])
  }

  private func open(from caller: Container, key: ConnectionKey) {
    let flow = RealPacketFlow(.outgoing(1), to: RealProcessID(), port: 80, source: IPv4Address(10, 0, 1, 4), route: 0)
    packets.open(flow, from: caller.port, key: key, to: server.port, packets: [segment(.syn, on: key)])
  }

  /// Both sidecars report their grants as expired.
  private func expireGrants(closing flags: TCPSegment.Flags = []) {
    let records = [UInt64(2), 3].flatMap { $0.littleEndianBytes + [flags.rawValue] }
    packets.recordExpiredGrants(SidecarFrame(.expiredGrants, records))
    _ = (client.takeKinds(), server.takeKinds())
  }

  init() {
    for container in [client, server] { packets.add(container.port) }
    setPassage()
    open(from: client, key: clientKey)
  }

  @Test("a route reports its first drop under each fault, and none that has not happened") func reportedDrops() {
    func send(_ size: Int) { _ = packets.tryForward(segment(.ack, on: clientKey, size: size), from: client.port) }
    setPassage { $0.largestPacket = 500 }
    for size in [100, 600, 700] { send(size) }
    setPassage { $0.isOpen = false }
    for size in [10, 20] { send(size) }
    #expect(reportedDropSizes == [640, 50])
  }

  @Test("a healthy flow's first packet is translated, and both ends get the direct way") func grants() {
    #expect(server.frames.last?.payload == serverKey.incomingEnds + segment(.syn, on: clientKey))
    #expect(client.frames.first?.payload[9..<33].elementsEqual(clientKey.outgoingEnds + serverKey.incomingEnds) == true)
    #expect(server.frames.first?.payload[9..<33].elementsEqual(serverKey.outgoingEnds + clientKey.incomingEnds) == true)
    #expect(client.takeKinds() == [.grant] && server.takeKinds() == [.grant, .translatedPacket])
  }

  @Test("two callers with one port get different ports behind the load balancer") func portCollision() {
    let other = Container(5)
    open(from: other, key: ConnectionKey(kind: .tcp, near: Self.address(5, 40_000), far: Self.address(9, 80)))
    #expect(server.port.endNumbers.keys.map(\.far.port).sorted() == [40_000, 40_001])
  }

  @Test("a fault withdraws the grants and drops packets, and the heal grants them again") func blocking() {
    setPassage { $0.isOpen = false }
    #expect(
      packets.hasPendingWithdrawals && client.takeKinds().last == .withdraw && server.takeKinds().last == .withdraw)
    expireGrants()
    #expect(packets.tryForward(segment(.ack, on: clientKey), from: client.port) && server.frames.isEmpty)
    setPassage()
    #expect(packets.tryForward(segment(.ack, on: serverKey), from: server.port))
    #expect(client.takeKinds() == [.grant, .translatedPacket] && server.takeKinds() == [.grant])
  }

  @Test("an impaired route delays packets, loses its share and drops those that are too large") func impairment() {
    setPassage { ($0.delay, $0.loss, $0.largestPacket) = (.milliseconds(30), 0.25, 1_000) }
    expireGrants()
    for (number, size) in [(0.5, 960), (0.1, 1), (0.5, 961)] {
      draw = number
      #expect(packets.tryForward(segment(.ack, on: clientKey, size: size), from: client.port))
    }
    #expect(server.frames.map(\.delay) == [.milliseconds(30)] && server.frames.map(\.payload.count) == [1_012])
  }

  @Test("only a load balancer or a successor resets the caller of a container that has ended", arguments: 0..<3)
  func deadPeer(variant: Int) {
    setPassage { $0.idleLimit = variant == 1 ? .seconds(900) : nil }
    packets.close(server.port)
    let successor = Container(variant == 2 ? 3 : 6)
    packets.add(successor.port)
    #expect(packets.tryForward(segment(.ack, on: clientKey), from: client.port) == (variant == 0))
  }

  @Test("a load balancer forgets an idle connection") func idleLimit() {
    setPassage { $0.idleLimit = .seconds(900) }
    expireGrants()
    now = .zero + .seconds(901)
    #expect(packets.tryForward(segment(.ack, on: serverKey), from: server.port) && client.frames.isEmpty)
    #expect(!packets.tryForward(segment(.ack, on: clientKey), from: client.port))
  }

  @Test("a SYN that is sent again keeps its task, and a new one on the same ports is routed anew") func reuse() {
    #expect(packets.tryForward(segment(.syn, on: clientKey), from: client.port))
    #expect(!packets.tryForward(segment(.syn, on: clientKey, number: 8), from: client.port) && packets.flows.isEmpty)
    #expect(client.takeKinds().last == .withdraw && server.takeKinds().last == .withdraw)
  }

  @Test("a closed connection is forgotten, and an idle one is not", arguments: [false, true]) func ending(
    isClosed: Bool
  ) {
    expireGrants(closing: isClosed ? .fin : [])
    now = .zero + .hours(24)
    packets.removeEndedFlows()
    #expect(packets.flows.isEmpty == isClosed && server.port.endNumbers.isEmpty == isClosed)
  }
}
