import Engine
import OSSupport

/// The limits of a confined lab, which a stranger uses. `docs/CLASS.md` lists them.
package enum StudentLimits {
  package static let nodes: Int = 12
  package static let tasks: Int = 300
  /// The lab's folder.
  package static let diskBytes: Int = 128 << 20
  /// What may wait for a client that does not read.
  package static let unreadBytes: Int = 16 << 20

  /// Limits this process if the lab that it works for is confined.
  package static func limitProcess(for plan: LabPlan) {
    if plan.isConfined { ResourceGuard.start(memoryBytes: 256 << 20, cpuPercent: 25, burstSeconds: 5) }
  }

  static func limit(_ engine: inout EngineConfig) {
    (engine.machineLimit, engine.taskLimit) = (nodes, tasks)
    (engine.fileSpace, engine.logSpace) = (16 << 20, 4 << 20)
  }
}
