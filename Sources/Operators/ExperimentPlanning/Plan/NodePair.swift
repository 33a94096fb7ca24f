import Applications
import SimBase
import World

/// Two nodes that `--pairs` loses together.
package struct NodePair: Sendable, Hashable {
  /// With more nodes, a seed would take over a thousand runs.
  static let nodeLimit: Int = 45

  package let first: String
  package let second: String

  package init(_ a: String, _ b: String) {
    first = min(a, b)
    second = max(a, b)
  }

  package var names: [String] { [first, second] }
  package var scenarioName: String { "lose \(first) and \(second)" }
}

extension ExperimentPlan {
  func pairScenarios() throws(ExperimentError) -> [FaultScenario] {
    let names = cluster.nodes.filter { !$0.isDown }.map(\.name)
    if names.count < 3 {
      throw .badInput("--pairs needs at least 3 nodes, as nothing is left of 2. Leave it out to lose each node alone.")
    }
    if names.count > NodePair.nodeLimit {
      throw .badInput(
        "--pairs takes at most \(NodePair.nodeLimit) nodes, and there are \(names.count). Try a sample of pairs with --fault 'power-cut random(2,all)' --seeds 100."
      )
    }
    return names.indices.flatMap { index in
      names[(index + 1)...].map { other in
        let pair = NodePair(names[index], other)
        var scenario = FaultScenario(
          name: pair.scenarioName, steps: [.init(action: .fault([nodeLossVerb.word] + pair.names))])
        scenario.pair = pair
        return scenario
      }
    }
  }
}
