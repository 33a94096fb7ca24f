import SimBase

/// Parses a single command: a compound command, a function definition or a simple command.
///
/// Source: POSIX.1-2017, Shell & Utilities, §2.9.
extension ShellParser {
  mutating func parseCommand() throws(SyntaxError) -> Command {
    try withNestingLimit { (parser: inout ShellParser) throws(SyntaxError) in try parser.parseCommandBody() }
  }

  private mutating func parseCommandBody() throws(SyntaxError) -> Command {
    skipBlanks()
    if isAtEnd { throw unexpectedEndError(nil) }
    guard let compound = try parseCompoundCommand() else { return try parseSimpleCommand() }
    var redirections: [Redirection] = []
    while let redirection = try parseRedirection() { redirections.append(redirection) }
    return redirections.isEmpty ? compound : .redirected(compound, redirections)
  }

  private mutating func parseCompoundCommand() throws(SyntaxError) -> Command? {
    if peek == UInt8(ascii: "(") {
      if let command = try parseArithmeticCommand() { return command }
      at += 1
      let body = try parseList(until: [")"])
      at += 1
      return .subshell(body)
    }
    switch reserved {
    case "[[": return try parseCondition()
    case "{":
      at += 1
      let body = try parseList(until: ["}"])
      try expect("}")
      return body
    case "if": return try parseIf()
    case "while", "until":
      let isUntil = reserved == "until"
      at += 5
      let condition = try parseList(until: ["do"])
      return .loop(Loop(condition: condition, body: try parseDoGroup(), isUntil: isUntil))
    case "for": return try parseFor()
    case "case": return try parseCase()
    case "then", "else", "elif", "fi", "do", "done", "esac", "}", "in": throw unexpectedTokenError()
    default: return try parseFunction()
    }
  }

  private mutating func parseDoGroup() throws(SyntaxError) -> Command {
    try expect("do")
    let body = try parseList(until: ["done"])
    try expect("done")
    return body
  }

  private mutating func parseIf() throws(SyntaxError) -> Command {
    var clauses: [IfClause] = []
    var opening = "if"
    while true {
      try expect(opening)
      let condition = try parseList(until: ["then"])
      try expect("then")
      let body = try parseList(until: ["elif", "else", "fi"])
      clauses.append(IfClause(condition: condition, body: body))
      if reserved != "elif" { break }
      opening = "elif"
    }
    var otherwise: Command?
    if reserved == "else" {
      try expect("else")
      otherwise = try parseList(until: ["fi"])
    }
    try expect("fi")
    return .conditional(clauses, otherwise: otherwise)
  }

  private mutating func parseFor() throws(SyntaxError) -> Command {
    try expect("for")
    skipBlanks()
    let counting = try parseArithmeticFor { (parser: inout ShellParser) throws(SyntaxError) in
      _ = try parser.parseSeparator()
      try parser.skipLines()
      return try parser.parseDoGroup()
    }
    if let counting { return counting }
    guard let name = takeName() else { throw SyntaxError(message: "bad for loop variable") }
    try skipLines()
    var words: [Word]?
    if reserved == "in" {
      at += 2
      var list: [Word] = []
      while let word = try parseWord() { list.append(word) }
      words = list
    }
    _ = try parseSeparator()
    try skipLines()
    return .forEach(ForLoop(name: name, words: words, body: try parseDoGroup()))
  }

  private mutating func parseCase() throws(SyntaxError) -> Command {
    try expect("case")
    guard let subject = try parseWord() else { throw unexpectedTokenError() }
    try skipLines()
    try expect("in")
    var cases: [CaseBranch] = []
    while true {
      try skipLines()
      if isAtEnd { throw unexpectedEndError("esac") }
      if reserved == "esac" { break }
      if peek == UInt8(ascii: "(") { at += 1 }
      var patterns: [Word] = []
      repeat {
        if peek == UInt8(ascii: "|") { at += 1 }
        guard let pattern = try parseWord() else { throw unexpectedTokenError() }
        patterns.append(pattern)
        skipBlanks()
      } while peek == UInt8(ascii: "|")
      guard peek == UInt8(ascii: ")") else { throw unexpectedTokenError() }
      at += 1
      try skipLines()
      var body: Command?
      if !isAtTerminator([";;", "esac"]) { body = try parseList(until: ["esac", ";;"]) }
      cases.append(CaseBranch(patterns: patterns, body: body))
      if isAtTerminator([";;"]) { at += 2 }
    }
    try expect("esac")
    return .choice(subject, cases)
  }

  /// Parses a function definition, `name() body`. Returns nil if none starts here.
  private mutating func parseFunction() throws(SyntaxError) -> Command? {
    let start = at
    if reserved == "function" {
      at += 8
      skipBlanks()
    }
    let isMarked = at != start
    if let name = takeName(allowing: "-.") {
      skipBlanks()
      let hasParentheses = peek == UInt8(ascii: "(")
      if hasParentheses {
        at += 1
        skipBlanks()
        guard peek == UInt8(ascii: ")") else { throw unexpectedTokenError() }
        at += 1
      }
      if hasParentheses || isMarked {
        try skipLines()
        return .function(name: name, body: try parseCommand())
      }
    }
    at = start
    return nil
  }

  private mutating func parseSimpleCommand() throws(SyntaxError) -> Command {
    var command = SimpleCommand()
    while true {
      if let redirection = try parseRedirection() {
        command.redirections.append(redirection)
      } else if command.words.isEmpty, let assignment = try parseAssignment() {
        command.assignments.append(assignment)
      } else if let word = try parseWord() {
        command.words.append(word)
      } else {
        break
      }
    }
    if command.words.isEmpty && command.assignments.isEmpty && command.redirections.isEmpty {
      throw unexpectedTokenError()
    }
    return .simple(command)
  }

  private mutating func parseAssignment() throws(SyntaxError) -> Assignment? {
    skipBlanks()
    let start = at
    guard let name = takeName(), peek == UInt8(ascii: "=") else {
      at = start
      return nil
    }
    at += 1
    if isWordEnd { return Assignment(name: name, value: Word()) }
    return Assignment(name: name, value: try parseWord(inAssignment: true) ?? Word())
  }
}
