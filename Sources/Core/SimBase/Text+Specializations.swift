// Without optimisation, a generic function of the standard library looks up its types for every element. These
// overloads have the same results. Swift prefers them, and they are specialized here, in a module that is always
// optimised.

extension String {
  public func split(separator: Character, maxSplits: Int = .max, omittingEmptySubsequences: Bool = true) -> [Substring]
  {
    self[...].split(separator: separator, maxSplits: maxSplits, omittingEmptySubsequences: omittingEmptySubsequences)
  }
}

extension Substring {
  public func split(separator: Character, maxSplits: Int = .max, omittingEmptySubsequences: Bool = true) -> [Substring]
  {
    split(maxSplits: maxSplits, omittingEmptySubsequences: omittingEmptySubsequences) { $0 == separator }
  }
}

extension [UInt8] {
  public func split(separator: UInt8, maxSplits: Int = .max, omittingEmptySubsequences: Bool = true)
    -> [ArraySlice<UInt8>]
  {
    self[...].split(separator: separator, maxSplits: maxSplits, omittingEmptySubsequences: omittingEmptySubsequences)
  }

  public func elementsEqual(_ other: [UInt8]) -> Bool { self == other }
}

extension ArraySlice<UInt8> {
  public func split(separator: UInt8, maxSplits: Int = .max, omittingEmptySubsequences: Bool = true)
    -> [ArraySlice<UInt8>]
  {
    split(maxSplits: maxSplits, omittingEmptySubsequences: omittingEmptySubsequences) { $0 == separator }
  }
}

extension [String] {
  public func contains(_ element: String) -> Bool { firstIndex(of: element) != nil }
}
