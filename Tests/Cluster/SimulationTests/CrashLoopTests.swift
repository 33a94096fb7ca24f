import EngineTypes
import Raft
import SimBase
import SimKernel
import Simulation
import SwarmNode
import Testing
import World

/// A swarm whose tasks keep failing holds a bounded amount, and treats slow followers as Docker does.
@Suite struct CrashLoopTests {
  /// Tasks that end, fail on a network, turn unhealthy, are rejected, and cannot be pulled.
  private static let failingTasks: [JSON] = [
    ["ContainerSpec": ["Image": "alpine", "Env": [.string("A=" + String(repeating: "a", count: 4_000))]]],
    [
      "ContainerSpec": ["Image": "redis", "Command": ["sh", "-c", "echo x | tee /data/x; wget -T1 loop2; exit 1"]],
      "Networks": [["Target": "back"]], "RestartPolicy": ["MaxAttempts": 10, "Window": 20_000_000_000],
    ],
    [
      "ContainerSpec": [
        "Image": "nginx",
        "Healthcheck": ["Test": ["CMD-SHELL", "curl -f localhost:81"], "Interval": 1_000_000_000, "Retries": 1],
      ],
      "Networks": [["Target": "back"]],
    ],
    ["ContainerSpec": ["Image": "nginx", "Mounts": [["Type": "bind", "Source": "/none", "Target": "/x"]]]],
    ["ContainerSpec": ["Image": "127.0.0.1:5000/none"]],
  ]

  private func startLoops(_ count: Int, in lab: inout Simulation) throws {
    _ = try lab.sendJSONRequest("POST", "/networks/create", ["Name": "back", "Driver": "overlay"], at: HostID(0))
    for (number, task) in Self.failingTasks.prefix(count).enumerated() {
      let spec: JSON = [
        "Name": .string("loop\(number)"), "TaskTemplate": task, "EndpointSpec": ["Ports": [["TargetPort": 80]]],
      ]
      #expect(try lab.sendJSONRequest("POST", "/services/create", spec, at: HostID(0)).status == 201)
    }
  }

  private func lastIndex(of manager: Int, in lab: Simulation) -> UInt64 {
    lab.world[HostID(manager)].raftStatus?.lastIndex ?? 0
  }

  private func hasEntry(_ index: UInt64, on manager: Int, in lab: Simulation) -> Bool {
    lab.world[HostID(manager)].logEntry(at: index) != nil
  }

  /// Returns each collection's smallest count over some time, which leaves out what the next compaction frees.
  private func leastCounts(in lab: inout Simulation) -> [String: Int] {
    var counts = RetainedElements(of: lab).counts
    for _ in 0..<5 {
      lab.advance(by: .seconds(17))
      counts.merge(RetainedElements(of: lab).counts, uniquingKeysWith: min)
    }
    return counts
  }

  @Test("no collection of a simulation grows with the number of failed tasks")
  func retainedElements() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 1, seed: 1)
    try startLoops(Self.failingTasks.count, in: &lab)
    lab.advance(by: .minutes(10))
    let before = leastCounts(in: &lab)
    #expect(before.keys.contains { $0.hasSuffix(".raft.log.chunks") }, "reflection does not reach the managers")
    // Each service has more than 200 tasks in this time.
    lab.advance(by: .minutes(40))
    for (path, count) in leastCounts(in: &lab) {
      // A daemon's journal takes hours to reach its limit.
      if path.hasSuffix(".journal.entries") { continue }
      // The number of a node's recent versions varies, and is checked. Their contents would multiply that variation.
      if path.includes(".nodeVersions.chunks.value.node.") { continue }
      #expect(count < before[path, default: 0] + 200, "\(path)")
    }
    var persisted = PersistedWorld(nodeCount: 2)
    #expect(lab.restartReturningSavedByteCount(from: &persisted) < 1 << 20)
  }

  @Test("a swarm with a small log keeps all of it")
  func smallLog() throws {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 0, seed: 1)
    try startLoops(1, in: &lab)
    lab.advance(by: .minutes(1))
    #expect(hasEntry(1, on: 0, in: lab))
  }

  @Test("every manager keeps the entries that a slow follower lacks, until it has caught up")
  func slowFollower() throws {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 0, seed: 1)
    try startLoops(1, in: &lab)
    lab.advance(by: .minutes(1))
    lab.applyFault(.cut(HostID(2)))
    lab.advance(by: .minutes(10))
    let missing = lastIndex(of: 2, in: lab) + 1
    #expect(lastIndex(of: 0, in: lab) > missing + 500)
    for manager in [0, 1] { #expect(hasEntry(missing, on: manager, in: lab) && !hasEntry(1, on: manager, in: lab)) }
    lab.applyFault(.heal(HostID(2)))
    lab.advance(by: .minutes(4))
    #expect(lastIndex(of: 2, in: lab) > missing + 500)
    for manager in 0..<3 { #expect(!hasEntry(missing, on: manager, in: lab)) }
  }

  @Test("the snapshot interval alone decides when a stopped manager needs a snapshot")
  func snapshotInterval() throws {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 0, seed: 1)
    var swarm = try lab.sendJSONRequest("GET", "/swarm", nil, at: HostID(0)).json
    swarm[path: "Spec.Raft.SnapshotInterval"] = 800
    let update = "/swarm/update?version=\(swarm["Version"]["Index"].text)"
    #expect(try lab.sendJSONRequest("POST", update, swarm["Spec"], at: HostID(0)).status == 200)
    let missing = lastIndex(of: 0, in: lab) + 1
    lab.applyFault(.kill(HostID(2)))
    try startLoops(1, in: &lab)
    for (index, isKept): (UInt64, Bool) in [(790, true), (810, false)] {
      let isReached = lab.advance(forAtMost: .hours(1)) { $0[HostID(0)].raftStatus?.applied == index }
      #expect(isReached && hasEntry(missing, on: 0, in: lab) == isKept)
    }
    lab.advance(by: .minutes(2))
    #expect(!hasEntry(800, on: 0, in: lab), "nothing is kept for a manager that needs a snapshot")
    lab.applyFault(.restart(HostID(2)))
    lab.advance(by: .minutes(1))
    #expect(lastIndex(of: 2, in: lab) > 810)
  }

  @Test("managers that have compacted their logs come back from a power cut with all services")
  func powerCut() throws {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 0, seed: 1)
    try startLoops(2, in: &lab)
    lab.advance(by: .minutes(5))
    #expect(!hasEntry(1, on: 0, in: lab))
    for host in lab.world.hosts { lab.applyFault(.powerCut(host)) }
    for host in lab.world.hosts { lab.applyFault(.restart(host)) }
    lab.advance(by: .minutes(2))
    #expect(try lab.sendJSONRequest("GET", "/services", nil, at: HostID(1)).json.array?.count == 2)
  }
}
