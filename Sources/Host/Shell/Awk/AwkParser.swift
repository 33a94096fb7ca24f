/// A recursive-descent parser for `awk` programs. It tells the lexer where a slash starts a regex literal.
/// This file parses rules and statements; `+Expressions` parses expressions.
///
/// Source: POSIX.1-2017, `awk`, grammar.
struct AwkParser {
  struct ParseError: Error { var message: String }

  var lexer: AwkLexer
  var token: AwkLexer.Token { lexer.token }
  /// Whether `in` must not be parsed as an operator at this position, as in a `for (…)` header.
  var forbidsIn = false
  var forbidsGreater = false
  /// The current nesting depth. It is limited because each level deepens a syntax tree that is walked recursively.
  private var depth = 0
  private var joined = 0

  static func parse(_ text: String) throws(ParseError) -> AwkProgram {
    var reader = AwkParser(text)
    return try reader.parseProgram()
  }

  private init(_ text: String) { lexer = AwkLexer(text) }

  // MARK: Program

  private mutating func parseProgram() throws(ParseError) -> AwkProgram {
    var program = AwkProgram()
    try advance()
    while true {
      try skipTerminators()
      if token == .end { return program }
      if token == .name("function") || token == .name("func") {
        try parseFunction(&program)
      } else if token == .name("BEGIN") {
        try advance()
        program.begin += try parseBlock()
      } else if token == .name("END") {
        try advance()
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

  private mutating func parseFunction(_ program: inout AwkProgram) throws(ParseError) {
    try advance()
    let name: String
    switch token {
    case .name(let text), .callName(let text): name = text
    default: throw unexpectedTokenError()
    }
    try advance()
    try expect("(")
    var parameters: [String] = []
    while case .name(let parameter) = token {
      parameters.append(parameter)
      try advance()
      if try !consumeIfPresent(",") { break }
      try skipNewlines()
    }
    try expect(")")
    try skipNewlines()
    program.functions[name] = AwkFunction(parameters: parameters, body: try parseBlock())
  }

  private mutating func parseBlock() throws(ParseError) -> [AwkStatement] {
    try expect("{")
    var statements: [AwkStatement] = []
    try skipTerminators()
    while token != .sign("}") {
      if token == .end { throw unexpectedTokenError() }
      statements.append(try parseStatement())
      try skipTerminators()
    }
    try advance()
    return statements
  }

  // MARK: Statements

  private static let tooDeep = ParseError(message: "program nested too deeply")

  /// Runs a recursive parsing step, enforcing the nesting limit.
  mutating func withNestingLimit<Result>(_ read: (inout AwkParser) throws(ParseError) -> Result) throws(ParseError)
    -> Result
  {
    depth += 1
    defer { depth -= 1 }
    if depth > 100 { throw AwkParser.tooDeep }
    return try read(&self)
  }

  /// Counts one more chained operator in the current statement, and throws if there are too many.
  mutating func countOperator() throws(ParseError) {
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
      try advance()
      let condition = try parseParenthesised()
      let yes = try parseBody()
      let saved = lexer
      try skipTerminators()
      if token == .name("else") {
        try advance()
        return .conditional(condition, yes, try parseBody())
      }
      lexer = saved
      return .conditional(condition, yes, nil)
    case .name("while"), .callName("while"):
      try advance()
      let condition = try parseParenthesised()
      return .loop(condition, try parseBody(), after: nil)
    case .name("do"):
      try advance()
      let inner = try parseBody()
      try skipTerminators()
      guard token == .name("while") || token == .callName("while") else { throw unexpectedTokenError() }
      try advance()
      return .loopUntil(inner, try parseParenthesised())
    case .name("for"), .callName("for"): return try parseFor()
    default: return try parseSimpleStatement()
    }
  }

  private mutating func parseBody() throws(ParseError) -> AwkStatement {
    try skipNewlines()
    if try consumeIfPresent(";") { return .block([]) }
    return try parseStatement()
  }

  private mutating func parseFor() throws(ParseError) -> AwkStatement {
    try advance()
    try expect("(")
    if case .name(let name) = token {
      let saved = lexer
      try advance()
      if token == .name("in") {
        try advance()
        if case .name(let array) = token {
          try advance()
          if try consumeIfPresent(")") { return .each(name, in: array, try parseBody()) }
        }
      }
      lexer = saved
    }
    let first = token == .sign(";") ? nil : try parseSimpleStatement()
    try expect(";")
    let condition = token == .sign(";") ? nil : try parseExpression()
    try expect(";")
    let step = token == .sign(")") ? nil : try parseSimpleStatement()
    try expect(")")
    return .block((first.map { [$0] } ?? []) + [.loop(condition, try parseBody(), after: step)])
  }

  private mutating func parseSimpleStatement() throws(ParseError) -> AwkStatement {
    switch token {
    case .name("print"), .name("printf"), .callName("print"), .callName("printf"): return try parsePrint()
    case .name("next"):
      try advance()
      return .next
    case .name("break"):
      try advance()
      return .break
    case .name("continue"):
      try advance()
      return .continue
    case .name("exit"), .callName("exit"):
      try advance()
      return .exit(endsStatement ? nil : try parseExpression())
    case .name("return"), .callName("return"):
      try advance()
      return .give(endsStatement ? nil : try parseExpression())
    case .name("delete"):
      try advance()
      guard case .name(let array) = token else { throw unexpectedTokenError() }
      try advance()
      guard try consumeIfPresent("[") else { return .delete(array, nil) }
      let subscripts = try parseExpressionList()
      try expect("]")
      return .delete(array, subscripts)
    default: return .expression(try parseExpression())
    }
  }

  private mutating func parsePrint() throws(ParseError) -> AwkStatement {
    let isFormat = token == .name("printf") || token == .callName("printf")
    try advance()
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
      try advance()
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

  private mutating func parseParenthesised() throws(ParseError) -> AwkExpression {
    try expect("(")
    let value = try parseExpression()
    try expect(")")
    return value
  }

  // MARK: Tokens

  func unexpectedTokenError() -> ParseError {
    ParseError(message: token == .end ? "Unexpected end of string" : "Unexpected token")
  }

  mutating func consumeIfPresent(_ sign: String) throws(ParseError) -> Bool {
    guard token == .sign(sign) else { return false }
    try advance()
    return true
  }

  mutating func expect(_ sign: String) throws(ParseError) {
    if try !consumeIfPresent(sign) { throw unexpectedTokenError() }
  }

  mutating func skipNewlines() throws(ParseError) { while token == .newline { try advance() } }
  private mutating func skipTerminators() throws(ParseError) {
    while token == .newline || token == .sign(";") { try advance() }
  }

  mutating func advance() throws(ParseError) { try lexer.advance() }
}
