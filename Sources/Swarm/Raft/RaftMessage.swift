/// A message from one Raft member to another.
///
/// Source: etcd-io/raft `raftpb/raft.proto`; Raft Figure 2 (RequestVote, AppendEntries), Figure 13 (InstallSnapshot).
public struct RaftMessage<Payload: Sendable>: Sendable {
  /// The sender.
  public let from: RaftID
  /// The recipient.
  public let to: RaftID
  /// The sender's term.
  public let term: UInt64
  /// In a heartbeat, the leader's `RaftNode.replicatedIndex`. etcd has no such field.
  var replicatedIndex: UInt64 = 0
  public let kind: Kind

  /// The type and content of a Raft message.
  public enum Kind: Sendable {
    /// RequestVote, with the candidate's last log index and term. If `isTransfer` is true, the election is part of a
    /// leadership transfer, and voters answer even if they have recently heard from a leader.
    case vote(lastIndex: UInt64, lastTerm: UInt64, isTransfer: Bool)
    /// The response to a vote request.
    case voteReply(isGranted: Bool)
    /// AppendEntries: the entries that follow `previousIndex`, and the leader's commit index.
    case append(previousIndex: UInt64, previousTerm: UInt64, entries: [RaftEntry<Payload>], commit: UInt64)
    /// A follower's confirmation that its log matches the leader's up to `index`. A member also sends this reply, with
    /// index 0, to make a leader from an earlier term step down.
    case appendReply(index: UInt64)
    /// Rejects the append at `index`, and suggests retrying at `hintIndex`, whose term is `hintTerm` (0 if unknown).
    case appendRejection(index: UInt64, hintIndex: UInt64, hintTerm: UInt64)
    /// The leader's heartbeat. `commit` is the leader's commit index, capped at the follower's last replicated entry.
    case heartbeat(commit: UInt64)
    /// The response to a heartbeat.
    case heartbeatReply
    /// InstallSnapshot, sent when the entries that the follower needs have been compacted.
    case snapshot(RaftSnapshot<Payload>)
    /// Asks the recipient to start an election immediately, as part of a leadership transfer.
    case timeoutNow
    /// A follower's request that the leader transfer leadership to the given member.
    case transferLeadership(to: RaftID)
  }

  public init(from: RaftID, to: RaftID, term: UInt64, kind: Kind) {
    self.from = from
    self.to = to
    self.term = term
    self.kind = kind
  }

  /// The message's size in bytes, used to compute its transmission time.
  public var size: Int {
    let head = 48
    switch kind {
    case .append(_, _, let entries, _): return entries.reduce(head) { $0 + $1.encodedSize }
    case .snapshot(let snapshot): return head + snapshot.size
    case .vote, .voteReply, .appendReply, .appendRejection, .heartbeat, .heartbeatReply, .timeoutNow,
      .transferLeadership:
      return head
    }
  }

  /// Whether the message is a response. Responses from non-members are ignored.
  var isReply: Bool {
    switch kind {
    case .voteReply, .appendReply, .appendRejection, .heartbeatReply: return true
    case .vote, .append, .heartbeat, .snapshot, .timeoutNow, .transferLeadership: return false
    }
  }

  /// Whether only a leader sends this kind of message.
  var isFromLeader: Bool {
    switch kind {
    case .append, .heartbeat, .snapshot: return true
    case .vote, .voteReply, .appendReply, .appendRejection, .heartbeatReply, .timeoutNow, .transferLeadership:
      return false
    }
  }
}
