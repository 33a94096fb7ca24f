import Dataplane
import Engine
import SimBase
import SimKernel
import SimSockets
import Testing

@Suite("What a node knows of a network, and whom it picks")
struct NetworkViewTests {
  private let network = EngineNetworkID.swarm(ID(raw: 1))
  private let gossip = GossipModel(rng: SeededRNG(seed: 1, label: "gossip"))

  private func container(_ number: UInt8) -> ContainerID { ContainerID(bytes: Array(repeating: number, count: 32)) }

  /// Tasks 1 to 3 of `web` at 10.0.1.3 and up, one a node, behind 10.0.1.2.
  private func table(hasAddress: Bool = true) -> EndpointTable {
    var table = EndpointTable()
    for number in UInt8(1)...3 {
      let service = GossipedServiceRecord(
        id: "web", names: ["web", "www"], virtualAddress: hasAddress ? IPv4Address(10, 0, 1, 2) : nil,
        ports: [RoutingMeshPort(published: 8080, target: 80, transport: .tcp)])
      let record = EndpointRecord(
        network: network, container: container(number), address: IPv4Address(10, 0, 1, 2 + number),
        names: ["web.\(number).x"], service: service)
      table.apply(.joined(record), of: HostID(Int(number) - 1), at: .zero + .seconds(Int64(number)))
    }
    return table
  }

  private func view(_ table: EndpointTable, from node: Int = 0, at seconds: Int64 = 60) -> NodeViewOfSwarmNetwork {
    NodeViewOfSwarmNetwork(of: network, from: HostID(node), table: table, gossip: gossip, at: .zero + .seconds(seconds))
  }

  @Test("a service name resolves to its virtual IP and tasks.NAME to its tasks, case-insensitively") func names() {
    let view = view(table())
    #expect(
      view.addresses(of: "WEB") == [IPv4Address(10, 0, 1, 2)] && view.addresses(of: "www") == view.addresses(of: "web"))
    #expect(Set(view.addresses(of: "tasks.web") ?? []) == Set((3...5).map { IPv4Address(10, 0, 1, $0) }))
    #expect(view.addresses(of: "web.2.x") == [IPv4Address(10, 0, 1, 4)] && view.addresses(of: "web.9.x") == nil)
    #expect(
      view.reverseDNSName(of: IPv4Address(10, 0, 1, 5)) == "web.3.x"
        && view.reverseDNSName(of: IPv4Address(10, 0, 1, 2)) == nil)
    let plain = self.view(table(hasAddress: false))
    #expect(plain.addresses(of: "web")?.count == 3)
  }

  @Test("the records of a network that is no longer used are dropped after five minutes") func expiry() {
    var table = table()
    for number in UInt8(1)...3 {
      table.apply(.left(container(number), nil), of: HostID(Int(number) - 1), at: .zero + .seconds(10))
    }
    #expect(table.resolvesOrRecentlyResolved(to: IPv4Address(10, 0, 1, 2), forName: "web"))
    table.apply(.left(container(9), nil), of: HostID(0), at: .zero + .minutes(6))
    #expect(!table.resolvesOrRecentlyResolved(to: IPv4Address(10, 0, 1, 2), forName: "web"))
  }

  @Test("gossip reaches other nodes within 200 ms, and the local node immediately") func delay() {
    #expect(view(table(), from: 2, at: 3).addresses(of: "web.3.x") != nil)
    #expect(view(table(), from: 0, at: 3).addresses(of: "web.3.x") == nil)
    #expect(view(table(), from: 0, at: 4).addresses(of: "web.3.x") != nil)
  }

  @Test("a stopping task leaves DNS and load balancing; the service name resolves until its last task is gone")
  func disabled() {
    var table = table()
    for number in UInt8(1)...3 {
      table.apply(.disabled(container(number)), of: HostID(Int(number) - 1), at: .zero + .seconds(10))
    }
    let view = view(table)
    #expect(view.addresses(of: "tasks.web") == nil && view.addresses(of: "web") == [IPv4Address(10, 0, 1, 2)])
    var balancer = RoundRobinBalancer()
    let rotation = view.serviceBackends(forVirtualIP: IPv4Address(10, 0, 1, 2))
    #expect(rotation.map { balancer.nextBackend(of: $0, on: network, at: HostID(0)) } == .some(nil))
    for number in UInt8(1)...3 {
      table.apply(.left(container(number), nil), of: HostID(Int(number) - 1), at: .zero + .seconds(20))
    }
    #expect(self.view(table).addresses(of: "web") == nil && table.meshPorts.isEmpty)
  }

  @Test("each node balances round-robin with its own counter") func turns() throws {
    var balancer = RoundRobinBalancer()
    let view = view(table())
    func next(_ node: Int) throws -> IPv4Address? {
      let mesh = try #require(view.routingMeshBackends(forPublishedPort: 8080, over: .tcp))
      #expect(mesh.port == 80)
      return balancer.nextBackend(of: mesh.rotation, on: network, at: HostID(node))?.record.address
    }
    let first = try (0..<6).map { _ in try next(0) }
    #expect(Set(first.prefix(3)).count == 3 && Array(first.prefix(3)) == Array(first.suffix(3)))
    #expect(try next(1) == first[0])
    #expect(view.routingMeshBackends(forPublishedPort: 8080, over: .udp) == nil)
  }
}
