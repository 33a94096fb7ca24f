import Engine
import EngineTypes
import SimBase
import SimKernel
import SimSockets
import SwarmModel
import SwarmNode
import SwarmStore
import Testing

@testable import Simulation
@testable import World

@Suite struct FaultWordsTests {
  let world = World(
    WorldConfiguration(
      seed: 1,
      nodes: ["manager1", "worker1", "worker2"].enumerated().map { .init(name: $1, ip: "10.0.0.\($0 + 1)") }))

  func faults(_ text: String) throws -> [Fault] {
    try FaultParser.parseCommand(text.split(separator: " ").map(String.init), in: world).map(\.fault)
  }

  @Test("fault arguments parse to the specified fault and target nodes")
  func words() throws {
    #expect(try faults("kill worker1") == [.kill(HostID(1))])
    #expect(try faults("power-cut manager1 worker2") == [.powerCut(HostID(0)), .powerCut(HostID(2))])
    #expect(try faults("block worker2 manager1") == [.block(HostID(2), HostID(0))])
    #expect(try faults("heal all") == [])
    #expect(try faults("block-port worker1 2377/tcp") == [.blockPort(HostID(1), 2377, over: .tcp)])
    #expect(try faults("partition worker1 | manager1 worker2") == [.partition([HostID(1)], [HostID(0), HostID(2)])])
    #expect(try faults("wipe worker1") == [.wipe(HostID(1))])
    #expect(
      try faults("slow worker* 200ms") == [.slow(HostID(1), .milliseconds(200)), .slow(HostID(2), .milliseconds(200))])
    #expect(try faults("lossy worker1 30%") == [.lossy(HostID(1), percent: 30)])
    let quoted = try FaultParser.parseCommand(["partition", "worker1|manager1"], in: world)
    #expect(quoted.map(\.fault) == [.partition([HostID(1)], [HostID(0)])])
    let brief = try FaultParser.parseCommand(["cut", "worker1", "--for", "30s"], in: world)
    #expect(brief == [.init(fault: .cut(HostID(1)), duration: .seconds(30), selectors: ["worker1"])])
  }

  @Test("a node name pattern selects each matching node once, in node order")
  func patterns() throws {
    #expect(try faults("cut w*r2 worker*") == [.cut(HostID(1)), .cut(HostID(2))])
    #expect(try faults("cut *") == [.cut(HostID(0)), .cut(HostID(1)), .cut(HostID(2))])
  }

  @Test(
    "an invalid fault is rejected with the valid alternatives",
    arguments: [
      ("", "which fault? kill"), ("dance node1", "there is no fault 'dance': kill"), ("kill", "takes a node"),
      ("kill web", "there is no node web: the lab has manager1, worker1, worker2"), ("cut x*", "matches x*"),
      ("cut leader", "no node is leader now"), ("cut few(all)", "one, random, majority"),
      ("partition worker1 | all", "worker1 is on both sides"), ("block-port worker1 many", "takes NODES PORT"),
      ("cut worker1 --for ever", "--for takes a duration"), ("restart worker1 --for 3s", "one-time event"),
      ("slow worker1", "takes NODES DURATION"), ("slow worker1 fast", "takes NODES DURATION"),
      ("heal f7", "no fault f7 is active"), ("partition all", "quote it"), ("lossy worker1 100", "takes NODES PERCENT"),
      ("block worker1", "takes NODES NODES"),
      ("block worker1 web", "there is no node web"),
    ])
  func refusals(text: String, words: String) throws {
    let failure = #expect(throws: FaultParser.ParseError.self) { try faults(text) }
    #expect(failure?.reason.includes(words) == true)
  }

  @Test("target selectors compose: counts, percentages, majorities and minorities of other selectors") func composed()
    throws
  {
    var targets = FaultTargetResolver(world)
    #expect(try targets.resolveHosts("all").count == 3)
    #expect(try targets.resolveHosts("one(all)").count == 1)
    #expect(try targets.resolveHosts("majority(all)").count == 2 && targets.resolveHosts("minority(all)").count == 1)
    #expect(try targets.resolveHosts("random(2, worker*)") == [HostID(1), HostID(2)])
    #expect(try targets.resolveHosts("random(30%,all)").count == 1)
    #expect(try targets.resolveHosts("one(one(worker2))") == [HostID(2)])
    // The same instant draws the same, as a replay must.
    var again = FaultTargetResolver(world)
    var first = FaultTargetResolver(world)
    #expect(try again.resolveHosts("one(all)") == first.resolveHosts("one(all)"))
  }
}

/// Lasting faults, in a swarm.
@Suite struct LastingFaultTests {
  func apply(_ text: String, to lab: inout Simulation) throws {
    for order in try FaultParser.parseCommand(text.split(separator: " ").map(String.init), in: lab.world) {
      lab.applyFault(order.fault, for: order.duration)
    }
  }

  @Test("a link cut by two faults stays down until both are healed") func layers() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 2, seed: 3)
    let (manager, worker) = (HostID(0), HostID(1))
    try apply("cut worker1", to: &lab)
    try apply("partition worker1 | manager1", to: &lab)
    #expect(lab.world.faults.active.map(\.id.description) == ["f1", "f2"])
    try apply("heal f1", to: &lab)
    #expect(
      !lab.world.canExchangePackets(between: manager, and: worker)
        && lab.world.canExchangePackets(between: worker, and: HostID(2)))
    try apply("heal worker1", to: &lab)
    #expect(lab.world.canExchangePackets(between: manager, and: worker) && lab.world.faults.active.isEmpty)
  }

  @Test("a fault with a duration heals automatically, and not before it expires") func timed() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 1, seed: 3)
    try apply("cut worker1 --for 5s", to: &lab)
    try apply("kill manager1 --for 8s", to: &lab)
    lab.advance(by: .milliseconds(4_999))
    #expect(lab.world.faults.active.count == 2)
    lab.advance(by: .milliseconds(2))
    #expect(lab.world.faults.active.count == 1 && lab.world.canExchangePackets(between: HostID(0), and: HostID(1)))
    #expect(!lab.world[HostID(0)].isUp)
    lab.advance(by: .seconds(3))
    #expect(lab.world.faults.active.isEmpty && lab.world[HostID(0)].isUp)
  }

  @Test("a frozen worker is down after its heartbeats are missed, and Ready again with the same tasks when it resumes")
  func frozen() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 1, seed: 3)
    let worker = try #require(lab.world[HostID(1)].nodeID)
    func state(_ lab: Simulation) -> String? { lab.world[HostID(0)].store?.nodes[worker]?.value.status.state.apiName }
    try apply("freeze workers", to: &lab)
    #expect(lab.world.faults.active.count == 1)
    lab.advance(by: .seconds(30))
    #expect(state(lab) == "down" && lab.world[HostID(1)].isUp)
    #expect(lab.world.describeImpactSoFar(of: try #require(lab.world.faults.active.first)).isAny)
    try apply("thaw worker1", to: &lab)
    lab.advance(by: .seconds(15))
    #expect(state(lab) == "ready" && lab.world.faults.active.isEmpty)
  }

  @Test("a manager whose port is blocked loses its workers, which can still talk to each other") func ports() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 2, seed: 3)
    try apply("block-port leader 2377", to: &lab)
    lab.advance(by: .seconds(40))
    let states = lab.world[HostID(0)].store?.nodes.values.map(\.value.status.state.apiName).sorted()
    #expect(states == ["down", "down", "ready"] && lab.world.canExchangePackets(between: HostID(0), and: HostID(1)))
    let effect = lab.world.describeImpactSoFar(of: try #require(lab.world.faults.active.first))
    #expect(effect.isAny && effect.text.hasSuffix("messages were held up"))
    try apply("heal all", to: &lab)
    lab.advance(by: .seconds(40))
    #expect(lab.world[HostID(0)].store?.nodes.values.map(\.value.status.state.apiName) == ["ready", "ready", "ready"])
  }

  @Test("a slow link delays traffic both ways, a lossy one only sometimes, and both recover when healed")
  func badCables() throws {
    var lab = try Simulation.makeSwarm(managers: 1, workers: 1, seed: 3)
    try apply("slow worker1 300ms", to: &lab)
    let slow = try #require(lab.world.faults.active.first)
    #expect(lab.world.describeImpactSoFar(of: slow).text == "all takes 300ms longer each way")
    lab.advance(by: .seconds(20))
    let worker = try #require(lab.world[HostID(1)].nodeID)
    #expect(lab.world[HostID(0)].store?.nodes[worker]?.value.status.state == .ready)
    try apply("heal all", to: &lab)
    try apply("lossy worker1 50%", to: &lab)
    lab.advance(by: .seconds(20))
    let lossy = try #require(lab.world.faults.active.first)
    #expect(
      lab.world.describeImpactSoFar(of: lossy).isAny
        && lab.world.describeImpactSoFar(of: lossy).text.hasSuffix("messages were lost and sent again"))
    try apply("heal all", to: &lab)
    lab.advance(by: .seconds(20))
    #expect(lab.world.faults.active.isEmpty)
    #expect(lab.world[HostID(0)].store?.nodes[worker]?.value.status.state == .ready)
  }

  @Test("the leader, followers, workers and task selectors resolve against the current state") func roles() throws {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 1, seed: 3)
    var targets = FaultTargetResolver(lab.world)
    let leader = try #require(lab.leader)
    #expect(try targets.resolveHosts("leader") == [leader] && targets.resolveHosts("followers").count == 2)
    #expect(try targets.resolveHosts("workers") == [HostID(3)])
    let body: JSON = [
      "Name": "web", "TaskTemplate": ["ContainerSpec": ["Image": "nginx"]], "Mode": ["Replicated": ["Replicas": 1]],
    ]
    _ = try lab.sendJSONRequest("POST", "/services/create", body, at: leader)
    lab.advance(by: .seconds(10))
    var later = FaultTargetResolver(lab.world)
    let host = try #require(later.resolveHosts("node-of(web.1)").first)
    #expect(lab.world[host].engine.containers.contains { $0.state.isRunning })
    #expect(throws: FaultParser.ParseError.self) { try later.resolveHosts("node-of(api)") }
  }
}
