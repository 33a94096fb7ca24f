import SimBase

/// The term, vote and commit index that a Raft member persists across crashes.
///
/// Source: Raft Figure 2 (persistent state), etcd-io/raft `raftpb/raft.proto` (`HardState`).
public struct RaftHardState: Hashable, Sendable {
  /// The latest term that the member has seen.
  public var term: UInt64
  /// The candidate that the member voted for in `term`.
  public var vote: RaftID?
  /// The highest log index known to be committed. Losing this value in a crash delays recovery but is safe.
  public var commit: UInt64

  /// Creates the initial state: term 0, no vote and nothing committed.
  public init() { self.init(term: 0, vote: nil, commit: 0) }

  public init(term: UInt64, vote: RaftID?, commit: UInt64) {
    self.term = term
    self.vote = vote
    self.commit = commit
  }
}

/// A record in the write-ahead log.
public enum RaftWALRecord<Payload: Sendable>: Sendable {
  /// The ID of the member that owns the log. This is always the first record.
  case owner(RaftID)
  /// A new term, vote and commit index, which replace those of earlier records.
  case hardState(RaftHardState)
  /// A log entry, which replaces the entry at its index and discards all later entries.
  case entry(RaftEntry<Payload>)
  /// A snapshot of the state machine, which replaces the log entries up to its index. Later entries are kept only if
  /// the log's entry at that index has the snapshot's term.
  case snapshot(RaftSnapshot<Payload>)
  /// Discards all log entries after this index.
  case truncation(after: UInt64)
}

/// The persisted state of a Raft member, which survives a crash.
///
/// It is the result of replaying the records written so far; `RaftWAL` encodes and decodes those records.
///
/// Source: moby/swarmkit `manager/state/raft/storage.go` (`loadAndStart`).
public struct RaftPersistedState<Payload: Sendable>: Sendable {
  /// The member that this state belongs to.
  public let owner: RaftID
  /// The term, vote and commit index.
  public private(set) var hardState = RaftHardState()
  /// The newest snapshot.
  public private(set) var snapshot: RaftSnapshot<Payload>?
  /// The entries after the snapshot. Invariant: no gaps.
  public private(set) var entries: [RaftEntry<Payload>] = []

  /// Creates empty persisted state for a member.
  public init(owner: RaftID) { self.owner = owner }

  /// The index of the last log entry, or of the snapshot if there are no entries.
  public var lastIndex: UInt64 { entries.last?.index ?? snapshot?.index ?? 0 }

  /// The commit index, capped at the index of the last stored entry, because a crash may have lost later entries.
  public var commit: UInt64 { max(min(hardState.commit, lastIndex), snapshot?.index ?? 0) }

  /// Applies a record. Returns false and changes nothing if the record cannot follow the previous records.
  public mutating func tryApplyRecord(_ record: RaftWALRecord<Payload>) -> Bool {
    switch record {
    case .owner(let id): return id == owner
    case .hardState(let state): hardState = state
    case .entry(let entry):
      if entry.index <= snapshot?.index ?? 0 { return true }
      if entry.index > lastIndex + 1 { return false }
      truncate(after: entry.index - 1)
      entries.append(entry)
    case .snapshot(let new):
      if new.index <= snapshot?.index ?? 0 { return true }
      // A log that contains the snapshot's last entry matches the snapshot; any other log has diverged.
      let match = entries.firstIndex { $0.index == new.index && $0.term == new.term }
      if let match { entries.removeSubrange(...match) } else { entries = [] }
      snapshot = new
    case .truncation(let index): truncate(after: index)
    }
    return true
  }

  private mutating func truncate(after index: UInt64) {
    if let first = entries.first, index < entries[entries.count - 1].index {
      entries.removeLast(index < first.index ? entries.count : entries.count - Int(index + 1 - first.index))
    }
  }

  /// Applies the write-ahead log records of a `RaftReadyBatch` to this state.
  public mutating func applyWALRecords(_ records: [RaftWALRecord<Payload>]) {
    for record in records {
      let isKnown = tryApplyRecord(record)
      precondition(isKnown, "a member's records follow each other")
    }
  }

  /// The smallest list of write-ahead log records that rebuilds this state. After a snapshot, the new log file starts
  /// with these records.
  public var records: [RaftWALRecord<Payload>] {
    var records: [RaftWALRecord<Payload>] = [.owner(owner)]
    if let snapshot { records.append(.snapshot(snapshot)) }
    records.append(.hardState(hardState))
    records += entries.map { .entry($0) }
    return records
  }

  /// Makes this member the cluster's only member, to recover from the permanent loss of a majority. Returns the records
  /// to persist. `payload` is this member's metadata.
  ///
  /// Uncommitted entries are dropped. New entries add this member if needed and remove every other member. They are
  /// marked committed without a vote, and take effect when the restarted member applies them.
  ///
  /// **Differs from Docker:** swarmkit adds the surviving member last, and etcd panics on a change that leaves no
  /// voter.
  ///
  /// Source: moby/swarmkit `manager/state/raft/storage.go`, `manager/state/raft/raft.go` (`createConfigChangeEnts`).
  public mutating func forceNewCluster(payload: Shared<Payload>?, size: Int) -> [RaftWALRecord<Payload>] {
    var records: [RaftWALRecord<Payload>] = [.truncation(after: commit)]
    truncate(after: commit)
    var others = Set(snapshot?.voters ?? [])
    for case .change(let change) in entries.map(\.kind) {
      switch change.action {
      case .add: others.insert(change.member)
      case .remove: others.remove(change.member)
      case .update: break
      }
    }
    let isMember = others.remove(owner) != nil
    func appendMembershipChange(_ change: RaftMembershipChange, payload: Shared<Payload>?, size: Int) {
      let entry = RaftEntry(
        term: hardState.term, index: lastIndex + 1, kind: .change(change), size: size, payload: payload)
      entries.append(entry)
      records.append(.entry(entry))
    }
    if !isMember { appendMembershipChange(RaftMembershipChange(.add, owner), payload: payload, size: size) }
    for other in others.sorted() { appendMembershipChange(RaftMembershipChange(.remove, other), payload: nil, size: 0) }
    hardState.commit = lastIndex
    records.append(.hardState(hardState))
    return records
  }
}

extension RaftHardState: Archivable {
  public mutating func archive(_ a: inout Archive) {
    a.field(&term)
    a.field(&vote)
    a.field(&commit)
  }
}

extension RaftWALRecord: Archivable where Payload: Archivable {
  /// Creates a placeholder record to decode into.
  public init() { self = .truncation(after: 0) }

  /// Encodes or decodes this record as a tag that identifies its kind, followed by its value.
  public mutating func archive(_ a: inout Archive) {
    if a.isReading { self = RaftWALRecord.read(from: &a) } else { write(to: &a) }
  }

  private func write(to a: inout Archive) {
    func writeTag(_ tag: UInt64) {
      var tag = tag
      a.field(&tag)
    }
    switch self {
    case .owner(var owner):
      writeTag(1)
      a.field(&owner)
    case .hardState(var state):
      writeTag(2)
      a.field(&state)
    case .entry(var entry):
      writeTag(3)
      a.field(&entry)
    case .snapshot(var snapshot):
      writeTag(4)
      a.field(&snapshot)
    case .truncation(var index):
      writeTag(5)
      a.field(&index)
    }
  }

  private static func read(from a: inout Archive) -> RaftWALRecord {
    func decodedField<Field: Archivable>(startingFrom placeholder: Field) -> Field {
      var field = placeholder
      a.field(&field)
      return field
    }
    var tag: UInt64 = 0
    a.field(&tag)
    switch tag {
    case 1:
      var owner = RaftID(1)
      a.field(&owner)
      return .owner(owner)
    case 2: return .hardState(decodedField(startingFrom: RaftHardState()))
    case 3: return .entry(decodedField(startingFrom: RaftEntry()))
    case 4: return .snapshot(decodedField(startingFrom: RaftSnapshot()))
    case 5:
      var index: UInt64 = 0
      a.field(&index)
      return .truncation(after: index)
    default:
      a.markCorrupt()
      return RaftWALRecord()
    }
  }
}
