import Applications
import ClusterControl
import SimBase

/// An experiment with real containers gives its nodes machines only if it enters one.
extension ExperimentPlan {
  /// Whether a check runs on a node, or a step runs more there than one command of `docker` or `swarmlab`.
  package var entersNodes: Bool {
    let steps: [FaultScenario.Step] = scenarios.flatMap(\.steps)
    let expectations: [Expectation] =
      spec.expectations + scenarios.flatMap(\.expectations) + steps.compactMap(\.expectation)
    if expectations.compactMap(\.check).contains(where: { $0.service == nil }) { return true }
    return steps.contains { step in
      guard case .command(let line) = step.action else { return false }
      let program: Substring = line.split(whereSeparator: \.isWhitespace).first ?? ""
      return !["docker", "swarmlab"].contains(program) || line.contains { ";&|<>\n".contains($0) }
    }
  }

  /// Boots the nodes' machines, if they have any, so that no measured command waits for a boot.
  package func bootMachines(on backend: any ExperimentBackend) throws(ExperimentError) {
    for node in backend.firstNodeNames {
      do { _ = try backend.realMachine(of: node)?.read("/etc/hostname") } catch { throw .cannotTell("\(error)") }
    }
  }
}
