import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmNode
import Testing
import World

/// Slow links and disks, and links that heal. The times are those of real managers of Docker 28.5.2.
@Suite struct SlownessTests {
  private func swarm(with fault: String, seed: UInt64 = 3) throws -> Simulation {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 1, seed: seed)
    lab.advance(by: .seconds(10))
    _ = try lab.injectFault(fault.split(separator: " ").map(String.init))
    return lab
  }

  private func write(in lab: inout Simulation) throws -> (seconds: Int64, error: String) {
    let start = lab.now
    let answer = try lab.sendJSONRequest("POST", "/configs/create", ["Name": "c", "Data": "YQ=="], at: HostID(0))
    return ((lab.now - start).seconds, answer.json["message"].string ?? "")
  }

  @Test(
    "a change waits for the leader's disk, and then for the nearest follower",
    arguments: [
      ("slow-disk leader 8s", 8), ("slow-disk manager2 25s", 0), ("slow-disk followers 4s", 4),
      ("slow-disk managers 2s", 4), ("slow-link leader all 500ms", 1), ("slow-link manager2,worker1 all 500ms", 0),
    ])
  func slowWrite(fault: String, seconds: Int) throws {
    var lab = try swarm(with: fault)
    let result = try write(in: &lab)
    #expect(result.seconds == seconds && result.error.isEmpty && lab.leader == HostID(0), "\(result)")
  }

  @Test(
    "a follower is unreachable while a round trip takes more than two seconds",
    arguments: [(250, 0), (750, 0), (950, 0), (1_100, 20), (1_500, 20)])
  func slowFollower(oneWayMilliseconds: Int, unreachableSamples: Int) throws {
    var lab = try swarm(with: "slow manager2 \(oneWayMilliseconds)ms")
    func isUnreachable() throws -> Bool {
      lab.advance(by: .seconds(3))
      let node = try lab.sendJSONRequest("GET", "/nodes/manager2", at: HostID(0)).json
      #expect(node["Status"]["State"] == "ready" && lab.leader == HostID(0))
      return node["ManagerStatus"]["Reachability"] == "unreachable"
    }
    lab.advance(by: .seconds(5))
    let count = try (1...20).count { _ in try isUnreachable() }
    _ = try lab.injectFault(["heal", "all"])
    let staysUnreachable = try isUnreachable()
    #expect(count == unreachableSamples && !staysUnreachable)
  }

  @Test("a leader with a stalled disk leads until it has something to write") func stalledLeader() throws {
    var lab = try swarm(with: "slow-disk leader 25s")
    lab.advance(by: .minutes(1))
    #expect(lab.leader == HostID(0))
    let result = try write(in: &lab)
    #expect(result.seconds == 20 && result.error.includes("DeadlineExceeded"), "\(result)")
    lab.advance(by: .minutes(1))
    #expect(lab.leader != nil && lab.leader != HostID(0))
  }

  @Test("a leader whose followers both stall steps down") func stalledFollowers() throws {
    var lab = try swarm(with: "slow-disk followers 25s")
    #expect(try write(in: &lab).error.includes("node lost leader status"))
  }

  @Test(
    "a fault that could have no effect is refused",
    arguments: ["slow-disk worker1 1s", "slow-link all all 1s", "lossy-link leader 5%", "slow-disk leader 1h"])
  func refusal(fault: String) {
    #expect(throws: FaultParser.ParseError.self) { try swarm(with: fault) }
  }

  @Test("no vote that was asked for during a cut elects a leader at the heal", arguments: 1...8)
  func oldVotes(seed: Int) throws {
    var lab = try swarm(with: "kill manager3", seed: UInt64(seed))
    _ = try lab.injectFault(["cut", "manager2", "--for", "40s"])
    lab.advance(by: .milliseconds(40_050))
    #expect(lab.leader == nil)
    lab.advance(by: .minutes(3))
    #expect(lab.leader != nil)
  }
}
