import SimBase

/// An input to the Raft state machine.
public enum RaftInput<Payload: Sendable>: Sendable {
  /// The member's `nextTick` has been reached, so its logical clock advances by one tick.
  case wake
  /// A message from another member has arrived. Check it with `RaftNode.handlingDecision(for:)` before passing it in.
  case message(RaftMessage<Payload>)
  /// Proposes a log entry; `size` is its encoded size in bytes.
  case propose(Shared<Payload>, size: Int)
  /// Proposes adding, removing or updating a member.
  case proposeChange(RaftMembershipChange, Shared<Payload>?, size: Int)
  /// Asks the leader to transfer leadership to the given member.
  case transferLeadership(to: RaftID)
  /// Starts an election immediately, without waiting for the election timeout.
  case campaign
  /// Reports that a message to the given member could not be sent.
  case unreachable(RaftID)
  /// Reports whether a snapshot was delivered to the given member.
  case snapshotSent(to: RaftID, succeeded: Bool)
}

/// The immediate result of passing an input to `RaftNode.step`, such as whether a proposal was appended or dropped.
public enum RaftInputResult: Hashable, Sendable {
  /// The input was accepted; its effects arrive in a `RaftReadyBatch`.
  case accepted
  /// The proposal was appended to the leader's log with this index and term. It has succeeded once an entry with the
  /// same index and term is applied.
  case appended(index: UInt64, term: UInt64)
  /// The membership change was replaced by an empty entry, because an earlier change is not applied yet.
  case replaced(index: UInt64, term: UInt64)
  /// The proposal was dropped: this member does not lead, is removed, or is handing its leadership over.
  case dropped
}
