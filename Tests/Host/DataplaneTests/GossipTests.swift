import Engine
import SimBase
import SimKernel
import Testing

@testable import Dataplane

@Suite("Who hears of whom, and how late")
struct GossipTests {
  private let hosts = (0..<4).map { HostID($0) }

  /// Returns the milliseconds from the fault until `observer` drops `owner`, or nil if that takes over a minute.
  private func forgets(
    _ observer: Int, _ owner: Int, seed: UInt64, _ reach: (HostID, HostID) -> GossipModel.GossipReachability
  ) -> Int64? {
    var gossip = GossipModel(rng: SeededRNG(seed: seed, label: "gossip"))
    gossip.updateConnectivity(hosts, at: .zero, reach: reach)
    return (0..<600).map { Int64($0) * 100 }.first { time in
      !gossip.isPeerConsideredAlive(by: HostID(observer), peer: HostID(owner), at: .zero + .milliseconds(time))
    }
  }

  @Test("the other nodes all drop an unresponsive node at once, after five to eight seconds", arguments: UInt64(1)...20)
  func silentNode(seed: UInt64) throws {
    func reach(_ a: HostID, _ b: HostID) -> GossipModel.GossipReachability {
      a == HostID(3) || b == HostID(3) ? .none : .udpAndTCP
    }
    let times = try (0..<3).map { try #require(forgets($0, 3, seed: seed, reach)) }
    #expect((5_000...7_600).contains(times[0]) && Set(times).count == 1)
    #expect(forgets(0, 1, seed: seed, reach) == nil)
  }

  @Test("a node's second death takes as long to be known as its first") func secondDeath() {
    var gossip = GossipModel(rng: SeededRNG(seed: 1, label: "gossip"))
    for death in [Instant.zero, .zero + .minutes(5)] {
      gossip.updateConnectivity(hosts, at: death) { $0 == HostID(3) || $1 == HostID(3) ? .none : .udpAndTCP }
      #expect(gossip.isPeerConsideredAlive(by: HostID(0), peer: HostID(3), at: death + .seconds(4)))
      #expect(!gossip.isPeerConsideredAlive(by: HostID(0), peer: HostID(3), at: death + .seconds(8)))
      gossip.updateConnectivity(hosts, at: death + .minutes(1)) { _, _ in .udpAndTCP }
    }
  }

  @Test("an isolated node keeps resolving the other nodes' tasks for half a minute") func isolated() throws {
    func reach(_ a: HostID, _ b: HostID) -> GossipModel.GossipReachability {
      a == HostID(3) || b == HostID(3) ? .none : .udpAndTCP
    }
    let times = try (0..<3).map { try #require(forgets(3, $0, seed: 1, reach)) }
    #expect((25_500...26_500).contains(times[0]) && (28_400...29_400).contains(times[1]))
    #expect((34_900...35_900).contains(times[2]))
  }

  @Test("two nodes that fail together stay suspect for longer, because only one peer can confirm it") func two() throws
  {
    func reach(_ a: HostID, _ b: HostID) -> GossipModel.GossipReachability {
      max(a, b) > HostID(1) ? .none : .udpAndTCP
    }
    let time = try #require(forgets(0, 2, seed: 1, reach))
    #expect((12_300...14_000).contains(time))
  }

  @Test("the suspicion timeout grows with the logarithm of the cluster size") func suspicion() {
    #expect(GossipModel.log10InThousandths(1) == 0 && GossipModel.log10InThousandths(10) == 1_000)
    #expect(GossipModel.log10InThousandths(2) == 301 && GossipModel.log10InThousandths(500) == 2_699)
    #expect(GossipModel.suspicionTimeout(memberCount: 100, confirmations: 90) == .seconds(8))
    #expect(GossipModel.suspicionTimeout(memberCount: 4, confirmations: 0) == .seconds(24))
    #expect(GossipModel.suspicionTimeout(memberCount: 3, confirmations: 0) == .seconds(4))
  }

  @Test("after a partition heals, a dropped node is known again within a second, and any other immediately")
  func repair() {
    var gossip = GossipModel(rng: SeededRNG(seed: 1, label: "gossip"))
    func cut(_ a: HostID, _ b: HostID) -> GossipModel.GossipReachability {
      a == HostID(3) || b == HostID(3) ? .none : .udpAndTCP
    }
    gossip.updateConnectivity(hosts, at: .zero, reach: cut)
    gossip.updateConnectivity(hosts, at: .zero + .seconds(20)) { _, _ in .udpAndTCP }
    #expect(!gossip.isPeerConsideredAlive(by: HostID(0), peer: HostID(3), at: .zero + .seconds(20)))
    #expect(gossip.isPeerConsideredAlive(by: HostID(0), peer: HostID(3), at: .zero + .seconds(21)))
    #expect(gossip.isPeerConsideredAlive(by: HostID(3), peer: HostID(0), at: .zero + .seconds(20)))
  }
}
