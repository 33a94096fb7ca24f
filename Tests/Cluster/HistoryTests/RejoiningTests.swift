import Dataplane
import Engine
import EngineTypes
import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmStore
import Testing

@testable import Simulation
@testable import SwarmNode
@testable import World

/// Tests managers that rejoin after losing their state, and the Raft members that they leave behind.
@Suite struct RejoiningTests {
  private func isWhole(_ world: World, managers: Int) -> Bool {
    guard let leader = world.hosts.first(where: { world[$0].isLeading }), let status = world[leader].raftStatus else {
      return false
    }
    return world[leader].raftMembers.count == managers
      && world.hosts.prefix(managers).allSatisfy { world[$0].raftStatus?.applied == status.applied }
      && world[leader].store?.nodes.values.allSatisfy { $0.value.status.state == .ready } == true
  }

  @Test("a manager that comes back with an empty log is another member of Raft, and the old one is gone")
  func emptyLog() throws {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 1, seed: 5)
    let leader = try #require(lab.leader)
    let victim = try #require(lab.world.hosts.first { $0 != leader && lab.world[$0].isManager })
    let (node, old) = (lab.world[victim].nodeID, try #require(lab.world[victim].raftID))
    lab.applyFault(.kill(victim))
    lab.world.nodeSlots[victim].node.disk.remove(SwarmNode.walFile)
    lab.applyFault(.restart(victim))
    #expect(lab.advance(forAtMost: .seconds(60)) { isWhole($0, managers: 3) })
    let new = try #require(lab.world[victim].raftID)
    #expect(new != old && lab.world[victim].nodeID == node)
    let members = lab.world[leader].raftMembers.map(\.id)
    #expect(members.contains(new) && !members.contains(old))
  }

  @Test(
    "all nodes know the same endpoints after one of them was away while it was cut off",
    arguments: [
      ["stop", "worker1", "--for", "40s"], ["stop", "worker1", "--for", "5s"], ["kill", "worker1", "--for", "40s"],
    ])
  func awayWhileCutOff(fault: [String]) throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 2, seed: 5)
    let service: JSON = [
      "Name": "web", "TaskTemplate": ["ContainerSpec": ["Image": "nginx"]], "Mode": ["Global": [:]],
      "EndpointSpec": ["Ports": [["TargetPort": 80, "PublishedPort": 80]]],
    ]
    _ = try lab.sendJSONRequest("POST", "/services/create", service, at: HostID(0))
    lab.advance(by: .seconds(15))
    try lab.injectFault(["cut", "worker1", "--for", "30s"])
    lab.advance(by: .seconds(10))
    #expect(!lab.world.divergentNetworkViews(of: lab.world.machines).isEmpty)
    try lab.injectFault(fault)
    lab.advance(by: .minutes(2))
    #expect(lab.world.divergentNetworkViews(of: lab.world.machines).isEmpty)
    #expect(lab.world.traffic.endpoints.currentEndpoints.count { $0.record.service != nil } == 3)
  }

  @Test("a wiped machine restarts with no swarm or containers, and the remaining two continue without it")
  func wiped() throws {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 0, seed: 5)
    let service: JSON = [
      "Name": "web", "TaskTemplate": ["ContainerSpec": ["Image": "nginx"]], "Mode": ["Global": [:]],
    ]
    _ = try lab.sendJSONRequest("POST", "/services/create", service, at: HostID(0))
    lab.advance(by: .seconds(10))
    let victim = HostID(1)
    #expect(!lab.world[victim].engine.containers.isEmpty)
    lab.applyFault(.wipe(victim))
    #expect(!lab.world[victim].isUp && lab.world.faults.active.map(\.fault) == [.wipe(victim)])
    lab.advance(by: .seconds(40))
    lab.applyFault(.restart(victim))
    lab.advance(by: .seconds(10))
    #expect(lab.world.faults.active.isEmpty && lab.world[victim].isUp)
    #expect(lab.world[victim].localState == .inactive && lab.world[victim].engine.containers.isEmpty)
    let leader = try #require(lab.leader)
    #expect(lab.world[leader].raftMembers.count == 3 && lab.world[leader].raftMembers.count { $0.isReachable } == 2)
  }

  /// Source: moby/swarmkit `node/node.go` (`superviseManager`); a real engine's two managers do the same.
  @Test("a demoted manager that cannot reach the CA for 30 s leaves a stale Raft member, which costs the quorum")
  func leftOver() throws {
    var lab = try Simulation.makeSwarm(managers: 2, workers: 0, seed: 5)
    let leader = try #require(lab.leader)
    let other = try #require(lab.world.hosts.first { $0 != leader })
    let found = try lab.sendJSONRequest("GET", "/nodes/\(lab.world[leader].nodeID?.description ?? "")", nil, at: other)
      .json
    let version = found["Version"]["Index"].int ?? 0
    let spec: JSON = ["Role": "worker", "Availability": "active"]
    _ = try lab.sendJSONRequest(
      "POST", "/nodes/\(found["ID"].string ?? "")/update?version=\(version)", spec, at: other)
    #expect(lab.advance(forAtMost: .seconds(30)) { !$0[leader].isManager })
    lab.applyFault(.kill(other))
    lab.advance(by: .seconds(45))
    lab.applyFault(.restart(other))
    #expect(lab.advance(forAtMost: .seconds(180)) { $0[leader].certificateRole == .worker })
    lab.advance(by: .seconds(30))
    #expect(lab.world[other].raftMembers.count == 2 && lab.leader == nil)
  }
}
