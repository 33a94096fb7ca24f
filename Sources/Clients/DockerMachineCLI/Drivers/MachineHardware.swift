import DockerCLI
import SimBase

/// The machine that a driver's flags ask for. The drivers agree on how the names of such flags end.
struct MachineHardware {
  /// The engine flags that give the machine its CPUs and memory.
  private(set) var engineFlags: [String] = []
  /// The given flags that choose a kind of machine, disk, system or network that a lab does not have.
  private(set) var unmodelledFlags: [String] = []

  private static let unmodelledSuffixes: [String] = [
    "-ami", "-boot2docker-url", "-cidr", "-custom-data", "-flavor-id", "-flavor-name", "-image", "-image-id",
    "-image-name", "-install-url", "-share-folder", "-size", "-type", "-userdata",
  ]

  init(_ flags: ParsedMachineFlags) throws(CLIError) {
    for name in flags.given.keys {
      let value: Int = flags.intValue(name)
      if name.hasSuffix("-cpu-count") || name == "softlayer-cpu" {
        if value < 1 { continue }  // As many as the host has.
        guard (1...1_024).contains(value) else { throw CLIError("--\(name): write a number from 1 to 1024") }
        engineFlags += ["--lab-cpus", String(value)]
      } else if name.hasSuffix("-memory") || name.hasSuffix("-memory-size"), !name.hasSuffix("-dynamic-memory") {
        guard (1...1 << 30).contains(value) else { throw CLIError("--\(name): write a size in MB, such as 2048") }
        engineFlags += ["--lab-memory", String(value << 20)]
      } else if Self.unmodelledSuffixes.contains(where: name.hasSuffix) {
        unmodelledFlags.append("--" + name)
      }
    }
  }
}
