import SimBase
import SwarmModel
import SwarmStore

/// Runs the scheduler alone on ready nodes and pending tasks, for `make bench`.
///
/// The caller measures the time, because the simulation modules have no real clock.
///
/// Source: moby/swarmkit `manager/scheduler/scheduler_test.go` (`benchScheduler`).
public struct SchedulerBenchmark: Sendable {
  /// The store, initially as a new leader's scheduler would find it.
  public private(set) var store = Store()
  private var scheduler = Scheduler()
  private var rng = SeededRNG(seed: 1, label: "bench/scheduler")
  private var now = Instant.zero

  /// Creates a store with `nodes` ready nodes and `tasks` pending tasks, in services of `perService` tasks.
  public init(nodes: Int, tasks: Int, perService: Int) {
    for _ in 0..<nodes {
      var node = Node()
      node.id = NodeID(drawnFrom: &rng)
      node.status.state = .ready
      node.description = NodeDescription()
      _ = store.apply(.putNode(Shared(node)))
    }
    var made = 0
    while made < tasks {
      var service = Service()
      service.id = ServiceID(drawnFrom: &rng)
      _ = store.apply(.putService(Shared(service)))
      for _ in 0..<min(perService, tasks - made) {
        var task = SwarmTask()
        task.id = TaskID(drawnFrom: &rng)
        task.serviceID = service.id
        task.serviceSpec = service.spec
        task.specVersion = 0
        task.status.state = .pending
        task.desiredState = .running
        _ = store.apply(.putTask(Shared(task)))
        made += 1
      }
    }
  }

  /// Loads the store into the scheduler and runs one pass. Returns the number of decisions.
  public mutating func runPassAndCountDecisions() -> Int {
    scheduler.start(with: store, at: now, rng: &rng)
    return scheduler.decisionsLeft
  }

  /// Commits the decisions to the store in batches. Returns the number of tasks that have a node.
  public mutating func commitAndCountAssignedTasks() -> Int {
    var version: UInt64 = 1
    while scheduler.wantsToWrite {
      version += 1
      var tx = Transaction(store, version: version, at: now)
      scheduler.writeChanges(&tx, rng: &rng)
      let events = tx.changes.compactMap { store.apply($0) }
      scheduler.didCommitWrite(in: store, at: now)
      for event in events { scheduler.handleStoreEvent(event, in: store, at: now, rng: &rng) }
      scheduler.didObserveCommit(in: store, at: now, rng: &rng)
    }
    return store.tasks.count { $0.value.value.nodeID != nil }
  }
}
