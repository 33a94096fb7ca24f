/// The leader's view of one follower's log, with the flow control state for that follower.
///
/// - `probe`: the leader does not know where the logs agree. It sends one append, and the next only after a reply to
///   that append or to a heartbeat.
/// - `replicate`: the logs agree. Appends are pipelined, up to a limit of unacknowledged appends.
/// - `snapshot`: the entries that the follower needs are compacted. Nothing is sent until the snapshot arrives or
///   fails.
///
/// Source: etcd-io/raft `tracker/progress.go`, `tracker/inflights.go`.
public struct RaftFollowerProgress: Hashable, Sendable {
  /// The replication mode for a follower.
  public enum ReplicationMode: Hashable, Sendable {
    /// The leader sends one append message at a time, to find the last entry that the follower shares.
    case probe
    /// Appends are pipelined, up to the in-flight limit.
    case replicate
    /// Waiting for a snapshot to arrive.
    case snapshot
  }

  public internal(set) var state = ReplicationMode.probe
  /// The highest entry known to be in the member's log.
  public internal(set) var match: UInt64 = 0
  /// The next entry to send. Invariant: `match < next`.
  public internal(set) var next: UInt64
  /// Whether the follower has responded since the leader's last quorum check.
  public internal(set) var isRecentlyActive = false
  /// The log index of the snapshot that is being sent to the follower; 0 if none is being sent.
  public internal(set) var pendingSnapshot: UInt64 = 0
  /// The index of the last entry in each unacknowledged append message, oldest first.
  public internal(set) var inflight: [UInt64] = []
  /// Whether appends are paused until the follower responds.
  var isFlowPaused = false
  /// The highest commit index that the member was sent.
  var sentCommit: UInt64 = 0

  /// Creates the progress of a follower whose log is unknown; probing starts at `next`.
  init(next: UInt64) { self.next = next }

  /// Whether sending to the follower is paused.
  public var isPaused: Bool { state == .snapshot || isFlowPaused }

  private mutating func resetForReplicationMode(_ state: ReplicationMode) {
    isFlowPaused = false
    pendingSnapshot = 0
    self.state = state
    inflight.removeAll(keepingCapacity: true)
  }

  /// Switches to probe mode, in which the leader searches for the last entry that the follower shares. Probing starts
  /// after the snapshot if one was sent, and otherwise after the last entry known to match.
  mutating func switchToProbeMode() {
    let sent = state == .snapshot ? pendingSnapshot : 0
    resetForReplicationMode(.probe)
    next = max(match, sent) + 1
    sentCommit = min(sentCommit, next - 1)
  }

  /// Starts pipelining appends, beginning after the match index.
  mutating func switchToReplicateMode() {
    resetForReplicationMode(.replicate)
    next = match + 1
  }

  /// Switches to the snapshot state, which pauses appends until the snapshot at this index has been delivered.
  mutating func switchToSnapshotMode(at index: UInt64) {
    resetForReplicationMode(.snapshot)
    pendingSnapshot = index
    next = index + 1
    sentCommit = index
  }

  /// Records that `count` entries were sent, starting at `next`.
  mutating func recordSentEntries(count: Int, maxInflightMessages window: Int) {
    switch state {
    case .replicate:
      if count > 0 {
        next += UInt64(count)
        inflight.append(next - 1)
      }
      isFlowPaused = inflight.count >= window
    case .probe:
      // An empty probe does not stop the flow: a follower that has everything may be probed again at once.
      if count > 0 { isFlowPaused = true }
    case .snapshot: preconditionFailure("an append was sent to a member that waits for a snapshot")
    }
  }

  /// Returns whether sending this commit index could advance the follower's commit index.
  func wouldAdvanceFollowerCommitIndex(to commit: UInt64) -> Bool { commit > sentCommit && sentCommit < next - 1 }

  /// Records that the follower's log matches up to `index`. Returns false if that was already known.
  mutating func tryAdvanceMatchIndex(upTo index: UInt64) -> Bool {
    if index <= match { return false }
    match = index
    next = max(next, index + 1)
    isFlowPaused = false
    return true
  }

  /// Removes the appends up to `index` from the in-flight window.
  mutating func removeAcknowledgedAppends(upTo index: UInt64) {
    inflight.removeFirst(inflight.firstIndex { $0 > index } ?? inflight.count)
  }

  /// Handles a follower's rejection of the append at `index`. The next append then starts no later than `hint + 1`.
  /// Returns false if the rejection is outdated.
  mutating func tryRecordRejection(at index: UInt64, hint: UInt64) -> Bool {
    if state == .replicate {
      if index <= match { return false }
      next = match + 1
    } else {
      // Only one probe is in flight, so a rejection of any other index is stale.
      if next - 1 != index { return false }
      // The follower has lost what it once confirmed. Another probe at once would only be refused again.
      if index <= match { return false }
      next = max(min(index, hint + 1), match + 1)
      isFlowPaused = false
    }
    sentCommit = min(sentCommit, next - 1)
    return true
  }
}
