import Raft
import SimBase
import SwarmModel
import SwarmStore

/// Decides when a manager replaces its Raft log with a snapshot.
///
/// **Differs from Docker**, which uses only the cluster's snapshot interval. That counts entries, and each version of a
/// task holds its service's spec. A lab keeps the log in memory, in each rewind snapshot and in its folder, so a manager
/// also takes a snapshot when it restarts with a long log, and when the log has outgrown the store.
extension Manager {
  /// A restarting manager takes a snapshot if its Raft log is larger than this many bytes.
  static let longLogBytes: Int = 64 << 10
  /// A manager keeps its whole log, as in Docker, until it first reaches this size.
  private static let firstCompactionBytes: Int = 1 << 20
  /// A snapshot takes time for each object. This much log holds an ordinary task's way to Running, so a large
  /// deployment does not pay for snapshots.
  private static let logBytesPerObject: Int = 4 << 10

  mutating func compactLogIfDue(into out: inout Outbox<ManagerAction>) {
    guard let interval = store.cluster?.value.spec.snapshotInterval else { return }
    let hasReplayedLog = compactionIndex.map { raft.status.applied >= $0 } ?? false
    if hasReplayedLog || raft.isSnapshotDue(interval: interval) {
      compactionIndex = nil
      if let snapshot = persistSnapshot(into: &out) { raft.tryCompactLog(to: snapshot) }
    } else if hasLogOutgrownStore {
      hasCompactedEarly = true
      if let snapshot = persistSnapshot(into: &out) { raft.compactLogEarly(to: snapshot) }
    }
  }

  private var hasLogOutgrownStore: Bool {
    let leastBytes = hasCompactedEarly ? Self.longLogBytes : Self.firstCompactionBytes
    if appliedBytesSinceSnapshot <= leastBytes { return false }
    let objectCount = store.tasks.count + store.nodes.count + store.services.count
    let snapshotBytes = durable.snapshot?.size ?? 0
    if appliedBytesSinceSnapshot <= max(snapshotBytes, objectCount * Self.logBytesPerObject) { return false }
    // During a replay, each snapshot would rewrite the rest of the log.
    return raft.status.applied == raft.status.committed
  }

  private mutating func persistSnapshot(into out: inout Outbox<ManagerAction>) -> RaftSnapshot<ManagerLogEntry>? {
    let payload = ManagerLogEntry(changes: store.contents)
    guard let snapshot = raft.makeSnapshot(Shared(payload), size: payload.size) else { return nil }
    appliedBytesSinceSnapshot = 0
    _ = durable.tryApplyRecord(.snapshot(snapshot))
    out.post(.rewriteLog(RaftWAL.encodeFile(durable.records)))
    return snapshot
  }
}
