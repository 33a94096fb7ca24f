import Raft
import SimBase
import Testing
import World

@testable import Timeline

@Suite struct ProtocolTests {
  private func recordedSwarm(seed: UInt64 = 1, workers: Int = 2, after fault: String) throws -> ObservedSwarm {
    var lab = try ObservedSwarm(seed: seed, workers: workers)
    lab.startRecordingProtocol()
    lab.wait(seconds: 6)
    try lab.chaos(fault)
    lab.wait(seconds: 60)
    return lab
  }

  @Test("the election begins at the recorded deadline, and is won when the recorded vote arrives", arguments: 1...3)
  func election(seed: Int) throws {
    var lab = try recordedSwarm(seed: UInt64(seed), after: "kill leader")
    let segments = lab.takeProtocolSegments()
    let candidacy = try #require(lab.happenings.first { $0.text.includes("asks for votes") })
    let timer = segments.flatMap(\.timers).last { $0.manager == candidacy.about[0] && $0.at < candidacy.at }
    #expect(timer?.deadline == candidacy.at)

    let messages = segments.flatMap(\.messages)
    let win = try #require(lab.happenings.first { $0.text.includes("wins the election") })
    #expect(messages.first { $0.kind == .vote }?.arrival == win.at)
    #expect(messages.contains { $0.kind == .voteRequest && $0.recipient == "manager1" && $0.arrival == nil })
    #expect(lab.world.traceHash == lab.twin.traceHash)
  }

  @Test("a node is marked Down at its recorded deadline") func heartbeatDeadline() throws {
    var lab = try recordedSwarm(after: "cut worker1")
    let segments = lab.takeProtocolSegments()
    let timers = segments.flatMap(\.timers).filter { $0.kind == .heartbeat(node: "worker1") }
    let deadline = try #require(timers.compactMap(\.deadline).last)
    let down = try #require(lab.happenings.first { $0.text.includes("marks worker1 Down") })
    #expect(down.at >= deadline && down.at - deadline < .milliseconds(200))
    #expect(timers.last?.deadline == nil)
    let heartbeats = segments.flatMap(\.messages).filter { $0.kind == .agentHeartbeat && $0.sender == "worker1" }
    #expect(heartbeats.first?.arrival != nil && heartbeats.last?.arrival == nil)
  }

  @Test("exactly the messages across a partition are lost") func partition() throws {
    var lab = try recordedSwarm(after: "partition manager1 worker1 | manager2 manager3 worker2")
    let split = try #require(lab.happenings.first { $0.text.includes("splits") })
    let messages = lab.takeProtocolSegments().flatMap(\.messages).filter { $0.at > split.at }
    #expect(messages.contains { $0.kind == .heartbeat && $0.arrival == nil })
    for message in messages {
      let crossesPartition: Bool = message.sender.hasSuffix("1") != message.recipient.hasSuffix("1")
      #expect((message.arrival == nil) == crossesPartition)
    }
  }

  @Test("a long history stays within its limit, and keeps the election and the present") func thinning() throws {
    var lab = try recordedSwarm(after: "kill leader")
    lab.wait(seconds: 300)
    let segments = lab.takeProtocolSegments(limit: 1_000)
    #expect(segments.recordCount <= 1_000 && segments.last?.at == lab.world.now)
    #expect(segments.flatMap(\.messages).contains { $0.kind == .vote })
  }

  @Test("nothing is recorded unless it is asked for, or beyond 16 nodes") func unrecorded() throws {
    var unwatched = try ObservedSwarm()
    unwatched.wait(seconds: 5)
    #expect(unwatched.takeProtocolSegments().isEmpty)
    for (workers, isRecorded) in [(13, true), (14, false)] {
      var lab = try recordedSwarm(workers: workers, after: "kill leader")
      #expect(lab.takeProtocolSegments().contains { $0.recordCount > 1 } == isRecorded)
      #expect(lab.world.sentMessages == nil)
    }
  }
}
