import EngineTypes
import SimBase

/// Derives the size, architecture and Docker version of a node from its container on the laptop.
extension Engine {
  /// Returns the flags of the machine that a container represents; nil if it is no node.
  ///
  /// The machine is like the laptop, except where its image's tag or its command says otherwise.
  public func machineFlags(of id: ContainerID) -> DaemonFlags? {
    guard let own = nodeDaemonFlags(of: id), let image = container(id)?.config.value.image else { return nil }
    let arguments: [String] = config.daemon.arguments + DaemonFlags.arguments(ofDindImage: image) + own
    return try? DaemonFlags(arguments: arguments.withoutOverriddenMachineFlags, isLenient: true)
  }

  /// Returns the machine that a container's programs see. A node's container sees its node, not the laptop.
  func hardware(seenFrom containerNumber: ContainerNumber) -> (
    cpus: Int, memory: UInt64, architecture: MachineArchitecture
  ) {
    guard config.hostsMachines, let flags = machineFlags(of: disk.containers[existing: containerNumber].id) else {
      return (config.cpus, config.memory, architecture)
    }
    return (flags.cpus ?? config.cpus, flags.memoryBytes ?? config.memory, flags.architecture)
  }
}

extension DaemonFlags {
  /// Returns the flag for the version in a tag such as `docker:29-dind`, and none for `docker:dind`.
  public static func arguments(ofDindImage image: String) -> [String] {
    guard let reference = try? ImageReference(image), reference.path.split(separator: "/").last == "docker" else {
      return []
    }
    let version = String((reference.tag ?? "").prefix { $0 != "-" })
    return EngineVersion(nearestTo: version) == nil ? [] : ["--lab-engine-version=\(version)"]
  }

  /// The sentence that says that another version stands in for the one that these flags ask for.
  public var versionNotice: String? { settings["lab-engine-version"].flatMap(engineVersion.substitutionNote) }
}

extension [String] {
  /// These `dockerd` arguments with only the last of each `--lab-` flag. A repeated version would mean an upgrade.
  public var withoutOverriddenMachineFlags: [String] {
    indices.compactMap { index in
      let flag: String = self[index]
      guard flag.hasPrefix("--lab-"), let equals = flag.firstIndex(of: "=") else { return flag }
      return self[(index + 1)...].contains { $0.hasPrefix(flag[...equals]) } ? nil : flag
    }
  }
}
