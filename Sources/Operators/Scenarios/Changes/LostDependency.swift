import Applications
import SimBase
import SwarmModel
import SwarmStore

/// A service that a command removes or scales to zero, although another one calls it.
package struct LostDependency: Sendable, Hashable {
  package let caller: String
  package let callee: String
  /// Why the caller is thought to call it.
  package let evidence: String

  static func find(before: Store, after: Store, application: ApplicationDescription) -> [LostDependency] {
    let remaining = namesOfServicesWithReplicas(in: after)
    let lost = namesOfServicesWithReplicas(in: before).subtracting(remaining)
    return remaining.subtracting(application.ignored).sorted().flatMap { caller in
      application[caller].dependencies.filter { lost.contains($0.service) }.map {
        LostDependency(caller: caller, callee: $0.service, evidence: $0.evidence)
      }
    }
  }

  private static func namesOfServicesWithReplicas(in store: Store) -> Set<String> {
    let specs = store.services.values.map(\.value.spec.value)
    return Set(specs.filter { $0.mode != .replicated(replicas: 0) }.map(\.name))
  }
}
