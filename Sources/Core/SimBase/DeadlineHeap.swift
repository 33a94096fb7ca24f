/// A min-heap of keyed deadlines, with ties broken by key. Setting a key again moves its deadline.
///
/// A state machine with many deadlines uses this to answer `nextDeadline` in O(1). Moved or cancelled entries stay in
/// the heap until they reach the top, where they are dropped because their key has another deadline, or none.
public struct DeadlineHeap<Key: Hashable & Comparable & Sendable>: Sendable {
  @usableFromInline struct Entry: Sendable {
    @usableFromInline var instant: Instant
    @usableFromInline var key: Key

    @inlinable
    init(instant: Instant, key: Key) {
      self.instant = instant
      self.key = key
    }
  }

  @usableFromInline var heap: [Entry] = []
  @usableFromInline var live: [Key: Instant] = [:]
  /// Stored, because it is read after every event.
  @usableFromInline var earliestInstant: Instant?

  /// The earliest deadline, or nil while there is none.
  @inlinable
  public var nextDeadline: Instant? { earliestInstant }

  @inlinable
  public init() {}

  /// How many keys have a deadline.
  @inlinable
  public var count: Int { live.count }

  /// The earliest deadline and its key, or nil while there is none.
  @inlinable
  public var first: (instant: Instant, key: Key)? { heap.first.map { ($0.instant, $0.key) } }

  /// The deadline of `key`, or nil.
  @inlinable
  public subscript(key: Key) -> Instant? { live[key] }

  /// Sets or moves the deadline of `key`.
  @inlinable
  public mutating func set(_ key: Key, to instant: Instant) {
    if live.updateValue(instant, forKey: key) == instant { return }
    push(Entry(instant: instant, key: key))
    dropStaleEntries()
  }

  /// Removes the deadline of `key`, if the key has one.
  @inlinable
  public mutating func cancel(_ key: Key) {
    if live.removeValue(forKey: key) != nil { dropStaleEntries() }
  }

  @inlinable
  public mutating func removeAll() {
    heap.removeAll()
    live.removeAll()
    earliestInstant = nil
  }

  /// Removes and returns the earliest deadline if it is at or before `now`; otherwise returns nil.
  @inlinable
  public mutating func popFirst(upTo now: Instant) -> (instant: Instant, key: Key)? {
    guard let nextDeadline, nextDeadline <= now else { return nil }
    let top = heap[0]
    live[top.key] = nil
    dropStaleEntries()
    return (top.instant, top.key)
  }

  /// Removes cancelled and superseded entries from the top of the heap, so that `first` is always a current deadline.
  @inlinable
  mutating func dropStaleEntries() {
    while !heap.isEmpty && live[heap[0].key] != heap[0].instant { removeTop() }
    earliestInstant = heap.isEmpty ? nil : heap[0].instant
  }

  @inlinable @inline(__always)
  func precedes(_ a: Entry, _ b: Entry) -> Bool {
    a.instant != b.instant ? a.instant < b.instant : a.key < b.key
  }

  /// Adds an entry and sifts it up to its place.
  @inlinable
  mutating func push(_ entry: Entry) {
    var child = heap.count
    heap.append(entry)
    while child > 0 {
      let parent = (child - 1) / 2
      if !precedes(entry, heap[parent]) { return }
      heap[child] = heap[parent]
      heap[parent] = entry
      child = parent
    }
  }

  /// Replaces the top entry with the last one, and sifts that down to its place.
  @inlinable
  mutating func removeTop() {
    let last = heap.remove(at: heap.count - 1)
    if heap.isEmpty { return }
    var parent = 0
    while 2 * parent + 1 < heap.count {
      var least = 2 * parent + 1
      if least + 1 < heap.count && precedes(heap[least + 1], heap[least]) { least += 1 }
      if !precedes(heap[least], last) { break }
      heap[parent] = heap[least]
      parent = least
    }
    heap[parent] = last
  }
}
