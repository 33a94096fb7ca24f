import SimBase

/// A parsed Go `text/template` that can be executed on a value.
///
/// Source: Go `text/template` (`exec.go`).
public struct Template: Sendable {
  private let nodes: [TemplateNode]
  private let definitions: SortedMap<String, [TemplateNode]>
  private let text: String
  private let name: String
  private let functions: any TemplateFunctionProvider

  /// Parses a template. `name` appears in error messages. Throws the same parse errors as Go.
  public init(
    _ text: String, name: String = "", functions: any TemplateFunctionProvider
  ) throws(TemplateError) {
    let names = TemplateBuiltins.names.union(functions.names)
    (nodes, definitions) = try TemplateParser.parse(text, name: name, functions: names)
    self.text = text
    self.name = name
    self.functions = functions
  }

  /// Executes the template on `value` and returns the output. `missingKeyIsError` makes an absent map key an error.
  public func execute(on value: GoValue, missingKeyIsError: Bool = false) throws(TemplateError) -> String {
    var run = TemplateExecutor(
      source: text, title: name, name: name, missingKeyIsError: missingKeyIsError, functions: functions,
      definitions: definitions, variables: [("$", value)])
    _ = try run.executeNodes(nodes, dot: value)
    return run.output
  }

  /// Executes the template with the given implementations of its functions, and returns the output produced before the
  /// first error. The error is discarded.
  public func outputUntilFirstError(on value: GoValue, functions: any TemplateFunctionProvider) -> String {
    var run = TemplateExecutor(
      source: text, title: name, name: name, missingKeyIsError: false, functions: functions,
      definitions: definitions, variables: [("$", value)])
    _ = try? run.executeNodes(nodes, dot: value)
    return run.output
  }
}

/// The state of one execution of a template: its variables, output and position.
private struct TemplateExecutor {
  let source: String
  /// The template's name in error messages.
  let title: String
  /// The name of the executing template: the top-level one, or one that it defines.
  var name: String
  let missingKeyIsError: Bool
  let functions: any TemplateFunctionProvider
  let definitions: SortedMap<String, [TemplateNode]>
  var variables: [(name: String, value: GoValue)]
  var output = ""
  /// The text and byte offset of the template expression that is currently being evaluated, for error messages.
  var errorLocation = (text: "", offset: 0)
  var depth: Int = 0
  var steps: Int = 0

  enum ControlFlow { case on, breakLoop, continueLoop }

  mutating func executeNodes(_ nodes: [TemplateNode], dot: GoValue) throws(TemplateError) -> ControlFlow {
    depth += 1
    defer { depth -= 1 }
    if depth > InputLimits.nesting { throw executionError("exceeded maximum template depth (\(InputLimits.nesting))") }
    try countStepsTowardLimit(1 + nodes.count)
    for node in nodes {
      try checkOutputSizeLimit(of: output)
      switch node {
      case .text(let text): output += text
      case .action(let pipeline):
        let value = try evaluate(pipeline, dot: dot)
        if pipeline.variables.isEmpty { output += (value ?? .none).printed }
      case .branch(let pipeline, let then, let otherwise):
        let flow = try withVariableScope { (run: inout TemplateExecutor) throws(TemplateError) -> ControlFlow in
          let isTrue = (try run.evaluate(pipeline, dot: dot) ?? .none).isTrue
          return try run.executeNodes(isTrue ? then : otherwise, dot: dot)
        }
        if flow != .on { return flow }
      case .with(let pipeline, let then, let otherwise):
        let flow = try withVariableScope { (run: inout TemplateExecutor) throws(TemplateError) -> ControlFlow in
          let value = try run.evaluate(pipeline, dot: dot) ?? .none
          return try value.isTrue ? run.executeNodes(then, dot: value) : run.executeNodes(otherwise, dot: dot)
        }
        if flow != .on { return flow }
      case .range(let pipeline, let body, let otherwise):
        let flow = try withVariableScope { (run: inout TemplateExecutor) throws(TemplateError) -> ControlFlow in
          try run.executeRange(pipeline, body: body, elseBody: otherwise, dot: dot)
        }
        if flow != .on { return flow }
      case .call(let name, let pipeline, let offset):
        try invokeTemplate(named: name, pipeline: pipeline, offset: offset, dot: dot)
      case .breakLoop: return .breakLoop
      case .continueLoop: return .continueLoop
      }
    }
    return .on
  }

  /// Runs `body` and then forgets the variables that it declared.
  private mutating func withVariableScope(
    _ body: (inout TemplateExecutor) throws(TemplateError) -> ControlFlow
  ) throws(TemplateError) -> ControlFlow {
    let depth = variables.count
    let flow = try body(&self)
    variables.removeSubrange(depth...)
    return flow
  }

  private mutating func invokeTemplate(
    named called: String, pipeline: TemplateNode.Pipeline?, offset: Int, dot: GoValue
  ) throws(TemplateError) {
    let argument = pipeline.map { " " + $0.text } ?? ""
    errorLocation = ("{{template \(called.goQuoted)\(argument)}}", offset)
    guard let nodes = definitions[called] else { throw executionError("template \(called.goQuoted) not defined") }
    let value = try pipeline.map { (pipeline) throws(TemplateError) in try evaluate(pipeline, dot: dot) } ?? nil
    let outer = (name, variables)
    name = called
    variables = [("$", value ?? .none)]
    _ = try executeNodes(nodes, dot: value ?? .none)
    (name, variables) = outer
  }

  private mutating func countStepsTowardLimit(_ more: Int) throws(TemplateError) {
    steps = steps.saturatingAdd(more)
    if steps > InputLimits.templateSteps {
      throw executionError("takes more than the limit of \(InputLimits.templateSteps) steps")
    }
  }

  private func checkOutputSizeLimit(of text: String) throws(TemplateError) {
    if text.utf8.count > InputLimits.jsonBytes {
      throw executionError("prints more than the limit of \(InputLimits.jsonBytes >> 20) MiB")
    }
  }

  private mutating func executeRange(
    _ pipeline: TemplateNode.Pipeline, body: [TemplateNode], elseBody otherwise: [TemplateNode], dot: GoValue
  ) throws(TemplateError) -> ControlFlow {
    var head = pipeline
    head.variables = []
    let value = try evaluate(head, dot: dot) ?? .none
    var items: [(GoValue, GoValue)] = []
    switch value.target?.plain ?? .none {
    case .slice(_, let elements): items = (elements ?? []).enumerated().map { (.int(Int64($0)), $1) }
    case .map(_, let entries): items = entries?.map { (.string($0.key), $0.value) } ?? []
    case .bytes(let bytes): items = bytes.enumerated().map { (.int(Int64($0)), .uint(UInt64($1))) }
    case .int(let count):
      try countStepsTowardLimit(Int(clamping: max(0, count)))
      items = (0..<max(0, count)).map { (.int($0), .int($0)) }
    case .none: break
    default: throw executionError("range can't iterate over \(value.printed)")
    }
    if items.isEmpty { return try executeNodes(otherwise, dot: dot) }
    let names = pipeline.variables
    for (key, item) in items {
      let depth = variables.count
      if names.count == 2 { variables += [(names[0], key), (names[1], item)] }
      if names.count == 1 { variables.append((names[0], item)) }
      let flow = try executeNodes(body, dot: item)
      variables.removeSubrange(depth...)
      if flow == .breakLoop { break }
    }
    return .on
  }

  /// Evaluates a pipeline and returns its result; nil if it produces no value, like Go's nil interface.
  private mutating func evaluate(
    _ pipeline: TemplateNode.Pipeline, dot: GoValue
  ) throws(TemplateError) -> GoValue? {
    errorLocation = (pipeline.text, pipeline.offset)
    var value: GoValue?
    for command in pipeline.commands {
      value = try evaluate(command, dot: dot, pipedValue: value)
      if case .string(let text)? = value { try checkOutputSizeLimit(of: text) }
    }
    let result = value ?? .none
    for name in pipeline.variables {
      if pipeline.assigns, let index = variables.lastIndex(where: { $0.name == name }) {
        variables[index].value = result
      } else {
        variables.append((name, result))
      }
    }
    return result
  }

  /// Evaluates a command. `pipedValue` is the previous command's result, which is passed as the last argument.
  private mutating func evaluate(
    _ command: TemplateNode.Command, dot: GoValue, pipedValue: GoValue?
  ) throws(TemplateError) -> GoValue {
    let first = command.words[0]
    let hasArguments = command.words.count > 1 || pipedValue != nil
    switch first {
    case .function(let name, _):
      errorLocation = (first.text, first.offset)
      if name == "and" || name == "or" {
        return try evaluateAndOr(
          functionName: name, operands: command.words.dropFirst(), dot: dot, pipedValue: pipedValue)
      }
      return try callFunction(named: name, command: command, dot: dot, pipedValue: pipedValue)
    case .field(let names, _):
      errorLocation = (first.text, first.offset)
      return try evaluateFieldChain(names, from: dot, command: command, dot: dot, pipedValue: pipedValue)
    case .variable(let names, _):
      errorLocation = (first.text, first.offset)
      let value = variables.last { $0.name == names[0] }?.value ?? .none
      if names.count == 1 {
        if hasArguments { throw executionError("can't give argument to non-function \(first.text)") }
        return value
      }
      return try evaluateFieldChain(
        Array(names.dropFirst()), from: value, command: command, dot: dot, pipedValue: pipedValue)
    case .nested(let pipeline, let fields, _):
      if fields.isEmpty {
        if hasArguments { throw executionError("can't give argument to non-function \(first.text)") }
        return try evaluate(pipeline, dot: dot) ?? .none
      }
      errorLocation = (first.text, first.offset)
      let value = try evaluate(pipeline, dot: dot) ?? .none
      return try evaluateFieldChain(fields, from: value, command: command, dot: dot, pipedValue: pipedValue)
    case .dot, .null, .constant:
      errorLocation = (first.text, first.offset)
      if hasArguments { throw executionError("can't give argument to non-function \(first.text)") }
      if case .null = first { throw executionError("nil is not a command") }
      return try evaluate(first, dot: dot)
    }
  }

  /// Calls a built-in Go template function or one of Docker's template functions.
  private mutating func callFunction(
    named name: String, command: TemplateNode.Command, dot: GoValue, pipedValue: GoValue?
  ) throws(TemplateError) -> GoValue {
    let first = command.words[0]
    var arguments: [GoValue] = []
    for word in command.words.dropFirst() { arguments.append(try evaluate(word, dot: dot)) }
    if let pipedValue { arguments.append(pipedValue) }
    do throws(TemplateFunctionError) {
      let call = TemplateFunctionCall(name, arguments, words: command.words.dropFirst().map(\.text))
      if TemplateBuiltins.names.contains(name) { return try TemplateBuiltins.result(of: call) }
      return try functions.result(of: call)
    } catch {
      let message = error.fullMessage(forFunction: name)
      if let number = error.argument, command.words.indices.contains(number + 1) {
        let word = command.words[number + 1]
        errorLocation = (word.text, word.offset)
        if case .constant = word, let wanted = error.expectedLiteral {
          throw self.executionError("expected \(wanted); found \(word.text)")
        }
        throw self.executionError(message)
      }
      errorLocation = error.isCallError ? (command.text, command.offset) : (first.text, first.offset)
      throw self.executionError(message)
    }
  }

  private mutating func evaluateAndOr(
    functionName name: String, operands: ArraySlice<TemplateNode.Operand>, dot: GoValue, pipedValue: GoValue?
  ) throws(TemplateError) -> GoValue {
    if operands.isEmpty, pipedValue == nil {
      throw executionError("wrong number of args for \(name): want at least 1 got 0")
    }
    var result = GoValue.none
    for word in operands {
      result = try evaluate(word, dot: dot)
      if result.isTrue == (name == "or") { return result }
    }
    return pipedValue ?? result
  }

  /// Evaluates one operand of a template command.
  private mutating func evaluate(_ operand: TemplateNode.Operand, dot: GoValue) throws(TemplateError) -> GoValue {
    errorLocation = (operand.text, operand.offset)
    switch operand {
    case .dot: return dot
    case .null: return .none
    case .constant(let value, _, _): return value
    case .nested(let pipeline, let fields, _) where fields.isEmpty:
      return try evaluate(pipeline, dot: dot) ?? .none
    case .field, .variable, .function, .nested:
      return try evaluate(TemplateNode.Command(words: [operand], offset: operand.offset), dot: dot, pipedValue: nil)
    }
  }

  /// Evaluates a field chain such as `.Spec.Name`. The last element may be a method with arguments.
  private mutating func evaluateFieldChain(
    _ names: [String], from start: GoValue, command: TemplateNode.Command, dot: GoValue, pipedValue: GoValue?
  ) throws(TemplateError) -> GoValue {
    var value = start
    for name in names.dropLast() { value = try evaluateMember(name, of: value) }
    guard let last = names.last else { return value }
    guard command.words.count > 1 || pipedValue != nil else { return try evaluateMember(last, of: value) }
    if case .object(let object) = value.target ?? .none {
      let here = errorLocation
      var arguments: [GoValue] = []
      for word in command.words.dropFirst() { arguments.append(try evaluate(word, dot: dot)) }
      if let pipedValue { arguments.append(pipedValue) }
      errorLocation = here
      return try evaluateMember(last, of: .object(object), arguments: arguments)
    }
    _ = try evaluateMember(last, of: value)
    if case .map = value.target ?? .none { throw executionError("\(last) is not a method but has arguments") }
    throw executionError("\(last) has arguments but cannot be invoked as function")
  }

  private func evaluateMember(
    _ name: String, of value: GoValue, arguments: [GoValue] = []
  ) throws(TemplateError) -> GoValue {
    switch value {
    case .none:
      if missingKeyIsError { throw executionError("nil data; no entry for key \(name.goQuoted)") }
      return .none
    case .pointer(let target, nil):
      // Go reports a nil pointer only if the field exists.
      if case .structure = target, target.zero.member(name) != nil {
        throw executionError("nil pointer evaluating \(value.typeName).\(name)")
      }
      throw executionError("can't evaluate field \(name) in type \(value.typeName)")
    case .pointer(_, let target?):
      // Go names the pointer's type where what it points to has no such field.
      if case .record = target, target.member(name) == nil {
        throw executionError("can't evaluate field \(name) in type \(value.typeName)")
      }
      return try evaluateMember(name, of: target, arguments: arguments)
    case .object(let object):
      if let found = object.member(name, arguments: arguments) { return found }
      throw executionError("can't evaluate field \(name) in type \(value.typeName)")
    case .map(_, let entries):
      if let found = entries?[name] { return found }
      if missingKeyIsError { throw executionError("map has no entry for key \(name.goQuoted)") }
      return .none
    case .time(let date) where name == "IsZero": return .bool(date == nil)
    case .time(let date) where name == "Unix": return .int((date?.unixNanoseconds ?? 0) / 1_000_000_000)
    case .time where name == "String": return .string(value.printed)
    default:
      if let found = value.member(name) { return found }
      throw executionError("can't evaluate field \(name) in type \(value.typeName)")
    }
  }

  private func executionError(_ message: String) -> TemplateError {
    let before = source.utf8.prefix(errorLocation.offset)
    let line = 1 + before.count { $0 == UInt8(ascii: "\n") }
    let column = before.lastIndex(of: UInt8(ascii: "\n")).map { before.distance(from: $0, to: before.endIndex) - 1 }
    return TemplateError(
      message:
        "template: \(title):\(line):\(column ?? errorLocation.offset): executing \"\(name)\" at <\(errorLocation.text)>: \(message)"
    )
  }
}
