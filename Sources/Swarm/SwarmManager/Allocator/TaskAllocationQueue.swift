import SimBase
import SwarmModel

/// A queue of tasks that wait for network allocation, in order of arrival. Adding a task that is already queued does
/// not change its position.
struct TaskAllocationQueue: Sendable {
  /// A task that waits for network allocation. The entry holds the task's network attachments from when it was queued,
  /// and the reason for its last failed allocation.
  struct QueuedTask: Sendable {
    var id: TaskID
    var networks: [NetworkAttachment]
    var reason: AllocationError?
  }

  private var entries = SortedMap<UInt64, QueuedTask>()
  private var places = SortedMap<TaskID, UInt64>()
  private var arrivals: UInt64 = 0

  var isEmpty: Bool { entries.isEmpty }
  var count: Int { entries.count }
  /// The task that has waited longest.
  var first: QueuedTask? { entries.first?.value }

  func contains(_ id: TaskID) -> Bool { places.contains(id) }

  func allocationError(of id: TaskID) -> AllocationError? { places[id].flatMap { entries[$0]?.reason } }

  /// Returns the first entry after a queue position, or nil if there is none.
  func nextQueuedTask(after queuePosition: UInt64?) -> (place: UInt64, entry: QueuedTask)? {
    for (key, entry) in entries.entries(from: queuePosition.map { $0 + 1 } ?? 0) { return (key, entry) }
    return nil
  }

  mutating func addOrUpdate(_ entry: QueuedTask) {
    if let position = places[entry.id] {
      entries[position] = entry
      return
    }
    arrivals += 1
    places[entry.id] = arrivals
    entries[arrivals] = entry
  }

  @discardableResult
  mutating func remove(_ id: TaskID) -> QueuedTask? {
    guard let position = places.removeValue(id) else { return nil }
    return entries.removeValue(position)
  }

  /// Moves all entries of `other` to the end of this queue, keeping their order and leaving `other` empty.
  mutating func moveEntries(from other: inout TaskAllocationQueue) {
    for (_, entry) in other.entries { addOrUpdate(entry) }
    other = TaskAllocationQueue()
  }
}
