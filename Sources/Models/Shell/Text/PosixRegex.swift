import SimBase

/// A POSIX basic or extended regular expression over bytes, as used by grep, sed, awk and expr.
///
/// It finds the leftmost match. With alternatives it searches for the longest match there, as POSIX requires; otherwise
/// the greedy match is the longest. An expression is parsed, compiled to a `RegexProgram` and run by `RegexMatcher`,
/// which falls back from backtracking to NFA simulation if matching takes too long.
///
/// Source: POSIX.1-2017, Base Definitions, chapter 9; `\+`, `\?`, `\|`, `\w`, `\s`, `\b`, `\<`, `\>` are GNU's.
package struct PosixRegex: Sendable {
  package struct CompileError: Error, Sendable { var message: String }

  struct Match: Sendable {
    var range: Range<Int>
    /// The capture groups, starting with group 1; nil for a group that did not participate.
    var groups: [Range<Int>?]

    /// Returns the byte range of a capture group, or nil if it did not match. Group 0 is the whole match.
    func captureRange(ofGroup number: Int) -> Range<Int>? {
      if number == 0 { range } else if number <= groups.count { groups[number - 1] } else { nil }
    }
  }

  indirect enum SyntaxNode: Sendable {
    case byte(UInt8)
    case any
    case set([ClosedRange<UInt8>], isNegated: Bool)
    case lineStart, lineEnd, wordStart, wordEnd, wordEdge, noWordEdge
    case group(SyntaxNode, Int)
    case again(Int)
    case sequence([SyntaxNode])
    case alternatives([SyntaxNode])
    case many(SyntaxNode, least: Int, most: Int?)
  }

  private let program: RegexProgram
  var groupCount: Int { program.groupCount }

  /// Compiles a regular expression. With `hasPerlEscapes`, it knows `\d`, `\t` and the like, as Alpine's C library does.
  package init(_ text: String, isExtended: Bool, ignoresCase: Bool = false, hasPerlEscapes: Bool = false)
    throws(CompileError)
  {
    try self.init(
      bytes: Array(text.utf8), isExtended: isExtended, ignoresCase: ignoresCase, hasPerlEscapes: hasPerlEscapes)
  }

  init(bytes: [UInt8], isExtended: Bool, ignoresCase: Bool = false, hasPerlEscapes: Bool = false) throws(CompileError) {
    var reader = RegexParser(bytes: bytes, isExtended: isExtended, hasPerlEscapes: hasPerlEscapes)
    let root = try reader.parse()
    var program = RegexProgram(groupCount: reader.groupCount, ignoresCase: ignoresCase)
    program.wantsLongest = reader.hasAlternatives
    program.hasBackReferences = reader.hasBackReferences
    try program.compile(root)
    self.program = program
  }

  /// Creates a regular expression that matches the text literally.
  package init(literal text: String, ignoresCase: Bool = false) {
    program = RegexProgram(literal: Array(text.utf8), ignoresCase: ignoresCase)
  }

  /// Returns the first match that begins at `start` or later.
  func firstMatch(in bytes: [UInt8], from start: Int = 0) -> Match? {
    var matcher = RegexMatcher(program, bytes)
    return matcher.firstMatch(from: start)
  }

  package func matches(_ bytes: [UInt8]) -> Bool { firstMatch(in: bytes) != nil }

  /// Returns matches as Perl and jq find them, where the first alternative that matches wins. The cost of compiling and
  /// matching is subtracted from `steps`; if that ends up negative, the result is incomplete.
  func perlStyleMatches(in bytes: [UInt8], maxCount: Int, steps: inout Int) -> [Match] {
    var program = program
    program.wantsLongest = false
    steps -= program.steps.count
    var matcher = RegexMatcher(program, bytes)
    return matcher.matches(maxCount: maxCount, steps: &steps)
  }

  /// Returns all matches from left to right, except an empty match directly after another match.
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

/// Parses basic and extended regular expressions.
private struct RegexParser {
  let bytes: [UInt8]
  let isExtended: Bool
  let hasPerlEscapes: Bool
  var at = 0
  var groupCount = 0
  var hasAlternatives = false
  private var depth = 0
  var hasBackReferences = false

  /// The maximum nesting depth of groups.
  private static var maxDepth: Int { 100 }

  init(bytes: [UInt8], isExtended: Bool, hasPerlEscapes: Bool) {
    self.bytes = bytes
    self.hasPerlEscapes = hasPerlEscapes
    self.isExtended = isExtended
  }

  mutating func parse() throws(PosixRegex.CompileError) -> PosixRegex.SyntaxNode {
    let node = try parseAlternatives()
    if at < bytes.count { throw PosixRegex.CompileError(message: "Unmatched ) or \\)") }
    return node
  }

  /// Returns whether this operator comes next: bare in extended syntax, or after a backslash in basic syntax.
  private func isAtOperator(_ symbol: Character) -> Bool {
    guard let byte = symbol.asciiValue else { return false }
    if isExtended { return at < bytes.count && bytes[at] == byte }
    return at + 1 < bytes.count && bytes[at] == UInt8(ascii: "\\") && bytes[at + 1] == byte
  }

  private mutating func consumeOperatorIfPresent(_ symbol: Character) -> Bool {
    guard isAtOperator(symbol) else { return false }
    at += isExtended ? 1 : 2
    return true
  }

  private mutating func parseAlternatives() throws(PosixRegex.CompileError) -> PosixRegex.SyntaxNode {
    var branches = [try parseSequence()]
    while consumeOperatorIfPresent("|") {
      hasAlternatives = true
      branches.append(try parseSequence())
    }
    return branches.count == 1 ? branches[0] : .alternatives(branches)
  }

  private mutating func parseSequence() throws(PosixRegex.CompileError) -> PosixRegex.SyntaxNode {
    var nodes: [PosixRegex.SyntaxNode] = []
    while at < bytes.count, !isAtOperator("|"), !(isAtOperator(")") && depth > 0) {
      let node = try parseAtom(isFirstInSequence: nodes.isEmpty)
      nodes.append(try parseQuantifiers(after: node))
    }
    return nodes.count == 1 ? nodes[0] : .sequence(nodes)
  }

  private mutating func parseQuantifiers(after atom: PosixRegex.SyntaxNode) throws(PosixRegex.CompileError)
    -> PosixRegex.SyntaxNode
  {
    var node = atom
    switch node {
    case .lineStart: return node
    default: break
    }
    while at < bytes.count {
      if bytes[at] == UInt8(ascii: "*") {
        at += 1
        node = .many(node, least: 0, most: nil)
      } else if consumeOperatorIfPresent("+") {
        node = .many(node, least: 1, most: nil)
      } else if consumeOperatorIfPresent("?") {
        node = .many(node, least: 0, most: 1)
      } else if isAtOperator("{"), let (least, most) = try parseRepetitionBounds() {
        node = .many(node, least: least, most: most)
      } else {
        break
      }
    }
    return node
  }

  /// Parses an interval such as `{2,5}`. Returns nil and consumes nothing if the brace is a literal.
  private mutating func parseRepetitionBounds() throws(PosixRegex.CompileError) -> (Int, Int?)? {
    let start = at
    _ = consumeOperatorIfPresent("{")
    let least = parseCount(in: bytes, at: &at)
    var most = least
    if at < bytes.count, bytes[at] == UInt8(ascii: ",") {
      at += 1
      most = parseCount(in: bytes, at: &at)
    } else if least == nil {
      at = start
      if isExtended { return nil }
    }
    guard consumeOperatorIfPresent("}") else {
      at = start
      if isExtended { return nil }
      throw PosixRegex.CompileError(message: "Invalid content of \\{\\}")
    }
    return (least ?? 0, most)
  }

  private mutating func parseAtom(isFirstInSequence isFirst: Bool) throws(PosixRegex.CompileError)
    -> PosixRegex.SyntaxNode
  {
    if consumeOperatorIfPresent("(") {
      groupCount += 1
      let number = groupCount
      depth += 1
      if depth > RegexParser.maxDepth { throw PosixRegex.CompileError(message: "Regular expression too big") }
      let inner = try parseAlternatives()
      depth -= 1
      guard consumeOperatorIfPresent(")") else { throw PosixRegex.CompileError(message: "Unmatched ( or \\(") }
      return .group(inner, number)
    }
    let byte = bytes[at]
    at += 1
    switch byte {
    case UInt8(ascii: "."): return .any
    case UInt8(ascii: "^") where isExtended || isFirst: return .lineStart
    case UInt8(ascii: "$") where isExtended || at == bytes.count || isAtOperator(")") || isAtOperator("|"):
      return .lineEnd
    case UInt8(ascii: "["):
      guard let set = BracketExpression.parseBracketExpression(bytes, at: &at, negationCharacters: [UInt8(ascii: "^")])
      else {
        throw PosixRegex.CompileError(message: "Unmatched [, [^, [:, [., or [=")
      }
      return .set(set.ranges, isNegated: set.isNegated)
    case UInt8(ascii: "*") where isFirst && !isExtended: return .byte(byte)
    case UInt8(ascii: "\\"):
      guard at < bytes.count else { throw PosixRegex.CompileError(message: "Trailing backslash") }
      if hasPerlEscapes, let decoded = CharacterEscapes.muslRegex.read(bytes, at: &at) { return .byte(decoded) }
      at += 1
      if (49...57).contains(bytes[at - 1]) {
        if Int(bytes[at - 1] - 48) > groupCount { throw PosixRegex.CompileError(message: "Invalid back reference") }
        hasBackReferences = true
      }
      return syntaxNode(forEscapedByte: bytes[at - 1])
    default: return .byte(byte)
    }
  }

  private func syntaxNode(forEscapedByte byte: UInt8) -> PosixRegex.SyntaxNode {
    let word: [ClosedRange<UInt8>] = [48...57, 65...90, 95...95, 97...122]
    switch byte {
    case UInt8(ascii: "w"): return .set(word, isNegated: false)
    case UInt8(ascii: "W"): return .set(word, isNegated: true)
    case UInt8(ascii: "s"): return .set(BracketExpression.posixClassRanges("space"), isNegated: false)
    case UInt8(ascii: "S"): return .set(BracketExpression.posixClassRanges("space"), isNegated: true)
    case UInt8(ascii: "b"): return .wordEdge
    case UInt8(ascii: "<"): return .wordStart
    case UInt8(ascii: ">"): return .wordEnd
    case UInt8(ascii: "B"): return .noWordEdge
    case UInt8(ascii: "d") where hasPerlEscapes: return .set([48...57], isNegated: false)
    case UInt8(ascii: "D") where hasPerlEscapes: return .set([48...57], isNegated: true)
    case UInt8(ascii: "`") where !hasPerlEscapes: return .lineStart
    case UInt8(ascii: "'") where !hasPerlEscapes: return .lineEnd
    case UInt8(ascii: "1")...UInt8(ascii: "9"): return .again(Int(byte - 48))
    default: return .byte(byte)
    }
  }
}
