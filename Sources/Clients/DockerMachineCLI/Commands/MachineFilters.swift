import DockerCLI
import SimBase

/// The filters of `docker-machine ls --filter`. A machine must match at least one value of every key.
///
/// Source: docker/machine v0.16.2 `commands/ls.go` (`parseFilters`, `filterHost`).
struct MachineFilters {
  private var wanted = SortedMap<String, [String]>()

  init(_ texts: [String]) throws(CLIError) {
    for text in texts {
      guard let (key, value) = text.splitOnce("=") else { throw CLIError("Unsupported filter syntax") }
      guard ["swarm", "driver", "state", "name", "label"].contains(key.lowercased()) else {
        throw CLIError("Unsupported filter key '\(key.lowercased())'")
      }
      wanted[key.lowercased(), default: []].append(value)
    }
  }

  /// Returns the machines that match the filters.
  func matchingMachines(of machines: [DockerMachine]) throws(CLIError) -> [DockerMachine] {
    var kept: [DockerMachine] = []
    for machine in machines {
      var fits = true
      for (key, values) in wanted {
        var hasHit = false
        for value in values where try matchesFilter(machine, key: key, value: value, allMachines: machines) {
          hasHit = true
        }
        fits = fits && hasHit
      }
      if fits { kept.append(machine) }
    }
    return kept
  }

  private func matchesFilter(
    _ machine: DockerMachine, key: String, value: String, allMachines all: [DockerMachine]
  ) throws(CLIError) -> Bool {
    func equalsFilterValueIgnoringCase(_ text: String) -> Bool { text.lowercased() == value.lowercased() }
    switch key {
    case "driver": return equalsFilterValueIgnoringCase(machine.driver)
    case "state": return equalsFilterValueIgnoringCase(machine.state.rawValue)
    case "label":
      let (name, wanted) = value.splitOnce("=") ?? (value, "")
      return machine.flags.allValues("engine-label").contains {
        $0.splitOnce("=").map { $0.before == name && $0.after.lowercased() == wanted.lowercased() } ?? false
      }
    case "swarm":
      let discovery = machine.flags.stringValue("swarm-discovery")
      return all.contains {
        $0.flags.boolValue("swarm-master") && $0.flags.stringValue("swarm-discovery") == discovery
          && equalsFilterValueIgnoringCase($0.name)
      }
    default:
      guard let pattern = try? Regex(value) else { throw CLIError("error parsing regexp: \(value.goQuoted)") }
      return machine.name.contains(pattern)
    }
  }
}
