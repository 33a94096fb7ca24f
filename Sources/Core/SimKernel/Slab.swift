/// Holds messages in reusable numbered slots while their events are in the queue.
public struct Slab<Element: Sendable>: Sendable {
  private var places: [Element?] = []
  private var free: [UInt32] = []

  public init() {}

  public var count: Int { places.count - free.count }

  /// Stores an element and returns its slot.
  public mutating func insert(_ element: Element) -> UInt32 {
    if let slot = free.popLast() {
      places[Int(slot)] = element
      return slot
    }
    places.append(element)
    return UInt32(places.count - 1)
  }

  /// Removes and returns the element in a slot. Traps if the slot is empty, because each event owns its message.
  public mutating func remove(at slot: UInt32) -> Element {
    guard let element = places[Int(slot)].take() else { preconditionFailure("slab place \(slot) is empty") }
    free.append(slot)
    return element
  }
}
