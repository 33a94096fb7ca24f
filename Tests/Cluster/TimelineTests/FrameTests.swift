import EngineTypes
import SimBase
import Testing
import World

@testable import Timeline

@Suite struct FrameTests {
  private static let kinds: [DashboardSnapshot.RowKind] = [
    .nodes, .members, .services, .tasks, .networks, .faults, .links, .obstacles, .beliefs,
  ]

  @Test(
    "under random faults, the incremental frames add up to a fresh snapshot, and observing changes nothing",
    arguments: 1...4)
  func frames(seed: Int) throws {
    var lab = try ObservedSwarm(seed: UInt64(seed))
    var rng = SeededRNG(seed: UInt64(seed), label: "faults")
    try lab.deploy(replicas: 7)
    // So that the leader's election is part of the chronicle.
    try lab.chaos("kill leader --for 30s")
    lab.wait(seconds: 40)
    for _ in 0..<6 {
      let verb = ["kill", "power-cut", "freeze", "cut"][rng.int(in: 0..<4)]
      try lab.chaos("\(verb) one(all) --for \(rng.int(in: 5..<50))s")
      lab.wait(seconds: Int64(rng.int(in: 25..<40)))
      let fresh = [TimelineRecorder(lab.world).frameWithAllRows(at: lab.world.now)]
      for kind in FrameTests.kinds { #expect(lab.rows(kind) == fresh.rows(kind), "\(kind)") }
    }
    #expect(lab.world.traceHash == lab.twin.traceHash)
    #expect(lab.frames.map(\.at) == lab.frames.map(\.at).sorted())
    for happening in lab.happenings where !happening.causes.isEmpty { _ = try lab.story(of: happening.text) }
  }

  @Test("a partitioned manager keeps the old replica count until it reconnects")
  func beliefs() throws {
    var lab = try ObservedSwarm()
    try lab.deploy()
    try lab.chaos("cut manager3")
    try lab.deploy(replicas: 2)
    let belief = try #require(lab.rows(.beliefs).values.first { $0["kind"] == "services" })
    #expect(belief["manager"] == "manager3" && belief["row"]["replicas"] == 1)
    try lab.chaos("heal all")
    lab.wait(seconds: 120)
    #expect(lab.rows(.beliefs).isEmpty)
  }

  @Test("a viewer that connects after all managers have died sees the swarm's last state")
  func deadManagers() throws {
    var lab = try ObservedSwarm()
    // A log that is too long to be applied in one piece.
    lab.post("/configs/create", ["Name": "long", "Data": .string(String(repeating: "A", count: 200_000))])
    try lab.deploy(replicas: 5)
    try lab.chaos("kill managers")
    lab.wait(seconds: 5)
    let fresh = [TimelineRecorder(lab.world).frameWithAllRows(at: lab.world.now)]
    for kind in FrameTests.kinds { #expect(lab.rows(kind) == fresh.rows(kind), "\(kind)") }
  }

  @Test func linksKnowDirectionsAndPorts() throws {
    var lab = try ObservedSwarm()
    try lab.chaos("block-one-way manager1 worker1")
    lab.wait(seconds: 1)
    #expect(lab.rows(.links) == ["manager1": ["noControl": ["worker1"], "noData": ["worker1"]]])
    try lab.chaos("heal all")
    try lab.chaos("block-port worker2 4789/udp")
    lab.wait(seconds: 1)
    #expect(lab.rows(.links)["manager1"] == ["noControl": [], "noData": ["worker2"]])
    try lab.chaos("heal all")
    lab.wait(seconds: 1)
    #expect(lab.rows(.links).isEmpty)
  }

  @Test func writeStaysUncommittedInAMinority() throws {
    var lab = try ObservedSwarm()
    try lab.chaos("cut manager1")
    lab.post("/networks/create", ["Name": "late", "Driver": "overlay"], at: 0)
    let stalled = try #require(lab.rows(.nodes)["manager1"])["raft"]
    let moving = try #require(lab.rows(.nodes)["manager2"])["raft"]
    #expect(try #require(stalled["lastIndex"].int) > #require(stalled["committed"].int))
    #expect(moving["lastIndex"] == moving["committed"])
    #expect(stalled["lastTerms"].array?.last != moving["lastTerms"].array?.last)
  }

  @Test("an idle swarm produces no timeline frames, and has no next step")
  func quiet() throws {
    var lab = try ObservedSwarm()
    try lab.deploy()
    let count = lab.frames.count
    lab.wait(seconds: 120)
    #expect(lab.frames.count == count && lab.chronicler.eventsUntilNextTimelineMarker(in: lab.world) == nil)
  }

  @Test("a full frame history merges quiet frames first, drops its oldest last, and keeps the same final state")
  func film() throws {
    var lab = try ObservedSwarm()
    try lab.deploy(replicas: 3)
    lab.run("load http://worker2:8080/ --rate 5 --for 60s")
    lab.wait(seconds: 61)
    for (limit, isShortened) in [(150, false), (10, true)] {
      var film = TimelineRecording(initialFrame: lab.frames[0], limit: limit)
      for frame in lab.frames.dropFirst() { film.append(frame) }
      #expect(film.all.dropFirst().reduce(0) { $0 + $1.weight } <= limit && film.hasLostBeginning == isShortened)
      #expect(isShortened || film.all.requests("answered") == 300)
      for kind in FrameTests.kinds { #expect(film.all.rows(kind) == lab.rows(kind), "\(kind)") }
    }
  }
}
