import SimBase
import Testing

@testable import Raft

/// Tests the write-ahead log's format and its recovery after a crash.
@Suite struct RaftWALTests {
  private typealias Record = RaftWALRecord<TextPayload>

  private static let list = RaftMembership(
    members: [RaftMember(id: 1, payload: Shared(TextPayload("one"))), RaftMember(id: 7, payload: nil)], removed: [4, 9])

  /// One record of every kind, in an order that a member could have written.
  private static let records: [Record] = [
    .owner(7),
    .snapshot(
      Snapshot(index: 3, term: 2, voters: [1, 7], membership: list, size: 5, payload: Shared(TextPayload("state")))),
    .hardState(RaftHardState(term: 2, vote: 1, commit: 3)),
    .entry(Entry(4, 2, "a")), .entry(Entry(5, 2, "b")), .entry(Entry(6, 2)),
    .hardState(RaftHardState(term: 3, vote: nil, commit: 4)),
    .entry(
      RaftEntry(
        term: 3, index: 5, kind: .change(RaftMembershipChange(.remove, 1)), size: 4, payload: Shared(TextPayload("bye"))
      )),
    .truncation(after: 4),
    .entry(Entry(5, 3, "c")),
  ]

  private func describe(_ durable: Durable) -> [String] {
    let snapshot = durable.snapshot.map { "\($0.text) \($0.membership.members.map(\.id)) \($0.membership.removed)" }
    return ["\(durable.owner) \(durable.hardState) \(snapshot ?? "-")"] + durable.entries.map(\.text)
  }

  /// Returns the durable state that results from applying consecutive records.
  private func sum(_ records: some Sequence<Record>, owner: RaftID = 7) -> Durable {
    var durable = Durable(owner: owner)
    for record in records {
      let isAdded = durable.tryApplyRecord(record)
      #expect(isAdded)
    }
    return durable
  }

  @Test("a write-ahead log reads back what was written to it") func roundTrip() throws {
    let (durable, whole) = try RaftWAL.replay([RaftWAL.encodeFile(Self.records)], payloadType: TextPayload.self)
    #expect(whole == RaftWAL.encodeFile(Self.records).count)
    #expect(describe(durable) == describe(sum(Self.records[...])))
    #expect(durable.entries.map(\.text) == ["4/2 \"a\"", "5/3 \"c\""] && durable.commit == 4)
    #expect(durable.snapshot?.payload?.value == TextPayload("state"))
    // A tidied file says the same.
    let tidy = try RaftWAL.replay([RaftWAL.encodeFile(durable.records)], payloadType: TextPayload.self).durable
    #expect(describe(tidy) == describe(durable))
  }

  @Test("a write-ahead log truncated at any offset yields exactly its complete records") func tornAnywhere() throws {
    var ends: [Int] = []
    for count in 0...Self.records.count { ends.append(RaftWAL.encodeFile(Array(Self.records[..<count])).count) }
    let bytes = RaftWAL.encodeFile(Self.records)
    for cut in 0..<bytes.count {
      let torn = Array(bytes[..<cut])
      let count = ends.lastIndex { $0 <= cut } ?? 0
      if count == 0 {
        #expect(throws: RaftWAL.ReadError.noOwner) { try RaftWAL.replay([torn], payloadType: TextPayload.self) }
      } else {
        let (durable, whole) = try RaftWAL.replay([torn], payloadType: TextPayload.self)
        #expect(whole == ends[count] && describe(durable) == describe(sum(Self.records[..<count])))
      }
    }
  }

  @Test("a flipped bit is noticed, unless it is in the last record, which then counts as torn") func bitRot() throws {
    let bytes = RaftWAL.encodeFile(Self.records)
    let last = RaftWAL.encodeFile(Array(Self.records.dropLast())).count
    for place in bytes.indices {
      var rotten = bytes
      rotten[place] ^= 1 << UInt8(place % 8)
      do {
        let (durable, whole) = try RaftWAL.replay([rotten], payloadType: TextPayload.self)
        #expect(place >= last && whole == last && describe(durable) == describe(sum(Self.records.dropLast()[...])))
      } catch { #expect(error != .noOwner) }
    }
  }

  @Test("the version 1 binary format of the write-ahead log is unchanged") func goldenBytes() {
    let bytes = RaftWAL.encodeFile([Record.owner(7), .hardState(RaftHardState(term: 2, vote: 1, commit: 300))])
    let head = "5241465401" + "02000000fdffffff"
    #expect(hexText(bytes).hasPrefix(head) && hexText(bytes).hasSuffix("020201ac02") && bytes.count == 5 + 14 + 17)
    #expect(RaftEntry(4, 2, "a").archived() == [2, 4, 0, 2, 1, 1, 97])
  }

  @Test("a write-ahead log with another version, wrong magic bytes or a gap is rejected") func refusals() {
    var bytes = RaftWAL.encodeFile(Self.records)
    bytes[4] = 2
    #expect(throws: RaftWAL.ReadError.notAWAL) { try RaftWAL.replay([bytes], payloadType: TextPayload.self) }
    #expect(throws: RaftWAL.ReadError.notAWAL) {
      try RaftWAL.replay([Array("hello".utf8)], payloadType: TextPayload.self)
    }
    let gap = RaftWAL.encodeFile([Record.owner(7), .entry(Entry(2, 1))])
    #expect(throws: RaftWAL.ReadError.outOfOrder(offset: 19)) {
      try RaftWAL.replay([gap], payloadType: TextPayload.self)
    }
    let stranger = RaftWAL.encodeFile([Record.owner(7), .owner(8)])
    #expect(throws: RaftWAL.ReadError.outOfOrder(offset: 19)) {
      try RaftWAL.replay([stranger], payloadType: TextPayload.self)
    }
    let orphan = RaftWAL.encodeFile([Record.entry(Entry(1, 1))])
    #expect(throws: RaftWAL.ReadError.outOfOrder(offset: 5)) {
      try RaftWAL.replay([orphan], payloadType: TextPayload.self)
    }
  }

  @Test("a snapshot keeps the entries after it if the log agrees, and drops them if not")
  func snapshotsAndEntries() {
    for (term, left) in [(1, [3, 4]), (2, [])] as [(UInt64, [UInt64])] {
      let snapshot = Snapshot(index: 2, term: term, voters: [1], membership: RaftMembership())
      let durable = sum(entries(1, [1, 1, 1, 1]).map { .entry($0) } + [.snapshot(snapshot)])
      #expect(durable.entries.map(\.index) == left && durable.lastIndex == left.last ?? 2)
    }
  }

  @Test("a commit index beyond the end of a torn log is not trusted") func commitBeyondTheEnd() {
    let durable = sum([.hardState(RaftHardState(term: 1, vote: nil, commit: 5)), .entry(Entry(1, 1))])
    #expect(durable.commit == 1)
    var rng = SeededRNG(seed: 1, label: "x")
    #expect(Node(restarting: durable, at: .zero, rng: &rng).status.committed == 1)
  }

  @Test("forcing a new cluster removes the other members and adds the local one if it is missing")
  func forceNewCluster() throws {
    let change = { (index: UInt64, action: RaftMembershipChange.Action, member: RaftID) in
      Record.entry(Entry(term: 1, index: index, kind: .change(RaftMembershipChange(action, member))))
    }
    let hard = Record.hardState(RaftHardState(term: 2, vote: 3, commit: 4))
    var durable = sum(
      [
        change(1, .add, 3), change(2, .add, 2), change(3, .add, 5), change(4, .remove, 2),
        .entry(Entry(5, 2, "uncommitted")), hard,
      ], owner: 9)
    var file = RaftWAL.encodeFile(durable.records)
    RaftWAL.append(durable.forceNewCluster(payload: Shared(TextPayload("me")), size: 2), to: &file)
    let read = try RaftWAL.replay([file], payloadType: TextPayload.self).durable
    #expect(describe(read) == describe(durable) && read.commit == 7)
    #expect(read.entries.dropFirst(4).map(\.text) == ["5/2 add m9", "6/2 remove m3", "7/2 remove m5"])
    var rng = SeededRNG(seed: 1, label: "x")
    var node = Node(restarting: read, at: .zero, rng: &rng)
    #expect(node.members.removed == [2, 3, 5])
    while node.takeReady() != nil { node.advance(rng: &rng) }
    #expect(node.voters == [9] && node.isReadyForProposals && node.members.members.map(\.id) == [9])
  }
}
