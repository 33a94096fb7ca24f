import ServiceReading
import SimBase
import SwarmModel
import SwarmStore

/// Finds the calls between services that had an answer before a change, and have none after it.
package struct BrokenCalls {
  private let before: [ServiceSpec]
  private let after: [ServiceSpec]

  package init(before: Store, after: Store) {
    func specsWithReplicas(in store: Store) -> [ServiceSpec] {
      store.services.values.map(\.value.spec.value).filter { $0.mode != .replicated(replicas: 0) }
    }
    self.before = specsWithReplicas(in: before)
    self.after = specsWithReplicas(in: after)
  }

  /// `otherCallees` returns the services that a service is known to call, although its variables may not name them.
  package func losses(otherCallees: (String) -> [String] = { _ in [] }) -> [Loss] {
    let gone = Set(before.map(\.name)).subtracting(after.map(\.name))
    return after.flatMap { caller in
      let callees = lostCallees(of: caller) + otherCallees(caller.name).filter(gone.contains)
      return Set(callees).sorted().map { Loss(.callFails, of: caller.name, detail: $0) }
    }
  }

  private func lostCallees(of caller: ServiceSpec) -> [String] {
    guard let earlier = before.first(where: { $0.name == caller.name }) else { return [] }
    let earlierCalls = earlier.task.container?.calledAddresses ?? []
    return (caller.task.container?.calledAddresses ?? []).compactMap { variable, address in
      if after.contains(where: { caller.reaches($0, as: address.host) }) || caller.hasExtraHost(address.host) {
        return nil
      }
      let hosts = earlierCalls.filter { $0.variable == variable }.map(\.address.host)
      // Another name may lead outside the swarm, unless it is a single word.
      let replaced = hosts.contains(address.host) ? [address.host] : address.host.contains(".") ? [] : hosts
      return before.first { callee in
        callee.name != caller.name && replaced.contains { earlier.reaches(callee, as: $0) }
      }?.name
    }
  }
}
