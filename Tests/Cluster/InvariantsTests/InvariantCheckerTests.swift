import EngineTypes
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import Testing
import World

@testable import Invariants
@testable import Simulation

@Suite struct WatchTests {
  /// A service created over the API.
  static func create(_ name: String, replicas: Int64, in lab: inout Simulation) throws -> Simulation.JSONResponse {
    try lab.sendJSONRequest(
      "POST", "/services/create",
      [
        "Name": .string(name),
        "TaskTemplate": ["ContainerSpec": ["Image": "alpine", "Args": ["sleep", "1000000"]]],
        "Mode": ["Replicated": ["Replicas": .int(replicas)]],
      ], at: HostID(0))
  }

  @Test("a healthy swarm with a service violates no invariant, converges, and is fully observed by the checker")
  func healthy() throws {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 2, seed: 3, checker: InvariantChecker())
    #expect(try Self.create("web", replicas: 4, in: &lab).status == 201)
    #expect(
      ConvergenceChecker.unmetConvergenceConditions(in: lab.world).contains {
        $0.hasPrefix("service web runs 0 of 4 replicas")
      })
    #expect(lab.advance(forAtMost: .seconds(30)) { ConvergenceChecker.unmetConvergenceConditions(in: $0).isEmpty })
    lab.advance(by: .seconds(5))
    let checker = try #require(lab.checker)
    #expect(checker.violations.isEmpty)
    #expect(checker.counts.elections == 1 && checker.counts.placements == 4)
    #expect(checker.counts.entries > 20 && checker.counts.comparisons >= 3)
  }

  @Test("invariant checking does not change the history's hash") func passive() throws {
    let hashes = try [nil, InvariantChecker()].map { checker in
      var lab = try Simulation.makeSwarm(managers: 3, workers: 1, seed: 5, checker: checker)
      _ = try Self.create("web", replicas: 2, in: &lab)
      lab.advance(by: .seconds(20))
      return lab.world.traceHash
    }
    #expect(hashes[0] == hashes[1])
  }

  @Test("a swarm that lacks a node, a leader or a container has not converged") func unmet() throws {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 1, seed: 6)
    lab.applyFault(.kill(HostID(3)))
    #expect(ConvergenceChecker.unmetConvergenceConditions(in: lab.world).contains("worker1 is down"))
    for host in [0, 1] { lab.applyFault(.kill(HostID(host))) }
    lab.advance(by: .seconds(40))
    #expect(ConvergenceChecker.unmetConvergenceConditions(in: lab.world).contains("no manager leads"))
  }

  @Test("acknowledging a write that was never committed is reported as a violation") func acknowledged() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 0, seed: 8, checker: InvariantChecker())
    let id = try #require(ServiceID(Self.create("web", replicas: 1, in: &lab).json["ID"].string ?? ""))
    let cluster = try #require(lab.world[HostID(0)].clusterID)
    var checker = try #require(lab.checker)
    checker.checkAcknowledgedWrite(.created(.service(id)), in: cluster, at: lab.now)
    #expect(checker.violations.isEmpty)
    checker.checkAcknowledgedWrite(.created(.service(ServiceID(raw: 1))), in: cluster, at: lab.now)
    #expect(checker.violations.map(\.invariant) == [.acknowledged])
    // What is there as it was before cannot have been changed or removed.
    let version = try #require(checker.committedStore(of: cluster)?.services[id]?.value.meta.version)
    for promise in [AcknowledgedWrite.changed(.service(id), from: version), .removed(.service(id))] {
      let before = checker.violations.count
      checker.checkAcknowledgedWrite(promise, in: cluster, at: lab.now)
      #expect(checker.violations.count == before + 1 && checker.violations.last?.invariant == .acknowledged)
    }
    let before = checker.violations.count
    checker.checkAcknowledgedWrite(.changed(.service(id), from: version - 1), in: cluster, at: lab.now)
    checker.checkAcknowledgedWrite(.removed(.service(ServiceID(raw: 1))), in: cluster, at: lab.now)
    #expect(checker.violations.count == before)
  }

  @Test("every lab checks invariants, including that its swarm keeps the writes it acknowledged") func labsAreWatched()
    throws
  {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 0, seed: 8)
    #expect(lab.checker != nil)
    lab.checker = InvariantChecker()
    let id = try #require(Self.create("web", replicas: 1, in: &lab).json["ID"].string)
    #expect(try lab.sendJSONRequest("DELETE", "/services/\(id)", at: HostID(0)).status == 200)
    #expect(lab.violations.isEmpty)
  }

  @Test("two leaders of one term, and a leader without a committed entry, are reported") func raft() throws {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 0, seed: 9, checker: InvariantChecker())
    var other = try Simulation.makeSwarm(managers: 3, workers: 0, seed: 9)
    // Two copies of one swarm that elect different leaders in the same term make a world that no swarm may come to.
    #expect(lab.checker?.violations.isEmpty == true)
    lab.applyFault(.kill(HostID(0)))
    other.applyFault(.cut(HostID(0)))
    other.applyFault(.kill(HostID(1)))
    other.applyFault(.restart(HostID(1)))
    lab.advance(by: .seconds(60))
    other.advance(by: .seconds(60))
    var checker = try #require(lab.checker)
    checker.checkAllNodes(in: other.world)
    let invariants = Set(checker.violations.map(\.invariant))
    #expect(!invariants.isDisjoint(with: [.oneLeaderPerTerm, .committedForGood, .leaderCompleteness]))
  }
}
