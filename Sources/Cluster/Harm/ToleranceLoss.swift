import ServiceReading
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore

/// Finds the failures that a swarm would have survived before a command, and no longer does.
package struct ToleranceLoss {
  private let before: Store
  private let after: Store

  package init(before: Store, after: Store) {
    self.before = before
    self.after = after
  }

  package var losses: [Loss] {
    let services = after.services.values.map(\.value).filter { !$0.spec.value.mode.isJob }
    let ofServices = services.flatMap { service -> [Loss] in
      guard let earlier = before.service(named: service.name)?.value else { return [] }
      let limit = Self.newLimitOfRecovery(from: earlier.spec.value, to: service.spec.value)
      return [
        limit.map { Loss(.lessRecovery, of: service.name, detail: "\(service.name) \($0)") },
        line(of: service, after: earlier).map { Loss(.lessTolerance, of: service.name, detail: $0) },
      ].compactMap(\.self)
    }
    return managerLines.map { Loss(.lessTolerance, detail: $0) } + ofServices
  }

  private var managerLines: [String] {
    let old = ManagerCount(of: before)
    let new = ManagerCount(of: after)
    var lines: [String] = []
    let state = new.ready == new.all ? formatCount(new.all, noun: "manager") : "\(new.ready) of \(new.all) managers"
    if new.spare < old.spare, new.spare >= 0 {
      let rest = new.spare == 0 ? "no manager" : "only " + formatCount(new.spare, noun: "manager")
      lines.append("with \(state), the swarm can lose \(rest) and keep its quorum; before, it could lose \(old.spare)")
    } else if old.all == 1, new.all == 2 {
      lines.append("with 2 managers, the loss of either ends the quorum; promote a third")
    }
    if before.cluster?.value.spec.autoLockManagers == false, after.cluster?.value.spec.autoLockManagers == true {
      lines.append("a manager that restarts waits until someone gives it the unlock key")
    }
    return lines
  }

  private static func newLimitOfRecovery(from old: ServiceSpec, to new: ServiceSpec) -> String? {
    func isNew(_ holds: (ServiceSpec) -> Bool) -> Bool { holds(new) && !holds(old) }
    if isNew({ $0.update?.failureAction == .continue }) { return "now lets a failing update replace every task" }
    if old.task.restart?.condition == RestartCondition.none { return nil }
    if new.task.restart?.condition == RestartCondition.none { return "no longer replaces a task that ends" }
    return isNew(\.countsAllRestarts) ? "now stays down after repeated failures, however far apart they are" : nil
  }

  private func line(of service: Service, after earlier: Service) -> String? {
    let spec = service.spec.value
    let nodes = runningNodes(of: service.id, in: after)
    guard nodes.count == 1, let node = nodes.first.flatMap({ after.nodes[$0]?.value.hostname }) else { return nil }
    if !spec.mode.isGlobal, eligibleNodeCount(for: spec, in: after) == 1,
      eligibleNodeCount(for: earlier.spec.value, in: before) > 1
    {
      return "\(service.name) can run only on \(node), and is down for as long as that node is"
    }
    let earlierCount = runningNodes(of: earlier.id, in: before).count
    return earlierCount > 1 ? "\(service.name) runs on one node instead of \(earlierCount), and stops with it" : nil
  }

  private func runningNodes(of service: ServiceID, in store: Store) -> Set<NodeID> {
    let running = store.tasks(of: service).map(\.value).filter {
      $0.desiredState <= .complete && $0.status.state == .running
    }
    return Set(running.compactMap(\.nodeID))
  }

  private func eligibleNodeCount(for spec: ServiceSpec, in store: Store) -> Int {
    let constraints = PlacementConstraint.parseIgnoringErrors(spec.task.placement)
    return store.nodes.values.map(\.value).count {
      $0.status.state == .ready && $0.spec.availability == .active && constraints.areAllSatisfied(by: $0)
    }
  }
}

private struct ManagerCount {
  let all: Int
  let ready: Int

  init(of store: Store) {
    let managers = store.nodes.values.map(\.value).filter { $0.spec.desiredRole == .manager }
    all = managers.count
    ready = managers.count { $0.status.state != .down }
  }

  /// How many more managers can fail before the quorum is lost.
  var spare: Int { ready - (all / 2 + 1) }
}
