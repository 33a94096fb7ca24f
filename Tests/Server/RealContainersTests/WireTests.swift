import Crypto
import Engine
import LabStore
import SimBase
import SimSockets
import Testing
import Workloads

@testable import RealContainers

@Suite struct WireTests {
  private func opened(window: UInt16) -> TCPEndpoint {
    var end = TCPEndpoint(
      .outgoing(1), replyingToSYN: TCPSegment(flags: .syn, number: .max - 1, acknowledged: 0, window: window))
    end.handleNetworkEvent(.connected(.outgoing(1)))
    end.segments = []
    return end
  }

  @Test("data sent to a container respects its TCP window, and is retransmitted if unacknowledged")
  func window() {
    var end = opened(window: 2)
    end.handleNetworkEvent(.received(.outgoing(1), [1, 2, 3]))
    end.handleNetworkEvent(.finished(.outgoing(1)))
    end.retransmitIfStalled()
    end.retransmitIfStalled()
    end.receive(TCPSegment(flags: .ack, number: .max, acknowledged: 3))
    #expect(end.segments.map(\.data) == [[1, 2], [1, 2], [3], []])
    #expect(end.segments.map(\.number) == [1, 1, 3, 4])
    end.receive(TCPSegment(flags: [.ack, .fin], number: .max, acknowledged: 5))
    #expect(end.actions == [.finish(.outgoing(1)), .close(.outgoing(1))])
  }

  @Test("the simulation receives each byte once and in order, even when sequence numbers wrap")
  func order() {
    var end = opened(window: 9)
    let pieces: [(UInt32, [UInt8])] = [(1, [3]), (.max, [1, 2]), (.max, [1, 2]), (0, [2, 3])]
    for (number, data) in pieces { end.receive(TCPSegment(flags: .ack, number: number, acknowledged: 1, data: data)) }
    #expect(end.actions == [.send(.outgoing(1), [1, 2]), .send(.outgoing(1), [3])])
  }

  @Test("a container's window closes until its peer has taken what it sent") func credit() {
    var end = opened(window: 9)
    var number = UInt32.max
    while end.segments.last?.window != 0, number &+ 1 < 2 << 20 {
      let size = min(16_000, Int(end.segments.last?.window ?? .max))
      end.receive(TCPSegment(flags: .ack, number: number, acknowledged: 1, data: [UInt8](repeating: 0, count: size)))
      number &+= UInt32(size)
    }
    #expect(number &+ 1 == 1 << 20 && end.needsCredit)
    end.renewCredit()
    #expect(end.segments.last?.window == .max && !end.needsCredit)
  }

  @Test("a datagram reaches the simulation only once it is known to lead to a simulated program") func heldDatagram() {
    var actions: [NetworkProgramAction] = []
    let router = PacketRouter(toSidecar: { _ in }, order: { actions.append($0) })
    for port: UInt8 in [1, 2] {
      router.receive(
        packet: IPv4Packet(kind: .udp, source: .any, target: .loopback, body: [0, port, 0, 80, 0, 9, 0, 0, 7]).bytes)
    }
    #expect(router.takeConnection(.outgoing(1))?.packets.count == 1)
    router.handleNetworkEvent(.connected(.outgoing(2)))
    #expect(actions.dropFirst(2) == [.send(.outgoing(2), [7])])
  }

  @Test("a truncated packet or DNS query is ignored")
  func short() {
    var actions: [NetworkProgramAction] = []
    let board = PacketRouter(toSidecar: { _ in }, order: { actions.append($0) })
    let body: [UInt8] = [0, 9, 0, 80] + TCPSegment(flags: .syn, number: 0, acknowledged: 0).bytes
    let packet = IPv4Packet(kind: .tcp, source: .any, target: .loopback, body: body).bytes
    let question = [UInt8](repeating: 0, count: 28) + [2, 100, 98, 0, 0, 1, 0, 1]
    for count in 0...packet.count { board.receive(packet: Array(packet[..<count])) }
    for count in 0...question.count { board.receive(dnsQuery: Array(question[..<count])) }
    #expect(actions == [.dial(.outgoing(1), to: SocketAddress(.loopback, 80)), .resolve(DNSLookup("db", .a))])
  }

  @Test("every report from the real engine round-trips through the journal")
  func records() {
    let id = RealProcessID(hashOf: "one")
    let image = Image(real: ImageID(hashOf: "two"), digest: "d", config: ImageConfig(), size: 3, created: .zero)
    let actions: [NetworkProgramAction] = [
      .resolve(DNSLookup("db", .pointer)), .dial(.outgoing(2), to: SocketAddress(.loopback, 53), over: .udp),
      .send(.accepted(0), [1]), .finish(.outgoing(0)), .close(.accepted(7)), .reset(.outgoing(7)),
      .echo(4, to: .loopback),
    ]
    let reports: [RealDockerEngineEvent] = [
      .image(image, name: "a"), .fetched(call: 1, image), .notFetched(call: 2, "no"), .started(id), .failed(id, "no"),
      .wrote(id, .error, [9]), .exited(id, code: -1, isOutOfMemory: true),
    ]
    for report in reports + actions.map({ .performedNetworkAction(id, $0) }) {
      #expect(JournaledRealEngineEvent(archived: JournaledRealEngineEvent(report).archived())?.report == report)
    }
  }
}
