import SimBase

/// A Raft member's in-memory log, with the indexes up to which it is persisted, committed and applied. It holds all
/// entries after the latest snapshot, and some entries before it.
///
/// Entries are kept in copy-on-write chunks. After the simulation's state is copied, the next write therefore copies
/// one chunk instead of ten thousand entries. etcd's separate "stable" and "unstable" entries are one list here, split
/// at `firstUnsaved`.
///
/// Invariants: `firstIndex - 1 <= applied <= committed <= lastIndex`; a committed entry never changes.
///
/// Source: etcd-io/raft `log.go`, `log_unstable.go`, `storage.go` (`MemoryStorage`).
struct RaftLog<Payload: Sendable>: Sendable {
  /// The entries, in chunks. Every chunk but the last has `chunkSize` entries, and the first starts at log index
  /// `firstIndex`.
  private var chunks: [[RaftEntry<Payload>]] = []
  /// The index of the first entry that has not been compacted, even if the log is empty.
  private(set) var firstIndex: UInt64
  /// The index of the last entry, or `firstIndex - 1` if the log is empty.
  private(set) var lastIndex: UInt64
  /// The term of the entry before `firstIndex`.
  private var termBeforeFirst: UInt64
  /// The latest snapshot of the state machine, which is sent to followers that are too far behind.
  private(set) var snapshot: RaftSnapshot<Payload>?
  /// The index from which the snapshot interval counts.
  private(set) var intervalStart: UInt64
  /// Whether `snapshot` came from the leader and is not applied yet.
  private(set) var isSnapshotPending = false
  /// The highest index known to be durable on a majority.
  private(set) var committed: UInt64
  /// The highest log index that has been applied to the state machine.
  private(set) var applied: UInt64
  /// The index of the first entry that has not been returned in a `RaftReadyBatch` for persisting.
  private(set) var firstUnsaved: UInt64

  private static var chunkSize: Int { 256 }

  /// Creates a log from a snapshot and the entries after it, all of which are already persisted.
  init(snapshot: RaftSnapshot<Payload>?, entries: [RaftEntry<Payload>]) {
    self.snapshot = snapshot
    let start = snapshot?.index ?? 0
    intervalStart = start
    firstIndex = start + 1
    lastIndex = start
    termBeforeFirst = snapshot?.term ?? 0
    committed = start
    applied = start
    firstUnsaved = start + 1
    for entry in entries where entry.index > start { appendEntry(entry) }
    firstUnsaved = lastIndex + 1
  }

  // MARK: Reading

  /// The log entry at `index`. Traps if the index is out of range.
  subscript(index: UInt64) -> RaftEntry<Payload> {
    precondition(index >= firstIndex && index <= lastIndex, "entry \(index) is not in \(firstIndex)...\(lastIndex)")
    let offset = Int(index - firstIndex)
    return chunks[offset / Self.chunkSize][offset % Self.chunkSize]
  }

  /// Returns the term at `index`, or nil if that entry was compacted or does not exist yet.
  func term(at index: UInt64) -> UInt64? {
    if index + 1 < firstIndex || index > lastIndex { return nil }
    return index + 1 == firstIndex ? termBeforeFirst : self[index].term
  }

  /// The term of the last entry.
  var lastTerm: UInt64 { term(at: lastIndex) ?? 0 }

  /// Whether the log has an entry of this index and term.
  func hasEntry(at index: UInt64, term: UInt64) -> Bool { self.term(at: index) == term }

  /// Returns whether a candidate's log with this last index and term is at least as current as ours (Raft §5.4.1).
  func isCandidateUpToDate(lastIndex candidateLastIndex: UInt64, lastTerm: UInt64) -> Bool {
    (lastTerm, candidateLastIndex) >= (self.lastTerm, lastIndex)
  }

  /// Returns the entries `start...end`, cut off at a total size of `maxBytes`. The first entry is returned even if it
  /// is larger. Returns nil if the entry at `start` was compacted.
  func entries(from start: UInt64, through end: UInt64, maxBytes: Int) -> [RaftEntry<Payload>]? {
    if start < firstIndex { return nil }
    var found: [RaftEntry<Payload>] = []
    if start > end { return found }
    found.reserveCapacity(Int(min(end - start + 1, 64)))
    var bytes = 0
    var index = start
    while index <= end {
      let entry = self[index]
      bytes += entry.encodedSize
      if bytes > maxBytes && !found.isEmpty { break }
      found.append(entry)
      index += 1
    }
    return found
  }

  /// Finds the last entry that could match a log whose entry at `index` has the given term. This is the last entry at
  /// or before `index` whose term is at most `term`.
  ///
  /// Returns the entry's index and term. The term is 0 if the entry was compacted.
  func findLastPossibleMatch(upTo index: UInt64, termAtMost term: UInt64) -> (index: UInt64, term: UInt64) {
    var index = index
    while index > 0 {
      guard let ours = self.term(at: index) else { return (index, 0) }
      if ours <= term { return (index, ours) }
      index -= 1
    }
    return (0, 0)
  }

  /// Whether the log holds a membership change that is committed but not yet applied.
  var hasUnappliedChange: Bool {
    if applied >= committed { return false }
    return (applied + 1...committed).contains { index in
      if case .change = self[index].kind { true } else { false }
    }
  }

  // MARK: Writing

  private mutating func appendEntry(_ entry: RaftEntry<Payload>) {
    precondition(entry.index == lastIndex + 1, "entry \(entry.index) does not follow \(lastIndex)")
    let last = chunks.count - 1
    if last >= 0 && chunks[last].count < Self.chunkSize {
      chunks[last].append(entry)
    } else {
      chunks.append([entry])
    }
    lastIndex = entry.index
  }

  private mutating func truncate(from index: UInt64) {
    if index > lastIndex { return }
    precondition(index > committed, "entry \(index) is committed (up to \(committed)) and cannot change")
    let kept = Int(index - firstIndex)
    let whole = kept / Self.chunkSize
    chunks.removeSubrange((whole + 1)...)
    chunks[whole].removeSubrange((kept % Self.chunkSize)...)
    if chunks[whole].isEmpty { chunks.removeLast() }
    lastIndex = index - 1
    firstUnsaved = min(firstUnsaved, index)
  }

  /// Writes the entries at their indexes, discarding any existing entries from there on.
  mutating func append(_ entries: some Sequence<RaftEntry<Payload>>) {
    for entry in entries {
      truncate(from: entry.index)
      appendEntry(entry)
    }
  }

  /// Appends a leader's entries if the log matches the preceding index and term, and advances the commit index.
  ///
  /// Returns the last index that is now known to agree, or nil if the logs differ before the entries.
  mutating func appendIfMatching(
    previousIndex: UInt64, previousTerm: UInt64, entries: [RaftEntry<Payload>], leaderCommit commit: UInt64
  ) -> UInt64? {
    if !hasEntry(at: previousIndex, term: previousTerm) { return nil }
    // Entries that are there already stay: a late, shorter append must not cut off what followed it (Raft §5.3).
    if let first = entries.firstIndex(where: { !hasEntry(at: $0.index, term: $0.term) }) { append(entries[first...]) }
    let lastAgreed = previousIndex + UInt64(entries.count)
    raiseCommitIndex(to: min(commit, lastAgreed))
    return lastAgreed
  }

  /// Raises the commit index to `index`. Does nothing if the commit index is already that high.
  mutating func raiseCommitIndex(to index: UInt64) {
    if index <= committed { return }
    precondition(index <= lastIndex, "commit index \(index) is beyond the log's end \(lastIndex): was the log lost?")
    committed = index
  }

  /// Records that the entries up to `index` have been applied to the state machine.
  mutating func markApplied(upTo index: UInt64) {
    precondition(index >= applied && index <= committed, "applied \(index) is not in \(applied)...\(committed)")
    applied = index
  }

  /// Records that all entries have been returned in a `RaftReadyBatch` to be persisted.
  mutating func markEntriesSentToStorage() { firstUnsaved = lastIndex + 1 }

  /// Replaces the whole log by the leader's snapshot, which is then to be persisted and applied.
  mutating func replaceWithSnapshot(_ snapshot: RaftSnapshot<Payload>) {
    self = RaftLog(snapshot: snapshot, entries: [], applied: applied)
  }

  private init(snapshot: RaftSnapshot<Payload>, entries: [RaftEntry<Payload>], applied: UInt64) {
    self.init(snapshot: snapshot, entries: entries)
    self.applied = applied
    isSnapshotPending = true
  }

  /// Records that the leader's snapshot has been applied.
  mutating func markSnapshotApplied(at index: UInt64) {
    if isSnapshotPending && snapshot?.index == index { isSnapshotPending = false }
    applied = max(applied, index)
  }

  /// Stores a local snapshot and drops the entries that it covers, except for the last `entryCount` of them. Returns
  /// false if the snapshot is outdated.
  mutating func tryCompact(to snapshot: RaftSnapshot<Payload>, keepingEntries entryCount: UInt64) -> Bool {
    guard tryStore(snapshot) else { return false }
    intervalStart = snapshot.index
    if snapshot.index > entryCount { dropEntries(through: snapshot.index - entryCount) }
    return true
  }

  /// Stores a local snapshot. Returns false if the snapshot is outdated.
  mutating func tryStore(_ snapshot: RaftSnapshot<Payload>) -> Bool {
    if isSnapshotPending || snapshot.index <= self.snapshot?.index ?? 0 { return false }
    precondition(snapshot.index <= applied, "a snapshot at \(snapshot.index) of a state machine at \(applied)")
    self.snapshot = snapshot
    return true
  }

  /// Frees the entries up to `cut`, which the snapshot must cover.
  mutating func dropEntries(through cut: UInt64) {
    guard cut >= firstIndex, let term = term(at: cut) else { return }
    let kept = (cut..<lastIndex).map { self[$0 + 1] }
    chunks = []
    termBeforeFirst = term
    firstIndex = cut + 1
    lastIndex = cut
    for entry in kept { appendEntry(entry) }
  }
}
