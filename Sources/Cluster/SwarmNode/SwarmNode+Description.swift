import Engine
import EngineTypes
import SimBase
import SwarmModel

extension SwarmNode {
  /// Returns the description that this node reports to the dispatcher.
  public func makeNodeDescription() -> NodeDescription {
    var description = NodeDescription()
    description.hostname = hostname
    description.architecture = engine.architecture.kernelName
    description.os = "linux"
    description.resources.nanoCPUs = Int64(engine.config.cpus) * 1_000_000_000
    description.resources.memoryBytes = Int64(engine.config.memory)
    for resource in engine.config.daemon.resources {
      switch resource {
      case .discrete(let kind, let count):
        description.resources.generic.append(.discrete(kind: kind, value: count))
      case .named(let kind, let names):
        description.resources.generic += names.map { .named(kind: kind, value: $0) }
      }
    }
    for label in engine.config.daemon.labels {
      let parts = label.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      description.engineLabels[String(parts[0])] = parts.count > 1 ? String(parts[1]) : ""
    }
    description.engineVersion = engine.dockerVersion.release.number
    description.plugins = BuiltInPlugins.all(withVolumeDrivers: engine.volumeDrivers)
    description.trust = swarm?.identity?.trust ?? NodeTLSInfo()
    applyCapturedFacts(to: &description)
    return description
  }
}
