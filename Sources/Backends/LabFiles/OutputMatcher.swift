import SimBase

/// Matches a command's output against the expected output, treating randomly generated IDs as variables.
///
/// Each ID, token, digest or random suffix in the expected text is a variable. Its first match binds it, later matches
/// must agree, and two variables cannot have the same value. A short ID and its long form are bound together.
/// Any age or timestamp matches any other, and so do runs of spaces. Progress lines, empty lines and random network
/// details (`NondeterministicOutputNormalizer`) are ignored.
/// `...` matches any text within a line, or any number of lines if it stands alone.
public struct OutputMatcher: Sendable {
  /// Maps each ID in the expected text to the actual ID in this run.
  private var names = SortedMap<String, String>()
  /// Maps each actual ID to the ID in the expected text.
  private var expectedNames = SortedMap<String, String>()

  public init() {}

  /// Returns the text with each expected ID replaced by the actual ID that it has matched. Used for later commands.
  public func substitutingBoundIDs(_ text: String) -> String {
    var result = ""
    for piece in GeneratedIDScanner.splitIntoSegments(of: text) {
      switch piece {
      case .text(let text): result += text
      case .variable(let name): result += self.actualID(boundTo: name) ?? name
      }
    }
    return result
  }

  /// Returns whether the actual output matches the expected output. Even on a mismatch, the matcher remembers the IDs
  /// that it paired before the first differing line.
  public mutating func matches(expected: [String], actual: [String], isUnordered: Bool = false) -> Bool {
    let wanted = OutputMatcher.normalize(expected)
    let found = OutputMatcher.normalize(actual)
    return isUnordered
      ? tryMatchLinesInAnyOrder(expected: wanted, actual: found)
      : tryMatchLinesInOrder(expected: wanted[...], actual: found[...])
  }

  private mutating func tryMatchLinesInOrder(expected: ArraySlice<String>, actual: ArraySlice<String>) -> Bool {
    let head = expected.prefix { $0 != "..." }
    // Cheap test first: without a `...` line, the line counts must be equal.
    if head.count > actual.count || head.count == expected.count && head.count != actual.count { return false }
    for (line, other) in zip(head, actual) where !tryMatchLine(expected: line, actual: other) { return false }
    if head.count == expected.count { return true }
    let rest = expected.dropFirst(head.count).drop { $0 == "..." }
    for count in head.count...actual.count {
      let saved = self
      if tryMatchLinesInOrder(expected: rest, actual: actual.dropFirst(count)) { return true }
      self = saved
    }
    return false
  }

  private mutating func tryMatchLinesInAnyOrder(expected: [String], actual: [String]) -> Bool {
    var rest = actual
    for line in expected where line != "..." {
      guard let hit = rest.firstIndex(where: { tryMatchLine(expected: line, actual: $0) }) else { return false }
      rest.remove(at: hit)
    }
    return rest.isEmpty || expected.contains("...")
  }

  // MARK: Lines

  /// Returns whether two normalised lines match. If they do, binds each expected ID in the line to its actual ID.
  private mutating func tryMatchLine(expected: String, actual: String) -> Bool {
    let saved = self
    if tryMatchSegments(
      expected: GeneratedIDScanner.splitIntoSegments(of: expected)[...],
      actual: GeneratedIDScanner.splitIntoSegments(of: actual)[...])
    {
      return true
    }
    self = saved
    return false
  }

  private mutating func tryMatchSegments(
    expected wanted: ArraySlice<OutputLineSegment>, actual found: ArraySlice<OutputLineSegment>
  ) -> Bool {
    guard let first = wanted.first else { return found.isEmpty }
    switch first {
    case .variable(let name):
      guard case .variable(let other)? = found.first, tryBindGeneratedID(expected: name, actual: other) else {
        return false
      }
      return tryMatchSegments(expected: wanted.dropFirst(), actual: found.dropFirst())
    case .text(let text):
      guard let dots = text.firstRange(of: "...") else {
        guard case .text(let other)? = found.first, other.hasPrefix(text) else { return false }
        let rest = other.dropFirst(text.count)
        // The rest of the actual text must match the rest of the expected line.
        return tryMatchSegments(
          expected: wanted.dropFirst(),
          actual: rest.isEmpty ? found.dropFirst() : [.text(String(rest))] + found.dropFirst())
      }
      let before = String(text[..<dots.lowerBound])
      let after = String(text[dots.upperBound...])
      var rest = found
      if !before.isEmpty {
        guard case .text(let other)? = found.first, other.hasPrefix(before) else { return false }
        let left = String(other.dropFirst(before.count))
        rest = (left.isEmpty ? [] : [.text(left)]) + found.dropFirst()
      }
      return tryMatchAfterWildcard(expected: (after.isEmpty ? [] : [.text(after)]) + wanted.dropFirst(), actual: rest)
    }
  }

  /// Returns whether the expected segments that follow a `...` wildcard match the actual line. The wildcard may skip
  /// any amount of text.
  private mutating func tryMatchAfterWildcard(
    expected wanted: ArraySlice<OutputLineSegment>, actual found: ArraySlice<OutputLineSegment>
  ) -> Bool {
    var rest = found
    while true {
      let saved = self
      if tryMatchSegments(expected: wanted, actual: rest) { return true }
      self = saved
      guard let first = rest.popFirst() else { return false }
      if case .text(let text) = first, text.count > 1 { rest = [.text(String(text.dropFirst()))] + rest }
    }
  }

  // MARK: Bindings

  private func actualID(boundTo expected: String) -> String? {
    if let name = names[expected] { return name }
    guard expected.utf8.count == 12 else { return nil }
    for (long, name) in names.entries(from: expected) {
      guard long.hasPrefix(expected) else { break }
      if long.utf8.count > 12 { return String(name.prefix(12)) }
    }
    return nil
  }

  private mutating func tryBindGeneratedID(expected: String, actual: String) -> Bool {
    if expected.utf8.count != actual.utf8.count { return false }
    if let known = actualID(boundTo: expected) { return known == actual }
    if let other = expectedNames[actual], other != expected { return false }
    if expected.utf8.count > 12, let short = names[String(expected.prefix(12))], !actual.hasPrefix(short) {
      return false
    }
    names[expected] = actual
    expectedNames[actual] = expected
    return true
  }

  // MARK: Normalisation

  /// Removes the lines that comparisons ignore, and normalises ages, timestamps and whitespace in the others.
  public static func normalize(_ lines: [String]) -> [String] {
    NondeterministicOutputNormalizer.normalizedLines(lines).filter { !OutputLineNormalizer.isProgressLine($0) }.map {
      OutputLineNormalizer.normalize(NondeterministicOutputNormalizer.maskRandomValues($0))
    }
  }
}
