// The standard library writes these algorithms for any collection. Called from code that is not optimised, they look up
// the collection's associated types and allocate memory for every element. These overloads have the same results, and
// Swift prefers them for an array.

extension Array {
  @inlinable
  public var isEmpty: Bool { count == 0 }

  @inlinable
  public var first: Element? { count == 0 ? nil : self[0] }

  @inlinable
  public func firstIndex(where predicate: (Element) throws -> Bool) rethrows -> Int? {
    for index in 0..<count where try predicate(self[index]) { return index }
    return nil
  }

  @inlinable
  public func first(where predicate: (Element) throws -> Bool) rethrows -> Element? {
    guard let index = try firstIndex(where: predicate) else { return nil }
    return self[index]
  }

  @inlinable
  public func contains(where predicate: (Element) throws -> Bool) rethrows -> Bool {
    try firstIndex(where: predicate) != nil
  }

  @inlinable
  public func filter(_ isIncluded: (Element) throws -> Bool) rethrows -> [Element] {
    var included: [Element] = []
    for index in 0..<count where try isIncluded(self[index]) { included.append(self[index]) }
    return included
  }

  @inlinable
  public func map<Mapped, Failure: Error>(_ transform: (Element) throws(Failure) -> Mapped) throws(Failure) -> [Mapped]
  {
    var mapped: [Mapped] = []
    if count > 0 { mapped.reserveCapacity(count) }
    for index in 0..<count { mapped.append(try transform(self[index])) }
    return mapped
  }
}
