import SimBase

/// Executes the frames on a task's stack.
extension ShellProcess {
  mutating func executeFrame(_ frame: ExecutionFrame, _ strand: inout Strand, _ context: inout ShellContext) {
    switch frame {
    case .begin(let command): begin(command, &strand, &context)
    case .script(let commands, let next, let error):
      if next < commands.count {
        strand.frames.append(.script(commands, next: next + 1, error: error))
        strand.frames.append(.begin(commands[next]))
      } else if let error {
        complain("syntax error: \(error.message)", strand, &context)
        strand.status = 2
        if !strand.frames.contains(where: { if case .interactive = $0 { true } else { false } }) {
          exitTask(&strand, &context)
        }
      }
    case .sequence(let commands, let next):
      guard next < commands.count else { return }
      if next + 1 < commands.count { strand.frames.append(.sequence(commands, next: next + 1)) }
      strand.frames.append(.begin(commands[next]))
    case .expand(let expansion): expand(expansion, &strand, &context)
    case .collect(let reader, let child, let expansion): collectSubstitution(reader, child, expansion, &strand, &context)
    case .negate: strand.status = strand.status == 0 ? 1 : 0
    case .then(let command, let onSuccess):
      if (strand.status == 0) == onSuccess { strand.frames.append(.begin(command)) }
    case .conditional(let clauses, let otherwise): selectBranch(clauses, otherwise, &strand)
    case .loopCondition(let loop, let status):
      if (strand.status == 0) != loop.isUntil {
        strand.frames += [.loopBody(loop), .begin(loop.body)]
      } else {
        strand.status = status
      }
    case .loopBody(let loop): strand.frames += [.loopCondition(loop, status: strand.status), .begin(loop.condition)]
    case .forEach(let loop, let values, let next):
      guard next < values.count else { return }
      strand.variables.set(loop.name, values[next])
      strand.frames += [.forEach(loop, values: values, next: next + 1), .begin(loop.body)]
    case .children(let children): awaitChildren(children, &strand, &context)
    case .limited(let child, let limit, let signal):
      if !strand.running.contains(child) || limit <= context.now {
        if strand.running.contains(child) {
          signals.append((child, signal))
          strand.frames.append(.status(configuration.hasBusybox ? 128 + signal : 124))
          if configuration.hasBusybox, signal == Signal.terminate, !strand.frames.dropLast().allSatisfy(\.isExhausted) {
            write(Array("Terminated\n".utf8), to: 2, &strand, &context)
          }
        }
        strand.frames.append(.children([child]))
      } else {
        strand.frames.append(frame)
        strand.wait = .child(child, until: limit)
      }
    case .filter: continueFilter(&strand, &context)
    case .yes(let lines):
      strand.frames.append(.yes(lines))
      if !write(lines, to: 1, &strand, &context) {
        strand.frames.removeLast()
        reportDiskFull("yes", &strand, &context)
        complete(&strand, 1, &context)
      }
    case .dispatch(let arguments): dispatch(arguments, &strand, &context)
    case .xargs(let run): continueXargs(run, &strand, &context)
    case .read(let read): continueRead(read, &strand, &context)
    case .interactive(let pending, let hasPrompted): promptAndReadLine(pending, hasPrompted, &strand, &context)
    case .status(let status): strand.status = status
    case .leave:
      unwind(&strand, to: 0)
      exitTask(&strand, &context)
    case .call, .sourced, .restoreDescriptors, .restoreVariables: undo(frame, &strand)
    }
  }

  // MARK: Beginning commands

  private mutating func begin(_ command: Command, _ strand: inout Strand, _ context: inout ShellContext) {
    switch command {
    case .simple(let simple):
      strand.substitutionStatus = nil
      strand.frames.append(.expand(Expansion(purpose: .simple(simple))))
    case .pipeline(let stages, let isNegated):
      if isNegated { strand.frames.append(.negate) }
      if stages.count == 1 {
        strand.frames.append(.begin(stages[0]))
      } else if canFork(&strand, &context, count: stages.count) {
        beginPipeline(stages, &strand)
      }
    case .and(let left, let right): strand.frames += [.then(right, onSuccess: true), .begin(left)]
    case .or(let left, let right): strand.frames += [.then(right, onSuccess: false), .begin(left)]
    case .sequence(let commands): strand.frames.append(.sequence(commands, next: 0))
    case .background(let command):
      guard canFork(&strand, &context) else { return }
      let null = openFiles.add(.null)
      let child = spawn(below: &strand, [.begin(command)], replacing: [(0, null)])
      openFiles.release(null)
      strand.lastBackground = child
      strand.status = 0
    case .subshell(let body):
      guard canFork(&strand, &context) else { return }
      let child = spawn(below: &strand, [.begin(body)])
      strand.frames.append(.children([child]))
    case .conditional(let clauses, let otherwise):
      strand.frames += [.conditional(clauses[...], otherwise: otherwise), .begin(clauses[0].condition)]
    case .loop(let loop): strand.frames += [.loopCondition(loop, status: 0), .begin(loop.condition)]
    case .forEach(let loop): strand.frames.append(.expand(Expansion(purpose: .forEach(loop))))
    case .choice(let subject, let cases):
      strand.frames.append(.expand(Expansion(purpose: .choice(subject, cases))))
    case .function(let name, let body):
      strand.functions[name] = body
      strand.status = 0
    case .redirected(let command, let redirections):
      strand.frames.append(.expand(Expansion(purpose: .redirect(command, redirections))))
    }
  }

  private mutating func beginPipeline(_ stages: [Command], _ strand: inout Strand) {
    var children: [Int] = []
    var reader: Int?
    for (place, stage) in stages.enumerated() {
      var replaced: [(Int, Int)] = []
      let next = place + 1 < stages.count ? openFiles.makePipe() : nil
      if let reader { replaced.append((0, reader)) }
      if let next { replaced.append((1, next.writer)) }
      children.append(spawn(below: &strand, [.begin(stage)], replacing: replaced))
      if let reader { openFiles.release(reader) }
      if let next { openFiles.release(next.writer) }
      reader = next?.reader
    }
    strand.frames.append(.children(children))
  }

  private mutating func selectBranch(_ clauses: ArraySlice<IfClause>, _ otherwise: Command?, _ strand: inout Strand) {
    guard let clause = clauses.first else { return }
    if strand.status == 0 {
      strand.frames.append(.begin(clause.body))
      return
    }
    if let next = clauses.dropFirst().first {
      strand.frames += [.conditional(clauses.dropFirst(), otherwise: otherwise), .begin(next.condition)]
    } else if let otherwise {
      strand.frames.append(.begin(otherwise))
    } else {
      strand.status = 0
    }
  }

  private mutating func awaitChildren(_ children: [Int], _ strand: inout Strand, _ context: inout ShellContext) {
    if children.contains(where: strand.running.contains) {
      strand.frames.append(.children(children))
      strand.wait = .children(children)
      return
    }
    let statuses = children.map { strand.ended.removeValue($0) ?? 127 }
    let worst = strand.options.failsInPipes ? statuses.last { $0 != 0 } : statuses.last
    complete(&strand, worst ?? 0, &context)
  }

  // MARK: Expansions

  private mutating func expand(_ expansion: Expansion, _ strand: inout Strand, _ context: inout ShellContext) {
    var surroundings = strand.surroundings
    surroundings.memory = configuration.memory
    var expander = WordExpander(
      surroundings, variables: strand.variables, files: context.files, answers: expansion.answers)
    defer { context.work += expander.bytesProduced }
    do throws(WordExpander.ExpansionError) {
      switch expansion.purpose {
      case .simple(let command): try expandSimple(command, &expander, &strand, &context)
      case .forEach(let loop):
        let values = try loop.words.map { words throws(WordExpander.ExpansionError) in try expander.expandFields(words) }
        strand.variables = expander.variables
        if (values ?? strand.positional).isEmpty { strand.status = 0 }
        strand.frames.append(.forEach(loop, values: values ?? strand.positional, next: 0))
      case .choice(let subject, let cases):
        let chosen = try matchCase(subject, cases, &expander)
        strand.variables = expander.variables
        if let body = chosen?.body { strand.frames.append(.begin(body)) } else { strand.status = 0 }
      case .redirect(let command, let redirections):
        let resolved = try resolve(redirections, &expander)
        expander.releaseFiles()
        strand.variables = expander.variables
        guard let saved = redirect(resolved, &strand, &context) else { return complete(&strand, 1, &context) }
        strand.frames += [.restoreDescriptors(saved), .begin(command)]
      }
    } catch {
      handleExpansionError(error, expansion, &strand, &context)
    }
  }

  private func matchCase(_ subject: Word, _ cases: [CaseBranch], _ expander: inout WordExpander) throws(WordExpander.ExpansionError) -> CaseBranch? {
    let text = try expander.expandText(subject)
    for branch in cases {
      for pattern in branch.patterns where try expander.expandPattern(pattern).matches(text) { return branch }
    }
    return nil
  }

  private mutating func handleExpansionError(
    _ stop: WordExpander.ExpansionError, _ expansion: Expansion, _ strand: inout Strand, _ context: inout ShellContext
  ) {
    switch stop {
    case .outOfMemory:
      memory.hasKilled = true
      terminate(of: Signal.kill, &strand, &context)
    case .failure(let message):
      complain(message, strand, &context)
      strand.status = message.hasSuffix("syntax error") ? 2 : 1
      abortCommand(&strand, &context)
    case .ask(.random, _):
      var asked = expansion
      asked.answers.append(String(context.rng.below(32_768)))
      strand.frames.append(.expand(asked))
    case .ask(.output(let command), let variables):
      guard canFork(&strand, &context) else { return }
      let pipe = openFiles.makePipe(capacity: nil)
      let child = spawn(below: &strand, [.begin(command)], replacing: [(1, pipe.writer)])
      strands.update(child) { $0.variables = variables.inherited }
      openFiles.release(pipe.writer)
      strand.frames.append(.collect(reader: pipe.reader, child: child, expansion))
    }
  }

  /// Waits for a command substitution to end, then reads its output and restarts the expansion.
  private mutating func collectSubstitution(
    _ reader: Int, _ child: Int, _ expansion: Expansion, _ strand: inout Strand, _ context: inout ShellContext
  ) {
    guard !strand.running.contains(child) else {
      strand.frames.append(.collect(reader: reader, child: child, expansion))
      strand.wait = .children([child])
      return
    }
    var output: [UInt8] = []
    if case .bytes(let bytes) = openFiles.read(reader, files: context.files, rng: &context.rng) { output = bytes }
    openFiles.release(reader)
    strand.substitutionStatus = strand.ended.removeValue(child)
    var answered = expansion
    answered.answers.append(String(decoding: output.filter { $0 != 0 }, as: UTF8.self))
    strand.frames.append(.expand(answered))
  }

  private mutating func expandSimple(
    _ command: SimpleCommand, _ expander: inout WordExpander, _ strand: inout Strand, _ context: inout ShellContext
  ) throws(WordExpander.ExpansionError) {
    let fields = try expander.expandFields(command.words)
    let redirections = try resolve(command.redirections, &expander)
    let before = expander.variables
    expander.releaseFiles()
    for assignment in command.assignments { try expander.assign(assignment) }
    if strand.options.traces { trace(command.assignments, fields, expander.variables, &strand, &context) }
    guard let saved = redirect(redirections, &strand, &context) else {
      strand.variables = before
      return complete(&strand, 1, &context)
    }
    if fields.isEmpty {
      strand.variables = expander.variables
      restore(saved, &strand)
      let status = strand.substitutionStatus ?? 0
      strand.substitutionStatus = nil
      return complete(&strand, status, &context)
    }
    strand.variables = before
    strand.substitutionStatus = nil
    if !command.assignments.isEmpty {
      strand.frames.append(
        .restoreVariables(command.assignments.map { SavedVariable(name: $0.name, variable: before.saved($0.name)) }))
      for assignment in command.assignments {
        strand.variables.set(assignment.name, expander.variables[assignment.name] ?? "")
        strand.variables.export(assignment.name)
      }
    }
    if fields[0] == "exec" {
      exec(Array(fields.dropFirst()), saved, &strand, &context)
      return
    }
    if !saved.isEmpty { strand.frames.append(.restoreDescriptors(saved)) }
    dispatch(fields, &strand, &context)
  }

  private mutating func trace(
    _ assignments: [Assignment], _ fields: [String], _ variables: Variables, _ strand: inout Strand,
    _ context: inout ShellContext
  ) {
    let words = assignments.map { "\($0.name)=\(variables[$0.name] ?? "")" } + fields.map(quotedForTrace)
    write(Array(((strand.variables["PS4"] ?? "+ ") + words.joined(separator: " ") + "\n").utf8), to: 2, &strand, &context)
  }

  private func quotedForTrace(_ word: String) -> String {
    let isPlain = !word.isEmpty && word.utf8.allSatisfy { isNameByte($0) || "-./:=@%+,".utf8.contains($0) }
    return isPlain ? word : shellQuoted(word)
  }

  // MARK: Command completion

  /// Handles a fatal error: a non-interactive shell exits, and an interactive shell returns to its prompt.
  private mutating func abortCommand(_ strand: inout Strand, _ context: inout ShellContext) {
    if let place = strand.frames.lastIndex(where: { if case .interactive = $0 { true } else { false } }) {
      unwind(&strand, to: place + 1)
    } else {
      unwind(&strand, to: 0)
      exitTask(&strand, &context)
    }
  }

  /// Returns whether `count` more processes may start. If not, reports the error and aborts the command.
  mutating func canFork(_ strand: inout Strand, _ context: inout ShellContext, count: Int = 1) -> Bool {
    // The calling task is removed from the table while it runs, so add 1.
    if strands.count + 1 + count <= configuration.processes { return true }
    complain("can't fork: Resource temporarily unavailable", strand, &context)
    strand.status = 2
    abortCommand(&strand, &context)
    return false
  }

  /// Records a command's exit status and applies `set -e`.
  mutating func complete(_ strand: inout Strand, _ status: Int, _ context: inout ShellContext) {
    strand.status = status
    if status != 0, strand.options.exitsOnError, !strand.isInCondition {
      unwind(&strand, to: 0)
      exitTask(&strand, &context)
    }
  }

  /// Pops and undoes frames until `count` are left.
  mutating func unwind(_ strand: inout Strand, to count: Int) {
    while strand.frames.count > count, let frame = strand.frames.popLast() { undo(frame, &strand) }
  }

  private mutating func undo(_ frame: ExecutionFrame, _ strand: inout Strand) {
    switch frame {
    case .restoreDescriptors(let saved): restore(saved, &strand)
    case .restoreVariables(let saved): for one in saved { strand.variables.restore(one.name, one.variable) }
    case .call(let positional, let locals):
      strand.positional = positional
      for one in locals { strand.variables.restore(one.name, one.variable) }
    case .sourced(let positional): if let positional { strand.positional = positional }
    case .collect(let reader, _, _): openFiles.release(reader)
    case .filter:
      if let device = strand.filter?.device { openFiles.release(device) }
      strand.filter = nil
    default: break
    }
  }

  // MARK: Interactive use

  private mutating func promptAndReadLine(
    _ pending: String, _ hasPrompted: Bool, _ strand: inout Strand, _ context: inout ShellContext
  ) {
    guard let file = strand.descriptors[0] else { return }
    if configuration.isTerminal && !hasPrompted {
      let place = strand.directory == strand.variables["HOME"] ? "~" : strand.directory
      let first = (strand.variables["PS1"] ?? #"\w \$ "#).replacing(
        #"\$"#, with: configuration.user.userID == 0 ? "#" : "$")
      let prompt = pending.isEmpty ? first.replacing(#"\w"#, with: place) : "> "
      write(Array(prompt.utf8), to: 1, &strand, &context)
    }
    switch openFiles.readLine(file, files: context.files, rng: &context.rng) {
    case .nothingYet:
      strand.frames.append(.interactive(pending: pending, hasPrompted: true))
      strand.wait = .readable(file)
    case .end:
      if !pending.isEmpty { runInteractiveInput(pending, isLast: true, &strand, &context) }
    case .bytes(let line): runInteractiveInput(pending + String(decoding: line, as: UTF8.self), isLast: false, &strand, &context)
    }
  }

  private mutating func runInteractiveInput(_ text: String, isLast: Bool, _ strand: inout Strand, _ context: inout ShellContext) {
    context.work += text.utf8.count * WorkBudget.perParsedByte
    let (commands, error) = ShellParser.parseScript(text)
    if !isLast {
      let wantsMore = error?.isIncomplete ?? ShellParser.endsInHereDocument(text)
      strand.frames.append(.interactive(pending: wantsMore ? text : "", hasPrompted: false))
      if wantsMore { return }
    }
    strand.frames.append(.script(commands, next: 0, error: error))
  }
}

/// Wraps a string in single quotes, so that a shell reads it back unchanged.
func shellQuoted(_ word: String) -> String { "'" + word.replacing("'", with: "'\\''") + "'" }
