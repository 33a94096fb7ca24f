import SimBase

/// Parses a template's tokens into a tree, reporting the same errors as Go.
///
/// Source: Go `text/template/parse/parse.go`.
struct TemplateParser {
  private var lexer: TemplateLexer
  /// Lookahead tokens that were pushed back; the next token is last.
  private var ahead: [TemplateToken] = []
  /// Names of variables in scope, `$` first.
  private var variables = ["$"]
  private var rangeDepth = 0
  private var depth: Int = 0
  private let functions: Set<String>
  /// The template's name in error messages.
  private let title: String
  /// The line where the current action begins; nil outside an action.
  private var actionLine: Int?
  private var lastOffset = 0
  /// The templates declared with `define` and `block`.
  private var definitions = SortedMap<String, [TemplateNode]>()

  private enum BlockTerminator: String { case end, otherwise = "else" }

  private enum NodeOrTerminator {
    case node(TemplateNode)
    case ending(BlockTerminator)
  }

  /// Parses a template that may call `functions`. Returns its nodes and the templates that it defines.
  static func parse(
    _ text: String, name: String = "", functions: Set<String>
  ) throws(TemplateError) -> (nodes: [TemplateNode], definitions: SortedMap<String, [TemplateNode]>) {
    var parser = TemplateParser(text, title: name, functions: functions)
    var nodes: [TemplateNode] = []
    while parser.peek().kind != .end {
      if parser.peek().kind == .leftDelimiter {
        let delimiter = parser.next()
        let word = parser.nextNonSpace()
        if word.kind == .keyword, word.text == "define" {
          try parser.parseDefinition()
          continue
        }
        parser.ahead += [word, delimiter]
      }
      switch try parser.parseTextOrAction() {
      case .node(let node): nodes.append(node)
      case .ending(let ending): throw parser.parseError("unexpected {{\(ending.rawValue)}}")
      }
    }
    return (nodes, parser.definitions)
  }

  private init(_ text: String, title: String, functions: Set<String>) {
    lexer = TemplateLexer(text)
    self.title = title
    self.functions = functions
  }

  // MARK: Tokens

  private mutating func next() -> TemplateToken {
    let token = ahead.popLast() ?? lexer.next()
    lastOffset = token.offset
    return token
  }

  private mutating func peek() -> TemplateToken {
    let token = next()
    ahead.append(token)
    return token
  }

  private mutating func nextNonSpace() -> TemplateToken {
    while true {
      let token = next()
      if token.kind != .space { return token }
    }
  }

  private mutating func peekNonSpace() -> TemplateToken {
    let token = nextNonSpace()
    ahead.append(token)
    return token
  }

  private mutating func expect(_ kind: TemplateToken.Kind, context: String) throws(TemplateError) {
    let token = nextNonSpace()
    if token.kind != kind { throw unexpectedTokenError(token, context: context) }
  }

  private mutating func enterNestingLevel() throws(TemplateError) {
    depth += 1
    if depth > InputLimits.nesting { throw parseError(InputLimits.tooDeep) }
  }

  private func parseError(_ message: String) -> TemplateError {
    TemplateError(message: "template: \(title):\(lexer.lineNumber(at: lastOffset)): \(message)")
  }

  private func unexpectedTokenError(_ token: TemplateToken, context: String) -> TemplateError {
    guard token.kind == .error else { return parseError("unexpected \(token.quoted) in \(context)") }
    guard let actionLine, actionLine != lexer.lineNumber(at: token.offset) else { return parseError(token.text) }
    let started = " started at \(title):\(actionLine)"
    return parseError(token.text + (token.text.hasSuffix(" action") ? started : " in action" + started))
  }

  // MARK: Nodes

  private mutating func parseDefinition() throws(TemplateError) {
    let context = "define clause"
    let name = try parseTemplateName(context: context)
    try expect(.rightDelimiter, context: context)
    let (nodes, ending) = try withFreshScope { (parser: inout TemplateParser) throws(TemplateError) in
      try parser.parseNodeList()
    }
    if ending != .end { throw parseError("unexpected {{else}} in \(context)") }
    definitions[name] = nodes
  }

  /// Parses a nested template in a fresh variable scope.
  private mutating func withFreshScope<Result>(
    _ read: (inout TemplateParser) throws(TemplateError) -> Result
  ) throws(TemplateError) -> Result {
    let outer = variables
    let depth = rangeDepth
    defer {
      variables = outer
      rangeDepth = depth
    }
    variables = ["$"]
    rangeDepth = 0
    return try read(&self)
  }

  private mutating func parseTemplateName(context: String) throws(TemplateError) -> String {
    let token = nextNonSpace()
    guard token.kind == .string || token.kind == .rawString else { throw unexpectedTokenError(token, context: context) }
    return try unquoted(token)
  }

  /// Parses nodes up to the next `{{end}}` or `{{else}}`.
  private mutating func parseNodeList() throws(TemplateError) -> ([TemplateNode], BlockTerminator) {
    var nodes: [TemplateNode] = []
    while peekNonSpace().kind != .end {
      switch try parseTextOrAction() {
      case .node(let node): nodes.append(node)
      case .ending(let ending): return (nodes, ending)
      }
    }
    throw parseError("unexpected EOF")
  }

  private mutating func parseTextOrAction() throws(TemplateError) -> NodeOrTerminator {
    let token = nextNonSpace()
    switch token.kind {
    case .text: return .node(.text(token.text))
    case .leftDelimiter:
      actionLine = lexer.lineNumber(at: token.offset)
      defer { actionLine = nil }
      return try parseAction()
    default: throw unexpectedTokenError(token, context: "input")
    }
  }

  private mutating func parseAction() throws(TemplateError) -> NodeOrTerminator {
    let token = nextNonSpace()
    switch token.kind == .keyword ? token.text : "" {
    case "end":
      try expect(.rightDelimiter, context: "end")
      return .ending(.end)
    case "else":
      let following = peekNonSpace()
      let isChain = following.kind == .keyword && (following.text == "if" || following.text == "with")
      if !isChain { try expect(.rightDelimiter, context: "else") }
      return .ending(.otherwise)
    case "if": return .node(try parseControlStructure(keyword: "if") { .branch($0, then: $1, otherwise: $2) })
    case "with": return .node(try parseControlStructure(keyword: "with") { .with($0, then: $1, otherwise: $2) })
    case "range": return .node(try parseControlStructure(keyword: "range") { .range($0, body: $1, otherwise: $2) })
    case "break", "continue":
      let end = nextNonSpace()
      if end.kind != .rightDelimiter { throw unexpectedTokenError(end, context: "{{\(token.text)}}") }
      if rangeDepth == 0 { throw parseError("{{\(token.text)}} outside {{range}}") }
      return .node(token.text == "break" ? .breakLoop : .continueLoop)
    case "template": return .node(try parseTemplateCall())
    case "block": return .node(try parseBlock(at: token.offset))
    default:
      ahead.append(token)
      return .node(.action(try parsePipeline(context: "command", end: .rightDelimiter)))
    }
  }

  private mutating func parseControlStructure(
    keyword: String, _ makeNode: (TemplateNode.Pipeline, [TemplateNode], [TemplateNode]) -> TemplateNode
  ) throws(TemplateError) -> TemplateNode {
    try enterNestingLevel()
    defer { depth -= 1 }
    let scope = variables.count
    defer { variables.removeSubrange(scope...) }
    let head = try parsePipeline(context: keyword, end: .rightDelimiter)
    if keyword == "range" { rangeDepth += 1 }
    let (body, ending) = try parseNodeList()
    if keyword == "range" { rangeDepth -= 1 }
    guard ending == .otherwise else { return makeNode(head, body, []) }
    if keyword != "range", peek().kind == .keyword, peek().text == keyword {
      _ = next()
      let inner = try parseControlStructure(keyword: keyword) {
        keyword == "if" ? .branch($0, then: $1, otherwise: $2) : .with($0, then: $1, otherwise: $2)
      }
      return makeNode(head, body, [inner])
    }
    let (other, last) = try parseNodeList()
    if last != .end { throw parseError("expected end; found {{else}}") }
    return makeNode(head, body, other)
  }

  private mutating func parseTemplateCall() throws(TemplateError) -> TemplateNode {
    let context = "template clause"
    let offset = peekNonSpace().offset
    let name = try parseTemplateName(context: context)
    guard peekNonSpace().kind != .rightDelimiter else {
      _ = nextNonSpace()
      return .call(name, nil, offset: offset)
    }
    return .call(name, try parsePipeline(context: context, end: .rightDelimiter), offset: offset)
  }

  private mutating func parseBlock(at byteOffset: Int) throws(TemplateError) -> TemplateNode {
    try enterNestingLevel()
    defer { depth -= 1 }
    let context = "block clause"
    let name = try parseTemplateName(context: context)
    let argument = try parsePipeline(context: context, end: .rightDelimiter)
    let (nodes, ending) = try withFreshScope { (parser: inout TemplateParser) throws(TemplateError) in
      try parser.parseNodeList()
    }
    if ending != .end { throw parseError("unexpected {{else}} in \(context)") }
    definitions[name] = nodes
    return .call(name, argument, offset: byteOffset)
  }

  // MARK: Pipelines

  /// Parses a pipeline. `context` names the enclosing construct in error messages.
  private mutating func parsePipeline(
    context: String, end: TemplateToken.Kind
  ) throws(TemplateError) -> TemplateNode.Pipeline {
    var result = TemplateNode.Pipeline(offset: peekNonSpace().offset)
    try parseDeclarations(context: context, into: &result)
    while true {
      let token = nextNonSpace()
      switch token.kind {
      case end:
        if result.commands.isEmpty { throw parseError("missing value for \(context)") }
        for (index, command) in result.commands.enumerated().dropFirst() where !command.words[0].isCallable {
          throw parseError("non executable command in pipeline stage \(index + 1)")
        }
        return result
      case .boolean, .characterConstant, .dot, .field, .identifier, .number, .null, .rawString, .string, .variable,
        .leftParen:
        ahead.append(token)
        result.commands.append(try parseCommand())
      default: throw unexpectedTokenError(token, context: context)
      }
    }
  }

  private mutating func parseDeclarations(
    context: String, into result: inout TemplateNode.Pipeline
  ) throws(TemplateError) {
    while peekNonSpace().kind == .variable {
      let variable = nextNonSpace()
      let blank = peek()
      let following = peekNonSpace()
      switch following.kind {
      case .assign, .declare:
        result.assigns = following.kind == .assign
        _ = nextNonSpace()
        result.variables.append(variable.text)
        variables.append(variable.text)
        return
      case .character where following.text == ",":
        _ = nextNonSpace()
        result.variables.append(variable.text)
        variables.append(variable.text)
        guard context == "range", result.variables.count < 2 else {
          throw parseError("too many declarations in \(context)")
        }
        switch peekNonSpace().kind {
        case .variable, .rightDelimiter, .rightParen: continue
        default: throw parseError("range can only initialize variables")
        }
      default:
        if blank.kind == .space { ahead.append(blank) }
        ahead.append(variable)
        return
      }
    }
  }

  private mutating func parseCommand() throws(TemplateError) -> TemplateNode.Command {
    var result = TemplateNode.Command(words: [], offset: peekNonSpace().offset)
    while true {
      _ = peekNonSpace()
      if let operand = try parseOperand() { result.words.append(operand) }
      let token = next()
      switch token.kind {
      case .space: continue
      case .rightDelimiter, .rightParen: ahead.append(token)
      case .pipe: break
      default: throw unexpectedTokenError(token, context: "operand")
      }
      if result.words.isEmpty { throw parseError("empty command") }
      return result
    }
  }

  /// Parses an operand: a term such as a variable or constant, followed by any field accesses. Returns nil if no term
  /// starts here.
  private mutating func parseOperand() throws(TemplateError) -> TemplateNode.Operand? {
    guard let term = try parseTerm() else { return nil }
    guard peek().kind == .field else { return term }
    let position = peek().offset
    var names: [String] = []
    while peek().kind == .field { names.append(String(next().text.dropFirst())) }
    switch term {
    // A chain is reported at the offset of its second element.
    case .field(let first, _): return .field(first + names, offset: position)
    case .variable(let first, _): return .variable(first + names, offset: position)
    case .nested(let pipeline, _, _): return .nested(pipeline, fields: names, offset: position)
    case .function(let name, let offset):
      let call = TemplateNode.Command(words: [.function(name, offset: offset)], offset: offset)
      let inner = TemplateNode.Pipeline(commands: [call], offset: offset)
      return .nested(inner, fields: names, offset: position)
    case .dot, .null, .constant: throw parseError("unexpected . after term \(term.text.goQuoted)")
    }
  }

  private mutating func parseTerm() throws(TemplateError) -> TemplateNode.Operand? {
    let token = nextNonSpace()
    let text = token.text
    let offset = token.offset
    switch token.kind {
    case .identifier:
      guard functions.contains(text) else { throw parseError("function \(text.goQuoted) not defined") }
      return .function(text, offset: offset)
    case .dot: return .dot(offset: offset)
    case .null: return .null(offset: offset)
    case .variable:
      guard variables.contains(text) else { throw parseError("undefined variable \(text.goQuoted)") }
      return .variable([text], offset: offset)
    case .field: return .field([String(text.dropFirst())], offset: offset)
    case .boolean: return .constant(.bool(text == "true"), text: text, offset: offset)
    case .number: return .constant(try parseNumber(text), text: text, offset: offset)
    case .characterConstant: return .constant(try parseCharacterConstant(token), text: text, offset: offset)
    case .string, .rawString: return .constant(.string(try unquoted(token)), text: text, offset: offset)
    case .leftParen:
      try enterNestingLevel()
      defer { depth -= 1 }
      let inner = try parsePipeline(context: "parenthesized pipeline", end: .rightParen)
      return .nested(inner, fields: [], offset: offset)
    default:
      ahead.append(token)
      return nil
    }
  }

  // MARK: Constants

  private func parseNumber(_ text: String) throws(TemplateError) -> GoValue {
    let plain = text.replacing("_", with: "").lowercased()
    if let whole = Int64(plain.hasPrefix("+") ? String(plain.dropFirst()) : plain) {
      // A leading zero is an octal number.
      let digits = plain.drop { $0 == "-" || $0 == "+" }
      if digits.hasPrefix("0"), digits.count > 1, let octal = Int64(digits, radix: 8) {
        return .int(plain.hasPrefix("-") ? -octal : octal)
      }
      return .int(whole)
    }
    let digits = plain.drop { $0 == "-" || $0 == "+" }
    for (prefix, radix) in [("0x", 16), ("0o", 8), ("0b", 2)] where digits.hasPrefix(prefix) {
      if let whole = Int64(digits.dropFirst(2), radix: radix) { return .int(plain.hasPrefix("-") ? -whole : whole) }
    }
    if let fraction = Double(plain), plain.last != "." || plain.count > 1 {
      if !plain.contains(where: { ".ep".contains($0) }) { throw parseError("integer overflow: \(text.goQuoted)") }
      return .float(fraction)
    }
    throw parseError("illegal number syntax: \(text.goQuoted)")
  }

  private func parseCharacterConstant(_ token: TemplateToken) throws(TemplateError) -> GoValue {
    let content = token.text.dropFirst().dropLast()
    guard let plain = String.resolvingGoEscapes(content, quote: "'") else { throw parseError("invalid syntax") }
    let scalars = plain.unicodeScalars
    guard scalars.count == 1, let scalar = scalars.first else {
      throw parseError("malformed character constant: \(token.text)")
    }
    return .int(Int64(scalar.value))
  }

  private func unquoted(_ token: TemplateToken) throws(TemplateError) -> String {
    let content = token.text.dropFirst().dropLast()
    if token.kind == .rawString { return String(content).replacing("\r", with: "") }
    guard let plain = String.resolvingGoEscapes(content, quote: "\"") else { throw parseError("invalid syntax") }
    return plain
  }
}
