import SimBase
import SwarmModel

/// The timeouts, in virtual time, for service updates and for recovery in a randomized fault test. They grow with the
/// number of nodes, because a rolling update of a global service takes longer on more nodes.
enum FaultStormTimeouts {
  /// The number of rolling update batches that fit within the default timeouts, which is enough for a small cluster.
  /// The timeouts are extended for each batch beyond this number.
  private static let baseBatches: Int = 8
  /// The timeout, in seconds, for one batch of a rolling update. This is twice the time that a batch needs to wait out
  /// its delay of up to two seconds, stop a task and start another.
  private static let secondsPerBatch: Int64 = 8

  /// Returns how long an update may run before users consider it stuck and replace it.
  static func updateTimeout(of spec: ServiceSpec, nodeCount: Int) -> Duration {
    guard case .global = spec.mode, let parallelism = spec.update?.parallelism, parallelism > 0 else {
      return updateTimeout(batchCount: 1)
    }
    return updateTimeout(batchCount: (nodeCount + Int(parallelism) - 1) / Int(parallelism))
  }

  /// Returns how long the swarm may take to recover after a fault test. The time allows for two rolling updates across
  /// all nodes: one that gets stuck, and one that replaces it.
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
