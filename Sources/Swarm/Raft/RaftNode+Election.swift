import SimBase

/// Elections: campaigning, voting, and the changes of role.
///
/// Source: Raft §5.2, §5.4.1; etcd-io/raft `raft.go` (`hup`, `campaign`, `Step`, `become…`).
extension RaftNode {
  // MARK: Roles

  /// Resets the election and replication state, at the start of every change of role or term.
  private mutating func resetElectionState(term newTerm: UInt64, rng: inout SeededRNG) {
    if term != newTerm {
      precondition(newTerm > term, "terms do not go back from \(term) to \(newTerm)")
      term = newTerm
      vote = nil
    }
    leader = nil
    electionElapsedTicks = 0
    heartbeatElapsedTicks = 0
    electionTimeoutTicks = rng.int(in: config.electionTicks..<2 * config.electionTicks)
    transferee = nil
    votes = []
    for index in peers.indices {
      peers[index].progress = RaftFollowerProgress(next: log.lastIndex + 1)
      if peers[index].id == id { peers[index].progress.match = log.lastIndex }
    }
    pendingChangeIndex = 0
  }

  mutating func becomeFollower(term: UInt64, leader: RaftID?, rng: inout SeededRNG) {
    resetElectionState(term: term, rng: &rng)
    role = .follower
    self.leader = leader
  }

  private mutating func becomeCandidate(rng: inout SeededRNG) {
    precondition(role != .leader, "a leader does not campaign")
    resetElectionState(term: term + 1, rng: &rng)
    role = .candidate
    vote = id
  }

  private mutating func becomeLeader(rng: inout SeededRNG) {
    precondition(role == .candidate, "only a candidate is elected")
    resetElectionState(term: term, rng: &rng)
    role = .leader
    leader = id
    if let own = peerIndex(of: id) {
      peers[own].progress.switchToReplicateMode()
      peers[own].progress.isRecentlyActive = true
    }
    // Uncommitted entries may include a membership change, so no new change is allowed until they are applied.
    pendingChangeIndex = log.lastIndex
    // Entries of earlier terms are committed by way of this one (Raft §5.4.2, §8).
    appendEntryReturningIndex(kind: .empty, payload: nil, size: 0)
  }

  // MARK: Campaigning

  /// Starts an election, unless this member is the leader or may not become the leader.
  ///
  /// It also does nothing while a membership change is unapplied, because the votes would be counted against an
  /// outdated set of voters.
  mutating func startElectionIfAllowed(isLeadershipTransfer isTransfer: Bool, rng: inout SeededRNG) {
    if role == .leader || !isPromotable || log.hasUnappliedChange { return }
    becomeCandidate(rng: &rng)
    for peer in peers {
      if peer.id == id {
        // Its own vote counts when it is durable, like any other.
        selfAcknowledgements.append(SelfAcknowledgement(term: term, index: nil))
      } else {
        enqueueMessage(.vote(lastIndex: log.lastIndex, lastTerm: log.lastTerm, isTransfer: isTransfer), to: peer.id)
      }
    }
  }

  /// Records a response to this candidate's vote request, and ends the election once it is won or lost.
  mutating func recordVote(isGranted: Bool, from voter: RaftID, rng: inout SeededRNG) {
    if !votes.contains(where: { $0.voter == voter }) { votes.append((voter, isGranted)) }
    let counted = votes.filter { peerIndex(of: $0.voter) != nil }
    let granted = counted.count { $0.isGranted }
    switch RaftQuorum.tallyVotes(voters: peers.count, granted: granted, refused: counted.count - granted) {
    case .pending: break
    case .won:
      becomeLeader(rng: &rng)
      broadcastAppend()
    case .lost: becomeFollower(term: term, leader: nil, rng: &rng)
    }
  }

  // MARK: Voting

  /// Grants or rejects a vote request for the current term.
  ///
  /// A member votes for one candidate per term, and for none if it knows the term's leader. A candidate whose log is
  /// behind this member's log may lack committed entries, and is rejected.
  mutating func handleVoteRequest(from candidate: RaftID, lastIndex: UInt64, lastTerm: UInt64) {
    let isFree = vote == candidate || (vote == nil && leader == nil)
    let isGranted = isFree && log.isCandidateUpToDate(lastIndex: lastIndex, lastTerm: lastTerm)
    enqueueMessage(.voteReply(isGranted: isGranted), to: candidate)
    if isGranted {
      electionElapsedTicks = 0
      vote = candidate
    }
  }

  // MARK: Keeping and handing over leadership

  /// Makes the leader step down if no majority of voters has responded since the last check.
  mutating func stepDownIfQuorumLost(rng: inout SeededRNG) {
    let active = peers.count { $0.progress.isRecentlyActive }
    if active < RaftQuorum.majority(of: peers.count) { becomeFollower(term: term, leader: nil, rng: &rng) }
    for index in peers.indices where peers[index].id != id { peers[index].progress.isRecentlyActive = false }
  }

  /// Transfers leadership to `member`, which campaigns once it has the whole log. Proposals are dropped meanwhile.
  ///
  /// A follower forwards the request to the leader. The transfer is aborted after one election timeout.
  ///
  /// Source: Ongaro, "Consensus: Bridging Theory and Practice", §3.10.
  mutating func transferLeadership(to member: RaftID) {
    guard role == .leader else {
      if role == .follower, let leader { enqueueMessage(.transferLeadership(to: member), to: leader) }
      return
    }
    guard let index = peerIndex(of: member), transferee != member else { return }
    transferee = nil
    if member == id { return }
    electionElapsedTicks = 0
    transferee = member
    if peers[index].progress.match == log.lastIndex {
      enqueueMessage(.timeoutNow, to: member)
    } else {
      trySendAppend(toPeerAt: index)
    }
  }
}
