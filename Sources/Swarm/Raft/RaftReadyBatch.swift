import SimBase

/// A batch of work for a Raft node's caller: state to persist, messages to send and entries to apply, in that order.
///
/// The caller first persists `records`, and waits for the disk if `mustSync` is set. Only then does it send `messages`,
/// so that a crash cannot undo a vote or acknowledgement. Next it updates the state machine: it loads `snapshot`,
/// handles the role change in `softState`, and applies `committed` entry by entry. Finally it calls `RaftNode.advance`,
/// after which it may take the next batch.
///
/// Source: etcd-io/raft `node.go` (`Ready`); moby/swarmkit `manager/state/raft/raft.go` (`Run`).
public struct RaftReadyBatch<Payload: Sendable>: Sendable {
  /// A snapshot from the leader. The caller persists it first, and loads it into the state machine after sending
  /// `messages`.
  public let snapshot: RaftSnapshot<Payload>?
  /// The term, vote and commit index, if they changed. The caller persists them after `snapshot`.
  public let hardState: RaftHardState?
  /// The log entries to persist after `hardState`. They replace every stored entry at or after the index of the first
  /// one.
  public let entries: [RaftEntry<Payload>]
  /// Whether the caller must wait for the disk sync. A changed commit index alone does not require a sync.
  public let mustSync: Bool
  /// The messages to send once the snapshot, hard state and entries are persisted.
  public let messages: [RaftMessage<Payload>]
  /// The member's new role and leader; nil if neither changed. The caller handles this after sending `messages` and
  /// before applying `committed`.
  ///
  /// A leader that steps down cancels its pending proposals before it applies any entry. A cancelled proposal may still
  /// be committed. It is then applied as if another leader had proposed it.
  public let softState: RaftSoftState?
  /// The committed entries, oldest first. The caller applies them as its last step.
  public let committed: [RaftEntry<Payload>]
  /// Whether the committed entries remove this follower's current leader from the cluster.
  ///
  /// Swarmkit then asks the follower to start an election at once. Raft refuses, because the membership change is not
  /// applied yet. The followers therefore wait for their election timeouts.
  ///
  /// Asking after the change is applied would start an election. But the other members would ignore the vote requests
  /// until their leader leases expire.
  public let removesLeader: Bool
  /// Whether the committed entries remove this member itself. The caller must then stop it and erase its Raft data.
  public let removesSelf: Bool

  /// The write-ahead log records to persist, in order.
  ///
  /// **Differs from Docker:** etcd writes the entries before the hard state; here the hard state comes first. With
  /// etcd's order, a torn write could keep a new membership change but lose the commit index of the previous one. The
  /// restarted member would then be two changes behind.
  public var records: [RaftWALRecord<Payload>] {
    var records: [RaftWALRecord<Payload>] = []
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
