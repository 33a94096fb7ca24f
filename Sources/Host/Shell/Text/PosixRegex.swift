import SimBase

/// A regular expression as grep, sed, awk and expr know it: basic or extended, over the bytes of a line.
///
/// It finds the leftmost match. Where the expression has alternatives it looks for the longest from there, as POSIX
/// wants; elsewhere the greedy one is the longest. An expression is read into a tree, made into a `RegexProgram` and tried by a
/// `RegexMatcher`; one that would try for too long is walked along the line in all its states at once.
///
/// Source: POSIX.1-2017, Base Definitions, chapter 9; `\+`, `\?`, `\|`, `\w`, `\s`, `\b`, `\<`, `\>` are GNU's.
package struct PosixRegex: Sendable {
  package struct Failure: Error, Sendable { var message: String }

  struct Match: Sendable {
    var range: Range<Int>
    /// The groups from the first on; nil for one that took no part.
    var groups: [Range<Int>?]

    /// Group 0 is the whole match.
    func group(_ number: Int) -> Range<Int>? {
      number == 0 ? range : number <= groups.count ? groups[number - 1] : nil
    }
  }

  indirect enum Node: Sendable {
    case byte(UInt8)
    case any
    case set([ClosedRange<UInt8>], isNegated: Bool)
    case lineStart, lineEnd, wordStart, wordEnd, wordEdge
    case group(Node, Int)
    case again(Int)
    case sequence([Node])
    case alternatives([Node])
    case many(Node, least: Int, most: Int?)
  }

  private let program: RegexProgram
  var groupCount: Int { program.groupCount }

  /// Reads an expression.
  package init(_ text: String, isExtended: Bool, ignoresCase: Bool = false) throws(Failure) {
    var reader = RegexReader(bytes: Array(text.utf8), isExtended: isExtended)
    let root = try reader.whole()
    var program = RegexProgram(groupCount: reader.groupCount, ignoresCase: ignoresCase)
    program.wantsLongest = reader.hasAlternatives
    program.hasBackReferences = reader.hasBackReferences
    try program.compile(root)
    self.program = program
  }

  /// The expression that means this very text.
  package init(literal text: String, ignoresCase: Bool = false) {
    program = RegexProgram(literal: Array(text.utf8), ignoresCase: ignoresCase)
  }

  /// The first match that starts at `start` or later.
  func firstMatch(in bytes: [UInt8], from start: Int = 0) -> Match? {
    var matcher = RegexMatcher(program, bytes)
    return matcher.firstMatch(from: start)
  }

  package func matches(_ bytes: [UInt8]) -> Bool { firstMatch(in: bytes) != nil }

  /// All matches from left to right; an empty one right after another match does not count.
  func allMatches(in bytes: [UInt8]) -> [Match] {
    var matcher = RegexMatcher(program, bytes)
    var found: [Match] = []
    var at = 0
    var lastEnd = -1
    while at <= bytes.count, let match = matcher.firstMatch(from: at) {
      if match.range.isEmpty && match.range.lowerBound == lastEnd {
        at = match.range.upperBound + 1
        continue
      }
      found.append(match)
      lastEnd = match.range.upperBound
      at = match.range.isEmpty ? lastEnd + 1 : lastEnd
    }
    return found
  }
}

/// Reads the two notations.
private struct RegexReader {
  let bytes: [UInt8]
  let isExtended: Bool
  var at = 0
  var groupCount = 0
  var hasAlternatives = false
  private var depth = 0
  var hasBackReferences = false

  /// How deep parentheses may stand in parentheses.
  private static var mostDepth: Int { 100 }

  init(bytes: [UInt8], isExtended: Bool) {
    self.bytes = bytes
    self.isExtended = isExtended
  }

  mutating func whole() throws(PosixRegex.Failure) -> PosixRegex.Node {
    let node = try alternatives()
    if at < bytes.count { throw PosixRegex.Failure(message: "Unmatched ) or \\)") }
    return node
  }

  /// Whether an operator stands here: bare in extended expressions, after a backslash in basic ones.
  private func stands(_ sign: Character) -> Bool {
    guard let byte = sign.asciiValue else { return false }
    if isExtended { return at < bytes.count && bytes[at] == byte }
    return at + 1 < bytes.count && bytes[at] == UInt8(ascii: "\\") && bytes[at + 1] == byte
  }

  private mutating func take(_ sign: Character) -> Bool {
    guard stands(sign) else { return false }
    at += isExtended ? 1 : 2
    return true
  }

  private mutating func alternatives() throws(PosixRegex.Failure) -> PosixRegex.Node {
    var branches = [try sequence()]
    while take("|") {
      hasAlternatives = true
      branches.append(try sequence())
    }
    return branches.count == 1 ? branches[0] : .alternatives(branches)
  }

  private mutating func sequence() throws(PosixRegex.Failure) -> PosixRegex.Node {
    var nodes: [PosixRegex.Node] = []
    while at < bytes.count, !stands("|"), !(stands(")") && depth > 0) {
      let node = try atom(isFirst: nodes.isEmpty)
      nodes.append(try repeated(node))
    }
    return nodes.count == 1 ? nodes[0] : .sequence(nodes)
  }

  private mutating func repeated(_ start: PosixRegex.Node) throws(PosixRegex.Failure) -> PosixRegex.Node {
    var node = start
    switch node {
    case .lineStart: return node
    default: break
    }
    while at < bytes.count {
      if bytes[at] == UInt8(ascii: "*") {
        at += 1
        node = .many(node, least: 0, most: nil)
      } else if take("+") {
        node = .many(node, least: 1, most: nil)
      } else if take("?") {
        node = .many(node, least: 0, most: 1)
      } else if stands("{"), let (least, most) = try bounds() {
        node = .many(node, least: least, most: most)
      } else {
        break
      }
    }
    return node
  }

  /// `{2,5}`; nil, and nothing taken, where the brace is only a brace.
  private mutating func bounds() throws(PosixRegex.Failure) -> (Int, Int?)? {
    let start = at
    _ = take("{")
    let least = number()
    var most = least
    if at < bytes.count, bytes[at] == UInt8(ascii: ",") {
      at += 1
      most = number()
    } else if least == nil {
      at = start
      if isExtended { return nil }
    }
    guard take("}") else {
      at = start
      if isExtended { return nil }
      throw PosixRegex.Failure(message: "Invalid content of \\{\\}")
    }
    return (least ?? 0, most)
  }

  private mutating func number() -> Int? {
    var value: Int?
    while at < bytes.count, isDigit(bytes[at]) {
      value = min((value ?? 0) * 10 + Int(bytes[at] - 48), 10_000)
      at += 1
    }
    return value
  }

  private mutating func atom(isFirst: Bool) throws(PosixRegex.Failure) -> PosixRegex.Node {
    if take("(") {
      groupCount += 1
      let number = groupCount
      depth += 1
      if depth > RegexReader.mostDepth { throw PosixRegex.Failure(message: "Regular expression too big") }
      let inner = try alternatives()
      depth -= 1
      guard take(")") else { throw PosixRegex.Failure(message: "Unmatched ( or \\(") }
      return .group(inner, number)
    }
    let byte = bytes[at]
    at += 1
    switch byte {
    case UInt8(ascii: "."): return .any
    case UInt8(ascii: "^") where isExtended || isFirst: return .lineStart
    case UInt8(ascii: "$") where isExtended || at == bytes.count || stands(")") || stands("|"): return .lineEnd
    case UInt8(ascii: "["):
      guard let set = ByteClass.bracket(bytes, &at, negation: [UInt8(ascii: "^")]) else {
        throw PosixRegex.Failure(message: "Unmatched [, [^, [:, [., or [=")
      }
      return .set(set.ranges, isNegated: set.isNegated)
    case UInt8(ascii: "*") where isFirst && !isExtended: return .byte(byte)
    case UInt8(ascii: "\\"):
      guard at < bytes.count else { throw PosixRegex.Failure(message: "Trailing backslash") }
      at += 1
      if (49...57).contains(bytes[at - 1]) { hasBackReferences = true }
      return escaped(bytes[at - 1])
    default: return .byte(byte)
    }
  }

  private func escaped(_ byte: UInt8) -> PosixRegex.Node {
    let word: [ClosedRange<UInt8>] = [48...57, 65...90, 95...95, 97...122]
    switch byte {
    case UInt8(ascii: "w"): return .set(word, isNegated: false)
    case UInt8(ascii: "W"): return .set(word, isNegated: true)
    case UInt8(ascii: "s"): return .set(ByteClass.named("space"), isNegated: false)
    case UInt8(ascii: "S"): return .set(ByteClass.named("space"), isNegated: true)
    case UInt8(ascii: "b"): return .wordEdge
    case UInt8(ascii: "<"): return .wordStart
    case UInt8(ascii: ">"): return .wordEnd
    case UInt8(ascii: "n"): return .byte(10)
    case UInt8(ascii: "t"): return .byte(9)
    case UInt8(ascii: "1")...UInt8(ascii: "9"): return .again(Int(byte - 48))
    default: return .byte(byte)
    }
  }
}
