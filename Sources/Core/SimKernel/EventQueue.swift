import SimBase

/// The simulation's single queue of pending events, ordered by time and then sequence number.
///
/// Events are trivial values with no strings or references. Message payloads are stored in a `SlabAllocator`. Two
/// events at the same instant happen in the order in which they were scheduled.
public struct EventQueue<Event: BitwiseCopyable & Sendable>: Sendable {
  /// A scheduled event.
  public struct Entry: BitwiseCopyable, Sendable {
    /// The event's virtual time, in nanoseconds.
    public var instant: Int64
    /// The event's sequence number, starting at 1. Other events refer to it in `cause`.
    public var sequence: UInt64
    /// The sequence number of the event that caused this event. Zero if the event came from outside the simulation.
    public var cause: UInt64
    public var event: Event
  }

  /// A 4-ary min-heap of events. It is shallower than a binary heap, and the children of a node share a cache line.
  private var heap: [Entry] = []
  private var lastSequence: UInt64 = 0

  public init() {}

  /// The number of pending events.
  public var count: Int { heap.count }

  /// The time of the next event; nil if the queue is empty.
  public var nextInstant: Instant? { heap.first.map { Instant(nanoseconds: $0.instant) } }

  /// Schedules an event and returns its number.
  @discardableResult
  public mutating func schedule(_ event: Event, at instant: Instant, causedBy cause: UInt64) -> UInt64 {
    lastSequence += 1
    heap.append(Entry(instant: instant.nanoseconds, sequence: lastSequence, cause: cause, event: event))
    var child = heap.count - 1
    while child > 0 {
      let parent = (child - 1) / 4
      if !isEntry(at: child, dueBeforeEntryAt: parent) { break }
      heap.swapAt(child, parent)
      child = parent
    }
    return lastSequence
  }

  /// Removes and returns the next event if it is due at or before `limit`.
  public mutating func popFirst(upTo limit: Instant) -> Entry? {
    guard let top = heap.first, top.instant <= limit.nanoseconds else { return nil }
    let last = heap.removeLast()
    if !heap.isEmpty {
      heap[0] = last
      siftDown()
    }
    return top
  }

  private func isEntry(at a: Int, dueBeforeEntryAt b: Int) -> Bool {
    heap[a].instant != heap[b].instant ? heap[a].instant < heap[b].instant : heap[a].sequence < heap[b].sequence
  }

  private mutating func siftDown() {
    var parent = 0
    while true {
      let first = 4 * parent + 1
      if first >= heap.count { return }
      var least = first
      for child in first + 1..<Swift.max(first + 1, Swift.min(first + 4, heap.count))
      where isEntry(at: child, dueBeforeEntryAt: least) {
        least = child
      }
      if !isEntry(at: least, dueBeforeEntryAt: parent) { return }
      heap.swapAt(least, parent)
      parent = least
    }
  }
}
