import SimBase
import SwarmModel
import SwarmStore

/// Repairs the task state that the previous leader left unfinished, before a new leader's orchestrator starts.
///
/// Tasks whose service no longer exists are deleted. A task that is desired READY waits for the rest of its restart
/// delay, counted from its last status. It no longer waits for the task that it replaces.
///
/// The restart history is rebuilt from each slot's tasks of the newest spec version. All but the oldest of them count
/// as restarts.
///
/// Source: moby/swarmkit `manager/orchestrator/taskinit/init.go`.
enum NewLeaderTaskRepairer {
  /// Resumes delayed starts, rebuilds restart histories, and calls `repairTask` for each task of the services that
  /// `includesService` accepts.
  ///
  /// Returns the tasks whose service no longer exists, in ascending order of ID, for the caller to delete.
  static func recoverTasks(
    in store: Store, at now: Instant, restarts: inout RestartSupervisor, includesService: (Service) -> Bool,
    slotKeyForTask: (SwarmTask, ServiceID) -> TaskSlotIdentifier, repairTask: (SwarmTask) -> Void
  ) -> [TaskID] {
    var orphans: [TaskID] = []
    var places = SortedMap<TaskSlotIdentifier, SlotTasks>()
    for (id, box) in store.tasks {
      guard let serviceID = box.value.serviceID else { continue }
      guard let service = store.services[serviceID] else {
        orphans.append(id)
        continue
      }
      if !includesService(service.value) { continue }
      places[slotKeyForTask(box.value, serviceID), default: []].append(box)
      repairTask(box.value)
      resumeDelayedStart(box.value, at: now, restarts: &restarts)
    }
    for (slotKeyForTask, slot) in places {
      rebuildRestartHistory(from: slot, slotKey: slotKeyForTask, at: now, restarts: &restarts)
    }
    return orphans
  }

  private static func resumeDelayedStart(_ task: SwarmTask, at now: Instant, restarts: inout RestartSupervisor) {
    guard task.desiredState == .ready, task.status.state <= .complete else { return }
    let delay = task.spec.restartDelay
    let left = task.timestamp + delay - now
    restarts.delayStart(of: task, after: min(delay, max(left, .zero)), waitingFor: nil, at: now)
  }

  private static func rebuildRestartHistory(
    from slot: SlotTasks, slotKey: TaskSlotIdentifier, at now: Instant, restarts: inout RestartSupervisor
  ) {
    let newest = slot.compactMap(\.value.specVersion).max() ?? 0
    let current = slot.filter { $0.value.specVersion == newest }.sorted {
      ($0.value.meta.createdAt, $0.value.id) < ($1.value.meta.createdAt, $1.value.id)
    }
    for replacement in current.dropFirst() {
      restarts.recordRestart(replacement: replacement.value, in: slotKey, at: now)
    }
  }
}
