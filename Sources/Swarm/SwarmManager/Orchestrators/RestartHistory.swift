import SimBase
import SwarmModel

/// The restart attempts of one task slot, used to enforce a restart policy's attempt limit.
///
/// Updating the service resets the count, because attempts are counted per spec version. An attempt also stops counting
/// once it is older than the policy's window. A task that runs for a long time does not reset the count.
///
/// Source: moby/swarmkit `manager/orchestrator/restart/restart.go` (`instanceRestartInfo`).
struct RestartHistory: Sendable {
  /// The number of restarts for the current spec version.
  private var total: UInt64 = 0
  /// The creation times of the replacement tasks, oldest first. They are kept only if the restart policy has a window.
  private var times: [Instant] = []
  private var specVersion: UInt64 = 0

  init() {}

  /// Records that a replacement task was created.
  mutating func recordRestart(replacement: SwarmTask, at now: Instant) {
    let version = replacement.specVersion ?? 0
    if version != specVersion {
      self = RestartHistory()
      specVersion = version
    }
    total += 1
    if let window = replacement.spec.restart?.window, window != .zero {
      times.append(replacement.meta.createdAt == .zero ? now : replacement.meta.createdAt)
    }
  }

  /// Returns whether the restart policy allows another restart after this task. Drops restarts outside the window.
  mutating func allowsRestart(after task: SwarmTask, limit: UInt64, window: Duration?) -> Bool {
    if let version = task.specVersion, version != specVersion { return true }
    guard let window, window != .zero else { return total < limit }
    if times.isEmpty { return true }
    let ended = task.timestamp
    times.removeAll { $0 <= ended - window }
    // Restarts at or after the end of this task are those of its successors.
    return UInt64(times.count { $0 < ended }) < limit
  }
}
