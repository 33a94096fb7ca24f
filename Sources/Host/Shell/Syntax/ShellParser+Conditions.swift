import SimBase

/// Parses bash's `[[ … ]]`, `(( … ))` and `for (( … ))` by translating them to POSIX commands.
///
/// Within `[[ ]]` there is no field splitting or globbing, `==` and `!=` match a pattern, and `=~` matches a regular
/// expression. A pattern comparison therefore becomes a `case`, and everything else a `[` with quoted words.
///
/// Source: GNU bash `parse.y` (`cond_expr`); **Differs from bash:** `=~` leaves no `BASH_REMATCH`.
extension ShellParser {
  /// Parses the `[[ … ]]` at the current position.
  mutating func condition() throws(SyntaxError) -> Command {
    at += 2
    let tree = try anyOf()
    skipConditionBlanks()
    guard takeConditionSign("]]") else { throw unexpected() }
    return tree
  }

  private mutating func anyOf() throws(SyntaxError) -> Command {
    var left = try allOf()
    for _ in 0..<ShellParser.longestChain {
      if !takeConditionSign("||") { return left }
      left = .or(left, try allOf())
    }
    throw ShellParser.tooDeep
  }

  private mutating func allOf() throws(SyntaxError) -> Command {
    var left = try one()
    for _ in 0..<ShellParser.longestChain {
      if !takeConditionSign("&&") { return left }
      left = .and(left, try one())
    }
    throw ShellParser.tooDeep
  }

  private mutating func one() throws(SyntaxError) -> Command {
    try nested { (parser: inout ShellParser) throws(SyntaxError) in try parser.comparison() }
  }

  private mutating func comparison() throws(SyntaxError) -> Command {
    skipConditionBlanks()
    if isAtEnd { throw SyntaxError(message: "unexpected end of file (expecting \"]]\")", isIncomplete: true) }
    if peek == UInt8(ascii: "!"), peek(1).map(isMeta) ?? true {
      at += 1
      return .pipeline([try one()], isNegated: true)
    }
    if takeConditionSign("(") {
      let inner = try anyOf()
      guard takeConditionSign(")") else { throw unexpected() }
      return inner
    }
    guard let first = try word() else { throw unexpected() }
    if let text = first.bareText, text.count == 2, text.hasPrefix("-"), let operand = try operand() {
      return test([first, operand.quoted])
    }
    skipConditionBlanks()
    for sign in ["<", ">"] where takeConditionSign(sign) {
      guard let second = try operand() else { throw unexpected() }
      return test([first.quoted, Word(parts: [.text(sign, isQuoted: true)]), second.quoted])
    }
    guard let sign = try operand()?.bareText else { return test([Word(text: "-n"), first.quoted]) }
    if sign == "=~" {
      return test([first.quoted, Word(text: "=~"), try regularExpression()])
    }
    guard let second = try operand() else { throw unexpected() }
    switch sign {
    case "=", "==", "!=":
      let matches = Command.choice(
        first.quoted,
        [Case(patterns: [second], body: call("true")), Case(patterns: [Word(text: "*")], body: call("false"))])
      return sign == "!=" ? .pipeline([matches], isNegated: true) : matches
    default: return test([first.quoted, Word(text: sign), second.quoted])
    }
  }

  /// Parses the next word of a condition. Returns nil at `]]` or at an operator.
  private mutating func operand() throws(SyntaxError) -> Word? {
    skipConditionBlanks()
    if standsCondition("]]") { return nil }
    return try word()
  }

  /// Parses the right side of `=~`, in which parentheses and `|` are literal characters.
  private mutating func regularExpression() throws(SyntaxError) -> Word {
    skipConditionBlanks()
    var end = at
    var depth = 0
    while end < bytes.count {
      let byte = bytes[end]
      if byte == UInt8(ascii: "(") { depth += 1 }
      if byte == UInt8(ascii: ")") { depth -= 1 }
      let isBlank = byte == 32 || byte == 9 || byte == newlineByte
      if isBlank && depth <= 0 || depth < 0 { break }
      end += byte == UInt8(ascii: "\\") ? 2 : 1
    }
    end = min(end, bytes.count)
    // Backslashes belong to the regular expression; the shell handles `$` and quotes.
    let doubled = bytes[at..<end].flatMap { $0 == UInt8(ascii: "\\") ? [$0, $0] : [$0] }
    var inner = inner(doubled.filter { $0 != UInt8(ascii: "'") && $0 != UInt8(ascii: "\"") })
    at = end
    return Word(parts: try inner.quotedParts(until: nil))
  }

  private func test(_ words: [Word]) -> Command {
    .simple(SimpleCommand(words: [Word(text: "[")] + words + [Word(text: "]")]))
  }

  private func call(_ name: String) -> Command { .simple(SimpleCommand(words: [Word(text: name)])) }

  private mutating func skipConditionBlanks() {
    skipBlanks()
    while peek == newlineByte {
      at += 1
      skipBlanks()
    }
  }

  private func standsCondition(_ sign: String) -> Bool { bytes[min(at, bytes.count)...].starts(with: sign.utf8) }

  private mutating func takeConditionSign(_ sign: String) -> Bool {
    skipConditionBlanks()
    guard standsCondition(sign) else { return false }
    if sign == "]]", let next = peek(2), !isMeta(next) { return false }
    at += sign.utf8.count
    return true
  }

  // MARK: Arithmetic commands

  /// Parses `((…))`. Returns nil if the parentheses are two nested subshells.
  mutating func arithmeticCommand() throws(SyntaxError) -> Command? {
    guard let text = takeDoubleParentheses() else { return nil }
    return isNotZero(try sum(text))
  }

  /// Parses `for ((init; condition; step))`. Returns nil if no such header starts here.
  ///
  /// The step runs before every test of the condition except the first, so that `continue` does not skip it.
  mutating func countingLoop(body: (inout ShellParser) throws(SyntaxError) -> Command) throws(SyntaxError) -> Command? {
    let start = at
    guard let text = takeDoubleParentheses() else { return nil }
    let parts = text.split(separator: UInt8(ascii: ";"), omittingEmptySubsequences: false).map { Array($0) }
    guard parts.count == 3 else { throw SyntaxError(message: "bad for loop variable") }
    let marker = "__round_\(start)"
    let isLater = isNotZero(try sum(Array("\(marker)++".utf8)))
    let step = Command.and(isLater, try evaluation(parts[2]))
    let holds = parts[1].allSatisfy { $0 == 32 } ? call("true") : isNotZero(try sum(parts[1]))
    let first = Command.simple(SimpleCommand(assignments: [Assignment(name: marker, value: Word(text: "0"))]))
    let loop = Loop(condition: .sequence([step, holds]), body: try body(&self), isUntil: false)
    return .sequence([first, try evaluation(parts[0]), .loop(loop)])
  }

  private func evaluation(_ text: [UInt8]) throws(SyntaxError) -> Command {
    .simple(SimpleCommand(words: [Word(text: ":"), try sum(text)]))
  }

  private func sum(_ text: [UInt8]) throws(SyntaxError) -> Word {
    var inner = inner(text)
    return Word(parts: [.arithmetic(Word(parts: try inner.quotedParts(until: nil)), isQuoted: true)])
  }

  private func isNotZero(_ word: Word) -> Command { test([word, Word(text: "-ne"), Word(text: "0")]) }
}

extension Word {
  /// Creates a word with one unquoted text part.
  fileprivate init(text: String) { parts = [.text(text, isQuoted: false)] }

  /// The word as if in double quotes, so that its expansion is not split.
  fileprivate var quoted: Word {
    Word(
      parts: parts.map { part in
        switch part {
        case .text(let text, _): .text(text, isQuoted: true)
        case .parameter(let parameter, _): .parameter(parameter, isQuoted: true)
        case .command(let command, _): .command(command, isQuoted: true)
        case .arithmetic(let word, _): .arithmetic(word, isQuoted: true)
        case .tilde(let user): .tilde(user)
        }
      })
  }
}
