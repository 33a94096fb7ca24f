import SimBase
import SwarmModel
import SwarmStore

/// Deletes tasks beyond the history limit, and removed tasks that have stopped.
///
/// A slot (for a global service, a node) is checked after a task was created in it. It keeps as many tasks as the
/// cluster's `taskHistoryRetentionLimit` says, running ones included. If the restart policy limits attempts, it keeps
/// that limit plus one instead, because the next leader counts attempts from these tasks. A negative limit keeps all.
/// Above the limit the oldest are deleted first, if they have ended or were shut down before they had a node. If more
/// than one other task had to be skipped, the slot stays queued; otherwise it is checked again only after the next
/// creation. Jobs are never trimmed.
///
/// Tasks desired REMOVE are deleted once they have ended, or at once while they have no node; orphaned tasks without a
/// service likewise.
///
/// Both checks run 250 ms after the first event since the last check, or as soon as more than 1,000 items are queued.
/// A new leader also checks for removed and orphaned tasks when it starts.
///
/// Source: moby/swarmkit `manager/orchestrator/taskreaper/task_reaper.go`.
public struct TaskReaper: LeaderOnlyComponent {
  /// How long the reaper collects task events before it runs. Source: `reaperBatchingInterval`.
  static let batchingInterval = Duration.milliseconds(250)
  /// The number of queued items above which the reaper runs immediately. Source: `maxDirty`.
  static let gatherLimit = 1000

  var limit: Int64 = 0
  private var dirtySlots = SortedWorkQueue<TaskSlotIdentifier>()
  private var stopped = SortedWorkQueue<TaskID>()
  var tasksToDelete = SortedWorkQueue<TaskID>()

  /// The time at which the reaper next checks the queued slots and tasks. It is nil until a task event schedules a
  /// check.
  public private(set) var nextDeadline: Instant?
  /// Whether any task is waiting to be deleted.
  public var wantsToWrite: Bool { !tasksToDelete.isEmpty }

  public init() {}

  /// Queues the stopped tasks that the previous leader did not delete.
  public mutating func start(with store: Store, at now: Instant, rng: inout SeededRNG) {
    limit = store.cluster?.value.spec.taskHistoryRetentionLimit ?? 0
    for (_, task) in store.tasks { enqueueForDeletionIfStopped(task.value) }
    if !stopped.isEmpty { markTasksForDeletion(in: store) }
  }

  /// Queues a slot for history trimming when a task is created in it, and queues stopped tasks for possible deletion.
  public mutating func handleStoreEvent(_ event: StoreEvent, in store: Store, at now: Instant, rng: inout SeededRNG) {
    switch event {
    case .task(nil, let new?):
      // Tasks without a service have no slot.
      if let service = new.value.serviceID {
        dirtySlots.insert(TaskSlotIdentifier(service: service, slot: new.value.slot, node: new.value.nodeID))
      }
    case .task(.some, let new?): enqueueForDeletionIfStopped(new.value)
    case .cluster(.some, let new?): limit = new.value.spec.taskHistoryRetentionLimit
    case .task, .node, .service, .network, .secret, .config, .volume, .cluster: return
    }
    if dirtySlots.count + stopped.count > TaskReaper.gatherLimit {
      nextDeadline = nil
      markTasksForDeletion(in: store)
    } else if nextDeadline == nil {
      nextDeadline = now + TaskReaper.batchingInterval
    }
  }

  /// Checks the queued slots and tasks once the batching interval has passed.
  public mutating func handleDeadline(in store: Store, at now: Instant, rng: inout SeededRNG) {
    guard let deadline = nextDeadline, deadline <= now else { return }
    nextDeadline = nil
    markTasksForDeletion(in: store)
  }

  /// Deletes tasks until the transaction is full.
  public mutating func writeChanges(_ tx: inout Transaction, rng: inout SeededRNG) {
    while !tx.isFull, let id = tasksToDelete.popFirst() { tx.remove(id, by: .reaper) }
  }

  private mutating func enqueueForDeletionIfStopped(_ task: SwarmTask) {
    let state = task.status.state
    let isRemoved = task.desiredState == .remove && (state < .assigned || state >= .complete)
    if isRemoved || (task.serviceID == nil && state >= .orphaned) { stopped.insert(task.id) }
  }

  private mutating func markTasksForDeletion(in store: Store) {
    while let id = stopped.popFirst() { tasksToDelete.insert(id) }
    // Scan each service once, because thousands of its slots may be queued together.
    var gathered = dirtySlots.all[...]
    while let service = gathered.first?.service {
      let own = gathered.prefix { $0.service == service }
      gathered = gathered.dropFirst(own.count)
      trimTaskHistory(of: service, slotKeys: own, in: store)
    }
  }

  private mutating func trimTaskHistory(of id: ServiceID, slotKeys: ArraySlice<TaskSlotIdentifier>, in store: Store) {
    guard let service = store.services[id]?.value else {
      for slot in slotKeys { dirtySlots.remove(slot) }
      return
    }
    let spec = service.spec.value
    var kept = limit
    if let attempts = spec.task.restart?.maxAttempts, attempts > 0 { kept = Int64(clamping: attempts &+ 1) }
    if kept < 0 || spec.mode.isJob {
      for slot in slotKeys { dirtySlots.remove(slot) }
      return
    }
    var slots = SortedMap<TaskSlotIdentifier, SlotTasks>()
    for task in store.tasks(of: id) {
      // A global service's task has a node from its creation on; a replicated one gets it later and keeps its slot.
      let key = TaskSlotIdentifier(
        service: id, slot: spec.mode.isGlobal ? 0 : task.value.slot, node: spec.mode.isGlobal ? task.value.nodeID : nil)
      slots[key, default: []].append(task)
    }
    for slot in slotKeys {
      if !trimHistoryReturningNeedsRecheck(slots[slot] ?? [], to: Int(clamping: kept)) { dirtySlots.remove(slot) }
    }
  }

  /// Marks a slot's oldest tasks for deletion if the slot has more tasks than `limit`. Returns true if the slot must be
  /// checked again later.
  private mutating func trimHistoryReturningNeedsRecheck(_ slot: SlotTasks, to limit: Int) -> Bool {
    var excess = slot.count - limit
    var others = 0
    let oldestFirst = slot.sorted { ($0.value.timestamp, $0.value.id) < ($1.value.timestamp, $1.value.id) }
    for box in oldestFirst where excess > 0 {
      let task = box.value
      let willNeverRun = task.status.state < .assigned && task.desiredState > .running
      if task.status.state > .running || willNeverRun {
        tasksToDelete.insert(task.id)
        excess -= 1
      } else {
        others += 1
      }
    }
    return others > 1
  }
}
