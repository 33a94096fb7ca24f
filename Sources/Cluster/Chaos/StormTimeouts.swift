import SimBase
import SwarmModel

/// How long a storm waits, in virtual time. A rolling update of a global service takes time in proportion to the nodes.
enum StormTimeouts {
  /// The most batches that an update has in a small cluster. The base timeouts allow for them.
  private static let baseBatches: Int = 8
  /// Twice what a batch needs: up to two seconds of delay, and the stop and start of a task.
  private static let secondsPerBatch: Int64 = 8

  /// Returns how long an update may run before users consider it stuck and replace it.
  static func updateTimeout(of spec: ServiceSpec, nodeCount: Int) -> Duration {
    guard case .global = spec.mode, let parallelism = spec.update?.parallelism, parallelism > 0 else {
      return updateTimeout(batches: 1)
    }
    return updateTimeout(batches: (nodeCount + Int(parallelism) - 1) / Int(parallelism))
  }

  /// Returns how long the swarm has to recover: enough for a stuck update across all nodes, and for its replacement.
  static func recoveryTimeout(nodeCount: Int) -> Duration { .seconds(600 + 2 * extraSeconds(batches: nodeCount)) }

  private static func updateTimeout(batches: Int) -> Duration { .seconds(120 + extraSeconds(batches: batches)) }

  private static func extraSeconds(batches: Int) -> Int64 { Int64(max(0, batches - baseBatches)) * secondsPerBatch }
}
