import SimBase

/// A batch of work for a Raft node's caller: state to persist, messages to send and entries to apply, in that order.
///
/// First `records` are persisted (`mustSync` says whether they have to be on the disk before going on). When they are
/// durable, `messages` are sent, so that a crash cannot undo a vote or acknowledgement. Then the state machine follows:
/// `snapshot` replaces it, `softState` reports the role, `committed` is applied entry by entry. Then the driver calls
/// `RaftNode.advance`, and may take the next one.
///
/// Source: etcd-io/raft `node.go` (`Ready`); moby/swarmkit `manager/state/raft/raft.go` (`Run`).
public struct RaftReady<Payload: Sendable>: Sendable {
  /// 1. A leader's snapshot to persist, and after the messages to load into the state machine.
  public let snapshot: RaftSnapshot<Payload>?
  /// 2. The term, vote and commit index to persist, if they changed.
  public let hardState: RaftHardState?
  /// 3. Entries to persist. They replace any existing entries from their first index on.
  public let entries: [RaftEntry<Payload>]
  /// Whether the driver must wait for the disk sync. A changed commit index alone does not need one.
  public let mustSync: Bool
  /// 4. Messages to send once the snapshot, hard state and entries are persisted.
  public let messages: [RaftMessage<Payload>]
  /// 5. The role and leader, if they changed. A leader that steps down cancels its pending proposals before applying
  /// anything. Such a proposal may still be committed, and is then applied as if another leader had proposed it.
  public let softState: RaftSoftState?
  /// 6. Entries to apply, oldest first.
  public let committed: [RaftEntry<Payload>]
  /// Whether `committed` removes the leader that this follower follows.
  ///
  /// Swarmkit then asks it to campaign, in the middle of applying; Raft refuses, as the change is not applied yet, and
  /// the followers wait out their timeouts. A driver that asks after `advance` gets its campaign, which the others'
  /// leases still ignore.
  public let removesLeader: Bool
  /// Whether `committed` removes this member itself, which is then to stop and wipe its disk.
  public let removesSelf: Bool

  /// The WAL records to persist, in the order of writing.
  ///
  /// **Differs from Docker:** etcd writes the entries before the hard state. Here a torn write can never keep a
  /// membership change and lose the commit index that proves the change before it, so that no member wakes up two
  /// changes behind.
  public var records: [RaftRecord<Payload>] {
    var records: [RaftRecord<Payload>] = []
    if let snapshot { records.append(.snapshot(snapshot)) }
    if let hardState { records.append(.hardState(hardState)) }
    for entry in entries { records.append(.entry(entry)) }
    return records
  }
}

/// A Raft member's role and current leader, which are not persisted.
public struct RaftSoftState: Hashable, Sendable {
  public let role: RaftRole
  /// The leader of the current term, if known.
  public let leader: RaftID?
}

/// The role of a Raft member.
public enum RaftRole: Hashable, Sendable {
  /// Responds to leaders and candidates.
  case follower
  /// Requests votes to become the leader.
  case candidate
  /// Accepts proposals and replicates the log.
  case leader
}
