import SimBase

/// A glob in a `${…}` substitution, which trims or replaces part of a value. It supports `*` and `?`, but not `[…]`.
///
/// Docker compiles the glob to a regular expression. This implementation finds all matches in one backward pass over
/// the value, in O(pattern length × value length) time.
///
/// Source: moby/buildkit `frontend/dockerfile/shell/lex.go` (`convertShellPatternToRegex`).
struct ShellSubstitutionGlob {
  /// An invalid glob pattern in a `${…}` substitution.
  struct PatternError: Error, Hashable {
    /// The error message.
    let reason: String
  }

  private enum PatternToken {
    case exactly(Unicode.Scalar)
    case any
    case many
  }

  private var pieces: [PatternToken] = []

  init(_ text: String) throws(PatternError) {
    var rest = Array(text.unicodeScalars)[...]
    while let next = rest.popFirst() {
      switch next {
      case "*": pieces.append(.many)
      case "?": pieces.append(.any)
      case "\\":
        // `}` and `/` are escaped only because of `${}`; the backslash is not part of the pattern.
        if rest.first == "}" || rest.first == "/" { continue }
        guard let meant = rest.popFirst() else { throw PatternError(reason: "invalid escape '\\\u{FFFD}'") }
        guard meant == "*" || meant == "?" || meant == "\\" else {
          throw PatternError(reason: "invalid escape '\\\(meant)'")
        }
        pieces.append(.exactly(meant))
      default: pieces.append(.exactly(next))
      }
    }
  }

  /// Tries the pattern at every index of `value`. Each element of the result is the end index of the match that starts
  /// there, or nil if no match starts there.
  private func matchEndIndices(in value: [Unicode.Scalar], prefersLongestMatch isLongest: Bool) -> [Int?] {
    var ends: [Int?] = Array(0...value.count)
    for piece in pieces.reversed() {
      var before: [Int?] = Array(repeating: nil, count: ends.count)
      for index in ends.indices.reversed() {
        let next = index < value.count ? value[index] : nil
        switch piece {
        case .exactly(let scalar): if next == scalar { before[index] = ends[index + 1] }
        // As in Go's regular expressions, a wildcard does not match a newline.
        case .any: if let next, next != "\n" { before[index] = ends[index + 1] }
        case .many:
          let further = next.flatMap { $0 == "\n" ? nil : before[index + 1] }
          let found = [ends[index], further].compactMap(\.self)
          before[index] = isLongest ? found.max() : found.min()
        }
      }
      ends = before
    }
    return ends
  }

  /// Removes the matching prefix, for `${value#pattern}`.
  func removingMatchingPrefix(of value: String, prefersLongestMatch isLongest: Bool) -> String {
    let scalars = Array(value.unicodeScalars)
    guard let end = matchEndIndices(in: scalars, prefersLongestMatch: isLongest)[0] else { return value }
    return String(String.UnicodeScalarView(scalars[end...]))
  }

  /// Removes the matching suffix, for `${value%pattern}`.
  func removingMatchingSuffix(of value: String, prefersLongestMatch isLongest: Bool) -> String {
    // Matching a suffix is the same as matching a prefix with the pattern and the value reversed.
    var mirror = self
    mirror.pieces.reverse()
    let scalars = Array(value.unicodeScalars.reversed())
    guard let end = mirror.matchEndIndices(in: scalars, prefersLongestMatch: isLongest)[0] else { return value }
    return String(String.UnicodeScalarView(scalars[end...].reversed()))
  }

  /// Replaces the first match or all matches, for `${value/pattern/other}`.
  func replacingMatches(in value: String, with other: String, replacesAll everywhere: Bool) -> String {
    let scalars = Array(value.unicodeScalars)
    let ends = matchEndIndices(in: scalars, prefersLongestMatch: true)
    var result = String.UnicodeScalarView()
    var index = 0
    var lastEnd = 0
    // Stops at the size limit; the caller rejects a longer result.
    while index <= scalars.count, String(result).utf8.count <= InputLimits.expandedBytes {
      if let end = ends[index], end > lastEnd || index == 0 {
        result += other.unicodeScalars
        lastEnd = end
        if !everywhere { return String(result + scalars[end...]) }
        if end > index {
          index = end
          continue
        }
      }
      if index < scalars.count { result.append(scalars[index]) }
      index += 1
    }
    return String(result)
  }
}
