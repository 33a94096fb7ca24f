/// A pool of reusable numbered slots. It stores the payloads of network messages while their delivery events wait in
/// the event queue.
public struct SlabAllocator<Element: Sendable>: Sendable {
  @usableFromInline var places: [Element?] = []
  @usableFromInline var free: [UInt32] = []

  @inlinable
  public init() {}

  @inlinable
  public var count: Int { places.count - free.count }

  /// Stores an element and returns its slot.
  @inlinable
  public mutating func insert(_ element: Element) -> UInt32 {
    if let slot = free.popLast() {
      places[Int(slot)] = element
      return slot
    }
    places.append(element)
    return UInt32(places.count - 1)
  }

  /// The element in a slot, which must not be empty.
  @inlinable
  public subscript(slot: UInt32) -> Element {
    guard let element = places[Int(slot)] else { preconditionFailure("slab place \(slot) is empty") }
    return element
  }

  /// Removes and returns the element in a slot. Traps if the slot is empty: each slot must be removed exactly once.
  @inlinable
  public mutating func remove(at slot: UInt32) -> Element {
    guard let element = places[Int(slot)].take() else { preconditionFailure("slab place \(slot) is empty") }
    free.append(slot)
    return element
  }
}
