import SimBase

/// Executes the frames on a task's stack.
extension ShellProcess {
  mutating func executeFrame(_ frame: ExecutionFrame, _ task: inout ShellTask, _ context: inout ShellContext) {
    switch frame {
    case .begin(let command): beginCommand(command, &task, &context)
    case .script(let commands, let next, let error):
      if next < commands.count {
        task.frames.append(.script(commands, next: next + 1, error: error))
        task.frames.append(.begin(commands[next]))
      } else if let error {
        writeError("syntax error: \(error.message)", task, &context)
        task.status = 2
        if !task.frames.contains(where: { if case .interactive = $0 { true } else { false } }) {
          exitTask(&task, &context)
        }
      }
    case .sequence(let commands, let next):
      guard next < commands.count else { return }
      if next + 1 < commands.count { task.frames.append(.sequence(commands, next: next + 1)) }
      task.frames.append(.begin(commands[next]))
    case .expand(let expansion): performExpansion(expansion, &task, &context)
    case .collect(let reader, let child, let expansion): collectSubstitution(reader, child, expansion, &task, &context)
    case .negate: task.status = task.status == 0 ? 1 : 0
    case .then(let command, let onSuccess):
      if (task.status == 0) == onSuccess { task.frames.append(.begin(command)) }
    case .conditional(let clauses, let otherwise): selectBranch(clauses, otherwise, &task)
    case .loopCondition(let loop, let status):
      if (task.status == 0) != loop.isUntil {
        task.frames += [.loopBody(loop), .begin(loop.body)]
      } else {
        task.status = status
      }
    case .loopBody(let loop): task.frames += [.loopCondition(loop, status: task.status), .begin(loop.condition)]
    case .forEach(let loop, let values, let next):
      guard next < values.count else { return }
      task.variables.set(loop.name, values[next])
      task.frames += [.forEach(loop, values: values, next: next + 1), .begin(loop.body)]
    case .children(let children): awaitChildren(children, &task, &context)
    case .limited(let child, let limit, let signal):
      if !task.running.contains(child) || limit <= context.now {
        if task.running.contains(child) {
          signals.append((child, signal))
          task.frames.append(.status(configuration.hasBusybox ? 128 + signal : 124))
          if configuration.hasBusybox, signal == Signal.terminate, !task.frames.dropLast().allSatisfy(\.isExhausted) {
            write(Array("Terminated\n".utf8), to: 2, &task, &context)
          }
        }
        task.frames.append(.children([child]))
      } else {
        task.frames.append(frame)
        task.wait = .child(child, until: limit)
      }
    case .filter: continueFilter(&task, &context)
    case .yes(let lines):
      task.frames.append(.yes(lines))
      if !write(lines, to: 1, &task, &context) {
        task.frames.removeLast()
        reportDiskFull("yes", &task, &context)
        completeCommand(&task, 1, &context)
      }
    case .dispatch(let arguments): dispatchCommand(arguments, &task, &context)
    case .xargs(let run): continueXargs(run, &task, &context)
    case .read(let read): continueReadBuiltin(read, &task, &context)
    case .interactive(let pending, let hasPrompted): promptAndReadLine(pending, hasPrompted, &task, &context)
    case .status(let status): task.status = status
    case .leave:
      unwindFrames(&task, to: 0)
      exitTask(&task, &context)
    case .call, .sourced, .restoreDescriptors, .restoreVariables: undoFrame(frame, &task)
    }
  }

  // MARK: Beginning commands

  private mutating func beginCommand(
    _ command: ParsedShellCommand, _ task: inout ShellTask, _ context: inout ShellContext
  ) {
    switch command {
    case .simple(let simple):
      task.substitutionStatus = nil
      task.frames.append(.expand(PendingExpansion(purpose: .simple(simple))))
    case .pipeline(let stages, let isNegated):
      if isNegated { task.frames.append(.negate) }
      if stages.count == 1 {
        task.frames.append(.begin(stages[0]))
      } else if canFork(&task, &context, count: stages.count) {
        beginPipeline(stages, &task)
      }
    case .and(let left, let right): task.frames += [.then(right, onSuccess: true), .begin(left)]
    case .or(let left, let right): task.frames += [.then(right, onSuccess: false), .begin(left)]
    case .sequence(let commands): task.frames.append(.sequence(commands, next: 0))
    case .background(let command):
      guard canFork(&task, &context) else { return }
      let null = openFiles.add(.null)
      let child = spawnChildTask(below: &task, [.begin(command)], replacing: [(0, null)])
      openFiles.release(null)
      task.lastBackground = child
      task.status = 0
    case .subshell(let body):
      guard canFork(&task, &context) else { return }
      let child = spawnChildTask(below: &task, [.begin(body)])
      task.frames.append(.children([child]))
    case .conditional(let clauses, let otherwise):
      task.frames += [.conditional(clauses[...], otherwise: otherwise), .begin(clauses[0].condition)]
    case .loop(let loop): task.frames += [.loopCondition(loop, status: 0), .begin(loop.condition)]
    case .forEach(let loop): task.frames.append(.expand(PendingExpansion(purpose: .forEach(loop))))
    case .choice(let subject, let cases):
      task.frames.append(.expand(PendingExpansion(purpose: .choice(subject, cases))))
    case .function(let name, let body):
      task.functions[name] = body
      task.status = 0
    case .redirected(let command, let redirections):
      task.frames.append(.expand(PendingExpansion(purpose: .redirect(command, redirections))))
    }
  }

  private mutating func beginPipeline(_ stages: [ParsedShellCommand], _ task: inout ShellTask) {
    var children: [Int] = []
    var reader: Int?
    for (place, stage) in stages.enumerated() {
      var replaced: [(Int, Int)] = []
      let next = place + 1 < stages.count ? openFiles.makePipe() : nil
      if let reader { replaced.append((0, reader)) }
      if let next { replaced.append((1, next.writer)) }
      children.append(spawnChildTask(below: &task, [.begin(stage)], replacing: replaced))
      if let reader { openFiles.release(reader) }
      if let next { openFiles.release(next.writer) }
      reader = next?.reader
    }
    task.frames.append(.children(children))
  }

  private mutating func selectBranch(
    _ clauses: ArraySlice<IfClause>, _ otherwise: ParsedShellCommand?, _ task: inout ShellTask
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

  private mutating func awaitChildren(_ children: [Int], _ task: inout ShellTask, _ context: inout ShellContext) {
    if children.contains(where: task.running.contains) {
      task.frames.append(.children(children))
      task.wait = .children(children)
      return
    }
    let statuses = children.map { task.ended.removeValue($0) ?? 127 }
    let worst = task.options.failsInPipes ? statuses.last { $0 != 0 } : statuses.last
    completeCommand(&task, worst ?? 0, &context)
  }

  // MARK: Expansions

  private mutating func performExpansion(
    _ expansion: PendingExpansion, _ task: inout ShellTask, _ context: inout ShellContext
  ) {
    var surroundings = task.surroundings
    surroundings.memory = configuration.memory
    var expander = WordExpander(
      surroundings, variables: task.variables, files: context.files, answers: expansion.answers)
    defer { context.work += expander.bytesProduced }
    do throws(WordExpander.ExpansionError) {
      switch expansion.purpose {
      case .simple(let command): try expandAndRunSimpleCommand(command, &expander, &task, &context)
      case .forEach(let loop):
        let values = try loop.words.map { words throws(WordExpander.ExpansionError) in try expander.expandFields(words)
        }
        task.variables = expander.variables
        if (values ?? task.positional).isEmpty { task.status = 0 }
        task.frames.append(.forEach(loop, values: values ?? task.positional, next: 0))
      case .choice(let subject, let cases):
        let chosen = try matchCase(subject, cases, &expander)
        task.variables = expander.variables
        if let body = chosen?.body { task.frames.append(.begin(body)) } else { task.status = 0 }
      case .redirect(let command, let redirections):
        let resolved = try expandRedirections(redirections, &expander)
        expander.releaseFiles()
        task.variables = expander.variables
        guard let saved = applyRedirections(resolved, &task, &context) else {
          return completeCommand(&task, 1, &context)
        }
        task.frames += [.restoreDescriptors(saved), .begin(command)]
      }
    } catch {
      handleExpansionError(error, expansion, &task, &context)
    }
  }

  private func matchCase(_ subject: ShellWord, _ cases: [CaseBranch], _ expander: inout WordExpander)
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
    _ stop: WordExpander.ExpansionError, _ expansion: PendingExpansion, _ task: inout ShellTask,
    _ context: inout ShellContext
  ) {
    switch stop {
    case .outOfMemory:
      memory.hasKilled = true
      terminateTask(of: Signal.kill, &task, &context)
    case .failure(let message):
      writeError(message, task, &context)
      task.status = message.hasSuffix("syntax error") ? 2 : 1
      abortCommand(&task, &context)
    case .ask(.random, _):
      var asked = expansion
      asked.answers.append(String(context.rng.nextBelow(32_768)))
      task.frames.append(.expand(asked))
    case .ask(.output(let command), let variables):
      guard canFork(&task, &context) else { return }
      let pipe = openFiles.makePipe(capacity: nil)
      let child = spawnChildTask(below: &task, [.begin(command)], replacing: [(1, pipe.writer)])
      tasks.update(child) { $0.variables = variables.inherited }
      openFiles.release(pipe.writer)
      task.frames.append(.collect(reader: pipe.reader, child: child, expansion))
    }
  }

  /// Waits for a command substitution to end, then reads its output and restarts the expansion.
  private mutating func collectSubstitution(
    _ reader: Int, _ child: Int, _ expansion: PendingExpansion, _ task: inout ShellTask, _ context: inout ShellContext
  ) {
    guard !task.running.contains(child) else {
      task.frames.append(.collect(reader: reader, child: child, expansion))
      task.wait = .children([child])
      return
    }
    var output: [UInt8] = []
    if case .bytes(let bytes) = openFiles.read(reader, files: context.files, rng: &context.rng) { output = bytes }
    openFiles.release(reader)
    task.substitutionStatus = task.ended.removeValue(child)
    var answered = expansion
    answered.answers.append(String(decoding: output.filter { $0 != 0 }, as: UTF8.self))
    task.frames.append(.expand(answered))
  }

  private mutating func expandAndRunSimpleCommand(
    _ command: SimpleCommand, _ expander: inout WordExpander, _ task: inout ShellTask, _ context: inout ShellContext
  ) throws(WordExpander.ExpansionError) {
    let fields = try expander.expandFields(command.words)
    let redirections = try expandRedirections(command.redirections, &expander)
    let before = expander.variables
    expander.releaseFiles()
    for assignment in command.assignments { try expander.assign(assignment) }
    if task.options.traces { printCommandTrace(command.assignments, fields, expander.variables, &task, &context) }
    guard let saved = applyRedirections(redirections, &task, &context) else {
      task.variables = before
      return completeCommand(&task, 1, &context)
    }
    if fields.isEmpty {
      task.variables = expander.variables
      restoreSavedDescriptors(saved, &task)
      let status = task.substitutionStatus ?? 0
      task.substitutionStatus = nil
      return completeCommand(&task, status, &context)
    }
    task.variables = before
    task.substitutionStatus = nil
    if !command.assignments.isEmpty {
      task.frames.append(
        .restoreVariables(
          command.assignments.map { SavedVariable(name: $0.name, variable: before.snapshotOfVariable($0.name)) }))
      for assignment in command.assignments {
        task.variables.set(assignment.name, expander.variables[assignment.name] ?? "")
        task.variables.export(assignment.name)
      }
    }
    if fields[0] == "exec" {
      runExec(Array(fields.dropFirst()), saved, &task, &context)
      return
    }
    if !saved.isEmpty { task.frames.append(.restoreDescriptors(saved)) }
    dispatchCommand(fields, &task, &context)
  }

  private mutating func printCommandTrace(
    _ assignments: [VariableAssignment], _ fields: [String], _ variables: ShellVariables, _ task: inout ShellTask,
    _ context: inout ShellContext
  ) {
    let words = assignments.map { "\($0.name)=\(variables[$0.name] ?? "")" } + fields.map(quotedForTrace)
    write(Array(((task.variables["PS4"] ?? "+ ") + words.joined(separator: " ") + "\n").utf8), to: 2, &task, &context)
  }

  private func quotedForTrace(_ word: String) -> String {
    let isPlain = !word.isEmpty && word.utf8.allSatisfy { isNameByte($0) || "-./:=@%+,".utf8.contains($0) }
    return isPlain ? word : shellQuoted(word)
  }

  // MARK: Command completion

  /// Aborts the current command after a fatal error. A non-interactive shell exits; an interactive shell prompts again.
  private mutating func abortCommand(_ task: inout ShellTask, _ context: inout ShellContext) {
    if let place = task.frames.lastIndex(where: { if case .interactive = $0 { true } else { false } }) {
      unwindFrames(&task, to: place + 1)
    } else {
      unwindFrames(&task, to: 0)
      exitTask(&task, &context)
    }
  }

  /// Returns whether `count` more processes may start. If not, reports the error and aborts the command.
  mutating func canFork(_ task: inout ShellTask, _ context: inout ShellContext, count: Int = 1) -> Bool {
    // The calling task is removed from the table while it runs, so add 1.
    if tasks.count + 1 + count <= configuration.processes { return true }
    writeError("can't fork: Resource temporarily unavailable", task, &context)
    task.status = 2
    abortCommand(&task, &context)
    return false
  }

  /// Records a command's exit status and applies `set -e`.
  mutating func completeCommand(_ task: inout ShellTask, _ status: Int, _ context: inout ShellContext) {
    task.status = status
    if status != 0, task.options.exitsOnError, !task.isInCondition {
      unwindFrames(&task, to: 0)
      exitTask(&task, &context)
    }
  }

  /// Pops frames, undoing the effects of each, until `count` frames are left.
  mutating func unwindFrames(_ task: inout ShellTask, to count: Int) {
    while task.frames.count > count, let frame = task.frames.popLast() { undoFrame(frame, &task) }
  }

  private mutating func undoFrame(_ frame: ExecutionFrame, _ task: inout ShellTask) {
    switch frame {
    case .restoreDescriptors(let saved): restoreSavedDescriptors(saved, &task)
    case .restoreVariables(let saved): for one in saved { task.variables.restore(one.name, one.variable) }
    case .call(let positional, let locals):
      task.positional = positional
      for one in locals { task.variables.restore(one.name, one.variable) }
    case .sourced(let positional): if let positional { task.positional = positional }
    case .collect(let reader, _, _): openFiles.release(reader)
    case .filter:
      if let device = task.filter?.device { openFiles.release(device) }
      task.filter = nil
    default: break
    }
  }

  // MARK: Interactive use

  private mutating func promptAndReadLine(
    _ pending: String, _ hasPrompted: Bool, _ task: inout ShellTask, _ context: inout ShellContext
  ) {
    guard let file = task.descriptors[0] else { return }
    if configuration.isTerminal && !hasPrompted {
      let place = task.directory == task.variables["HOME"] ? "~" : task.directory
      let first = (task.variables["PS1"] ?? #"\w \$ "#).replacing(
        #"\$"#, with: configuration.user.userID == 0 ? "#" : "$")
      let prompt = pending.isEmpty ? first.replacing(#"\w"#, with: place) : "> "
      write(Array(prompt.utf8), to: 1, &task, &context)
    }
    switch openFiles.readLine(file, files: context.files, rng: &context.rng) {
    case .nothingYet:
      task.frames.append(.interactive(pending: pending, hasPrompted: true))
      task.wait = .readable(file)
    case .end:
      if !pending.isEmpty { runInteractiveInput(pending, isLast: true, &task, &context) }
    case .bytes(let line):
      runInteractiveInput(pending + String(decoding: line, as: UTF8.self), isLast: false, &task, &context)
    }
  }

  private mutating func runInteractiveInput(
    _ text: String, isLast: Bool, _ task: inout ShellTask, _ context: inout ShellContext
  ) {
    context.work += text.utf8.count * WorkBudget.perParsedByte
    let (commands, error) = ShellParser.parseScript(text)
    if !isLast {
      let wantsMore = error?.isIncomplete ?? ShellParser.endsInHereDocument(text)
      task.frames.append(.interactive(pending: wantsMore ? text : "", hasPrompted: false))
      if wantsMore { return }
    }
    task.frames.append(.script(commands, next: 0, error: error))
  }
}

/// Wraps a string in single quotes, so that a shell reads it back unchanged.
func shellQuoted(_ word: String) -> String { "'" + word.replacing("'", with: "'\\''") + "'" }
