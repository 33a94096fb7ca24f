import SimBase

/// Matches a command's output against the expected output, treating randomly generated IDs as variables.
///
/// Each ID, token, digest or random suffix in the expected text is a variable. Its first match binds it, later matches
/// must agree, and two variables cannot have the same value. A short ID and its long form are bound together.
/// Any age or timestamp matches any other, and so do runs of spaces. Progress lines, empty lines and random network
/// details (`RandomOutputNormalizer`) are ignored.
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
    for piece in GeneratedIDScanner.splitIntoPieces(of: text) {
      switch piece {
      case .text(let text): result += text
      case .variable(let name): result += self.boundValue(of: name) ?? name
      }
    }
    return result
  }

  /// Returns whether the output matches. The IDs that were matched before the first differing line stay bound.
  public mutating func matches(expected: [String], actual: [String], isUnordered: Bool = false) -> Bool {
    let wanted = OutputMatcher.normalize(expected)
    let found = OutputMatcher.normalize(actual)
    return isUnordered ? matchLinesInAnyOrder(wanted, found) : matchLinesInOrder(wanted[...], found[...])
  }

  private mutating func matchLinesInOrder(_ wanted: ArraySlice<String>, _ found: ArraySlice<String>) -> Bool {
    let head = wanted.prefix { $0 != "..." }
    // Cheap test first: without a `...` line, the line counts must be equal.
    if head.count > found.count || head.count == wanted.count && head.count != found.count { return false }
    for (line, other) in zip(head, found) where !matchLine(line, other) { return false }
    if head.count == wanted.count { return true }
    let rest = wanted.dropFirst(head.count).drop { $0 == "..." }
    for count in head.count...found.count {
      let saved = self
      if matchLinesInOrder(rest, found.dropFirst(count)) { return true }
      self = saved
    }
    return false
  }

  private mutating func matchLinesInAnyOrder(_ wanted: [String], _ found: [String]) -> Bool {
    var rest = found
    for line in wanted where line != "..." {
      guard let hit = rest.firstIndex(where: { matchLine(line, $0) }) else { return false }
      rest.remove(at: hit)
    }
    return rest.isEmpty || wanted.contains("...")
  }

  // MARK: Lines

  /// Returns whether two normalised lines match. If they do, binds each expected ID in the line to its actual ID.
  private mutating func matchLine(_ wanted: String, _ found: String) -> Bool {
    let saved = self
    if matchPieces(
      GeneratedIDScanner.splitIntoPieces(of: wanted)[...], GeneratedIDScanner.splitIntoPieces(of: found)[...])
    {
      return true
    }
    self = saved
    return false
  }

  private mutating func matchPieces(_ wanted: ArraySlice<LinePiece>, _ found: ArraySlice<LinePiece>) -> Bool {
    guard let first = wanted.first else { return found.isEmpty }
    switch first {
    case .variable(let name):
      guard case .variable(let other)? = found.first, bindID(name, other) else { return false }
      return matchPieces(wanted.dropFirst(), found.dropFirst())
    case .text(let text):
      guard let dots = text.firstRange(of: "...") else {
        guard case .text(let other)? = found.first, other.hasPrefix(text) else { return false }
        let rest = other.dropFirst(text.count)
        // The rest of the actual text must match the rest of the expected line.
        return matchPieces(
          wanted.dropFirst(), rest.isEmpty ? found.dropFirst() : [.text(String(rest))] + found.dropFirst())
      }
      let before = String(text[..<dots.lowerBound])
      let after = String(text[dots.upperBound...])
      var rest = found
      if !before.isEmpty {
        guard case .text(let other)? = found.first, other.hasPrefix(before) else { return false }
        let left = String(other.dropFirst(before.count))
        rest = (left.isEmpty ? [] : [.text(left)]) + found.dropFirst()
      }
      return matchAfterWildcard((after.isEmpty ? [] : [.text(after)]) + wanted.dropFirst(), rest)
    }
  }

  /// Returns whether the segments after a `...` wildcard match from some position in the rest of the actual line.
  private mutating func matchAfterWildcard(_ wanted: ArraySlice<LinePiece>, _ found: ArraySlice<LinePiece>) -> Bool {
    var rest = found
    while true {
      let saved = self
      if matchPieces(wanted, rest) { return true }
      self = saved
      guard let first = rest.popFirst() else { return false }
      if case .text(let text) = first, text.count > 1 { rest = [.text(String(text.dropFirst()))] + rest }
    }
  }

  // MARK: Bindings

  private func boundValue(of expected: String) -> String? {
    if let name = names[expected] { return name }
    guard expected.utf8.count == 12 else { return nil }
    for (long, name) in names.from(expected) {
      guard long.hasPrefix(expected) else { break }
      if long.utf8.count > 12 { return String(name.prefix(12)) }
    }
    return nil
  }

  private mutating func bindID(_ expected: String, _ found: String) -> Bool {
    if expected.utf8.count != found.utf8.count { return false }
    if let known = boundValue(of: expected) { return known == found }
    if let other = expectedNames[found], other != expected { return false }
    if expected.utf8.count > 12, let short = names[String(expected.prefix(12))], !found.hasPrefix(short) {
      return false
    }
    names[expected] = found
    expectedNames[found] = expected
    return true
  }

  // MARK: Normalisation

  /// Removes the lines that comparisons ignore, and normalises ages, timestamps and whitespace in the others.
  public static func normalize(_ lines: [String]) -> [String] {
    RandomOutputNormalizer.normalizedLines(lines).filter { !OutputLineNormalizer.isProgressLine($0) }.map {
      OutputLineNormalizer.normalize(RandomOutputNormalizer.normalize($0))
    }
  }
}
