import SimBase
import SwarmModel
import SwarmStore

/// Orchestrates jobs, which are services whose tasks run to completion.
///
/// A job runs in iterations: each update of its service begins the next. Its tasks carry their iteration and are
/// desired COMPLETE. A job is reconciled when a leader starts, when its service changes, and when a task ends that was
/// still desired. Node changes do not trigger a reconciliation.
///
/// A *replicated job* has a completion count and a concurrency limit, and each task gets its own slot, from 0 on; a
/// *global job* wants one completion on each node that is ready, active and meets the constraints. Tasks that failed go
/// to the restart supervisor, tasks of older iterations are desired REMOVE.
///
/// **Swarmkit quirks that are reproduced:**
/// - A node that joins or becomes eligible gets a global job's task only when something else triggers a reconciliation.
/// - Draining or losing a node does not move the tasks of a replicated job.
/// - A task that its policy gives up on frees its slot or node: the next reconciliation creates a new one there. So
///   `none` and a limit of attempts only hold until then.
/// - A global job's limit of attempts is never reached (`RestartSupervisor`).
/// - If more tasks of an iteration run than it may have at once, the difference wraps around and does not hold back new
///   ones; if more are done or running than wanted, nothing at all happens.
///
/// **Differs from Docker:** swarmkit's job orchestrator is never stopped, and keeps running without effect after its
/// manager has lost the leadership. This one stops then, like the other components.
///
/// Source: moby/swarmkit `manager/orchestrator/jobs`.
public struct JobsOrchestrator: LeaderOnlyComponent {
  private var restarts = RestartSupervisor()
  private var deletedServices = SortedWorkQueue<ServiceID>()
  private var changedServices = SortedWorkQueue<ServiceID>()
  private var writes = PlannedTaskChangeQueue()

  public init() {}

  /// The time at which the next restart delay expires.
  public var nextDeadline: Instant? { restarts.nextDeadline }

  /// Whether there are tasks to start or write, or jobs to reconcile.
  public var wantsToWrite: Bool {
    restarts.wantsToWrite || !deletedServices.isEmpty || !changedServices.isEmpty || !writes.isEmpty
  }

  /// Resumes the restarts that the previous leader left unfinished, then queues every job for reconciliation.
  public mutating func start(with store: Store, at now: Instant, rng: inout SeededRNG) {
    var stranded: [TaskID] = []
    let orphans = NewLeaderTaskRepairer.recoverTasks(
      in: store, at: now, restarts: &restarts, includesService: { $0.spec.value.mode.isJob },
      slotKeyForTask: { task, id in
        // A replicated job's tasks are grouped by slot number, and a global job's tasks by node.
        store.services[id]?.value.spec.value.mode == .globalJob
          ? TaskSlotIdentifier(service: id, node: task.nodeID) : TaskSlotIdentifier(service: id, slot: task.slot)
      },
      repairTask: { task in
        let isGlobal = task.serviceID.flatMap { store.services[$0] }?.value.spec.value.mode == .globalJob
        let isLost = task.nodeID.flatMap { store.nodes[$0] }?.value.isDownOrDrained ?? true
        if isGlobal && isLost && task.desiredState <= .complete { stranded.append(task.id) }
      })
    for id in orphans { writes.append(.delete(id)) }
    for id in stranded { writes.append(.raise(id, .shutdown)) }
    for (id, service) in store.services where service.value.spec.value.mode.isJob { changedServices.insert(id) }
  }

  /// Queues the jobs that a store event affects.
  public mutating func handleStoreEvent(_ event: StoreEvent, in store: Store, at now: Instant, rng: inout SeededRNG) {
    restarts.handleStoreEvent(event)
    switch event {
    case .task(.some, let new?):
      let task = new.value
      if task.status.state > .running, task.desiredState <= .complete, let id = task.serviceID,
        store.services[id]?.value.spec.value.mode.isJob == true
      {
        changedServices.insert(id)
      }
    case .service(_, let new?): if new.value.spec.value.mode.isJob { changedServices.insert(new.value.id) }
    case .service(let old?, nil):
      if old.value.spec.value.mode.isJob {
        changedServices.remove(old.value.id)
        deletedServices.insert(old.value.id)
        restarts.clearRestartHistory(of: old.value.id)
      }
    case .task, .node, .service, .network, .secret, .config, .volume, .cluster: break
    }
  }

  /// Handles the restart delays that have expired.
  public mutating func handleDeadline(in store: Store, at now: Instant, rng: inout SeededRNG) {
    restarts.handleDeadline(at: now)
  }

  /// Starts tasks and reconciles jobs until the transaction is full.
  public mutating func writeChanges(_ tx: inout Transaction, rng: inout SeededRNG) {
    _ = restarts.startTasksWhoseDelayExpired(in: &tx)
    writes.performWrites(in: &tx, restarts: &restarts, rng: &rng)
    while !tx.isFull, tryReconcileNextJob(in: tx.store) {
      writes.performWrites(in: &tx, restarts: &restarts, rng: &rng)
    }
  }

  /// Reconciles the next deleted or changed job. Returns false if none is left.
  private mutating func tryReconcileNextJob(in store: Store) -> Bool {
    if let id = deletedServices.popFirst() {
      writes.enqueueDesiredStateChanges(of: store.tasks(of: id), to: .remove)
    } else if let id = changedServices.popFirst() {
      if let service = store.services[id] { reconcileJob(service, in: store) }
    } else {
      return false
    }
    return true
  }

  private mutating func reconcileJob(_ service: Shared<Service>, in store: Store) {
    switch service.value.spec.value.mode {
    case .replicatedJob(let maxConcurrent, let totalCompletions):
      planReplicatedJob(
        service, tasks: store.tasks(of: service.value.id), maxConcurrent: maxConcurrent,
        totalCompletions: totalCompletions, into: &writes)
    case .globalJob: planGlobalJob(service, in: store, into: &writes)
    case .replicated, .global: break
    }
  }
}
