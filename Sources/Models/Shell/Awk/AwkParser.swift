/// A recursive-descent parser for `awk` programs. It tells the lexer where a slash starts a regex literal.
/// This file parses rules and statements; `+Expressions` parses expressions.
///
/// Source: POSIX.1-2017, `awk`, grammar.
struct AwkParser {
  struct ParseError: Error { var message: String }

  var lexer: AwkLexer
  var token: AwkLexer.Token { lexer.token }
  /// Whether the keyword `in` must not be parsed as the array membership operator here, as in the header of a `for (…)`
  /// loop.
  var forbidsIn = false
  var forbidsGreater = false
  /// The current nesting depth. It is limited because each level deepens a syntax tree that is walked recursively.
  private var depth = 0
  private var joined = 0

  static func parse(_ text: String, isBusybox: Bool) throws(ParseError) -> AwkProgram {
    var reader = AwkParser(AwkLexer(text, isBusybox: isBusybox))
    return try reader.parseProgram()
  }

  private init(_ lexer: AwkLexer) { self.lexer = lexer }

  // MARK: Program

  private mutating func parseProgram() throws(ParseError) -> AwkProgram {
    var program = AwkProgram()
    try advanceToNextToken()
    while true {
      try skipTerminators()
      if token == .end { return program }
      if token == .name("function") || token == .name("func") {
        try parseFunction(into: &program)
      } else if token == .name("BEGIN") {
        try advanceToNextToken()
        program.begin += try parseBlock()
      } else if token == .name("END") {
        try advanceToNextToken()
        program.end += try parseBlock()
      } else {
        program.rules.append(try parseRule())
      }
    }
  }

  private mutating func parseRule() throws(ParseError) -> AwkRule {
    var pattern = AwkRule.Pattern.always
    if token != .sign("{") {
      let first = try parseExpression()
      if try consumeIfPresent(",") {
        try skipNewlines()
        pattern = .range(first, try parseExpression())
      } else {
        pattern = .when(first)
      }
    }
    return AwkRule(pattern: pattern, body: token == .sign("{") ? try parseBlock() : nil)
  }

  private mutating func parseFunction(into program: inout AwkProgram) throws(ParseError) {
    try advanceToNextToken()
    let name: String
    switch token {
    case .name(let text), .callName(let text): name = text
    default: throw unexpectedTokenError()
    }
    try advanceToNextToken()
    try expectSymbol("(")
    var parameters: [String] = []
    while case .name(let parameter) = token {
      parameters.append(parameter)
      try advanceToNextToken()
      if try !consumeIfPresent(",") { break }
      try skipNewlines()
    }
    try expectSymbol(")")
    try skipNewlines()
    program.functions[name] = AwkFunction(parameters: parameters, body: try parseBlock())
  }

  private mutating func parseBlock() throws(ParseError) -> [AwkStatement] {
    try expectSymbol("{")
    var statements: [AwkStatement] = []
    try skipTerminators()
    while token != .sign("}") {
      if token == .end { throw unexpectedTokenError() }
      statements.append(try parseStatement())
      try skipTerminators()
    }
    try advanceToNextToken()
    return statements
  }

  // MARK: Statements

  private static let tooDeep = ParseError(message: "program nested too deeply")

  /// Runs a recursive parsing step, enforcing the nesting limit.
  mutating func withNestingLimit<Result>(_ parse: (inout AwkParser) throws(ParseError) -> Result) throws(ParseError)
    -> Result
  {
    depth += 1
    defer { depth -= 1 }
    if depth > 100 { throw AwkParser.tooDeep }
    return try parse(&self)
  }

  /// Counts one more chained operator in the current statement, and throws if there are too many.
  mutating func countOperatorTowardLimit() throws(ParseError) {
    joined += 1
    if joined > 1_000 { throw AwkParser.tooDeep }
  }

  private mutating func parseStatement() throws(ParseError) -> AwkStatement {
    joined = 0
    return try withNestingLimit { (reader: inout AwkParser) throws(ParseError) in try reader.parseStatementBody() }
  }

  private mutating func parseStatementBody() throws(ParseError) -> AwkStatement {
    switch token {
    case .sign("{"): return .block(try parseBlock())
    case .name("if"), .callName("if"):
      try advanceToNextToken()
      let condition = try parseParenthesizedExpression()
      let yes = try parseControlFlowBody()
      let saved = lexer
      try skipTerminators()
      if token == .name("else") {
        try advanceToNextToken()
        return .conditional(condition, yes, try parseControlFlowBody())
      }
      lexer = saved
      return .conditional(condition, yes, nil)
    case .name("while"), .callName("while"):
      try advanceToNextToken()
      let condition = try parseParenthesizedExpression()
      return .loop(condition, try parseControlFlowBody(), after: nil)
    case .name("do"):
      try advanceToNextToken()
      let inner = try parseControlFlowBody()
      try skipTerminators()
      guard token == .name("while") || token == .callName("while") else { throw unexpectedTokenError() }
      try advanceToNextToken()
      return .loopUntil(inner, try parseParenthesizedExpression())
    case .name("for"), .callName("for"): return try parseFor()
    default: return try parseSimpleStatement()
    }
  }

  private mutating func parseControlFlowBody() throws(ParseError) -> AwkStatement {
    try skipNewlines()
    if try consumeIfPresent(";") { return .block([]) }
    return try parseStatement()
  }

  private mutating func parseFor() throws(ParseError) -> AwkStatement {
    try advanceToNextToken()
    try expectSymbol("(")
    if case .name(let name) = token {
      let saved = lexer
      try advanceToNextToken()
      if token == .name("in") {
        try advanceToNextToken()
        if case .name(let array) = token {
          try advanceToNextToken()
          if try consumeIfPresent(")") { return .each(name, in: array, try parseControlFlowBody()) }
        }
      }
      lexer = saved
    }
    let first = token == .sign(";") ? nil : try parseSimpleStatement()
    try expectSymbol(";")
    let condition = token == .sign(";") ? nil : try parseExpression()
    try expectSymbol(";")
    let step = token == .sign(")") ? nil : try parseSimpleStatement()
    try expectSymbol(")")
    return .block((first.map { [$0] } ?? []) + [.loop(condition, try parseControlFlowBody(), after: step)])
  }

  private mutating func parseSimpleStatement() throws(ParseError) -> AwkStatement {
    switch token {
    case .name("print"), .name("printf"), .callName("print"), .callName("printf"): return try parsePrint()
    case .name("next"):
      try advanceToNextToken()
      return .next
    case .name("break"):
      try advanceToNextToken()
      return .break
    case .name("continue"):
      try advanceToNextToken()
      return .continue
    case .name("exit"), .callName("exit"):
      try advanceToNextToken()
      return .exit(endsStatement ? nil : try parseExpression())
    case .name("return"), .callName("return"):
      try advanceToNextToken()
      return .give(endsStatement ? nil : try parseExpression())
    case .name("delete"):
      try advanceToNextToken()
      guard case .name(let array) = token else { throw unexpectedTokenError() }
      try advanceToNextToken()
      guard try consumeIfPresent("[") else { return .delete(array, nil) }
      let subscripts = try parseExpressionList()
      try expectSymbol("]")
      return .delete(array, subscripts)
    default: return .expression(try parseExpression())
    }
  }

  private mutating func parsePrint() throws(ParseError) -> AwkStatement {
    let isFormat = token == .name("printf") || token == .callName("printf")
    try advanceToNextToken()
    forbidsGreater = true
    var values: [AwkExpression] = []
    if !endsStatement && token != .sign(">") && token != .sign(">>") {
      // `print (a, b) > "f"`: the parentheses belong to the list, not to a value.
      let saved = lexer
      if try consumeIfPresent("(") {
        forbidsGreater = false
        values = try parseExpressionList()
        forbidsGreater = true
        if try !consumeIfPresent(")") || !(endsStatement || token == .sign(">") || token == .sign(">>")) {
          lexer = saved
          values = try parseExpressionList()
        }
      } else {
        values = try parseExpressionList()
      }
    }
    forbidsGreater = false
    var target: AwkRedirection?
    if token == .sign(">") || token == .sign(">>") {
      let appends = token == .sign(">>")
      try advanceToNextToken()
      target = AwkRedirection(path: try parseConcatenation(), appends: appends)
    }
    return isFormat ? .printf(values, to: target) : .print(values, to: target)
  }

  private var endsStatement: Bool {
    [.newline, .end, .sign(";"), .sign("}")].contains(token)
  }

  mutating func parseExpressionList() throws(ParseError) -> [AwkExpression] {
    var values = [try parseExpression()]
    while try consumeIfPresent(",") {
      try skipNewlines()
      values.append(try parseExpression())
    }
    return values
  }

  private mutating func parseParenthesizedExpression() throws(ParseError) -> AwkExpression {
    try expectSymbol("(")
    let value = try parseExpression()
    try expectSymbol(")")
    return value
  }

  // MARK: Tokens

  func unexpectedTokenError() -> ParseError {
    ParseError(message: token == .end ? "Unexpected end of string" : "Unexpected token")
  }

  mutating func consumeIfPresent(_ symbol: String) throws(ParseError) -> Bool {
    guard token == .sign(symbol) else { return false }
    try advanceToNextToken()
    return true
  }

  mutating func expectSymbol(_ symbol: String) throws(ParseError) {
    if try !consumeIfPresent(symbol) { throw unexpectedTokenError() }
  }

  mutating func skipNewlines() throws(ParseError) { while token == .newline { try advanceToNextToken() } }
  private mutating func skipTerminators() throws(ParseError) {
    while token == .newline || token == .sign(";") { try advanceToNextToken() }
  }

  mutating func advanceToNextToken() throws(ParseError) { try lexer.advanceToNextToken() }
}
