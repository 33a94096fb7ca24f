import SimBase

/// The shell's scheduler: inputs wake tasks, and tasks run until all are blocked.
extension ShellProcess {
  /// The number of frames that a task executes before the next task runs.
  private static var slice: Int { 128 }

  mutating func handleInput(_ input: ShellInput, _ context: inout ShellContext) {
    switch input {
    case .start, .wake: break
    case .bytes(let bytes): openFiles.receive(bytes)
    case .endOfInput: openFiles.endInput()
    case .signal(let number): signals.append((configuration.processID, number))
    case .wrote(let id, let stream, let bytes): deliver(bytes, from: id, stream, &context)
    case .outOfMemory: killLargest(&context)
    case .wantsInput(let id): externals.update(id.number) { $0.wantsInput = true }
    case .pausesInput(let id): externals.update(id.number) { $0.wantsInput = false }
    case .ended(let id, let status): handleExternalExit(id, status: status, &context)
    case .notFound(let id):
      guard let external = externals[id.number], var strand = strands.removeValue(external.strand) else { return }
      externals[id.number] = nil
      strand.wait = nil
      let name = String(strand.title.prefix { $0 != " " })
      complain("\(name): not found" + (configuration.advice.map { "\n" + $0(name) } ?? ""), strand, &context)
      complete(&strand, 127, &context)
      storeTask(strand)
    }
  }

  private mutating func deliver(_ bytes: [UInt8], from id: ExternalID, _ stream: ShellStream, _ context: inout ShellContext) {
    guard let external = externals[id.number], let strand = strands[external.strand],
      let file = strand.descriptors[stream == .output ? 1 : 2]
    else { return }
    let outcome = openFiles.write(bytes, to: file, at: context.now, files: &context.files, into: &context.out)
    if case .noReader = outcome { context.out.post(.signal(id, Signal.pipe)) }
  }

  private mutating func handleExternalExit(_ id: ExternalID, status: Int, _ context: inout ShellContext) {
    guard let external = externals.removeValue(id.number) else { return }
    guard var strand = strands.removeValue(external.strand) else { return }
    strand.wait = nil
    complete(&strand, status, &context)
    storeTask(strand)
  }

  /// Returns a task to the table after it has run, unless it is a child that has ended.
  mutating func storeTask(_ strand: Strand) {
    if case .ended? = strand.wait, strand.processID != configuration.processID { return }
    strands[strand.processID] = strand
  }

  mutating func runAll(_ context: inout ShellContext) {
    if budgetUsage.at != context.now { budgetUsage = BudgetUsage(at: context.now) }
    var budget = WorkBudget.frames - budgetUsage.frames
    var hasRun = true
    while hasRun && budget > 0 && budgetUsage.work < configuration.work {
      hasRun = false
      deliverSignals(&context)
      for id in takeRunQueue() {
        guard canRun(id, at: context.now), var strand = strands.removeValue(id) else { continue }
        let wasWait = strand.wait
        strand.wait = nil
        if case .waitBuiltin(let children, let isForAll)? = wasWait {
          let status = reap(children, &strand)
          // `wait` without arguments returns 0, whatever the children's statuses were.
          strand.status = isForAll ? 0 : status
        }
        let used = run(&strand, &context, limit: min(ShellProcess.slice, budget))
        budget -= max(used, 1)
        budgetUsage.frames += max(used, 1)
        storeTask(strand)
        chargeWork(&context)
        hasRun = true
        if budgetUsage.work >= configuration.work {
          nextToRun = id + 1
          break
        }
      }
      if forwardStandardInput(&context) { hasRun = true }
      if !signals.isEmpty { hasRun = true }
    }
    if !hasRun {
      // Blocking on a timer or on input resets the backoff, unless this instant has already used half the budget.
      if budgetUsage.frames < WorkBudget.frames / 2 && budgetUsage.work < configuration.work / 2 { consecutivePreemptions = 0 }
      nextDeadline = earliestTimer
      return
    }
    nextDeadline = context.now + .milliseconds(1 << Int64(min(consecutivePreemptions, 7)))
    consecutivePreemptions += 1
  }

  /// Returns the task IDs in run order: ascending, starting after the task that last exhausted the work budget.
  private mutating func takeRunQueue() -> [Int] {
    let order = strands.keys
    guard let first = nextToRun else { return order }
    nextToRun = nil
    return order.filter { $0 >= first } + order.filter { $0 < first }
  }

  private var earliestTimer: Instant? {
    var first: Instant?
    for (_, strand) in strands {
      switch strand.wait {
      case .until(let alarm), .child(_, let alarm): if alarm != .distantFuture { first = earliest(first, alarm) }
      default: break
      }
    }
    return first
  }

  private func canRun(_ id: Int, at now: Instant) -> Bool {
    guard strands.contains(id) else { return false }
    func isRunning(_ child: Int) -> Bool { strands[existing: id].running.contains(child) }
    // Borrow the task instead of copying it: a shell may have thousands of blocked tasks.
    return switch strands[existing: id].wait {
    case nil: true
    case .until(let alarm): alarm <= now
    case .readable(let file): openFiles.isReadable(file)
    case .room(let file): openFiles.isWritable(file)
    case .children(let children), .waitBuiltin(let children, _): !children.contains(where: isRunning)
    case .child(let child, let limit): !isRunning(child) || limit <= now
    case .external, .ended: false
    }
  }

  /// Runs a task until it blocks, ends or uses up its time slice. Returns the number of frames executed.
  private mutating func run(_ strand: inout Strand, _ context: inout ShellContext, limit: Int) -> Int {
    var used = 0
    // A signal that a command sends reaches its target before the next command.
    while used < limit, context.work < WorkBudget.timeSlice, strand.wait == nil, signals.isEmpty {
      used += 1
      if let signal = strand.pendingSignals.first {
        strand.pendingSignals.removeFirst()
        runTrapHandler(signal, &strand, &context)
      } else if let frame = strand.frames.popLast() {
        executeFrame(frame, &strand, &context)
        if strand.frames.count > WorkBudget.depth { terminate(of: Signal.segmentationFault, &strand, &context) }
      } else {
        exitTask(&strand, &context)
      }
      if let output = strand.descriptors[1], strand.wait == nil, !openFiles.isWritable(output) {
        strand.wait = .room(output)
      }
    }
    return used
  }

  /// Forwards standard input to the external programs that asked for it. Returns whether anything was forwarded.
  private mutating func forwardStandardInput(_ context: inout ShellContext) -> Bool {
    var hasFed = false
    for (number, external) in externals where external.wantsInput {
      guard let file = strands[external.strand]?.descriptors[0] else { continue }
      let id = ExternalID(number: number)
      switch openFiles.read(file, files: context.files, rng: &context.rng) {
      case .bytes(let bytes):
        context.out.post(.feed(id, bytes))
        hasFed = true
      case .end:
        context.out.post(.endFeed(id))
        externals[existing: number].wantsInput = false
        hasFed = true
      case .nothingYet: break
      }
    }
    return hasFed
  }

  // MARK: Signals

  private mutating func deliverSignals(_ context: inout ShellContext) {
    let due = signals
    signals = []
    for (id, signal) in due {
      guard var strand = strands.removeValue(id) else { continue }
      if case .ended? = strand.wait {
        storeTask(strand)
        continue
      }
      receive(signal, &strand, &context)
      storeTask(strand)
    }
  }

  private mutating func receive(_ signal: Int, _ strand: inout Strand, _ context: inout ShellContext) {
    if signal == Signal.kill { return terminate(of: signal, &strand, &context) }
    if let command = strand.traps[signal] {
      if command.isEmpty { return }
      strand.pendingSignals.append(signal)
      // A trapped signal interrupts `wait` and `read`; a foreground command is allowed to finish first.
      switch strand.wait {
      case .waitBuiltin: strand.wait = nil
      case .readable where strand.frames.last.map({ if case .read = $0 { true } else { false } }) ?? false:
        strand.wait = nil
        strand.frames.removeLast()
      default: return
      }
      strand.status = 128 + signal
      return
    }
    if let place = strand.frames.firstIndex(where: { if case .interactive = $0 { true } else { false } }) {
      interrupt(signal, above: place, &strand, &context)
      return
    }
    let isFirst = configuration.isFirstProcess && strand.parent == nil
    if isFirst && !runsSignalHandlingProgram(strand) || !Signal.isFatal(signal) { return }
    terminate(of: signal, &strand, &context)
  }

  /// Returns the program that receives this signal because it replaced the shell, by `exec` or as the last command.
  public func signalRecipient(for signal: Int) -> ExternalID? {
    guard let strand = strands[configuration.processID], case .external(let id)? = strand.wait,
      strand.frames.allSatisfy(\.isExhausted), strand.traps[signal] == nil
    else { return nil }
    return id
  }

  /// Returns whether the task was replaced by a program that handles signals: as its initial command, by `exec`, or as
  /// a script's last command.
  private func runsSignalHandlingProgram(_ strand: Strand) -> Bool {
    guard case .external? = strand.wait else { return false }
    let program = strand.title.prefix { $0 != " " }.split(separator: "/").last.map(String.init) ?? ""
    return configuration.mortalPrograms.contains(program) && strand.frames.allSatisfy(\.isExhausted)
  }

  /// Handles a signal in an interactive shell: SIGINT aborts the command and prompts again; others are ignored.
  private mutating func interrupt(_ signal: Int, above place: Int, _ strand: inout Strand, _ context: inout ShellContext) {
    guard signal == Signal.interrupt else { return }
    if case .external(let id)? = strand.wait {
      externals[id.number] = nil
      context.out.post(.signal(id, signal))
    }
    for child in strand.running { signals.append((child, signal)) }
    unwind(&strand, to: place)
    strand.frames.append(.interactive(pending: "", hasPrompted: false))
    strand.wait = nil
    strand.status = 128 + signal
    if configuration.isTerminal { write([newlineByte], to: 1, &strand, &context) }
  }

  /// Runs the trap for a signal, preserving `$?`.
  private mutating func runTrapHandler(_ signal: Int, _ strand: inout Strand, _ context: inout ShellContext) {
    guard let command = strand.traps[signal], !command.isEmpty else { return }
    let (commands, error) = ShellParser.parseScript(command)
    strand.frames.append(.status(strand.status))
    strand.frames.append(.script(commands, next: 0, error: error))
  }

  /// Terminates a task with a signal, and sends the signal to its children and its external program.
  mutating func terminate(of signal: Int, _ strand: inout Strand, _ context: inout ShellContext) {
    if case .external(let id)? = strand.wait {
      externals[id.number] = nil
      context.out.post(.signal(id, signal))
    }
    for child in strand.running { signals.append((child, signal)) }
    strand.traps[0] = nil
    strand.wait = nil
    finish(&strand, 128 + signal, &context)
  }

  // MARK: Children

  /// Forks a child task with the given frames, replacing the given descriptors. Returns its process ID.
  mutating func spawn(
    below parent: inout Strand, _ frames: [ExecutionFrame], replacing descriptors: [(Int, Int)] = [], title: String? = nil
  ) -> Int {
    lastProcessID += 1
    var child = parent.child(processID: lastProcessID)
    child.frames = frames
    if let title { child.title = title }
    for (descriptor, file) in descriptors { child.descriptors[descriptor] = file }
    for file in child.descriptors.values { openFiles.retain(file) }
    strands[child.processID] = child
    parent.running.append(child.processID)
    return child.processID
  }

  /// Reaps children that have ended and returns the exit status of the last.
  mutating func reap(_ children: [Int], _ strand: inout Strand) -> Int {
    var status = 0
    for child in children { status = strand.ended.removeValue(child) ?? 127 }
    return status
  }

  /// Runs the task's EXIT trap, if it has one, and then ends the task.
  mutating func exitTask(_ strand: inout Strand, _ context: inout ShellContext) {
    if let command = strand.traps.removeValue(0), !command.isEmpty {
      let (commands, error) = ShellParser.parseScript(command)
      strand.frames = [.leave, .status(strand.status), .script(commands, next: 0, error: error)]
      return
    }
    finish(&strand, strand.status, &context)
  }

  /// Ends a task: closes its descriptors and reports its exit status to its parent.
  mutating func finish(_ strand: inout Strand, _ status: Int, _ context: inout ShellContext) {
    unwind(&strand, to: 0)
    strand.status = status
    strand.wait = .ended
    if strand.parent == nil {
      exitStatus = status
      context.out.post(.exit(status))
      if configuration.isSession { return }
    }
    for file in strand.descriptors.values { openFiles.release(file) }
    strand.descriptors = Table()
    if let parent = strand.parent {
      let child = strand.processID
      strands.update(parent) { parent in
        parent.running.removeAll { $0 == child }
        parent.ended[child] = status
      }
    }
  }
}

/// Signals by number and name.
enum Signal {
  static let interrupt = 2
  static let kill = 9
  static let segmentationFault = 11
  static let pipe = 13
  static let terminate = 15

  private static let names: [(number: Int, name: String)] = [
    (0, "EXIT"), (1, "HUP"), (2, "INT"), (3, "QUIT"), (6, "ABRT"), (9, "KILL"), (10, "USR1"), (11, "SEGV"),
    (12, "USR2"),
    (13, "PIPE"), (14, "ALRM"), (15, "TERM"), (17, "CHLD"), (18, "CONT"), (19, "STOP"), (20, "TSTP"), (28, "WINCH"),
  ]

  /// Parses a signal name or number, such as `TERM`, `SIGTERM` or `15`.
  static func number(_ text: String) -> Int? {
    if let number = Int(text) { return (0...64).contains(number) ? number : nil }
    let upper = text.uppercased()
    let bare = upper.hasPrefix("SIG") ? String(upper.dropFirst(3)) : upper
    return names.first { $0.name == bare }?.number
  }

  static func name(_ number: Int) -> String { names.first { $0.number == number }?.name ?? String(number) }

  static let all = names.dropFirst()

  /// Returns whether the default action of a signal terminates the process.
  static func isFatal(_ number: Int) -> Bool { ![0, 17, 18, 19, 20, 28].contains(number) }
}
