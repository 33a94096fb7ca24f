/// Compiles a parsed `awk` program to stack machine instructions.
struct AwkCompiler {
  private var code = AwkBytecode()
  private var globals: [String: Int] = [:]
  private var functions: [String: Int] = [:]
  /// The parameters of the function that is being compiled.
  private var locals: [String: Int] = [:]
  /// For each enclosing loop, the `break` and `continue` jumps whose targets are not known yet.
  private var loops: [(breaks: [Int], continues: [Int])] = []

  static func bytecode(of program: AwkProgram) -> AwkBytecode {
    var compiler = AwkCompiler()
    compiler.compile(program)
    return compiler.code
  }

  private init() {
    // The built-in variables get the first slots, which the interpreter relies on.
    for variable in AwkBuiltinVariable.allCases { _ = globalSlot(forVariable: variable.rawValue) }
  }

  private mutating func compile(_ program: AwkProgram) {
    let order = program.functions.keys.sorted()
    for (number, name) in order.enumerated() { functions[name] = number }
    code.functions = order.map { _ in AwkBytecode.Function() }
    for (number, name) in order.enumerated() {
      guard let function = program.functions[name] else { continue }
      locals = Dictionary(function.parameters.enumerated().map { ($1, $0) }) { first, _ in first }
      code.functions[number] = AwkBytecode.Function(start: here, parameterCount: function.parameters.count)
      compile(function.body)
      emit(.push(.unset))
      emit(.giveBack)
    }
    locals = [:]
    code.begin = here
    compile(program.begin)
    emit(.end)
    code.rules = here
    for rule in program.rules { compile(rule) }
    emit(.end)
    code.end = here
    compile(program.end)
    emit(.end)
    code.readsInput = !program.rules.isEmpty || !program.end.isEmpty
  }

  // MARK: Steps and jumps

  private var here: Int { code.operations.count }

  @discardableResult
  private mutating func emit(_ instruction: AwkInstruction) -> Int {
    code.operations.append(instruction)
    return here - 1
  }

  /// Sets the target of an earlier forward jump to the next instruction.
  private mutating func patchJump(at jump: Int) {
    switch code.operations[jump] {
    case .jump: code.operations[jump] = .jump(here)
    case .jumpIf: code.operations[jump] = .jumpIf(here)
    case .jumpUnless: code.operations[jump] = .jumpUnless(here)
    case .jumpInRange(let range, _): code.operations[jump] = .jumpInRange(range, to: here)
    case .advanceIteration(let variable, _): code.operations[jump] = .advanceIteration(variable, end: here)
    default: preconditionFailure("instruction \(jump) is not a jump")
    }
  }

  private mutating func globalSlot(forVariable name: String) -> Int {
    if let known = globals[name] { return known }
    globals[name] = code.names.count
    code.names.append(name)
    return code.names.count - 1
  }

  private mutating func resolveArray(_ name: String) -> AwkArrayReference {
    locals[name].map { .local($0) } ?? .global(globalSlot(forVariable: name))
  }

  private mutating func resolveVariable(_ name: String) -> AwkLValue {
    locals[name].map { .local($0) } ?? .global(globalSlot(forVariable: name))
  }

  // MARK: Rules and statements

  private mutating func compile(_ rule: AwkRule) {
    var skips: [Int] = []
    switch rule.pattern {
    case .always: break
    case .when(let condition):
      compile(condition)
      skips.append(emit(.jumpUnless(0)))
    case .range(let first, let last):
      let range = code.rangeCount
      code.rangeCount += 1
      let isIn = emit(.jumpInRange(range, to: 0))
      compile(first)
      skips.append(emit(.jumpUnless(0)))
      emit(.setRange(range, true))
      patchJump(at: isIn)
      compile(last)
      let goesOn = emit(.jumpUnless(0))
      emit(.setRange(range, false))
      patchJump(at: goesOn)
    }
    if let body = rule.body { compile(body) } else { emit(.printRecord) }
    for skip in skips { patchJump(at: skip) }
  }

  private mutating func compile(_ statements: [AwkStatement]) { for statement in statements { compile(statement) } }

  private mutating func compile(_ statement: AwkStatement) {
    switch statement {
    case .expression(let expression):
      compile(expression)
      emit(.drop)
    case .print(let values, let target):
      for value in values { compile(value) }
      emit(.print(values.count, to: compileRedirection(target)))
    case .printf(let values, let target):
      for value in values { compile(value) }
      emit(.printFormatted(values.count, to: compileRedirection(target)))
    case .block(let inner): compile(inner)
    case .conditional(let condition, let yes, let no):
      compile(condition)
      let skip = emit(.jumpUnless(0))
      compile(yes)
      guard let no else { return patchJump(at: skip) }
      let end = emit(.jump(0))
      patchJump(at: skip)
      compile(no)
      patchJump(at: end)
    case .loop(let condition, let body, let after):
      let start = here
      var end: Int?
      if let condition {
        compile(condition)
        end = emit(.jumpUnless(0))
      }
      let exits = compileLoop(body)
      if let after { compile(after) }
      emit(.jump(start))
      if let end { patchJump(at: end) }
      for exit in exits { patchJump(at: exit) }
    case .loopUntil(let body, let condition):
      let start = here
      let exits = compileLoop(body)
      compile(condition)
      emit(.jumpIf(start))
      for exit in exits { patchJump(at: exit) }
    case .each(let name, let array, let body):
      emit(.beginIteration(self.resolveArray(array)))
      let start = emit(.advanceIteration(resolveVariable(name), end: 0))
      let exits = compileLoop(body)
      emit(.jump(start))
      for exit in exits { patchJump(at: exit) }
      if !exits.isEmpty { emit(.endWalk) }
      patchJump(at: start)
    case .delete(let array, nil): emit(.deleteAll(self.resolveArray(array)))
    case .delete(let array, let subscripts?):
      compileSubscript(subscripts)
      emit(.delete(self.resolveArray(array)))
    case .next: emit(.next)
    case .exit(let status):
      if let status { compile(status) } else { emit(.push(.unset)) }
      emit(.exit)
    case .break: if !loops.isEmpty { loops[loops.count - 1].breaks.append(emit(.jump(0))) }
    case .continue: if !loops.isEmpty { loops[loops.count - 1].continues.append(emit(.jump(0))) }
    case .give(let value):
      if let value { compile(value) } else { emit(.push(.unset)) }
      emit(.giveBack)
    }
  }

  /// Compiles a loop body and patches its `continue` jumps. Returns its `break` jumps for the caller to patch.
  private mutating func compileLoop(_ body: AwkStatement) -> [Int] {
    loops.append(([], []))
    compile(body)
    let loop = loops.removeLast()
    for jump in loop.continues { patchJump(at: jump) }
    return loop.breaks
  }

  private mutating func compileRedirection(_ target: AwkRedirection?) -> AwkPrintDestination {
    guard let target else { return .standard }
    compile(target.path)
    return .file(appends: target.appends)
  }

  // MARK: Values

  private mutating func compile(_ expression: AwkExpression) {
    switch expression {
    case .number(let number): emit(.push(.number(number)))
    case .text(let text): emit(.push(.text(text)))
    case .regex(let regex): emit(.matchRecord(regex))
    case .variable, .element, .field:
      let address = compileAddress(of: expression)
      emit(.load(address))
    case .group(let inner): compile(inner)
    case .assign(let target, let sign, let right):
      compile(right)
      let address = compileAddress(of: target)
      emit(AwkOperator(rawValue: sign).map { .update(address, $0) } ?? .store(address))
    case .step(let target, let by, let isPrefix):
      let address = compileAddress(of: target)
      emit(.step(address, by: by, isPrefix: isPrefix))
    case .unary(let sign, let inner):
      compile(inner)
      switch sign {
      case "!": emit(.not)
      case "-": emit(.negate)
      default: emit(.number)
      }
    case .binary(let sign, let a, let b):
      compile(a)
      compile(b)
      emit(.binary(AwkOperator(rawValue: sign) ?? .power))
    case .both(let a, let b): compileShortCircuit(a, b, shortCircuitsOn: false)
    case .either(let a, let b): compileShortCircuit(a, b, shortCircuitsOn: true)
    case .choice(let condition, let yes, let no):
      compile(condition)
      let skip = emit(.jumpUnless(0))
      compile(yes)
      let end = emit(.jump(0))
      patchJump(at: skip)
      compile(no)
      patchJump(at: end)
    case .match(let subject, let pattern, let isNegated):
      compile(subject)
      emit(.match(compilePattern(pattern), isNegated: isNegated))
    case .contains(let subscripts, let array):
      compileSubscript(subscripts)
      emit(.contains(self.resolveArray(array)))
    case .join(let a, let b):
      compile(a)
      compile(b)
      emit(.join)
    case .call(let name, let arguments): compileCall(to: name, arguments: arguments)
    }
  }

  /// Compiles `&&` or `||`, evaluating the right side only if the left side does not decide the result.
  private mutating func compileShortCircuit(_ a: AwkExpression, _ b: AwkExpression, shortCircuitsOn settles: Bool) {
    compile(a)
    let skip = emit(settles ? .jumpIf(0) : .jumpUnless(0))
    compile(b)
    emit(.truth)
    let end = emit(.jump(0))
    patchJump(at: skip)
    emit(.push(.number(settles ? 1 : 0)))
    patchJump(at: end)
  }

  /// Emits code that pushes the subscript or field number of an assignment target, and returns the target.
  private mutating func compileAddress(of expression: AwkExpression) -> AwkLValue {
    switch expression {
    case .variable(let name): return resolveVariable(name)
    case .element(let name, let subscripts):
      compileSubscript(subscripts)
      return .element(resolveArray(name))
    case .field(let number):
      compile(number)
      return .field
    case .group(let inner): return compileAddress(of: inner)
    default:
      // The expression is not assignable, so the value is discarded.
      emit(.push(.number(-1)))
      return .field
    }
  }

  private mutating func compileSubscript(_ subscripts: [AwkExpression]) {
    for one in subscripts { compile(one) }
    emit(.subscriptOf(subscripts.count))
  }

  /// If `expression` is a regular expression literal, returns the compiled regular expression and emits no code.
  /// Otherwise emits code that pushes the value of `expression`, and returns nil.
  private mutating func compilePattern(_ expression: AwkExpression) -> PosixRegex? {
    if case .regex(let regex) = expression { return regex }
    compile(expression)
    return nil
  }

  private mutating func compileCall(to name: String, arguments: [AwkExpression]) {
    if let function = functions[name] {
      var arrays: [AwkArrayReference?] = []
      for argument in arguments {
        compile(argument)
        if case .variable(let name) = argument { arrays.append(resolveArray(name)) } else { arrays.append(nil) }
      }
      emit(.call(function, arrays))
      return
    }
    switch (name, arguments.count) {
    case ("split", 2...):
      guard case .variable(let array) = arguments[1] else { break }
      compile(arguments[0])
      let regex = arguments.count > 2 ? compilePattern(arguments[2]) : nil
      emit(.split(self.resolveArray(array), regex, hasSeparator: arguments.count > 2 && regex == nil))
      return
    case ("sub", 2...), ("gsub", 2...):
      let regex = compilePattern(arguments[0])
      compile(arguments[1])
      let address = compileAddress(of: arguments.count > 2 ? arguments[2] : .field(.number(0)))
      emit(.substitute(address, regex, isGlobal: name == "gsub"))
      return
    case ("match", 2...):
      compile(arguments[0])
      emit(.find(compilePattern(arguments[1])))
      return
    case ("length", 1...):
      guard case .variable(let array) = arguments[0] else { break }
      compile(arguments[0])
      emit(.length(self.resolveArray(array)))
      return
    case ("length", 0):
      emit(.push(.number(0)))
      emit(.load(.field))
    case ("split", _), ("sub", _), ("gsub", _), ("match", _):
      emit(.push(.number(0)))
      return
    default: break
    }
    for argument in arguments { compile(argument) }
    if let builtin = AwkBuiltin(rawValue: name) {
      emit(.builtin(builtin, name == "length" ? 1 : arguments.count))
    } else {
      emit(.fail("calling undefined function \(name)"))
    }
  }
}
