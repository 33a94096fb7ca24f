import SimBase
import SwarmModel

/// The tasks of one slot in ascending order of ID: usually one running task and its predecessors.
///
/// A slot is identified by its number for a replicated service, and by its node for a global service.
/// Source: moby/swarmkit `manager/orchestrator/slot.go`.
typealias SlotTasks = [Shared<SwarmTask>]

/// Identifies a slot: by slot number for replicated modes, and by node for global modes.
///
/// Source: moby/swarmkit `manager/orchestrator/slot.go` (`SlotTuple`).
struct TaskSlotIdentifier: Hashable, Comparable, Sendable {
  var service: ServiceID
  /// The slot number; 0 for global services and global jobs.
  var slot: UInt64 = 0
  /// The slot's node; nil for replicated services and replicated jobs.
  var node: NodeID?

  /// Orders keys by service, then slot number, then node.
  static func < (a: TaskSlotIdentifier, b: TaskSlotIdentifier) -> Bool {
    if a.service != b.service { return a.service < b.service }
    if a.slot != b.slot { return a.slot < b.slot }
    return (a.node?.raw ?? 0) < (b.node?.raw ?? 0)
  }
}

/// Groups tasks by slot number, in ascending order. Tasks keep their order within a slot.
func slotsByNumber(_ tasks: [Shared<SwarmTask>]) -> [SlotTasks] {
  groupTasksIntoSlots(tasks) { $0.slot }.map(\.slot)
}

/// Groups tasks by node, in ascending order of node ID. Tasks without a node come first.
func slotsByNode(_ tasks: [Shared<SwarmTask>]) -> [(node: NodeID?, slot: SlotTasks)] {
  groupTasksIntoSlots(tasks) { $0.nodeID?.raw ?? 0 }.map { ($0.slot[0].value.nodeID, $0.slot) }
}

private func groupTasksIntoSlots<Key: Hashable & Comparable>(
  _ tasks: [Shared<SwarmTask>], by key: (SwarmTask) -> Key
) -> [(key: Key, slot: SlotTasks)] {
  var indexByKey: [Key: Int] = [:]
  var groups: [(key: Key, slot: SlotTasks)] = []
  for task in tasks {
    let key = key(task.value)
    if let index = indexByKey[key] {
      groups[index].slot.append(task)
    } else {
      indexByKey[key] = groups.count
      groups.append((key, [task]))
    }
  }
  return groups.sorted { $0.key < $1.key }
}

/// Sorts a service's slots for scaling down, so that the slots to remove come last.
///
/// The slots on each node are numbered, with running slots first and then in order of slot number. Slots with a higher
/// position on their node are removed earlier, so the fullest nodes lose tasks first. A slot that has no node or is
/// being updated is removed before all others.
///
/// Source: moby/swarmkit `manager/orchestrator/replicated/services.go`, `slot.go`.
func sortedForScaleDown(_ slots: [SlotTasks]) -> [SlotTasks] {
  let preferred = slots.enumerated().sorted { a, b in
    let aRuns = hasRunningTask(a.element)
    let bRuns = hasRunningTask(b.element)
    if aRuns != bRuns { return aRuns }
    let aSlot = a.element[0].value.slot
    let bSlot = b.element[0].value.slot
    return aSlot != bSlot ? aSlot < bSlot : a.offset < b.offset
  }
  var onNode: [NodeID: Int] = [:]
  var ranked: [(rank: Int, position: Int, slot: SlotTasks)] = []
  for (position, (_, slot)) in preferred.enumerated() {
    var rank = Int.max
    if slot.count == 1, let node = slot[0].value.nodeID {
      rank = onNode[node, default: 0] + 1
      onNode[node] = rank
    }
    ranked.append((rank, position, slot))
  }
  return ranked.sorted { ($0.rank, $0.position) < ($1.rank, $1.position) }.map(\.slot)
}

private func hasRunningTask(_ slot: SlotTasks) -> Bool { slot.contains { $0.value.status.state == .running } }
