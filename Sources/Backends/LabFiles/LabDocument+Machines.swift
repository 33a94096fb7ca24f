import Engine
import EngineTypes
import SimBase

/// Combines the front matter's `dockerd:` and `engine-version:`. The parser has validated both.
extension LabDocument {
  /// The flags of the laptop, which the machines that the lab's commands create inherit.
  package var machineDefaults: DaemonFlags {
    (try? DaemonFlags(arguments: engineVersions.flagsOfAllMachines)) ?? DaemonFlags()
  }

  /// Returns the version that the file asks for on a node; nil if any will do.
  package func engineVersion(ofNode name: String) -> EngineVersion? {
    engineVersions.flags(ofNode: name).isEmpty ? nil : daemonFlags(ofNode: name).engineVersion
  }

  package func daemonFlags(ofNode name: String) -> DaemonFlags {
    daemons[name] ?? (try? DaemonFlags(arguments: engineVersions.flags(ofNode: name))) ?? DaemonFlags()
  }
}
