import Timeline
import ServiceReading
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore

/// How a service relates to an earlier one.
extension ServiceSpec {
  /// Returns whether this is a new service that has taken the place of one with the same program.
  func isRenamed(from old: ServiceSpec, before: [ServiceSpec], after: [ServiceSpec]) -> Bool {
    if before.contains(where: { $0.name == name }) || after.contains(where: { $0.name == old.name }) { return false }
    return old.task.container.map { task.container?.runsSameProgram(as: $0) == true } ?? false
  }

  /// Returns whether its constraints allow none of the nodes that the old ones allowed, whichever nodes there are.
  package func rulesOutNodes(of old: ServiceSpec) -> Bool {
    old.constraints.filter { $0.op == .equal }.contains { earlier in
      constraints.contains { $0.key == earlier.key && !$0.isSatisfied(byAttributeValue: earlier.value) }
    }
  }

  /// Their keys are in lower case up to a label's name, since Swarm ignores the case there.
  package var constraints: [PlacementConstraint] {
    (task.placement?.constraints ?? []).compactMap { text in
      let key = text.prefix { $0 != "=" && $0 != "!" }.trimmed().lowercased()
      let ownPart = ["node.labels.", "engine.labels."].first(where: key.hasPrefix) ?? key
      return try? PlacementConstraint(ownPart + text.trimmed().dropFirst(ownPart.count))
    }
  }
}

extension Store {
  var specsWithReplicas: [ServiceSpec] {
    services.values.map(\.value.spec.value).filter { $0.mode != .replicated(replicas: 0) }
  }
}
