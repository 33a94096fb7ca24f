import EngineTypes
import SimBase
import SwarmNode
import Testing

@testable import EngineTransport
@testable import LabServer
@testable import LabStore
@testable import OSSupport

@Suite struct HistoryTests {
  @Test(
    "replaying the journal's requests, streams, faults, clock jumps and disconnects gives a new world the same hash")
  func replay() throws {
    let lab = try TestLab(nodes: 2, speed: 1_000, realClock: true)
    let stream = try lab.client().open(EngineRequest("POST", "/exec/echo/start", headers: HTTPTests.upgrade))
    for round in 0..<20 {
      _ = try lab.client("node\(round < 10 ? 1 : 1 + round % 2)").send(EngineRequest("GET", "/slow?ms=\(round)"))
      stream.write(Array("round \(round)".utf8))
      _ = stream.read()
      if round == 7 { _ = try lab.control("POST", "/clock/advance", ["for": "1h"]) }
      if round == 9 { _ = try lab.control("POST", "/chaos", ["words": ["kill", "node2"]]) }
      if round == 10 { _ = try lab.control("POST", "/chaos", ["words": ["restart", "node2"]]) }
    }
    stream.closeWriting()
    while stream.read() != nil {}
    let (hash, count) = try lab.onLoop { ($0.world.eventTraceHash(), $0.plan.nodes.count) }
    #expect(count == 2)
    #expect(try lab.replayedHash() == hash)
  }

  @Test("a change is on disk before it is answered")
  func durability() throws {
    let lab = try TestLab()
    _ = try lab.client().send(EngineRequest("POST", "/echo", body: Array("x".utf8)))
    let past = try lab.past()
    let requests = past.records.filter {
      if case .request(_, _, let request) = $0.input { request.method == "POST" } else { false }
    }
    #expect(requests.count == 1)
  }

  @Test("a replay that diverges is detected at the first input that differs")
  func divergence() throws {
    let lab = try TestLab()
    for _ in 0..<3 { _ = try lab.client().send(EngineRequest("POST", "/echo")) }
    var past = try lab.past()
    past.records[0].input = .fault(["kill", "node1"])
    let world = ServedEchoWorld()
    let error = #expect(throws: LabError.self) {
      try JournalReplayer(world: world, build: "older", report: { _ in }).replay(past.records, until: .zero)
    }
    #expect(error?.description.includes("before input 2 of 3") == true)
    #expect(error?.description.includes("another build (older") == true)
  }

  @Test("a replay that may diverge applies every input, and reports where it diverged")
  func acceptedDivergence() throws {
    let lab = try TestLab()
    for _ in 0..<3 { _ = try lab.client().send(EngineRequest("POST", "/echo")) }
    var past = try lab.past()
    past.records[1].replayHash ^= 1
    let world = ServedEchoWorld()
    let outcome = try JournalReplayer(world: world, build: "older", report: { _ in }).replay(
      past.records, until: .zero, onDivergence: .accepted)
    #expect(outcome.divergedAt == 1 && outcome.lastRequest == 3)
    #expect(try lab.replayedHash() == world.eventTraceHash())
  }

  @Test("a replay reports the requests that were left open, and runs to the last recorded instant")
  func openRequests() throws {
    let world = ServedEchoWorld()
    let hash = world.replayHash()
    let record = JournalRecord(
      instant: .zero, replayHash: hash, input: .request(RequestID(5), node: 0, EngineRequest("GET", "/events")))
    let outcome = try JournalReplayer(world: world, build: "b", report: { _ in }).replay(
      [record], until: .zero + .seconds(9))
    #expect(outcome == JournalReplayer.ReplaySummary(lastRequest: 5, open: [RequestID(5)], divergedAt: nil))
    #expect(world.now() == .zero + .seconds(9))
  }
}
