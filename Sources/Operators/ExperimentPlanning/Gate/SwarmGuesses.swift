import Applications
import EngineTypes
import SimBase
import SwarmManager
import Timeline

/// The facts about the real swarm that an experiment had to guess, and the experiment file that would state them.
package struct SwarmGuesses {
  private let plan: ExperimentPlan

  /// Returns nil for a captured swarm, whose facts are known.
  package init?(of plan: ExperimentPlan) {
    if plan.restore != nil { return nil }
    self.plan = plan
  }

  /// A clause such as `it has 3 managers and 3 workers`; nil if the user has said so.
  package var size: String? {
    let counts = [formatCount(plan.spec.managers, noun: "manager"), formatCount(plan.spec.workers, noun: "worker")]
    return plan.spec.hasNodeCounts ? nil : "the swarm has " + counts.englishList
  }

  package var stackName: String? { plan.realStackName.map { "the stack is called \($0)" } }

  /// Returns a clause for each guessed label and host name that decides where a service runs.
  package func placement(of service: StackService) -> [String] {
    let required = service.constraints.filter { $0.op == .equal }
    let hosts = plan.cluster.guessedHostNames.filter(required.map(\.value).contains).map { "a node is called \($0)" }
    let labels = guessedLabels.filter { service.requiredLabels.contains("node.labels." + $0.key) }
    return hosts + labels.map { "the label \($0.key) is on \($0.value.englishList)" }
  }

  /// The lines of an experiment file with all facts. It is empty if the user has such a file, or nothing is guessed.
  package var fileLines: [String] {
    let isAllKnown = size == nil && stackName == nil && guessedLabels.isEmpty && plan.emptyVariables.isEmpty
    if plan.spec.isFromFile || isAllKnown { return [] }
    let stacks = plan.spec.stacks.map { (plan.realStackName ?? $0.name, yamlFlowList($0.files)) }
    let labels = plan.cluster.nodes.filter { !$0.labels.isEmpty }.map { node in
      (node.name, yamlFlowList(node.labels.map { "\($0.key)=\($0.value)" }))
    }
    let cluster = yamlFlowMapping([
      ("managers", String(plan.spec.managers)), ("workers", String(plan.spec.workers)),
      ("labels", labels.isEmpty ? nil : yamlFlowMapping(labels)),
    ])
    let hidden = HiddenVariables(of: [plan]).names
    let given = plan.spec.variables.map { ($0.key, hidden.contains($0.key) ? HiddenVariables.standIn : $0.value) }
    let variables = (given + plan.emptyVariables.map { ($0, "") }).map { ($0, JSON.string($1).text) }
    return ["stacks: " + yamlFlowMapping(stacks), "cluster: " + cluster]
      + (variables.isEmpty ? [] : ["env: " + yamlFlowMapping(variables)])
  }

  /// The nodes that have each label that the user has not given, such as `db=true`.
  private var guessedLabels: SortedMap<String, [String]> {
    var holders = SortedMap<String, [String]>()
    for node in plan.cluster.nodes {
      for (key, value) in node.labels where !plan.spec.labels.contains(where: { $0.key == key }) {
        holders["\(key)=\(value)", default: []].append(node.name)
      }
    }
    return holders
  }
}
