import SimBase

/// Read-only queries of a Raft member's state.
extension RaftNode {
  /// The term, role and leader, in one value.
  public var status: RaftStatus {
    RaftStatus(
      term: term, role: role, leader: leader, lastIndex: log.lastIndex, committed: log.committed, applied: log.applied)
  }

  /// Whether this member is the leader.
  public var isLeader: Bool { role == .leader }

  /// Whether this member is the leader and may make proposals.
  ///
  /// A new leader must first apply all entries that were in its log when it was elected. The value becomes true when
  /// the caller calls `advance` after applying them. It becomes false when a `RaftReadyBatch` reports the loss of
  /// leadership. It is also false during a leadership transfer, and after this member has been removed.
  ///
  /// Source: moby/swarmkit `manager/state/raft/raft.go` (`signalledLeadership`, `caughtUp`).
  public var isReadyForProposals: Bool { isReadyToLead && mayPropose }

  /// Whether this member has been without a leader for more than `config.electionTicks` ticks. Requests then fail
  /// immediately.
  ///
  /// Source: moby/swarmkit `manager/state/raft/raft.go` (`lostQuorumTimeout`).
  public var hasLostQuorum: Bool { ticksWithoutLeader > config.electionTicks }

  /// When this member starts an election unless it hears from a leader first; nil if it leads or may not campaign.
  public var electionDeadline: Instant? {
    guard role != .leader, isPromotable else { return nil }
    return nextTick + config.tick * Int64(max(0, electionTimeoutTicks - electionElapsedTicks - 1))
  }

  /// The number of votes that this member has counted as a candidate in the current term.
  public var grantedVoteCount: Int { votes.count { $0.isGranted } }

  /// The member list as of the last applied entry.
  public var members: RaftMembership<Payload> { membership }

  /// Returns a voter's replication progress, or nil if this member is not the leader or the voter is unknown.
  public func progress(of voter: RaftID) -> RaftFollowerProgress? {
    role == .leader ? peerIndex(of: voter).map { peers[$0].progress } : nil
  }

  /// Returns the log entry at `index`, or nil if that entry has been compacted or does not exist yet.
  public func entry(at index: UInt64) -> RaftEntry<Payload>? {
    index >= log.firstIndex && index <= log.lastIndex ? log[index] : nil
  }

  // MARK: Checking a message before it reaches Raft

  /// Decides whether an incoming Raft message is processed, silently dropped, or rejected with a reply.
  ///
  /// Source: moby/swarmkit `manager/state/raft/raft.go` (`ProcessRaftMessage`).
  public func handlingDecision(for message: RaftMessage<Payload>) -> IncomingRaftMessageAction {
    if membership.isRemoved(message.from) { return .senderIsRemoved }
    if message.to != id { return .misaddressed }
    if case .vote = message.kind { return membership[message.from] == nil ? .unknownCandidate : .checkCandidateFirst }
    return .step
  }
}

/// A snapshot of a Raft member's term, role and log indexes.
public struct RaftStatus: Hashable, Sendable {
  public let term: UInt64
  public let role: RaftRole
  /// The current leader, which may be this member.
  public let leader: RaftID?
  /// The index of the last log entry.
  public let lastIndex: UInt64
  /// The commit index. The store's object versions are derived from it.
  public let committed: UInt64
  /// The index of the last applied entry.
  public let applied: UInt64
}

/// How the caller of a `RaftNode` must handle an incoming Raft message.
public enum IncomingRaftMessageAction: Hashable, Sendable {
  /// Pass the message to `RaftNode.step`.
  case step
  /// Reply that the sender was removed, which makes the sender stop permanently.
  case senderIsRemoved
  /// Drop the message, because it is addressed to another member.
  case misaddressed
  /// Drop the message, because it is a vote request from a non-member.
  case unknownCandidate
  /// Check that the candidate is reachable, and process its vote request only if so. A vote for an unreachable
  /// candidate would prolong the election.
  case checkCandidateFirst
}
