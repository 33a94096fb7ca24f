import SimBase

/// The `RaftReadyBatch` and `advance` cycle, including applying membership changes and snapshots.
///
/// Source: etcd-io/raft `rawnode.go` (`Ready`, `acceptReady`, `Advance`), `confchange/confchange.go` (`Simple`);
/// moby/swarmkit `manager/state/raft/raft.go` (`Run`, `processConfChange`).
extension RaftNode {
  private var hardState: RaftHardState {
    let durableVote = config.plantedBug == .voteIsNotPersisted ? nil : vote
    return RaftHardState(term: term, vote: durableVote, commit: log.committed)
  }

  private var softState: RaftSoftState { RaftSoftState(role: role, leader: leader) }

  /// Whether `takeReady()` has new work to return. It is false until `advance` has been called for the previous batch.
  public var hasReady: Bool {
    if outstanding != nil { return false }
    return softState != reportedSoftState || hardState != savedHardState || log.isSnapshotPending
      || !messages.isEmpty || !messagesAfterPersist.isEmpty || !selfAcknowledgements.isEmpty
      || log.firstUnsaved <= log.lastIndex || log.applied < log.committed
  }

  /// Returns the pending work, or nil if there is none or `advance` has not been called for the previous batch.
  public mutating func takeReady() -> RaftReadyBatch<Payload>? {
    if !hasReady { return nil }
    let snapshot = log.isSnapshotPending ? log.snapshot : nil
    let entries = unsavedEntries()
    // Entries after a snapshot are applied only after the snapshot itself.
    let committed =
      snapshot == nil
      ? log.entries(from: log.applied + 1, through: log.committed, maxBytes: config.maxBytesPerMessage) ?? [] : []
    let newHard = hardState == savedHardState ? nil : hardState
    let newSoft = softState == reportedSoftState ? nil : softState
    let mustSync =
      snapshot != nil || !entries.isEmpty || hardState.term != savedHardState.term
      || hardState.vote != savedHardState.vote
    // Closures, not key paths: in generic code a key path is resolved at run time, which adds 10% to an event.
    let removed = committed.compactMap { $0.removedMember }
    let ready = RaftReadyBatch(
      snapshot: snapshot, hardState: newHard, entries: entries, mustSync: mustSync,
      messages: messagesAfterPersist.isEmpty ? messages : messages + messagesAfterPersist,
      softState: newSoft, committed: committed,
      removesLeader: role != .leader && leader.map(removed.contains) == true, removesSelf: removed.contains(id))
    if let newHard { savedHardState = newHard }
    if let newSoft {
      reportedSoftState = newSoft
      if newSoft.role != .leader { isReadyToLead = false }
    }
    outstanding = BatchAwaitingAdvance(
      ownPromises: selfAcknowledgements, lastIndex: log.lastIndex, snapshot: snapshot, committed: committed)
    log.markEntriesSentToStorage()
    messages = []
    messagesAfterPersist = []
    selfAcknowledgements = []
    return ready
  }

  private func unsavedEntries() -> [RaftEntry<Payload>] {
    log.entries(from: log.firstUnsaved, through: log.lastIndex, maxBytes: .max) ?? []
  }

  /// Reports that the caller has persisted, sent and applied everything in the last `RaftReadyBatch`.
  public mutating func advance(rng: inout SeededRNG) {
    guard let done = outstanding else { preconditionFailure("nothing is outstanding to advance over") }
    outstanding = nil
    if let snapshot = done.snapshot { loadMembership(from: snapshot) }
    for entry in done.committed {
      if case .change(let change) = entry.kind { applyMembershipChange(change, payload: entry.payload) }
    }
    let applied = done.committed.last?.index ?? log.applied
    if reportedSoftState.role == .leader && applied >= done.lastIndex { isReadyToLead = true }
    for promise in done.ownPromises where promise.term == term {
      if let index = promise.index {
        handleAppendReply(matchIndex: index, from: id)
      } else if role == .candidate {
        recordVote(isGranted: true, from: id, rng: &rng)
      }
    }
    if let snapshot = done.snapshot { log.markSnapshotApplied(at: snapshot.index) }
    if let last = done.committed.last { log.markApplied(upTo: max(last.index, log.applied)) }
    startElectionIfOnlyMember(rng: &rng)
  }

  /// Starts an election immediately if this member is the cluster's only member when it starts or restarts.
  ///
  /// As in swarmkit, this is checked only once, as soon as the member list is not empty after a `RaftReadyBatch`. If a
  /// membership change is still unapplied then, the member waits for its election timeout instead.
  private mutating func startElectionIfOnlyMember(rng: inout SeededRNG) {
    if !campaignsIfAlone || membership.members.isEmpty { return }
    campaignsIfAlone = false
    if membership.members.count == 1 && membership.members[0].id == id {
      startElectionIfAllowed(isLeadershipTransfer: false, rng: &rng)
    }
  }

  // MARK: Membership

  /// Replaces the member list with the snapshot's list. Removed members stay removed.
  private mutating func loadMembership(from snapshot: RaftSnapshot<Payload>) {
    membership = RaftMembership(
      members: snapshot.membership.members, removed: membership.removed + snapshot.membership.removed)
  }

  /// Applies a committed membership change.
  private mutating func applyMembershipChange(_ change: RaftMembershipChange, payload: Shared<Payload>?) {
    switch change.action {
    case .add:
      membership.addOrUpdate(RaftMember(id: change.member, payload: payload))
      addVoter(change.member)
    case .update:
      if membership[change.member] != nil { membership.addOrUpdate(RaftMember(id: change.member, payload: payload)) }
    case .remove:
      membership.remove(change.member)
      peers.removeAll { $0.id == change.member }
      precondition(!peers.isEmpty, "the last voter \(change.member) was removed")
    }
    if role != .leader || peerIndex(of: id) == nil { return }
    if advanceCommitIndexIfPossible() {
      // A smaller cluster needs fewer copies.
      broadcastAppend()
    } else {
      for index in peers.indices where peers[index].id != id { trySendAppend(toPeerAt: index, evenIfEmpty: false) }
    }
    if let member = transferee, peerIndex(of: member) == nil { transferee = nil }
  }

  // MARK: Snapshots

  /// Returns whether `interval` entries were applied since the last snapshot, not counting early ones. An interval of
  /// 0 disables snapshots.
  public func isSnapshotDue(interval: UInt64) -> Bool {
    interval > 0 && log.applied - min(log.applied, log.intervalStart) >= interval
  }

  /// Wraps `payload` in a snapshot at the last applied index. `payload` is the state machine's data at that index.
  /// Returns nil if no entry has been applied yet.
  ///
  /// This does not change the node. The caller persists the snapshot and then calls `tryCompactLog(to:)`.
  public func makeSnapshot(_ payload: Shared<Payload>?, size: Int) -> RaftSnapshot<Payload>? {
    guard log.applied > 0, let term = log.term(at: log.applied) else { return nil }
    return RaftSnapshot(
      index: log.applied, term: term, voters: peers.map { $0.id }, membership: membership, size: size, payload: payload)
  }

  /// Stores a persisted snapshot and drops the log entries before it, except for `config.keptEntries`.
  ///
  /// Returns false, and does nothing, if a newer snapshot has arrived from the leader meanwhile.
  @discardableResult
  public mutating func tryCompactLog(to snapshot: RaftSnapshot<Payload>) -> Bool {
    log.tryCompact(to: snapshot, keepingEntries: config.keptEntries)
  }
}

extension RaftEntry {
  /// The member that this entry removes, if any.
  fileprivate var removedMember: RaftID? {
    if case .change(let change) = kind, change.action == .remove { change.member } else { nil }
  }
}
