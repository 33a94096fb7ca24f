import SimBase
import SwarmModel

/// The virtual-time limits for service updates and for recovery in a storm (a randomized fault test). The limits grow
/// with the number of nodes, because a rolling update of a global service takes longer on more nodes.
enum FaultStormTimeouts {
  /// The number of rolling-update batches that the base timeouts allow for, which is the most that a small cluster
  /// needs. Each further batch extends the timeouts.
  private static let baseBatches: Int = 8
  /// The time allowed for one update batch. It is twice the real need: a delay of up to two seconds, plus stopping and
  /// starting a task.
  private static let secondsPerBatch: Int64 = 8

  /// Returns how long an update may run before users consider it stuck and replace it.
  static func updateTimeout(of spec: ServiceSpec, nodeCount: Int) -> Duration {
    guard case .global = spec.mode, let parallelism = spec.update?.parallelism, parallelism > 0 else {
      return updateTimeout(batchCount: 1)
    }
    return updateTimeout(batchCount: (nodeCount + Int(parallelism) - 1) / Int(parallelism))
  }

  /// Returns how long the swarm has to recover: enough for a stuck update across all nodes, and for its replacement.
  static func recoveryTimeout(nodeCount: Int) -> Duration {
    .seconds(600 + 2 * extraTimeoutSeconds(forUpdateBatches: nodeCount))
  }

  private static func updateTimeout(batchCount batches: Int) -> Duration {
    .seconds(120 + extraTimeoutSeconds(forUpdateBatches: batches))
  }

  private static func extraTimeoutSeconds(forUpdateBatches batches: Int) -> Int64 {
    Int64(max(0, batches - baseBatches)) * secondsPerBatch
  }
}
