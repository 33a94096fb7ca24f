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

    @inlinable
    init(instant: Int64, sequence: UInt64, cause: UInt64, event: Event) {
      self.instant = instant
      self.sequence = sequence
      self.cause = cause
      self.event = event
    }

    @inlinable @inline(__always)
    func isDue(before other: Entry) -> Bool {
      instant != other.instant ? instant < other.instant : sequence < other.sequence
    }
  }

  /// A 4-ary min-heap of events. It is shallower than a binary heap, and the children of a node share a cache line.
  @usableFromInline var heap: [Entry] = []
  @usableFromInline var lastSequence: UInt64 = 0

  @inlinable
  public init() {}

  /// The number of pending events.
  @inlinable
  public var count: Int { heap.count }

  /// The time of the next event; nil if the queue is empty.
  @inlinable
  public var nextInstant: Instant? { heap.isEmpty ? nil : Instant(nanoseconds: heap[0].instant) }

  /// Schedules an event and returns its number.
  @discardableResult
  @inlinable
  public mutating func schedule(_ event: Event, at instant: Instant, causedBy cause: UInt64) -> UInt64 {
    lastSequence += 1
    let entry = Entry(instant: instant.nanoseconds, sequence: lastSequence, cause: cause, event: event)
    var child = heap.count
    heap.append(entry)
    while child > 0 {
      let parent = (child - 1) / 4
      if !entry.isDue(before: heap[parent]) { break }
      heap[child] = heap[parent]
      child = parent
    }
    heap[child] = entry
    return lastSequence
  }

  /// Removes and returns the next event if it is due at or before `limit`.
  @inlinable
  public mutating func popFirst(upTo limit: Instant) -> Entry? {
    if heap.isEmpty || heap[0].instant > limit.nanoseconds { return nil }
    let top = heap[0]
    let last = heap.remove(at: heap.count - 1)
    if !heap.isEmpty { replaceTop(with: last) }
    return top
  }

  /// Overwrites the top of the heap with `entry`, and sifts it down to its place.
  @inlinable
  mutating func replaceTop(with entry: Entry) {
    // In unspecialized code, each write to the array would look up its type.
    heap.withUnsafeMutableBufferPointer { buffer in
      let (heap, count) = (buffer.baseAddress.unsafelyUnwrapped, buffer.count)
      var parent = 0
      while 4 * parent + 1 < count {
        var least = 4 * parent + 1
        for child in least + 1..<Swift.min(least + 4, count) where heap[child].isDue(before: heap[least]) {
          least = child
        }
        if !heap[least].isDue(before: entry) { break }
        heap[parent] = heap[least]
        parent = least
      }
      heap[parent] = entry
    }
  }
}
