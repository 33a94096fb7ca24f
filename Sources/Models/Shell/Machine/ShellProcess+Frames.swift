import SimBase

/// Executes the frames on a task's stack.
extension ShellProcess {
  mutating func executeFrame(_ frame: ShellStackFrame, task: inout ShellTask, context: inout ShellExecutionContext) {
    switch frame {
    case .begin(let command): beginCommand(command, task: &task, context: &context)
    case .script(let commands, let next, let error):
      if next < commands.count {
        task.frames.append(.script(commands, next: next + 1, error: error))
        task.frames.append(.begin(commands[next]))
      } else if let error {
        writeError("syntax error: \(error.message)", task: task, context: &context)
        if task.options.expandsBraces, error.mayBeBash {
          reportGap("some of its bash syntax is not modelled", of: task, context: &context)
        }
        task.status = 2
        if !task.frames.contains(where: { if case .interactive = $0 { true } else { false } }) {
          exitTask(&task, context: &context)
        }
      }
    case .sequence(let commands, let next):
      guard next < commands.count else { return }
      if next + 1 < commands.count { task.frames.append(.sequence(commands, next: next + 1)) }
      task.frames.append(.begin(commands[next]))
    case .expand(let expansion): runWordExpansion(expansion, task: &task, context: &context)
    case .collect(let reader, let child, let expansion):
      collectSubstitutionOutput(from: reader, childID: child, expansion: expansion, task: &task, context: &context)
    case .negate: task.status = task.status == 0 ? 1 : 0
    case .then(let command, let onSuccess):
      if (task.status == 0) == onSuccess { task.frames.append(.begin(command)) }
    case .conditional(let clauses, let otherwise): selectIfBranch(clauses, elseBranch: otherwise, task: &task)
    case .loopCondition(let loop, let status):
      if (task.status == 0) != loop.isUntil {
        task.frames += [.loopBody(loop), .begin(loop.body)]
      } else {
        task.status = status
      }
    case .loopBody(let loop): task.frames += [.loopCondition(loop, status: task.status), .begin(loop.condition)]
    case .forEach(let loop, let values, let next):
      guard next < values.count else { return }
      task.variables.set(loop.name, to: values[next])
      task.frames += [.forEach(loop, values: values, next: next + 1), .begin(loop.body)]
    case .children(let children): awaitChildren(children, task: &task, context: &context)
    case .awaitTimeoutChild(let child, let limit, let signal, let keepsStatus):
      if !task.running.contains(child) || limit <= context.now {
        if task.running.contains(child) {
          signals.append((child, signal))
          if !keepsStatus { task.frames.append(.status(configuration.hasBusybox ? 128 + signal : 124)) }
          if configuration.hasBusybox, signal == Signal.terminate, !task.frames.dropLast().allSatisfy(\.isExhausted) {
            write(Array("Terminated\n".utf8), to: 2, task: &task, context: &context)
          }
        }
        task.frames.append(.children([child]))
      } else {
        task.frames.append(frame)
        task.wait = .child(child, until: limit)
      }
    case .filter: runFilterForTimeSlice(&task, context: &context)
    case .yes(let lines):
      task.frames.append(.yes(lines))
      if !write(lines, to: 1, task: &task, context: &context) {
        task.frames.removeLast()
        reportDiskFull(commandName: "yes", task: &task, context: &context)
        recordCommandExitStatus(&task, exitStatus: 1, context: &context)
      }
    case .dispatch(let arguments): dispatchCommand(arguments, task: &task, context: &context, skippingFunctions: true)
    case .xargs(let run): continueXargs(run, task: &task, context: &context)
    case .read(let read): continueReadBuiltin(read, task: &task, context: &context)
    case .interactive(let pending, let hasPrompted):
      promptAndReadLine(pendingText: pending, hasPrompted: hasPrompted, task: &task, context: &context)
    case .status(let status): task.status = status
    case .leave:
      unwindStackFrames(&task, toCount: 0)
      exitTask(&task, context: &context)
    case .call:
      restoreStateSavedInFrame(frame, task: &task)
      recordCommandExitStatus(&task, exitStatus: task.status, context: &context)
    case .sourced, .restoreDescriptors, .restoreVariables: restoreStateSavedInFrame(frame, task: &task)
    case .errorTrap: break
    }
  }

  // MARK: Beginning commands

  private mutating func beginCommand(
    _ command: ParsedShellCommand, task: inout ShellTask, context: inout ShellExecutionContext
  ) {
    // The previous command has ended, so `ps` must no longer show it.
    if !task.title.includes(task.name) { task.title = task.name }
    switch command {
    case .simple(let simple):
      task.substitutionStatus = nil
      if let line = simple.lineNumber { task.lineNumber = line }
      task.frames.append(.expand(PendingWordExpansion(purpose: .simple(simple))))
    case .pipeline(let stages, let isNegated):
      if isNegated { task.frames.append(.negate) }
      if stages.count == 1 {
        task.frames.append(.begin(stages[0]))
      } else if allowForkOrAbortCommand(&task, context: &context, count: stages.count) {
        beginPipeline(stages, task: &task)
      }
    case .and(let left, let right): task.frames += [.then(right, onSuccess: true), .begin(left)]
    case .or(let left, let right): task.frames += [.then(right, onSuccess: false), .begin(left)]
    case .sequence(let commands): task.frames.append(.sequence(commands, next: 0))
    case .background(let command):
      guard allowForkOrAbortCommand(&task, context: &context) else { return }
      let null = openFiles.addOpenFileReturningID(.null)
      let child = spawnChildTaskReturningPID(of: &task, frames: [.begin(command)], replacing: [(0, null)])
      openFiles.releaseOpenFile(null)
      task.lastBackground = child
      updateProcessDirectories(running: task, context: &context)
      task.status = 0
    case .subshell(let body):
      guard allowForkOrAbortCommand(&task, context: &context) else { return }
      let child = spawnChildTaskReturningPID(of: &task, frames: [.begin(body)])
      task.frames.append(.children([child]))
    case .conditional(let clauses, let otherwise):
      task.frames += [.conditional(clauses[...], otherwise: otherwise), .begin(clauses[0].condition)]
    case .loop(let loop): task.frames += [.loopCondition(loop, status: 0), .begin(loop.condition)]
    case .forEach(let loop): task.frames.append(.expand(PendingWordExpansion(purpose: .forEach(loop))))
    case .choice(let subject, let cases):
      task.frames.append(.expand(PendingWordExpansion(purpose: .choice(subject, cases))))
    case .line(let parsed, let source): beginLine(parsed, source: source, task: &task, context: &context)
    case .function(let name, let function):
      task.functions[name] = function
      task.status = 0
    case .redirected(let command, let redirections):
      task.frames.append(.expand(PendingWordExpansion(purpose: .redirect(command, redirections))))
    }
  }

  /// Begins a complete command of a script. As in a real shell, an alias applies from the line after its definition.
  private mutating func beginLine(
    _ parsed: ParsedShellCommand, source: ArraySlice<UInt8>, task: inout ShellTask, context: inout ShellExecutionContext
  ) {
    if task.aliases.isEmpty || !task.options.expandsAliases {
      return beginCommand(parsed, task: &task, context: &context)
    }
    do throws(ShellSyntaxError) {
      let line = try ShellParser.parseLine(source, aliases: task.aliases, isBash: task.options.isBash)
      context.work += line.parsedByteCount * ShellCPUBudget.perParsedByte
      beginCommand(line.command, task: &task, context: &context)
    } catch {
      task.frames.append(.script([], next: 0, error: error))
    }
  }

  private mutating func beginPipeline(_ stages: [ParsedShellCommand], task: inout ShellTask) {
    var children: [Int] = []
    var reader: Int?
    for (index, stage) in stages.enumerated() {
      var replaced: [(Int, Int)] = []
      let next = index + 1 < stages.count ? openFiles.makePipe() : nil
      if let reader { replaced.append((0, reader)) }
      if let next { replaced.append((1, next.writer)) }
      children.append(spawnChildTaskReturningPID(of: &task, frames: [.begin(stage)], replacing: replaced))
      if let reader { openFiles.releaseOpenFile(reader) }
      if let next { openFiles.releaseOpenFile(next.writer) }
      reader = next?.reader
    }
    task.frames.append(.children(children))
  }

  private mutating func selectIfBranch(
    _ clauses: ArraySlice<IfClause>, elseBranch otherwise: ParsedShellCommand?, task: inout ShellTask
  ) {
    guard let clause = clauses.first else { return }
    if task.status == 0 {
      task.frames.append(.begin(clause.body))
      return
    }
    if let next = clauses.dropFirst().first {
      task.frames += [.conditional(clauses.dropFirst(), otherwise: otherwise), .begin(next.condition)]
    } else if let otherwise {
      task.frames.append(.begin(otherwise))
    } else {
      task.status = 0
    }
  }

  private mutating func awaitChildren(_ childIDs: [Int], task: inout ShellTask, context: inout ShellExecutionContext) {
    if childIDs.contains(where: task.running.contains) {
      task.frames.append(.children(childIDs))
      task.wait = .children(childIDs)
      return
    }
    let statuses = childIDs.map { task.ended.removeValue($0) ?? 127 }
    let worst = task.options.failsInPipes ? statuses.last { $0 != 0 } : statuses.last
    recordCommandExitStatus(&task, exitStatus: worst ?? 0, context: &context)
    task.pipelineStatuses = statuses
  }

  // MARK: Expansions

  private mutating func runWordExpansion(
    _ expansion: PendingWordExpansion, task: inout ShellTask, context: inout ShellExecutionContext
  ) {
    if task.options.isBash { task.updateElapsedSeconds(at: context.now) }
    var surroundings = task.surroundings
    surroundings.memory = configuration.memory
    var expander = WordExpander(
      surroundings, variables: task.variables, files: context.files, answers: expansion.answers)
    defer { context.work += expander.bytesProduced }
    do throws(WordExpander.ExpansionError) {
      switch expansion.purpose {
      case .simple(let command):
        try expandAndRunSimpleCommand(command, expander: &expander, task: &task, context: &context)
      case .forEach(let loop):
        let values = try loop.words.map { words throws(WordExpander.ExpansionError) in try expander.expandFields(words)
        }
        task.variables = expander.variables
        if (values ?? task.positional).isEmpty { task.status = 0 }
        task.frames.append(.forEach(loop, values: values ?? task.positional, next: 0))
      case .choice(let subject, let cases):
        let chosen = try findMatchingCaseBranch(subject, branches: cases, expander: &expander)
        task.variables = expander.variables
        if let body = chosen?.body { task.frames.append(.begin(body)) } else { task.status = 0 }
      case .redirect(let command, let redirections):
        let resolved = try expandRedirections(redirections, expander: &expander)
        expander.releaseFileTreeReference()
        task.variables = expander.variables
        guard let saved = applyRedirectionsSavingDescriptors(resolved, task: &task, context: &context) else {
          return recordCommandExitStatus(&task, exitStatus: 1, context: &context)
        }
        task.frames += [.restoreDescriptors(saved), .begin(command)]
      }
    } catch {
      handleExpansionError(error, expansion: expansion, task: &task, context: &context)
    }
  }

  private func findMatchingCaseBranch(_ subject: ShellWord, branches cases: [CaseBranch], expander: inout WordExpander)
    throws(WordExpander
    .ExpansionError) -> CaseBranch?
  {
    let text = try expander.expandText(subject)
    for branch in cases {
      for pattern in branch.patterns where try expander.expandPattern(pattern).matches(text) { return branch }
    }
    return nil
  }

  private mutating func handleExpansionError(
    _ stop: WordExpander.ExpansionError, expansion: PendingWordExpansion, task: inout ShellTask,
    context: inout ShellExecutionContext
  ) {
    switch stop {
    case .outOfMemory:
      memory.hasKilled = true
      terminateTask(withSignal: Signal.kill, task: &task, context: &context)
    case .failure(let message):
      writeError(message, task: task, context: &context)
      // bash exits with 1 where ash and dash exit with 2.
      task.status = task.options.expandsBraces ? 1 : 2
      abortCommand(&task, context: &context)
    case .ask(.random, _):
      var requested = expansion
      requested.answers.append(String(context.rng.nextBelow(32_768)))
      task.frames.append(.expand(requested))
    case .ask(.output(let command), let variables):
      guard allowForkOrAbortCommand(&task, context: &context) else { return }
      let pipe = openFiles.makePipe(capacity: nil)
      let child = spawnChildTaskReturningPID(of: &task, frames: [.begin(command)], replacing: [(1, pipe.writer)])
      tasks.update(child) { $0.variables = variables.inherited }
      openFiles.releaseOpenFile(pipe.writer)
      task.frames.append(.collect(reader: pipe.reader, child: child, expansion))
    }
  }

  /// Waits for a command substitution to end, then reads its output and restarts the expansion.
  private mutating func collectSubstitutionOutput(
    from reader: Int, childID child: Int, expansion: PendingWordExpansion, task: inout ShellTask,
    context: inout ShellExecutionContext
  ) {
    guard !task.running.contains(child) else {
      task.frames.append(.collect(reader: reader, child: child, expansion))
      task.wait = .children([child])
      return
    }
    var output: [UInt8] = []
    if case .bytes(let bytes) = openFiles.read(reader, files: context.files, rng: &context.rng) { output = bytes }
    openFiles.releaseOpenFile(reader)
    task.substitutionStatus = task.ended.removeValue(child)
    var answered = expansion
    answered.answers.append(String(decoding: output.filter { $0 != 0 }, as: UTF8.self))
    task.frames.append(.expand(answered))
  }

  private mutating func expandAndRunSimpleCommand(
    _ command: SimpleCommand, expander: inout WordExpander, task: inout ShellTask, context: inout ShellExecutionContext
  ) throws(WordExpander.ExpansionError) {
    let fields = try expander.expandFields(command.words)
    let redirections = try expandRedirections(command.redirections, expander: &expander)
    let before = expander.variables
    expander.releaseFileTreeReference()
    for assignment in command.assignments { try expander.assign(assignment) }
    if task.options.traces {
      printCommandTrace(
        command.assignments, fields: fields, variables: expander.variables, task: &task, context: &context)
    }
    guard let saved = applyRedirectionsSavingDescriptors(redirections, task: &task, context: &context) else {
      task.variables = before
      return recordCommandExitStatus(&task, exitStatus: 1, context: &context)
    }
    if fields.isEmpty {
      task.variables = expander.variables
      restoreSavedDescriptors(saved, task: &task)
      let status = task.substitutionStatus ?? 0
      task.substitutionStatus = nil
      return recordCommandExitStatus(&task, exitStatus: status, context: &context)
    }
    task.variables = before
    task.substitutionStatus = nil
    if !command.assignments.isEmpty {
      task.frames.append(
        .restoreVariables(
          command.assignments.map { SavedVariable(name: $0.name, variable: before.snapshotOfVariable($0.name)) }))
      for assignment in command.assignments {
        task.variables.set(assignment.name, to: expander.variables[assignment.name] ?? "")
        task.variables.export(assignment.name)
      }
    }
    if fields[0] == "exec" {
      runExec(Array(fields.dropFirst()), savedDescriptors: saved, task: &task, context: &context)
      return
    }
    if !saved.isEmpty { task.frames.append(.restoreDescriptors(saved)) }
    dispatchCommand(fields, task: &task, context: &context)
  }

  private mutating func printCommandTrace(
    _ assignments: [VariableAssignment], fields: [String], variables: ShellVariables, task: inout ShellTask,
    context: inout ShellExecutionContext
  ) {
    let arguments = assignments.map { "\($0.name)=\(variables[$0.name] ?? "")" } + fields.map(quotedForTrace)
    write(
      Array(((task.variables["PS4"] ?? "+ ") + arguments.joined(separator: " ") + "\n").utf8), to: 2, task: &task,
      context: &context)
  }

  private func quotedForTrace(_ text: String) -> String {
    let isPlain = !text.isEmpty && text.utf8.allSatisfy { isVariableNameByte($0) || "-./:=@%+,".utf8.contains($0) }
    return isPlain ? text : shellQuoted(text)
  }

  // MARK: Command completion

  /// Aborts the current command after a fatal error. A non-interactive shell exits; an interactive shell prompts again.
  private mutating func abortCommand(_ task: inout ShellTask, context: inout ShellExecutionContext) {
    if let index = task.frames.lastIndex(where: { if case .interactive = $0 { true } else { false } }) {
      unwindStackFrames(&task, toCount: index + 1)
    } else {
      unwindStackFrames(&task, toCount: 0)
      exitTask(&task, context: &context)
    }
  }

  /// Returns whether `count` more processes may start. If not, reports the error and aborts the command.
  mutating func allowForkOrAbortCommand(_ task: inout ShellTask, context: inout ShellExecutionContext, count: Int = 1)
    -> Bool
  {
    // The calling task is removed from the table while it runs, so add 1.
    if tasks.count + 1 + count <= configuration.processes { return true }
    writeError("can't fork: Resource temporarily unavailable", task: task, context: &context)
    task.status = 2
    abortCommand(&task, context: &context)
    return false
  }

  /// Records a command's exit status and applies the ERR trap and `set -e`.
  mutating func recordCommandExitStatus(
    _ task: inout ShellTask, exitStatus status: Int, context: inout ShellExecutionContext
  ) {
    task.status = status
    task.pipelineStatuses = []
    guard status != 0, task.options.exitsOnError || task.traps.contains(Signal.commandError), !task.isInCondition
    else { return }
    if tryBeginErrorTrap(&task, context: &context) || !task.options.exitsOnError { return }
    unwindStackFrames(&task, toCount: 0)
    exitTask(&task, context: &context)
  }

  /// Pops frames, undoing the effects of each, until `count` frames are left.
  mutating func unwindStackFrames(_ task: inout ShellTask, toCount count: Int) {
    while task.frames.count > count, let frame = task.frames.popLast() { restoreStateSavedInFrame(frame, task: &task) }
  }

  private mutating func restoreStateSavedInFrame(_ frame: ShellStackFrame, task: inout ShellTask) {
    switch frame {
    case .restoreDescriptors(let saved): restoreSavedDescriptors(saved, task: &task)
    case .restoreVariables(let saved): for one in saved { task.variables.restore(one.name, to: one.variable) }
    case .call(let positional, let locals):
      task.positional = positional
      for one in locals { task.variables.restore(one.name, to: one.variable) }
    case .sourced(let positional): if let positional { task.positional = positional }
    case .collect(let reader, _, _): openFiles.releaseOpenFile(reader)
    case .filter:
      if let device = task.filter?.device { openFiles.releaseOpenFile(device) }
      task.filter = nil
    default: break
    }
  }

  // MARK: Interactive use

  /// A machine has Debian's prompt, since its user moves between several. A container has that of BusyBox.
  private func defaultPrompt(of task: ShellTask, files: FileTree) -> String {
    guard configuration.isMachine else { return #"\w \$ "# }
    let stored: String = files.readText("/etc/hostname")?.trimmed() ?? ""
    let host: String = stored.isEmpty ? task.variables["HOSTNAME"] ?? "" : stored
    let user: String = task.variables["USER"] ?? "root"
    return #"\#(user)@\#(host):\w\$ "#
  }

  private mutating func promptAndReadLine(
    pendingText pending: String, hasPrompted: Bool, task: inout ShellTask, context: inout ShellExecutionContext
  ) {
    guard let file = task.descriptors[0] else { return }
    if configuration.isTerminal && !hasPrompted {
      let directory = task.directory == task.variables["HOME"] ? "~" : task.directory
      let first = (task.variables["PS1"] ?? defaultPrompt(of: task, files: context.files)).replacing(
        #"\$"#, with: configuration.user.userID == 0 ? "#" : "$")
      let prompt = pending.isEmpty ? first.replacing(#"\w"#, with: directory) : "> "
      write(Array(prompt.utf8), to: 1, task: &task, context: &context)
    }
    switch openFiles.readLine(file, files: context.files, rng: &context.rng) {
    case .nothingYet:
      task.frames.append(.interactive(pending: pending, hasPrompted: true))
      task.wait = .readable(file)
    case .end:
      if !pending.isEmpty { runInteractiveInput(pending, isEndOfInput: true, task: &task, context: &context) }
    case .bytes(let line):
      runInteractiveInput(
        pending + String(decoding: line, as: UTF8.self), isEndOfInput: false, task: &task, context: &context)
    }
  }

  private mutating func runInteractiveInput(
    _ text: String, isEndOfInput isLast: Bool, task: inout ShellTask, context: inout ShellExecutionContext
  ) {
    context.work += text.utf8.count * ShellCPUBudget.perParsedByte
    let (commands, error) = ShellParser.parseScript(
      text, isBash: task.options.isBash, firstLine: task.inputLineCount + 1)
    if !isLast {
      let isContinued = text.hasSuffix("\n") && ShellLanguage.endsInBackslash(text.dropLast())
      let isUnfinished = error?.isIncomplete ?? ShellParser.endsInUnterminatedHereDocument(text)
      let wantsMore = isContinued || isUnfinished
      task.frames.append(.interactive(pending: wantsMore ? text : "", hasPrompted: false))
      if wantsMore { return }
    }
    task.inputLineCount += text.utf8.count { $0 == newlineByte }
    task.frames.append(.script(commands, next: 0, error: error))
  }
}

/// Wraps a string in single quotes, so that a shell reads it back unchanged.
package func shellQuoted(_ text: String) -> String { "'" + text.replacing("'", with: "'\\''") + "'" }
