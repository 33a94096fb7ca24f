import SimBase
import Testing

@testable import Raft

/// Compares the Raft log with a reference model: a plain array of every entry ever stored.
@Suite struct RaftLogTests {
  /// Index and term of every entry from 1, those compacted away included.
  private struct ReferenceLog {
    var terms: [UInt64] = []
    var first: UInt64 = 1
    var committed = 0
    var last: UInt64 { UInt64(terms.count) }

    func term(_ index: UInt64) -> UInt64? {
      if index + 1 < first || index > last { return nil }
      return index == 0 ? 0 : terms[Int(index) - 1]
    }
  }

  private func log(of twin: ReferenceLog) -> RaftLog<TextPayload> {
    RaftLog(snapshot: nil, entries: entries(1, twin.terms))
  }

  @Test(
    "the Raft log's append, truncate, commit, compact and restore agree with a simple array model",
    arguments: UInt64(1)...30)
  func againstArray(seed: UInt64) {
    var rng = SeededRNG(seed: seed, label: "log")
    var twin = ReferenceLog()
    var log = log(of: twin)
    var term: UInt64 = 1
    for _ in 0..<60 {
      switch rng.nextBelow(6) {
      case 0, 1:
        term += rng.nextBelow(2)
        let from = UInt64(rng.int(in: twin.committed..<twin.terms.count + 1)) + 1
        let new = Array(repeating: term, count: rng.int(in: 1..<300))
        twin.terms = Array(twin.terms.prefix(Int(from) - 1)) + new
        log.append(entries(from, new))
      case 2:
        twin.committed = rng.int(in: twin.committed..<twin.terms.count + 1)
        log.raiseCommitIndex(to: UInt64(twin.committed))
        log.markApplied(upTo: UInt64(rng.int(in: Int(log.applied)..<twin.committed + 1)))
      case 3:
        if log.applied == 0 { continue }
        let at = UInt64(rng.int(in: 1..<Int(log.applied) + 1))
        let kept = UInt64(rng.nextBelow(300))
        guard let atTerm = log.term(at: at) else { continue }
        let isNew = at > log.snapshot?.index ?? 0
        let snapshot = Snapshot(index: at, term: atTerm, voters: [1], membership: RaftMembership())
        let isAdopted = log.tryCompact(to: snapshot, keepingEntries: kept)
        #expect(isAdopted == isNew)
        if isNew && at > kept { twin.first = max(twin.first, at - kept + 1) }
      case 4 where rng.randomBool(numerator: 1, denominator: 4):
        let index = twin.last + UInt64(rng.nextBelow(50)) + 1
        log.replaceWithSnapshot(Snapshot(index: index, term: term, voters: [1], membership: RaftMembership()))
        log.markSnapshotApplied(at: index)
        twin.terms += Array(repeating: term, count: Int(index - twin.last))
        (twin.first, twin.committed) = (index + 1, Int(index))
      default: break
      }
      #expect(log.firstIndex == twin.first && log.lastIndex == twin.last && log.committed == UInt64(twin.committed))
      for _ in 0..<10 {
        let index = rng.nextBelow(twin.last + 5)
        #expect(log.term(at: index) == twin.term(index), "seed \(seed), index \(index)")
      }
    }
  }

  @Test("a size-limited slice of log entries is the longest that fits, and never empty") func cuts() {
    let sizes = [10, 200, 1, 1, 500, 3]
    var rng = SeededRNG(seed: 2, label: "cut")
    let all = sizes.enumerated().map { Entry(UInt64($0) + 1, 1, String(repeating: "x", count: $1)) }
    let log = RaftLog(snapshot: nil, entries: all)
    for _ in 0..<500 {
      let start = rng.int(in: 1..<7)
      let limit = rng.int(in: 0..<900)
      let found = log.entries(from: UInt64(start), through: 6, maxBytes: limit)?.count ?? 0
      let fits = (1...7 - start).filter { n in all[start - 1..<start - 1 + n].reduce(0) { $0 + $1.encodedSize } <= limit
      }
      #expect(found == max(1, fits.last ?? 0))
    }
    #expect(log.entries(from: 7, through: 6, maxBytes: 1)?.isEmpty == true)
  }

  @Test("an entry's size equals its size in etcd's protobuf encoding") func encodedSizes() {
    // Two bytes of type, two each of term and index, and tag, length and content of the data if there is any.
    #expect(Entry(1, 1).encodedSize == 6)
    #expect(Entry(1, 1, "x").encodedSize == 9)
    #expect(Entry(128, 1, String(repeating: "x", count: 200)).encodedSize == 7 + 203)
  }

  @Test("the conflict hint is the last index whose term is not above the given term", arguments: UInt64(1)...20)
  func hints(seed: UInt64) {
    var rng = SeededRNG(seed: seed, label: "hint")
    var terms: [UInt64] = []
    for _ in 0..<rng.int(in: 1..<20) { terms.append((terms.last ?? 1) + rng.nextBelow(3)) }
    let log = log(of: ReferenceLog(terms: terms))
    for index in 0...UInt64(terms.count) {
      for term in 0...(terms.last ?? 0) + 1 {
        let place = (1...max(index, 1)).last { $0 <= index && terms[Int($0) - 1] <= term }
        let found = log.findLastPossibleMatch(upTo: index, termAtMost: term)
        #expect(found.index == place ?? 0 && found.term == (place.map { terms[Int($0) - 1] } ?? 0))
      }
    }
  }

  @Test("a copy of the log keeps its entries when the original changes") func copies() {
    var log = RaftLog(snapshot: nil, entries: entries(1, Array(repeating: 1, count: 600)))
    let copy = log
    log.append(entries(300, [2, 2]))
    #expect(copy.lastIndex == 600 && copy.term(at: 300) == 1 && log.lastIndex == 301 && log.term(at: 300) == 2)
  }
}
