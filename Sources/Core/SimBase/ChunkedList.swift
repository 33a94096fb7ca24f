/// An append-only list stored in immutable chunks, for logs and events. A copy shares all chunks but the last.
public struct ChunkedList<Element: Sendable>: Sendable {
  @usableFromInline var sealed: [Shared<[Element]>] = []
  @usableFromInline var open: [Element] = []
  @usableFromInline var droppedCount: Int = 0

  /// How many elements have been dropped from the front.
  @inlinable
  public var dropped: Int { droppedCount }

  @inlinable
  static var chunkLimit: Int { 256 }

  @inlinable
  public init() {}

  @inlinable
  public init(_ elements: some Sequence<Element>) { for element in elements { append(element) } }

  /// The number of elements in the list, not counting dropped ones.
  @inlinable
  public var count: Int { sealed.count * Self.chunkLimit + open.count }
  /// The sequence number of the next element to be appended. Dropping elements does not renumber the others.
  @inlinable
  public var endNumber: Int { dropped + count }

  /// Adds an element.
  @inlinable
  public mutating func append(_ element: Element) {
    open.append(element)
    if open.count == Self.chunkLimit {
      sealed.append(Shared(open))
      open = []
    }
  }

  /// Drops whole chunks from the front, as long as at least `limit` elements would remain.
  @inlinable
  public mutating func dropOldest(keepingAtLeast limit: Int) {
    while count - Self.chunkLimit >= limit && !sealed.isEmpty {
      sealed.removeFirst()
      droppedCount += Self.chunkLimit
    }
  }

  /// The element with this sequence number; nil if it was dropped or has not been appended yet.
  @inlinable
  public subscript(number number: Int) -> Element? {
    let index = number - dropped
    if index < 0 || index >= count { return nil }
    let chunk = index / Self.chunkLimit
    return chunk < sealed.count ? sealed[chunk].value[index % Self.chunkLimit] : open[index % Self.chunkLimit]
  }

  /// Returns the elements whose sequence number is `number` or higher, except those that were dropped.
  @inlinable
  public func elements(fromSequenceNumber number: Int) -> [Element] {
    var found: [Element] = []
    for n in max(number, dropped)..<max(endNumber, number, dropped) {
      if let element = self[number: n] { found.append(element) }
    }
    return found
  }
}
