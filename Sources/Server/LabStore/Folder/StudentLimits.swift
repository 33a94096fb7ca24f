import Engine
import OSSupport

/// The resource limits of a sandboxed lab for an untrusted student. `docs/reference/class.md` lists them.
package enum StudentLimits {
  package static let nodes: Int = 12
  package static let tasks: Int = 300
  /// The maximum size of the lab's folder.
  package static let diskBytes: Int = 128 << 20
  /// The size limit, in bytes, for the files in a student's lesson terminal. The files written by a node's containers
  /// have the same limit, on each node.
  package static let fileBytes: Int = 8 << 20
  /// The maximum output buffered for a client that is not reading.
  package static let unreadBytes: Int = 16 << 20

  /// Limits this process's memory and CPU use if the lab is sandboxed. Unless this process is the lab's server, it is
  /// also set to exit when its parent exits.
  package static func limitProcessResources(for plan: LabConfiguration, isLabServer isServer: Bool = false) {
    if !plan.isConfined { return }
    ProcessResourceLimiter.start(memoryBytes: 256 << 20, cpuPercent: 25, burstSeconds: 5, endsWithParent: !isServer)
  }

  static func applyEngineLimits(_ engine: inout EngineConfig) {
    engine.machineLimit = nodes
    engine.taskLimit = tasks
    engine.fileSpace = fileBytes
    engine.logSpace = 4 << 20
  }
}
