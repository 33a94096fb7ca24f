import Applications
import ExperimentPlanning
import Harm
import SimBase
import SimKernel

extension SteadyState {
  /// Returns for each node the first two that are like it: in role, machine, labels and tasks, and for every constraint.
  func likeNodes(of plan: ExperimentPlan, leader: HostID?) -> [String: [String]] {
    let eligible = plan.application.facts.values.map { plan.cluster.eligibleNodeNames(for: $0.service) }
    let placements = view.specs.keys.sorted().map { view.tasks(of: $0).filter(\.isRunning).map(\.node) }
    let nodes = plan.cluster.nodes
    let traits = nodes.enumerated().map { index, node in
      [index == leader?.index ? 1 : 0] + (eligible + placements).map { $0.count { $0 == node.name } }
    }
    var firsts: [String: [String]] = [:]
    for (node, own) in zip(nodes, traits) {
      firsts[node.name] = zip(nodes, traits).filter { $1 == own && $0.isEquipped(like: node) }.prefix(2).map(\.0.name)
    }
    return firsts
  }

  /// Returns the pair that is tried in place of all that are like this one.
  func representative(of pair: NodePair) -> NodePair {
    guard let a = firstLikeNodes[pair.first], let b = firstLikeNodes[pair.second] else { return pair }
    return NodePair(a[0], a == b ? b[1] : b[0])
  }
}
