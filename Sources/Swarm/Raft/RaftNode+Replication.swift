import SimBase

/// Log replication, on both the leader and the followers.
///
/// Source: Raft §5.3, §5.4.2, §7; etcd-io/raft `raft.go` (`stepLeader`, `maybeSendAppend`, `handleAppendEntries`,
/// `restore`).
extension RaftNode {
  // MARK: Proposing

  /// Appends an entry to the leader's log and returns its index. The leader's own copy counts towards the quorum only
  /// once it is persisted.
  @discardableResult
  mutating func appendEntryReturningIndex(kind: RaftEntryKind, payload: Shared<Payload>?, size: Int) -> UInt64 {
    let entry = RaftEntry(term: term, index: log.lastIndex + 1, kind: kind, size: size, payload: payload)
    log.append(CollectionOfOne(entry))
    selfAcknowledgements.append(SelfAcknowledgement(term: term, index: entry.index))
    return entry.index
  }

  /// Whether this member accepts proposals: it is the leader, is still a voter and is not transferring leadership.
  var mayPropose: Bool { role == .leader && peerIndex(of: id) != nil && transferee == nil }

  mutating func proposeEntry(kind: RaftEntryKind, payload: Shared<Payload>?, size: Int) -> RaftInputResult {
    precondition(size >= 0, "a proposal of \(size) bytes")
    if !mayPropose { return .dropped }
    let index = appendEntryReturningIndex(kind: kind, payload: payload, size: size)
    broadcastAppend()
    return .appended(index: index, term: term)
  }

  mutating func proposeMembershipChange(_ change: RaftMembershipChange, payload: Shared<Payload>?, size: Int)
    -> RaftInputResult
  {
    if !mayPropose { return .dropped }
    // Two majorities that are one member apart overlap; two changes at once could make them disjoint.
    if pendingChangeIndex > log.applied {
      _ = proposeEntry(kind: .empty, payload: nil, size: 0)
      return .replaced(index: log.lastIndex, term: term)
    }
    // The last voter stays: etcd would stop with a panic where it applies such a change.
    if change.action == .remove && peers.count == 1 && peerIndex(of: change.member) != nil { return .dropped }
    pendingChangeIndex = log.lastIndex + 1
    return proposeEntry(kind: .change(change), payload: payload, size: size)
  }

  // MARK: Sending

  mutating func broadcastAppend() {
    for index in peers.indices where peers[index].id != id { trySendAppend(toPeerAt: index) }
  }

  mutating func sendHeartbeat(toPeerAt peerPosition: Int) {
    // Not beyond what the follower is known to have: it could not tell whether its entries there are the right ones.
    let commit = min(peers[peerPosition].progress.match, log.committed)
    enqueueMessage(.heartbeat(commit: commit), to: peers[peerPosition].id)
    peers[peerPosition].progress.sentCommit = commit
  }

  /// Sends a follower its missing entries, or a snapshot if they were compacted. If `evenIfEmpty` is true, an append
  /// without entries is sent to carry the commit index. Returns whether anything was sent.
  @discardableResult
  mutating func trySendAppend(toPeerAt peerPosition: Int, evenIfEmpty: Bool = true) -> Bool {
    if peers[peerPosition].progress.isPaused { return false }
    let next = peers[peerPosition].progress.next
    let previous = next - 1
    guard let previousTerm = log.term(at: previous) else { return trySendSnapshot(toPeerAt: peerPosition) }
    var entries: [RaftEntry<Payload>] = []
    // With the window full only an empty append goes out: its answer frees the window if all that was in it got lost.
    let isWindowFull = peers[peerPosition].progress.inflight.count >= config.maxInflightMessages
    if !(isWindowFull && peers[peerPosition].progress.state == .replicate) {
      guard let found = log.entries(from: next, through: log.lastIndex, maxBytes: config.maxBytesPerMessage) else {
        return trySendSnapshot(toPeerAt: peerPosition)
      }
      entries = found
    }
    if entries.isEmpty && !evenIfEmpty { return false }
    let commit = log.committed
    enqueueMessage(
      .append(previousIndex: previous, previousTerm: previousTerm, entries: entries, commit: commit),
      to: peers[peerPosition].id)
    peers[peerPosition].progress.recordSentEntries(
      count: entries.count, maxInflightMessages: config.maxInflightMessages)
    peers[peerPosition].progress.sentCommit = commit
    return true
  }

  /// Sends the latest snapshot to a follower, but only if that follower has responded recently.
  private mutating func trySendSnapshot(toPeerAt peerPosition: Int) -> Bool {
    if !peers[peerPosition].progress.isRecentlyActive { return false }
    guard var snapshot = log.snapshot else { preconditionFailure("a log that was compacted has a snapshot") }
    // The snapshot may be older than the follower's membership, and would then not make it a voter.
    snapshot.voters = peers.map { $0.id }
    peers[peerPosition].progress.switchToSnapshotMode(at: snapshot.index)
    enqueueMessage(.snapshot(snapshot), to: peers[peerPosition].id)
    return true
  }

  // MARK: Leader message handling

  /// Advances the commit index to the highest entry that a majority has replicated, if that entry is from the current
  /// term (Raft §5.4.2). Returns whether the commit index advanced.
  @discardableResult
  mutating func advanceCommitIndexIfPossible() -> Bool {
    guard let agreed = RaftQuorum.committedIndex(matchIndexes: peers.lazy.map { $0.progress.match }),
      agreed > log.committed
    else {
      return false
    }
    if log.term(at: agreed) != term { return false }
    log.raiseCommitIndex(to: agreed)
    return true
  }

  mutating func handleAppendReply(matchIndex index: UInt64, from follower: RaftID) {
    guard role == .leader, let position = peerIndex(of: follower) else { return }
    peers[position].progress.isRecentlyActive = true
    let didAdvance = peers[position].progress.tryAdvanceMatchIndex(upTo: index)
    let match = peers[position].progress.match
    let state = peers[position].progress.state
    // A probed follower that confirms its known match index also leaves the probe state: it was only unreachable.
    if !didAdvance && !(match == index && state == .probe) { return }
    switch state {
    case .probe: peers[position].progress.switchToReplicateMode()
    case .snapshot:
      // The follower has caught up far enough to be served from the log again.
      if match + 1 >= log.firstIndex {
        peers[position].progress.switchToProbeMode()
        peers[position].progress.switchToReplicateMode()
      }
    case .replicate: peers[position].progress.removeAcknowledgedAppends(upTo: index)
    }
    if advanceCommitIndexIfPossible() {
      broadcastAppend()
    } else if follower != id && peers[position].progress.wouldAdvanceFollowerCommitIndex(to: log.committed) {
      trySendAppend(toPeerAt: position)
    }
    if follower == id { return }
    // The window may have room for several appends now.
    while trySendAppend(toPeerAt: position, evenIfEmpty: false) {}
    if follower == transferee && peers[position].progress.match == log.lastIndex {
      enqueueMessage(.timeoutNow, to: follower)
    }
  }

  mutating func handleAppendRejection(
    rejectedIndex index: UInt64, hintIndex: UInt64, hintTerm: UInt64, from follower: RaftID
  ) {
    guard role == .leader, let position = peerIndex(of: follower) else { return }
    peers[position].progress.isRecentlyActive = true
    // Where this log's term is above the hint's, the logs cannot agree: one probe per term, not one per entry.
    let hint = hintTerm > 0 ? log.findLastPossibleMatch(upTo: hintIndex, termAtMost: hintTerm).index : hintIndex
    if !peers[position].progress.tryRecordRejection(at: index, hint: hint) { return }
    if peers[position].progress.state == .replicate { peers[position].progress.switchToProbeMode() }
    trySendAppend(toPeerAt: position)
  }

  mutating func handleHeartbeatReply(from follower: RaftID) {
    guard role == .leader, let index = peerIndex(of: follower) else { return }
    peers[index].progress.isRecentlyActive = true
    peers[index].progress.isFlowPaused = false
    if peers[index].progress.match < log.lastIndex || peers[index].progress.state == .probe {
      trySendAppend(toPeerAt: index)
    }
  }

  mutating func handleUnreachableFollower(_ follower: RaftID) {
    guard role == .leader, let index = peerIndex(of: follower) else { return }
    // Of the appends sent ahead, some are most likely lost.
    if peers[index].progress.state == .replicate { peers[index].progress.switchToProbeMode() }
  }

  mutating func handleSnapshotSent(to follower: RaftID, succeeded: Bool) {
    guard role == .leader, let index = peerIndex(of: follower), peers[index].progress.state == .snapshot else { return }
    if !succeeded { peers[index].progress.pendingSnapshot = 0 }
    peers[index].progress.switchToProbeMode()
    // The reply to the snapshot, or to the next heartbeat, resumes replication.
    peers[index].progress.isFlowPaused = true
  }

  // MARK: Follower message handling

  /// Handles an append, heartbeat or snapshot from the leader of the current term.
  mutating func handleLeaderMessage(_ message: RaftMessage<Payload>, rng: inout SeededRNG) {
    // A term has two leaders only if a disk lost a vote. etcd's leader ignores such a message too.
    if role == .leader { return }
    if role == .candidate { becomeFollower(term: term, leader: message.from, rng: &rng) }
    electionElapsedTicks = 0
    leader = message.from
    switch message.kind {
    case .append(let previousIndex, let previousTerm, let entries, let commit):
      handleAppendEntries(
        entries, previousIndex: previousIndex, previousTerm: previousTerm, leaderCommit: commit, from: message.from)
    case .heartbeat(let commit):
      // The leader may have confused this member with another and overestimated its log; that must not trap.
      log.raiseCommitIndex(to: min(commit, log.lastIndex))
      announcedReplicatedIndex = message.replicatedIndex
      enqueueMessage(.heartbeatReply, to: message.from)
    case .snapshot(let snapshot):
      let isRestored = tryRestoreFromSnapshot(snapshot)
      enqueueMessage(.appendReply(index: isRestored ? log.lastIndex : log.committed), to: message.from)
    case .vote, .voteReply, .appendReply, .appendRejection, .heartbeatReply, .timeoutNow, .transferLeadership:
      preconditionFailure("not a leader's message")
    }
  }

  private mutating func handleAppendEntries(
    _ entries: [RaftEntry<Payload>], previousIndex: UInt64, previousTerm: UInt64, leaderCommit commit: UInt64,
    from leader: RaftID
  ) {
    if previousIndex < log.committed {
      // An old append. What is committed is known to agree.
      enqueueMessage(.appendReply(index: log.committed), to: leader)
    } else if let agreed = log.appendIfMatching(
      previousIndex: previousIndex, previousTerm: previousTerm, entries: entries, leaderCommit: commit)
    {
      enqueueMessage(.appendReply(index: agreed), to: leader)
    } else {
      // All of the leader's log before its append is of that term or earlier: later terms here cannot match.
      let hint = log.findLastPossibleMatch(upTo: min(previousIndex, log.lastIndex), termAtMost: previousTerm)
      enqueueMessage(.appendRejection(index: previousIndex, hintIndex: hint.index, hintTerm: hint.term), to: leader)
    }
  }

  /// Replaces the log with the leader's snapshot, unless the log already covers it. Returns whether it was replaced.
  private mutating func tryRestoreFromSnapshot(_ snapshot: RaftSnapshot<Payload>) -> Bool {
    if snapshot.index <= log.committed || !snapshot.voters.contains(id) { return false }
    if log.hasEntry(at: snapshot.index, term: snapshot.term) {
      log.raiseCommitIndex(to: snapshot.index)
      return false
    }
    log.replaceWithSnapshot(snapshot)
    peers = []
    for voter in snapshot.voters { addVoter(voter) }
    return true
  }
}
