import SimBase

/// The built-in variables of `awk`, in slot order.
enum AwkBuiltinVariable: String, CaseIterable {
  case FS, OFS, ORS, RS, SUBSEP, CONVFMT, OFMT, NR, NF, FNR, FILENAME, RSTART, RLENGTH, ENVIRON

  var number: Int { AwkBuiltinVariable.allCases.firstIndex(of: self) ?? 0 }
}

/// Interprets a compiled `awk` program, and holds its variables, current record and program counter.
///
/// Execution can be paused after any instruction.
struct AwkInterpreter: Sendable {
  /// An active function call, with the state to restore on return.
  private struct CallFrame: Sendable {
    var returnsTo: Int
    var locals: Int
    var walks: Int
    /// The index of the first temporary array created for the call's parameters.
    var temporaries: Int
  }

  let code: AwkBytecode
  /// The index of the next instruction; nil while no section is running.
  private(set) var programCounter: Int?
  /// Whether the program has stopped through `exit` or an error.
  private(set) var hasExited = false
  private(set) var status = 0
  private(set) var errorMessage: String?

  private var globals: [AwkValue]
  private var stack: [AwkValue] = []
  private var calls: [CallFrame] = []
  private var locals: [AwkValue] = []
  private var localArrays: [Int] = []
  private var walks: [(keys: [AwkArrayKey], next: Int)] = []
  private var isInRange: [Bool]
  /// The contents of all `awk` arrays, indexed by slot number. Global arrays come first, followed by the temporary
  /// arrays of function parameters.
  private var arrays: [SortedMap<AwkArrayKey, AwkValue>]
  private var heldInArrays = 0

  private(set) var record = ""
  private var fields: [AwkValue] = []
  private var regexes: [String: PosixRegex] = [:]
  private let directory: String
  private var opened: Set<String> = []

  init(_ code: AwkBytecode, directory: String) {
    self.code = code
    self.directory = directory
    globals = code.names.map { _ in .unset }
    arrays = code.names.map { _ in SortedMap() }
    isInRange = Array(repeating: false, count: code.rangeCount)
    for (variable, value) in [
      (AwkBuiltinVariable.FS, " "), (.OFS, " "), (.ORS, "\n"), (.RS, "\n"), (.SUBSEP, "\u{1C}"), (.CONVFMT, "%.6g"),
      (.OFMT, "%.6g"),
    ] { self[variable] = .text(value) }
    for variable in [AwkBuiltinVariable.NR, .NF, .FNR] { self[variable] = .number(0) }
  }

  subscript(variable: AwkBuiltinVariable) -> AwkValue {
    get { globals[variable.number] }
    set { globals[variable.number] = newValue }
  }

  /// The number of bytes that the interpreter holds in memory.
  var memoryUsage: Int {
    func totalMemorySize(_ values: [AwkValue]) -> Int { values.reduce(0) { $0 + AwkInterpreter.memorySize(of: $1) } }
    return totalMemorySize(globals) + totalMemorySize(stack) + totalMemorySize(locals) + totalMemorySize(fields)
      + record.utf8.count + heldInArrays
      + calls.count * MemoryLayout<CallFrame>.size
      + walks.reduce(0) { $0 + $1.keys.count * MemoryLayout<AwkArrayKey>.size }
  }

  private static func memorySize(of value: AwkValue) -> Int {
    switch value {
    case .text(let text), .input(let text): MemoryLayout<AwkValue>.size + text.utf8.count
    case .number, .unset: MemoryLayout<AwkValue>.size
    }
  }

  // MARK: Control

  /// Starts the section (`BEGIN`, rules or `END`) that begins at the given instruction.
  mutating func startProgramSection(at instructionIndex: Int) {
    programCounter = instructionIndex
    stack = []
    calls = []
    locals = []
    localArrays = []
    walks = []
    dropArrays(fromSlot: code.names.count)
  }

  /// Starts running the awk section at this instruction even if the program has called `exit`, because the `END` block
  /// must still run then.
  mutating func startSectionIgnoringExit(at instructionIndex: Int) {
    hasExited = false
    startProgramSection(at: instructionIndex)
  }

  /// Assigns a value from the command line to a variable. Variables that the program never uses are ignored.
  mutating func assignVariable(_ name: String, value: String) {
    guard let number = code.names.firstIndex(of: name) else { return }
    storeValue(
      in: .global(number),
      value: .input(AwkEscapes.string(Array(value.utf8), isBusybox: false)),
      subscriptOrField: "")
  }

  mutating func setEnvironment(_ environment: SortedMap<String, String>) {
    arrays[AwkBuiltinVariable.ENVIRON.number] = SortedMap(environment.map { (AwkArrayKey($0.key), .input($0.value)) })
  }

  mutating func setCurrentRecord(_ text: String) {
    record = text
    fields = split(text, by: self.stringValue(self[.FS])).map(AwkValue.input)
    self[.NF] = .number(Double(fields.count))
  }

  private mutating func haltProgram() {
    programCounter = nil
    hasExited = true
  }

  private mutating func haltWithError(_ message: String) {
    errorMessage = message
    haltProgram()
  }

  /// Executes instructions until the section ends or the work budget is exhausted.
  mutating func run(into output: inout AppletOutput) {
    while let index = programCounter {
      if output.isOverBudget { return }
      output.work += 40
      programCounter = index + 1
      executeInstruction(code.operations[index], into: &output)
    }
  }

  // MARK: Steps

  private mutating func executeInstruction(_ instruction: AwkInstruction, into appletOutput: inout AppletOutput) {
    switch instruction {
    case .push(let value): stack.append(value)
    case .drop: _ = pop()
    case .subscriptOf(let count):
      let values = popValues(count)
      push(
        text: count == 1
          ? stringValue(values[0]) : values.map(stringValue).joined(separator: stringValue(self[.SUBSEP])))
    case .load(let targetAddress):
      let address = popSubscriptOrFieldNumber(of: targetAddress)
      stack.append(loadValue(from: targetAddress, subscriptOrField: address))
    case .store(let targetAddress):
      let address = popSubscriptOrFieldNumber(of: targetAddress)
      storeValue(in: targetAddress, value: stack.last ?? .unset, subscriptOrField: address)
    case .update(let targetAddress, let sign):
      let address = popSubscriptOrFieldNumber(of: targetAddress)
      let result = AwkValue.number(
        AwkInterpreter.applyArithmetic(
          sign, left: loadValue(from: targetAddress, subscriptOrField: address).number, right: pop().number)
      )
      storeValue(in: targetAddress, value: result, subscriptOrField: address)
      stack.append(result)
    case .step(let targetAddress, let by, let isPrefix):
      let address = popSubscriptOrFieldNumber(of: targetAddress)
      let old = loadValue(from: targetAddress, subscriptOrField: address).number
      storeValue(in: targetAddress, value: .number(old + by), subscriptOrField: address)
      stack.append(.number(isPrefix ? old + by : old))
    case .binary(let sign):
      let b = pop()
      let a = pop()
      stack.append(evaluateBinary(sign, left: a, right: b))
    case .join:
      let b = pop()
      let a = pop()
      let joined = stringValue(a) + stringValue(b)
      appletOutput.work += ShellCPUBudget.copyCost(byteCount: joined.utf8.count)
      push(text: joined)
    case .negate: stack.append(.number(-pop().number))
    case .number: stack.append(.number(pop().number))
    case .not: push(!pop().isTrue)
    case .truth: push(pop().isTrue)
    case .matchRecord(let regex):
      appletOutput.work += record.utf8.count * 8
      push(regex.matches(Array(record.utf8)))
    case .match(let regex, let isNegated):
      let known = regex ?? self.compileCachedRegex(stringValue(pop()))
      let subject = Array(stringValue(pop()).utf8)
      appletOutput.work += subject.count * 8
      push((known?.matches(subject) ?? false) != isNegated)
    case .contains(let array):
      let key = AwkArrayKey(stringValue(pop()))
      push(arrays[storageSlot(of: array)].contains(key))

    case .jump(let target): programCounter = target
    case .jumpIf(let target): if pop().isTrue { programCounter = target }
    case .jumpUnless(let target): if !pop().isTrue { programCounter = target }
    case .jumpInRange(let range, let target): if isInRange[range] { programCounter = target }
    case .setRange(let range, let isIn): isInRange[range] = isIn
    case .beginIteration(let array):
      let keys = arrays[storageSlot(of: array)].keys
      appletOutput.work += keys.count * 20
      walks.append((keys, 0))
    case .advanceIteration(let variable, let end):
      let (keys, next) = walks[walks.count - 1]
      if next == keys.count {
        walks.removeLast()
        programCounter = end
      } else {
        walks[walks.count - 1].next += 1
        storeValue(in: variable, value: .input(keys[next].text), subscriptOrField: "")
      }
    case .endWalk: walks.removeLast()

    case .print(let count, let output):
      let path = popOutputPath(for: output)
      let values = popValues(count)
      let line = values.isEmpty ? record : values.map(outputString).joined(separator: stringValue(self[.OFS]))
      writeOutput(line + stringValue(self[.ORS]), to: path, destination: output, into: &appletOutput)
    case .printFormatted(let count, let output):
      let path = popOutputPath(for: output)
      writeOutput(formatPrintfArguments(popValues(count)), to: path, destination: output, into: &appletOutput)
    case .printRecord: appletOutput.out += (record + stringValue(self[.ORS])).utf8
    case .delete(let array):
      let key = AwkArrayKey(stringValue(pop()))
      let number = storageSlot(of: array)
      if let old = arrays[number].removeValue(key) {
        heldInArrays -= AwkInterpreter.elementMemorySize(key: key, value: old)
      }
    case .deleteAll(let array): clearArray(atSlot: storageSlot(of: array))

    case .builtin(let builtin, let count):
      let result = callBuiltin(builtin, arguments: popValues(count))
      appletOutput.work += ShellCPUBudget.copyCost(byteCount: AwkInterpreter.memorySize(of: result))
      stack.append(result)
    case .split(let array, let regex, let hasSeparator):
      let separator = hasSeparator ? stringValue(pop()) : stringValue(self[.FS])
      let subject = stringValue(pop())
      appletOutput.work += subject.utf8.count * 8
      let parts =
        regex.map { subject.isEmpty ? [] : split(Array(subject.utf8), by: $0) } ?? split(subject, by: separator)
      let number = storageSlot(of: array)
      clearArray(atSlot: number)
      for (index, part) in parts.enumerated() {
        setElement(key: AwkArrayKey(String(index + 1)), value: .input(part), inArraySlot: number)
      }
      stack.append(.number(Double(parts.count)))
    case .substitute(let targetAddress, let regex, let isGlobal):
      let address = popSubscriptOrFieldNumber(of: targetAddress)
      let replacement = Array(stringValue(pop()).utf8)
      let known = regex ?? self.compileCachedRegex(stringValue(pop()))
      let subject = Array(stringValue(loadValue(from: targetAddress, subscriptOrField: address)).utf8)
      let (result, count) = replaceMatches(in: subject, of: known, with: replacement, isGlobal: isGlobal)
      appletOutput.work += subject.count * 8 + result.count
      if count > 0 {
        storeValue(in: targetAddress, value: .text(String(decoding: result, as: UTF8.self)), subscriptOrField: address)
      }
      stack.append(.number(Double(count)))
    case .find(let regex):
      let known = regex ?? self.compileCachedRegex(stringValue(pop()))
      let subject = Array(stringValue(pop()).utf8)
      appletOutput.work += subject.count * 8
      let found = known?.firstMatch(in: subject)?.range
      let start = found.map { characterCount(subject[..<$0.lowerBound]) + 1 } ?? 0
      self[.RSTART] = .number(Double(start))
      self[.RLENGTH] = .number(found.map { Double(characterCount(subject[$0])) } ?? -1)
      stack.append(.number(Double(start)))
    case .length(let array):
      let value = pop()
      let count = arrays[storageSlot(of: array)].count
      stack.append(.number(Double(count > 0 ? count : stringValue(value).unicodeScalars.count)))

    case .call(let function, let arrays): callUserFunction(code.functions[function], arrayArguments: arrays)
    case .giveBack: returnFromFunction()
    case .fail(let message): haltWithError(message)
    case .next, .end: programCounter = nil
    case .exit:
      let value = pop()
      if case .unset = value {} else { status = Int(AwkInterpreter.clampedInteger(value.number)) & 0xFF }
      haltProgram()
    }
  }

  // MARK: The stack

  private mutating func pop() -> AwkValue { stack.popLast() ?? .unset }
  private mutating func push(text: String) { stack.append(.text(text)) }
  private mutating func push(_ condition: Bool) { stack.append(.number(condition ? 1 : 0)) }

  private mutating func popValues(_ count: Int) -> [AwkValue] {
    let values = Array(stack.suffix(count))
    stack.removeLast(values.count)
    return values
  }

  // MARK: Assignment targets

  /// Pops the subscript or field number of an assignment target. Returns an empty string for a plain variable.
  private mutating func popSubscriptOrFieldNumber(of target: AwkLValue) -> String {
    switch target {
    case .global, .local: ""
    case .element: stringValue(pop())
    case .field: String(AwkInterpreter.clampedInteger(pop().number))
    }
  }

  private mutating func loadValue(from target: AwkLValue, subscriptOrField address: String) -> AwkValue {
    switch target {
    case .global(let number): return globals[number]
    case .local(let number): return locals[(calls.last?.locals ?? 0) + number]
    case .element(let array):
      let number = storageSlot(of: array)
      let key = AwkArrayKey(address)
      if let found = arrays[number][key] { return found }
      // In awk, reading an element creates it.
      setElement(key: key, value: .unset, inArraySlot: number)
      return .unset
    case .field:
      let number = Int(address) ?? 0
      if number == 0 { return .input(record) }
      return fields.indices.contains(number &- 1) ? fields[number - 1] : .unset
    }
  }

  private mutating func storeValue(in target: AwkLValue, value: AwkValue, subscriptOrField address: String) {
    switch target {
    case .global(let number):
      globals[number] = value
      if number == AwkBuiltinVariable.NF.number { setFieldCount(value) }
    case .local(let number): locals[(calls.last?.locals ?? 0) + number] = value
    case .element(let array): setElement(key: AwkArrayKey(address), value: value, inArraySlot: storageSlot(of: array))
    case .field:
      let number = Int(address) ?? 0
      if number == 0 { return setCurrentRecord(stringValue(value)) }
      guard (1...AwkInterpreter.mostFields).contains(number) else { return }
      while fields.count < number { fields.append(.input("")) }
      fields[number - 1] = value
      self[.NF] = .number(Double(fields.count))
      rebuildRecordFromFields()
    }
  }

  private static var mostFields: Int { 100_000 }

  private mutating func setFieldCount(_ value: AwkValue) {
    let count = min(max(0, Int(AwkInterpreter.clampedInteger(value.number))), AwkInterpreter.mostFields)
    while fields.count < count { fields.append(.input("")) }
    fields.removeLast(fields.count - count)
    rebuildRecordFromFields()
  }

  private mutating func rebuildRecordFromFields() {
    record = fields.map(stringValue).joined(separator: stringValue(self[.OFS]))
  }

  // MARK: Arrays

  private func storageSlot(of array: AwkArrayReference) -> Int {
    switch array {
    case .global(let number): number
    case .local(let number): localArrays[(calls.last?.locals ?? 0) + number]
    }
  }

  private static func elementMemorySize(key: AwkArrayKey, value: AwkValue) -> Int {
    48 + key.text.utf8.count + memorySize(of: value)
  }

  private mutating func setElement(key: AwkArrayKey, value: AwkValue, inArraySlot slot: Int) {
    if let old = arrays[slot][key] { heldInArrays -= AwkInterpreter.elementMemorySize(key: key, value: old) }
    heldInArrays += AwkInterpreter.elementMemorySize(key: key, value: value)
    arrays[slot][key] = value
  }

  private mutating func dropArrays(fromSlot first: Int) {
    while arrays.count > first {
      clearArray(atSlot: arrays.count - 1)
      arrays.removeLast()
    }
  }

  private mutating func clearArray(atSlot slot: Int) {
    if arrays[slot].isEmpty { return }
    for (key, value) in arrays[slot] { heldInArrays -= AwkInterpreter.elementMemorySize(key: key, value: value) }
    arrays[slot] = SortedMap()
  }

  // MARK: Calls

  /// Calls a user-defined awk function.
  ///
  /// awk parameters have no declared type, so each one gets both a scalar value and an array. If the argument is a
  /// variable, the parameter shares the caller's array of that name. Otherwise it gets a new, empty array.
  private mutating func callUserFunction(_ function: AwkBytecode.Function, arrayArguments given: [AwkArrayReference?]) {
    let values = popValues(given.count)
    let known = given.map { array in array.map { storageSlot(of: $0) } }
    let call = CallFrame(
      returnsTo: programCounter ?? 0, locals: locals.count, walks: walks.count, temporaries: arrays.count)
    for index in 0..<function.parameterCount {
      locals.append(index < values.count ? values[index] : .unset)
      if index < known.count, let array = known[index] {
        localArrays.append(array)
      } else {
        localArrays.append(arrays.count)
        arrays.append(SortedMap())
      }
    }
    calls.append(call)
    programCounter = function.start
  }

  private mutating func returnFromFunction() {
    // Outside a function, `return` ends the processing of the current record.
    guard let call = calls.popLast() else { return programCounter = nil }
    dropArrays(fromSlot: call.temporaries)
    locals.removeLast(locals.count - call.locals)
    localArrays.removeLast(localArrays.count - call.locals)
    walks.removeLast(walks.count - call.walks)
    programCounter = call.returnsTo
  }

  // MARK: Output

  private mutating func popOutputPath(for destination: AwkPrintDestination) -> String {
    if case .file = destination { stringValue(pop()) } else { "/dev/stdout" }
  }

  private mutating func writeOutput(
    _ text: String, to path: String, destination output: AwkPrintDestination, into appletOutput: inout AppletOutput
  ) {
    switch (path, output) {
    case ("/dev/stdout", _): appletOutput.out += text.utf8
    case ("/dev/stderr", _): appletOutput.err += text.utf8
    case (_, .file(let appends)):
      let path = FileTree.absolutePath(path, from: directory)
      // The first `>` truncates the file; later writes append.
      let isFirst = opened.insert(path).inserted
      appletOutput.fileWrites.append(
        PendingFileWrite(path: path, bytes: Array(text.utf8), truncates: isFirst && !appends))
    case (_, .standard): break
    }
  }

  func outputString(_ value: AwkValue) -> String { formatValue(value, formatVariable: .OFMT) }
  func stringValue(_ value: AwkValue) -> String { formatValue(value, formatVariable: .CONVFMT) }

  private func formatValue(_ value: AwkValue, formatVariable format: AwkBuiltinVariable) -> String {
    switch value {
    case .text(let text), .input(let text): text
    case .unset: ""
    case .number: value.formattedString(numberFormat: self[format].formattedString(numberFormat: "%.6g"))
    }
  }

  /// Compiles a dynamic regular expression. Results are cached, since most programs apply one pattern to every record.
  private mutating func compileCachedRegex(_ text: String) -> PosixRegex? {
    if let known = regexes[text] { return known }
    if regexes.count == 32 { regexes = [:] }
    let made = try? AwkEscapes.regex(Array(text.utf8))
    regexes[text] = made
    return made
  }
}
