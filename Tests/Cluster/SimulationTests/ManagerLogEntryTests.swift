import Raft
import SimBase
import SwarmModel
import SwarmNode
import SwarmStore
import Testing

@Suite struct ManagerLogEntryTests {
  private func task(in entry: ManagerLogEntry) -> Shared<SwarmTask>? {
    guard case .changes(let changes) = entry.body, case .putTask(let task)? = changes.first else { return nil }
    return task
  }

  @Test("a proposed entry shares its objects, and an entry from disk keeps none in memory")
  func decodesOnAccess() throws {
    var original = SwarmTask()
    original.slot = 7
    let shared = Shared(original)
    let proposed = ManagerLogEntry(changes: [.putTask(shared)])
    #expect(task(in: proposed) === shared)

    let stored = try #require(ManagerLogEntry(archived: proposed.archived()))
    var decoded = try #require(task(in: stored))
    let isOnlyReference = isKnownUniquelyReferenced(&decoded)
    #expect(isOnlyReference)
    #expect(decoded.value.slot == 7)
    #expect(stored.archived() == proposed.archived())
  }

  @Test("a log that is stored in chunks replays, up to an entry that lost its last chunks")
  func replaysChunks() throws {
    let payload = ManagerLogEntry(changes: Array(repeating: .putTask(Shared(SwarmTask())), count: 50))
    let entry = RaftEntry(term: 1, index: 1, kind: .normal, size: payload.size, payload: Shared(payload))
    var rng = SeededRNG(seed: 1, label: "test")
    let start = RaftWAL.encodeFile([RaftWALRecord<ManagerLogEntry>.owner(RaftID(drawnFrom: &rng))])
    let chunks = RaftWAL.encodedChunks(of: [.entry(entry)])
    #expect(chunks.count > 1)

    for count in 0...chunks.count {
      let log = try RaftWAL.replay([start] + chunks.prefix(count), payloadType: ManagerLogEntry.self).durable
      let expected = count == chunks.count ? [payload.archived()] : []
      #expect(log.entries.compactMap { $0.payload?.value.archived() } == expected)
    }
  }

  @Test("an entry whose changes cannot be decoded is refused when it is read")
  func refusesCorruptEntry() {
    // Three bytes: the kind of store changes, a count of one, and a tag that no change has.
    #expect(ManagerLogEntry(archived: [3, 0, 1, 99]) == nil)
  }
}
