import Applications
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore

/// Finds the failures that a swarm would have survived before a command, and no longer does.
struct ToleranceLoss {
  let before: Store
  let after: Store

  var lines: [String] { managerLines + after.services.values.map(\.value).compactMap(line(of:)).sorted() }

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

  private func line(of service: Service) -> String? {
    let spec = service.spec.value
    guard let earlier = before.services[service.id]?.value.spec.value, !spec.mode.isJob else { return nil }
    let nodes = runningNodes(of: service.id, in: after)
    guard let node = nodes.first.flatMap({ after.nodes[$0]?.value.hostname }) else { return nil }
    if spec.task.restart?.condition == RestartCondition.none, earlier.task.restart?.condition != RestartCondition.none {
      return "\(service.name) no longer replaces a task that ends"
    }
    if nodes.count > 1 { return nil }
    if !spec.mode.isGlobal, eligibleNodeCount(for: spec, in: after) == 1,
      eligibleNodeCount(for: earlier, in: before) > 1
    {
      return "\(service.name) can run only on \(node), and is down for as long as that node is"
    }
    let earlierCount = runningNodes(of: service.id, in: before).count
    return earlierCount > 1 ? "\(service.name) runs on one node instead of \(earlierCount), and stops with it" : nil
  }

  private func runningNodes(of service: ServiceID, in store: Store) -> Set<NodeID> {
    let running = store.tasks(of: service).map(\.value).filter { $0.isWanted && $0.status.state == .running }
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
