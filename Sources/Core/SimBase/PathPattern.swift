/// A glob pattern for paths: `*` and `?` within one component, `**` across components, `[a-z]`, and `\` to escape a
/// character.
///
/// Source: moby/patternmatcher `patternmatcher.go`; Go's `path/filepath` (`Match`).
public struct PathPattern: Sendable {
  private enum PatternElement: Sendable {
    case exactly(Unicode.Scalar)
    case any
    case many
    case anywhere
    case oneOf([ClosedRange<Unicode.Scalar>], isNegated: Bool)
  }

  private var pieces: [PatternElement] = []

  /// Parses a glob pattern.
  public init(_ text: String) {
    var rest = Array(text.unicodeScalars)[...]
    while let next = rest.popFirst() {
      switch next {
      case "*":
        guard rest.first == "*" else {
          pieces.append(.many)
          continue
        }
        rest = rest.drop { $0 == "*" }
        // `**/` matches zero or more path components.
        if rest.first == "/" { rest = rest.dropFirst() }
        pieces.append(.anywhere)
      case "?": pieces.append(.any)
      case "[": pieces.append(PathPattern.parseCharacterClass(&rest) ?? .exactly("["))
      case "\\": pieces.append(.exactly(rest.popFirst() ?? "\\"))
      default: pieces.append(.exactly(next))
      }
    }
  }

  private static func parseCharacterClass(_ rest: inout ArraySlice<Unicode.Scalar>) -> PatternElement? {
    guard let end = rest.dropFirst().firstIndex(of: "]") else { return nil }
    var inner = rest[..<end]
    rest = rest[(end + 1)...]
    let isNegated = inner.first == "^" || inner.first == "!"
    if isNegated { inner = inner.dropFirst() }
    var ranges: [ClosedRange<Unicode.Scalar>] = []
    while let low = inner.popFirst() {
      guard inner.first == "-", let high = inner.dropFirst().first, high >= low else {
        ranges.append(low...low)
        continue
      }
      inner = inner.dropFirst(2)
      ranges.append(low...high)
    }
    return .oneOf(ranges, isNegated: isNegated)
  }

  /// Returns whether the text contains a glob metacharacter.
  public static func containsGlobCharacters(_ text: String) -> Bool { text.contains { "*?[".contains($0) } }

  /// Returns whether the pattern matches the whole path.
  public func matches(_ path: String) -> Bool {
    let text = Array(path.unicodeScalars)
    // Where in the text the pieces so far can end. Backtracking would take exponential time.
    var ends = [true] + text.map { _ in false }
    for (number, piece) in pieces.enumerated() {
      guard let first = ends.firstIndex(of: true) else { return false }
      switch piece {
      case .many: for index in first..<text.count where ends[index] && text[index] != "/" { ends[index + 1] = true }
      case .anywhere:
        // `**` ends at a component boundary or at the end of the path.
        if number == pieces.count - 1 { return true }
        for index in first..<text.count where text[index] == "/" { ends[index + 1] = true }
      case .exactly(let scalar): ends = [false] + zip(ends, text).map { $0 && $1 == scalar }
      case .any: ends = [false] + zip(ends, text).map { $0 && $1 != "/" }
      case .oneOf(let ranges, let isNegated):
        ends =
          [false]
          + zip(ends, text).map { isEnd, next in
            isEnd && next != "/" && ranges.contains { $0.contains(next) } != isNegated
          }
      }
    }
    return ends[text.count]
  }
}

/// The rules of a `.dockerignore` file, which exclude paths from a build context.
///
/// Source: moby/patternmatcher `ignorefile/ignorefile.go`, `patternmatcher.go` (`MatchesOrParentMatches`).
public struct DockerIgnoreFile: Sendable {
  private var rules: [(pattern: PathPattern, isException: Bool)] = []

  /// **Differs from Docker:** a build refuses a file in UTF-16, where Docker would send all that it was meant to exclude.
  public static let utf16Refusal: String =
    ".dockerignore is in UTF-16, which Docker does not read, so it would exclude nothing: save the file as UTF-8"

  /// Parses a `.dockerignore` file, with Unix or Windows line endings and an optional byte-order mark.
  public init(_ text: String) {
    for line in text.textLines {
      if line.first == "#" { continue }
      var rule = line.trimmed()
      let isException = rule.hasPrefix("!")
      if isException { rule = rule.dropFirst().trimmed() }
      let parts = rule.split(separator: "/").filter { $0 != "." }
      if parts.isEmpty { continue }
      rules.append((PathPattern(parts.joined(separator: "/")), isException))
    }
  }

  /// Whether the file has no rules.
  public var isEmpty: Bool { rules.isEmpty }

  /// Whether any `!` rule may re-include an excluded path.
  public var hasExceptions: Bool { rules.contains(where: \.isException) }

  /// Returns whether a path (without a leading slash) or one of its parent directories is excluded.
  public func excludes(_ path: String) -> Bool {
    var prefixes: [String] = []
    for part in path.split(separator: "/") { prefixes.append((prefixes.last.map { $0 + "/" } ?? "") + part) }
    var isOut = false
    for rule in rules where rule.isException == isOut {
      if prefixes.contains(where: rule.pattern.matches) { isOut = !rule.isException }
    }
    return isOut
  }
}
