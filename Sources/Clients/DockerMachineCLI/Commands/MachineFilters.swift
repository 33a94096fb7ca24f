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
  func matchingMachines(of machines: [Machine]) throws(CLIError) -> [Machine] {
    var kept: [Machine] = []
    for machine in machines {
      var fits = true
      for (key, values) in wanted {
        var hasHit = false
        for value in values where try matches(machine, filterKey: key, filterValue: value, among: machines) {
          hasHit = true
        }
        fits = fits && hasHit
      }
      if fits { kept.append(machine) }
    }
    return kept
  }

  private func matches(
    _ machine: Machine, filterKey key: String, filterValue value: String, among all: [Machine]
  ) throws(CLIError) -> Bool {
    func matchesIgnoringCase(_ text: String) -> Bool { text.lowercased() == value.lowercased() }
    switch key {
    case "driver": return matchesIgnoringCase(machine.driver)
    case "state": return matchesIgnoringCase(machine.state.rawValue)
    case "label":
      let (name, wanted) = value.splitOnce("=") ?? (value, "")
      return machine.flags.allValues("engine-label").contains {
        $0.splitOnce("=").map { $0.before == name && $0.after.lowercased() == wanted.lowercased() } ?? false
      }
    case "swarm":
      let discovery = machine.flags.stringValue("swarm-discovery")
      return all.contains {
        $0.flags.isOn("swarm-master") && $0.flags.stringValue("swarm-discovery") == discovery
          && matchesIgnoringCase($0.name)
      }
    default:
      guard let pattern = try? Regex(value) else { throw CLIError("error parsing regexp: \(value.goQuoted)") }
      return machine.name.contains(pattern)
    }
  }
}
