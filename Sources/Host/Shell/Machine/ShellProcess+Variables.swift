import SimBase

/// The builtins that set, mark and read variables.
extension ShellProcess {
  mutating func runSetReturningExitStatus(
    _ arguments: [String], task: inout ShellTask, context: inout ShellExecutionContext
  )
    -> Int
  {
    if arguments.isEmpty {
      for (name, value) in task.variables.all {
        printLine("\(name)=\(shellQuoted(value))", task: &task, context: &context)
      }
      return 0
    }
    defer { task.variables.exportsAssignments = task.options.exportsAssignments }
    var rest = arguments[...]
    while let word = rest.first, word.hasPrefix("-") || word.hasPrefix("+"), word.count > 1 {
      rest.removeFirst()
      let isOn = word.hasPrefix("-")
      if word == "--" {
        task.positional = Array(rest)
        return 0
      }
      for letter in word.dropFirst() {
        if letter == "o", rest.isEmpty {
          for (name, isSet) in task.options.setOptions {
            let line = isOn ? name.padded(to: 16) + (isSet ? "on" : "off") : "set \(isSet ? "-" : "+")o \(name)"
            printLine(line, task: &task, context: &context)
          }
          continue
        }
        let isKnown =
          letter == "o"
          ? task.options.trySetOption(named: rest.popFirst() ?? "", enabled: isOn)
          : task.options.trySetOption(letter: letter, enabled: isOn)
        if !isKnown {
          writeError("set: \(ShellOptions.refusal(of: word))", task: task, context: &context)
          return 2
        }
      }
    }
    if !rest.isEmpty { task.positional = Array(rest) }
    return 0
  }

  /// Runs bash's `shopt`, and returns its exit status.
  mutating func runShopt(_ options: ParsedToolArguments, task: inout ShellTask, context: inout ShellExecutionContext)
    -> Int
  {
    let isForSet = options.hasOption("o")
    let isOn = options.hasOption("s")
    let changes = isOn || options.hasOption("u")
    let states = isForSet ? task.options.setOptions : task.options.shoptOptions
    defer { task.variables.exportsAssignments = task.options.exportsAssignments }
    var status = 0
    for name in options.operands.isEmpty && !changes ? states.map(\.name) : options.operands {
      if changes {
        let isAccepted =
          isForSet
          ? task.options.trySetOption(named: name, enabled: isOn)
          : task.options.trySetShoptOption(named: name, enabled: isOn)
        if isAccepted { continue }
      } else if let state = states.first(where: { $0.name == name }) {
        let line = name.padded(to: 15) + (state.isOn ? "\ton" : "\toff")
        if !options.hasOption("q") { printLine(line, task: &task, context: &context) }
        if !state.isOn, !options.operands.isEmpty { status = 1 }
        continue
      }
      let supported = states.map(\.name).joined(separator: " ")
      writeError(
        "shopt: \(name) is unknown or not modelled; the lab supports \(supported)", task: task, context: &context)
      status = 1
    }
    return status
  }

  mutating func runExportOrReadonlyReturningStatus(
    _ builtin: ShellBuiltin, arguments: [String], task: inout ShellTask, context: inout ShellExecutionContext
  ) -> Int {
    let isExport = builtin == .export
    var names = arguments
    let takesBack = names.first == "-n"
    if names.first == "-p" || takesBack || !isExport && names.first == "-a" { names.removeFirst() }
    if names.isEmpty {
      let listed = isExport ? task.variables.environment.keys : task.variables.readOnlyNames
      for name in listed {
        printLine(
          "\(builtin.rawValue) \(name)=\(shellQuoted(task.variables[name] ?? ""))", task: &task, context: &context)
      }
      return 0
    }
    for word in names {
      let (name, value) = splitAssignment(word)
      guard isVariableName(name) else {
        writeError("\(builtin.rawValue): \(word): bad variable name", task: task, context: &context)
        return 2
      }
      if let value {
        if task.variables.isReadOnly(name) {
          writeError("\(builtin.rawValue): \(name): is read only", task: task, context: &context)
          return 2
        }
        task.variables.set(name, to: value)
      }
      if isExport {
        if takesBack { task.variables.unexport(name) } else { task.variables.export(name) }
      } else {
        task.variables.makeReadOnly(name)
      }
    }
    return 0
  }

  mutating func declareLocal(_ options: ParsedToolArguments, task: inout ShellTask) {
    let index = options.hasOption("g") ? nil : task.frames.lastIndex { if case .call = $0 { true } else { false } }
    for word in options.operands {
      let (name, value) = splitAssignment(word)
      if let index, case .call(let positional, let locals) = task.frames[index] {
        let saved = SavedVariable(name: name, variable: task.variables.snapshotOfVariable(name))
        task.frames[index] = .call(positional: positional, locals: [saved] + locals)
      }
      var isArray = task.variables.snapshotOfVariable(name)?.array != nil
      if index != nil, value == nil || isArray {
        task.variables.unset(name)
        isArray = false
      }
      if !isArray, options.hasOption("a") || options.hasOption("A") {
        task.variables.setArray(name, to: ShellArray(isAssociative: options.hasOption("A")))
      }
      if options.hasOption("i") { task.variables.makeInteger(name) }
      if let value { task.variables.set(name, to: value) }
      if options.hasOption("x") { task.variables.export(name) }
      if options.hasOption("r") { task.variables.makeReadOnly(name) }
    }
  }

  func runUnset(_ options: ParsedToolArguments, task: inout ShellTask) {
    for name in options.operands {
      if options.hasOption("f") {
        task.functions[name] = nil
      } else if let (arrayName, text) = ShellArray.splitReference(name) {
        var array = task.variables.array(named: arrayName)
        let index = array.isAssociative ? nil : try? ArithmeticEvaluator.evaluate(text, variables: &task.variables)
        array[index.map(array.key(ofIndex:)) ?? .name(text)] = nil
        task.variables.setArray(arrayName, to: array)
      } else {
        task.variables.unset(name)
      }
    }
  }

  // MARK: Reading

  func beginMapfile(_ options: ParsedToolArguments, task: inout ShellTask) {
    var read = PendingReadBuiltin(names: [options.operands.first ?? "MAPFILE"])
    read.target = .lines(keepsLineFeeds: !options.hasOption("t"))
    read.descriptor = options.number("u") ?? 0
    task.frames.append(.read(read))
  }

  mutating func beginReadBuiltin(
    _ options: ParsedToolArguments, task: inout ShellTask, context: inout ShellExecutionContext
  ) {
    var read = PendingReadBuiltin(names: options.operands.isEmpty ? ["REPLY"] : options.operands)
    if let name = options["a"] {
      if !task.options.isBash { return refuseArguments("read: illegal option -a", task: &task, context: &context) }
      read = PendingReadBuiltin(names: [name], target: .fields)
    }
    read.isRaw = options.hasOption("r")
    read.descriptor = options.number("u") ?? 0
    read.maxByteCount = options.number("n").map { max(1, $0) } ?? .max
    if let text = options["t"] {
      guard let timeout = Applet.parseSleepDuration(text), timeout < .hours(24 * 365) else {
        return refuseArguments("read: invalid timeout '\(text)'", task: &task, context: &context)
      }
      read.deadline = context.now + timeout
    }
    if options.hasOption("s"), task.descriptors[0].map(openFiles.isStandardStream) == true {
      writeError("read: -s is not modelled, so what you type is shown", task: task, context: &context)
    }
    if let prompt = options["p"] { write(Array(prompt.utf8), to: 2, task: &task, context: &context) }
    task.frames.append(.read(read))
  }

  mutating func continueReadBuiltin(
    _ read: PendingReadBuiltin, task: inout ShellTask, context: inout ShellExecutionContext
  ) {
    guard let file = task.descriptors[read.descriptor] else {
      return recordCommandExitStatus(&task, exitStatus: 1, context: &context)
    }
    let limit = read.maxByteCount - read.text.count
    let input =
      read.readsAllLines
      ? openFiles.read(file, files: context.files, rng: &context.rng)
      : openFiles.readLine(file, allowsPartialLine: true, maxByteCount: limit, files: context.files, rng: &context.rng)
    switch input {
    case .nothingYet where context.now < read.deadline:
      task.frames.append(.read(read))
      task.wait = .readable(file, until: read.deadline)
    case .end, .nothingYet:
      assignReadVariables(for: read, from: read.text, task: &task)
      recordCommandExitStatus(&task, exitStatus: read.readsAllLines ? 0 : 1, context: &context)
    case .bytes(let line):
      var more = read
      more.text += line
      // Source: busybox `shell/shell_common.c` (`shell_builtin_read`), which skips NUL bytes.
      more.text.removeAll { $0 == 0 }
      context.work += ShellCPUBudget.perLine + more.text.count
      if read.readsAllLines { return task.frames.append(.read(more)) }
      let isWhole = line.last == newlineByte
      if isWhole { more.text.removeLast() }
      if more.text.count >= read.maxByteCount {
        assignReadVariables(for: read, from: Array(more.text.prefix(read.maxByteCount)), task: &task)
        return recordCommandExitStatus(&task, exitStatus: 0, context: &context)
      }
      let goesOn = !read.isRaw && more.text.reversed().prefix { $0 == UInt8(ascii: "\\") }.count % 2 == 1
      if isWhole ? goesOn : openFiles.mayReceiveMoreData(file) {
        if isWhole { more.text.removeLast() }
        task.frames.append(.read(more))
        return
      }
      assignReadVariables(for: read, from: more.text, task: &task)
      recordCommandExitStatus(&task, exitStatus: isWhole ? 0 : 1, context: &context)
    }
  }

  /// Stores what `read` or `mapfile` has read.
  func assignReadVariables(for read: PendingReadBuiltin, from text: [UInt8], task: inout ShellTask) {
    let separators = Array((task.variables["IFS"] ?? " \t\n").utf8)
    switch read.target {
    case .variables:
      let fields = splitReadLine(text, at: separators, maxCount: read.names.count, isRaw: read.isRaw)
      for (index, name) in read.names.enumerated() {
        task.variables.set(name, to: index < fields.count ? fields[index] : "")
      }
    case .fields:
      let fields = splitReadLine(text, at: separators, maxCount: .max, isRaw: read.isRaw)
      task.variables.setArray(read.names[0], to: ShellArray(fields))
    case .lines(let keepsLineFeeds):
      var lines = text.split(separator: newlineByte, omittingEmptySubsequences: false)
      let unterminated = lines.removeLast()
      if keepsLineFeeds { lines = lines.map { $0 + [newlineByte] } }
      if !unterminated.isEmpty { lines.append(unterminated) }
      task.variables.setArray(read.names[0], to: ShellArray(lines.map { String(decoding: $0, as: UTF8.self) }))
    }
  }

  /// Splits a line into fields. If there are more than `maxCount`, the last one gets the remainder.
  private func splitReadLine(_ line: [UInt8], at separators: [UInt8], maxCount: Int, isRaw: Bool) -> [String] {
    func isBlank(_ byte: UInt8) -> Bool { separators.contains(byte) && (byte == 32 || byte == 9 || byte == 10) }
    var rest = line.drop(while: isBlank)
    var fields: [String] = []
    while !rest.isEmpty {
      var value: [UInt8] = []
      let isLast = fields.count == maxCount - 1
      while let byte = rest.first {
        if !isRaw, byte == UInt8(ascii: "\\"), rest.count > 1 {
          value.append(rest[rest.startIndex + 1])
          rest = rest.dropFirst(2)
          continue
        }
        if !isLast && separators.contains(byte) {
          rest = rest.drop(while: isBlank)
          if let next = rest.first, separators.contains(next) { rest = rest.dropFirst() }
          break
        }
        value.append(byte)
        rest = rest.dropFirst()
      }
      if isLast { while let last = value.last, isBlank(last) { value.removeLast() } }
      fields.append(String(decoding: value, as: UTF8.self))
      rest = rest.drop(while: isBlank)
    }
    return fields
  }
}
