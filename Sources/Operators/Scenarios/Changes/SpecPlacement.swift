import SimBase
import SwarmManager
import SwarmModel
import SwarmStore

/// The machines on which a dry run tried to start tasks of one spec, and those that the scheduler could have chosen.
package struct SpecPlacement: Sendable {
  package let spec: ServiceSpec
  package let nodes: Set<String>
  package let eligibleNodes: Set<String>
  /// Those of the eligible machines that the spec could not use before the command.
  package let newlyEligibleNodes: Set<String>

  init(_ spec: ServiceSpec, nodes: Set<NodeID>, before: Store, after: Store, machines: SortedMap<String, String>) {
    let constraints = PlacementConstraint.parseIgnoringErrors(spec.task.placement)
    func eligible(in store: Store) -> Set<String> {
      let usable = store.nodes.values.map(\.value).filter {
        $0.spec.availability == .active && $0.status.state == .ready && constraints.areAllSatisfied(by: $0)
      }
      return Set(usable.compactMap { machines[$0.id.description] })
    }
    self.spec = spec
    self.nodes = Set(nodes.compactMap { machines[$0.description] })
    eligibleNodes = eligible(in: after).union(self.nodes)
    newlyEligibleNodes = eligibleNodes.subtracting(eligible(in: before))
  }
}
