import SimBase

/// What is cut off or replaced in a variable's value: `*` and `?`, without `[…]`.
///
/// Docker makes a regular expression of it. Here all ends of a match are found in one walk from the value's end, so that
/// no pattern takes longer than its length times the value's.
///
/// Source: moby/buildkit `frontend/dockerfile/shell/lex.go` (`convertShellPatternToRegex`).
struct ShellPattern {
  /// Why a text is no pattern.
  struct Fault: Error, Hashable {
    /// What is wrong.
    let reason: String
  }

  private enum Piece {
    case exactly(Unicode.Scalar)
    case any
    case many
  }

  private var pieces: [Piece] = []

  init(_ text: String) throws(Fault) {
    var rest = Array(text.unicodeScalars)[...]
    while let next = rest.popFirst() {
      switch next {
      case "*": pieces.append(.many)
      case "?": pieces.append(.any)
      case "\\":
        // `}` and `/` are escaped for the sake of `${}`: the escape is no part of the pattern.
        if rest.first == "}" || rest.first == "/" { continue }
        guard let meant = rest.popFirst() else { throw Fault(reason: "invalid escape '\\\u{FFFD}'") }
        guard meant == "*" || meant == "?" || meant == "\\" else {
          throw Fault(reason: "invalid escape '\\\(meant)'")
        }
        pieces.append(.exactly(meant))
      default: pieces.append(.exactly(next))
      }
    }
  }

  /// Where a match that begins at each place of a value ends; nil where none begins.
  private func ends(in value: [Unicode.Scalar], isLongest: Bool) -> [Int?] {
    var ends: [Int?] = Array(0...value.count)
    for piece in pieces.reversed() {
      var before: [Int?] = Array(repeating: nil, count: ends.count)
      for place in ends.indices.reversed() {
        let next = place < value.count ? value[place] : nil
        switch piece {
        case .exactly(let scalar): if next == scalar { before[place] = ends[place + 1] }
        // As in Go's expressions, a line's end is no character.
        case .any: if let next, next != "\n" { before[place] = ends[place + 1] }
        case .many:
          let further = next.flatMap { $0 == "\n" ? nil : before[place + 1] }
          let found = [ends[place], further].compactMap(\.self)
          before[place] = isLongest ? found.max() : found.min()
        }
      }
      ends = before
    }
    return ends
  }

  /// `${value#pattern}`: the value without what matches at its beginning.
  func cutPrefix(of value: String, isLongest: Bool) -> String {
    let scalars = Array(value.unicodeScalars)
    guard let end = ends(in: scalars, isLongest: isLongest)[0] else { return value }
    return String(String.UnicodeScalarView(scalars[end...]))
  }

  /// `${value%pattern}`: the value without what matches at its end.
  func cutSuffix(of value: String, isLongest: Bool) -> String {
    // The shortest match at the end is the shortest one at the beginning of all that turned round.
    var mirror = self
    mirror.pieces.reverse()
    let scalars = Array(value.unicodeScalars.reversed())
    guard let end = mirror.ends(in: scalars, isLongest: isLongest)[0] else { return value }
    return String(String.UnicodeScalarView(scalars[end...].reversed()))
  }

  /// `${value/pattern/other}`: the value with another text for the first match, or for all.
  func replace(in value: String, with other: String, everywhere: Bool) -> String {
    let scalars = Array(value.unicodeScalars)
    let ends = ends(in: scalars, isLongest: true)
    var result = String.UnicodeScalarView()
    var place = 0
    var lastEnd = 0
    // Its caller refuses what is longer.
    while place <= scalars.count, String(result).utf8.count <= InputLimits.expandedBytes {
      if let end = ends[place], end > lastEnd || place == 0 {
        result += other.unicodeScalars
        lastEnd = end
        if !everywhere { return String(result + scalars[end...]) }
        if end > place {
          place = end
          continue
        }
      }
      if place < scalars.count { result.append(scalars[place]) }
      place += 1
    }
    return String(result)
  }
}
