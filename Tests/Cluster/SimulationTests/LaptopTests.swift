import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmNode
import Testing
import World

@Suite struct LaptopTests {
  /// The names of all containers on the laptop's own Docker, with their states.
  private func containers(in lab: inout Simulation) throws -> [String] {
    let answer = try lab.sendJSONRequest("GET", "/containers/json?all=1", at: lab.world.laptop)
    return (answer.json.array ?? []).map { "\($0["Names"][0].string ?? "") \($0["State"].string ?? "")" }.sorted()
  }

  @Test("a lab's nodes appear as laptop containers running since the lab started, without affecting the swarm")
  func adopted() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 2, seed: 7)
    #expect(!lab.world.hasLaptop)
    lab.advance(by: .seconds(60))
    #expect(try containers(in: &lab) == ["/manager1 running", "/worker1 running", "/worker2 running"])
    let first = try lab.sendJSONRequest("GET", "/containers/worker1/json", at: lab.world.laptop).json
    #expect(first["State"]["StartedAt"].string?.hasPrefix("2026-01-01T00:00:00") == true)
    #expect(first["NetworkSettings"]["Networks"]["lab"]["IPAddress"].string == "192.168.99.101")
    #expect(lab.violations == [])
  }

  @Test("a machine's state changes are mirrored in its container, and vice versa")
  func bothWays() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 1, seed: 7)
    lab.applyFault(.kill(HostID(1)))
    lab.advance(by: .seconds(1))
    #expect(try containers(in: &lab) == ["/manager1 running", "/worker1 exited"])
    #expect(try lab.sendJSONRequest("POST", "/containers/worker1/start", at: lab.world.laptop).status == 204)
    lab.advance(by: .seconds(1))
    #expect(lab.world.node(HostID(1)).isUp)
    #expect(try lab.sendJSONRequest("POST", "/containers/manager1/pause", at: lab.world.laptop).status == 204)
    lab.advance(by: .seconds(1))
    #expect(lab.world.isFrozen(HostID(0)))
  }

  @Test(
    "a machine that was added is there after a restart, with its swarm and its container; one that was removed is not")
  func kept() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 0, seed: 7)
    for name in ["one", "two"] {
      let made = try lab.sendJSONRequest(
        "POST", "/containers/create?name=\(name)",
        ["Image": "docker:dind", "Hostname": .string(name), "HostConfig": ["Privileged": true, "NetworkMode": "lab"]],
        at: lab.world.laptop)
      #expect(made.status == 201)
      #expect(try lab.sendJSONRequest("POST", "/containers/\(name)/start", at: lab.world.laptop).status == 204)
    }
    lab.advance(by: .seconds(1))
    #expect(try lab.sendJSONRequest("DELETE", "/containers/one?force=1", at: lab.world.laptop).status == 204)
    lab.advance(by: .seconds(1))
    var world = lab.world
    let bytes = PersistedWorld.captureAndEncode(of: &world).1
    var kept = PersistedWorld(nodeCount: 1)
    let isTaken = kept.tryApplyEncodedDelta(bytes)
    #expect(isTaken)
    var plan = WorldConfiguration(seed: 8, nodes: Array(lab.world.plan.nodes.prefix(1)))
    plan.authority = .seed(7)
    var again = Simulation(World(plan, from: kept))
    again.advance(by: .seconds(5))
    #expect(again.world.machines.map { again.world.node($0).hostname } == ["manager1", "two"])
    #expect(try containers(in: &again) == ["/manager1 running", "/two running"])
  }
}
