import SimBase
import SwarmModel
import SwarmStore

/// A task write that an orchestrator has planned. It is validated again when it is performed, because the store may
/// have changed by then.
enum PlannedTaskChange: Sendable {
  /// Creates a task in this slot. Skipped if the service's spec has changed meanwhile, because that change triggers
  /// another reconciliation.
  case create(Shared<Service>, slot: UInt64, node: NodeID?)
  /// Raises a task's desired state. Does nothing if the task no longer exists or already has that or a later state.
  case raise(TaskID, TaskState)
  /// Restarts the task.
  case restart(TaskID)
  /// Deletes the task.
  case delete(TaskID)
}

/// A queue of task writes that an orchestrator has planned but not yet performed.
///
/// A reconciliation is planned once and then written in batches. It cannot be planned again between batches, because
/// the writes already made would change the plan.
///
/// Source: moby/swarmkit `manager/state/store/memory.go` (`Batch`).
struct PlannedTaskChangeQueue: Sendable {
  private var queue = FIFOQueue<PlannedTaskChange>()

  init() {}

  var isEmpty: Bool { queue.isEmpty }

  mutating func append(_ write: PlannedTaskChange) { queue.append(write) }

  /// Adds writes that raise the desired state of tasks.
  mutating func enqueueDesiredStateChanges(of tasks: some Sequence<Shared<SwarmTask>>, to state: TaskState) {
    for task in tasks where task.value.desiredState < state { append(.raise(task.value.id, state)) }
  }

  /// Adds writes that delete tasks.
  mutating func enqueueDeletions(of tasks: some Sequence<Shared<SwarmTask>>) {
    for task in tasks { append(.delete(task.value.id)) }
  }

  /// Performs the queued writes until the transaction is full.
  mutating func performWrites(in tx: inout Transaction, restarts: inout RestartSupervisor, rng: inout SeededRNG) {
    while !tx.isFull, let write = queue.popFirst() {
      switch write {
      case .create(let planned, let slot, let node):
        guard let service = tx.store.services[planned.value.id]?.value, service.spec === planned.value.spec else {
          break
        }
        let task = newTask(
          for: service, slot: slot, node: node, cluster: tx.store.cluster?.value, at: tx.now, rng: &rng)
        tx.put(task, by: .orchestrator)
      case .raise(let id, let state):
        guard let task = tx.store.tasks[id]?.value, task.desiredState < state else { break }
        tx.update(id, by: .orchestrator) { $0.desiredState = state }
      case .restart(let id): restarts.restartTask(id, in: &tx, rng: &rng)
      case .delete(let id): tx.remove(id, by: .orchestrator)
      }
    }
  }
}
