import SimBase

/// An input to the Raft state machine.
public enum RaftInput<Payload: Sendable>: Sendable {
  /// The member's deadline was reached, so it ticks.
  case wake
  /// A message has arrived. The driver calls `RaftNode.disposition(of:)` first.
  case message(RaftMessage<Payload>)
  /// The driver proposes a log entry; `size` is its encoded size in bytes.
  case propose(Shared<Payload>, size: Int)
  /// The driver wants a member added, removed or updated.
  case proposeChange(RaftMembershipChange, Shared<Payload>?, size: Int)
  /// The driver wants another member to lead.
  case transferLeadership(to: RaftID)
  /// The driver wants this member to lead, without waiting for its timeout.
  case campaign
  /// A message to this member could not be sent.
  case unreachable(RaftID)
  /// A snapshot has reached this member, or could not.
  case snapshotSent(to: RaftID, succeeded: Bool)
}

/// The immediate result of passing a `RaftInput` to `RaftNode.step`.
public enum RaftStepResult: Hashable, Sendable {
  /// The input was accepted; its effects arrive in a `RaftReady`.
  case noted
  /// The proposal was appended to the leader's log at this index. It succeeded if the entry that is eventually
  /// applied at that index has the same term.
  case appended(index: UInt64, term: UInt64)
  /// The membership change was replaced by an empty entry, because an earlier change is not applied yet.
  case replaced(index: UInt64, term: UInt64)
  /// The proposal was dropped: this member does not lead, is removed, or is handing its leadership over.
  case dropped
}
