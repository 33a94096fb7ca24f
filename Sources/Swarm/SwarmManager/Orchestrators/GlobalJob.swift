import SimBase
import SwarmModel
import SwarmStore

/// Queues the task writes that reconcile a global job. Each candidate node without a task of the current iteration gets
/// one. Failed tasks are restarted, tasks of older iterations are removed, and tasks on down or drained nodes are
/// stopped.
///
/// A candidate node is ready and active, and meets the placement constraints. If a node stops meeting them, its task is
/// left for the constraint enforcer to reject.
///
/// Source: moby/swarmkit `manager/orchestrator/jobs/global/reconciler.go`.
func planGlobalJob(_ service: Shared<Service>, in store: Store, into writes: inout PlannedTaskChangeQueue) {
  let iteration = service.value.jobStatus?.iteration ?? 0
  var current: [NodeID: Shared<SwarmTask>] = [:]
  var failed: [TaskID] = []
  var outdated: SlotTasks = []
  for box in store.tasks(of: service.value.id) {
    let task = box.value
    guard let own = task.jobIteration else { continue }
    if own != iteration {
      outdated.append(box)
    } else if task.desiredState <= .complete {
      if task.status.state > .complete { failed.append(task.id) }
      if let node = task.nodeID { current[node] = box }
    }
  }

  let constraints = PlacementConstraint.parseIgnoringErrors(service.value.spec.value.task.placement)
  var stranded: SlotTasks = []
  for (id, node) in store.nodes where constraints.areAllSatisfied(by: node.value) {
    if node.value.isDownOrDrained {
      if let task = current[id], task.value.status.state <= .running { stranded.append(task) }
    } else if node.value.spec.availability == .active && node.value.status.state == .ready && current[id] == nil {
      writes.append(.create(service, slot: 0, node: id))
    }
  }
  for id in failed { writes.append(.restart(id)) }
  writes.enqueueDesiredStateChanges(of: outdated, to: .remove)
  writes.enqueueDesiredStateChanges(of: stranded, to: .shutdown)
}
