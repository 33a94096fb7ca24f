import SimBase

/// The shell's scheduler: inputs wake tasks, and tasks run until all are blocked.
extension ShellProcess {
  /// The number of frames that a task executes before the next task runs.
  private static var framesPerTimeSlice: Int { 128 }

  mutating func handleInput(_ input: ShellInput, context: inout ShellExecutionContext) {
    switch input {
    case .start, .wake: break
    case .bytes(let bytes): openFiles.appendStandardInput(bytes)
    case .endOfInput: openFiles.markStandardInputEnded()
    case .signal(let number): signals.append((configuration.processID, number))
    case .wrote(let id, let stream, let bytes):
      forwardExternalOutput(bytes, from: id, stream: stream, context: &context)
    case .outOfMemory: killLargestProcess(&context)
    case .wantsInput(let id): externals.update(id.number) { $0.wantsInput = true }
    case .pausesInput(let id): externals.update(id.number) { $0.wantsInput = false }
    case .ended(let id, let status): handleExternalExit(id, status: status, context: &context)
    case .notFound(let id):
      guard let external = externals[id.number], var task = tasks.removeValue(external.task) else { return }
      externals[id.number] = nil
      task.wait = nil
      let name = String(task.title.prefix { $0 != " " })
      writeError(
        "\(name): not found" + (configuration.missingCommandHint.map { "\n" + $0(name) } ?? ""), task: task,
        context: &context)
      recordCommandExitStatus(&task, exitStatus: 127, context: &context)
      storeTaskInTable(task)
    }
  }

  private mutating func forwardExternalOutput(
    _ bytes: [UInt8], from id: ExternalProcessID, stream: ShellOutputStream, context: inout ShellExecutionContext
  ) {
    guard let external = externals[id.number], let task = tasks[external.task],
      let file = task.descriptors[stream == .output ? 1 : 2]
    else { return }
    let outcome = openFiles.write(bytes, to: file, at: context.now, files: &context.files, into: &context.out)
    if case .noReader = outcome { context.out.post(.signal(id, Signal.pipe)) }
  }

  private mutating func handleExternalExit(_ id: ExternalProcessID, status: Int, context: inout ShellExecutionContext) {
    guard let external = externals.removeValue(id.number) else { return }
    guard var task = tasks.removeValue(external.task) else { return }
    task.wait = nil
    recordCommandExitStatus(&task, exitStatus: status, context: &context)
    storeTaskInTable(task)
  }

  /// Stores a task back in the task table after it has run, unless it is a child task that has ended.
  mutating func storeTaskInTable(_ task: ShellTask) {
    if case .ended? = task.wait, task.processID != configuration.processID { return }
    tasks[task.processID] = task
  }

  mutating func runReadyTasks(_ context: inout ShellExecutionContext) {
    beginSharedCPUStep(beginsTurn: budgetUsage.at != context.now)
    if budgetUsage.at != context.now { budgetUsage = CPUBudgetUsage(at: context.now) }
    var budget = ShellCPUBudget.frames - budgetUsage.frames
    var hasRun = true
    while hasRun && budget > 0 && budgetUsage.work < configuration.work && !sharedUsage.isSpent {
      hasRun = false
      deliverSignals(&context)
      for id in takeTaskIDsInRunOrder() {
        guard canRun(taskID: id, at: context.now), var task = tasks.removeValue(id) else { continue }
        let wasWait = task.wait
        task.wait = nil
        if case .waitBuiltin(let children, let isForAll)? = wasWait {
          let status = reapChildrenReturningLastStatus(children, of: &task)
          // `wait` without arguments returns 0, whatever the children's statuses were.
          task.status = isForAll ? 0 : status
        }
        let firstAction = context.out.actions.count
        let used = runTimeSliceReturningFrameCount(
          &task, context: &context, frameLimit: min(ShellProcess.framesPerTimeSlice, budget))
        budget -= max(used, 1)
        budgetUsage.frames += max(used, 1)
        storeTaskInTable(task)
        countSharedCPUUse(frames: max(used, 1), work: context.work, actions: context.out.actions[firstAction...])
        chargeWorkToCPUBudget(&context)
        hasRun = true
        if budgetUsage.work >= configuration.work || sharedUsage.isSpent {
          nextToRun = id + 1
          break
        }
      }
      if tryForwardStandardInput(&context) { hasRun = true }
      if !signals.isEmpty { hasRun = true }
    }
    defer { endSharedCPUStep(at: context.now, hasYielded: hasRun) }
    if !hasRun {
      // Blocking on a timer or on input resets the backoff, unless this instant has already used half the budget.
      if budgetUsage.frames < ShellCPUBudget.frames / 2 && budgetUsage.work < configuration.work / 2 {
        consecutivePreemptions = 0
      }
      nextDeadline = earliestTimer
      return
    }
    nextDeadline = context.now + .milliseconds(1 << Int64(min(consecutivePreemptions, 7)))
    consecutivePreemptions += 1
  }

  /// Returns the task IDs in the order in which the tasks should run, which is ascending. If `nextToRun` is set, the
  /// list is rotated to start at that ID, and `nextToRun` is cleared.
  private mutating func takeTaskIDsInRunOrder() -> [Int] {
    let order = tasks.keys
    guard let first = nextToRun else { return order }
    nextToRun = nil
    return order.filter { $0 >= first } + order.filter { $0 < first }
  }

  private var earliestTimer: Instant? {
    var first: Instant?
    for (_, task) in tasks {
      switch task.wait {
      case .until(let alarm), .child(_, let alarm), .readable(_, let alarm):
        if alarm != .distantFuture { first = earliest(first, alarm) }
      default: break
      }
    }
    return first
  }

  private func canRun(taskID id: Int, at now: Instant) -> Bool {
    guard tasks.contains(id) else { return false }
    func isRunning(_ child: Int) -> Bool { tasks[existing: id].running.contains(child) }
    // Borrow the task instead of copying it: a shell may have thousands of blocked tasks.
    return switch tasks[existing: id].wait {
    case nil: true
    case .until(let alarm): alarm <= now
    case .readable(let file, let limit): openFiles.isReadable(file) || limit <= now
    case .writable(let file): openFiles.isWritable(file)
    case .children(let children), .waitBuiltin(let children, _): !children.contains(where: isRunning)
    case .child(let child, let limit): !isRunning(child) || limit <= now
    case .external, .ended: false
    }
  }

  /// Runs a task until it blocks, ends or uses up its time slice. Returns the number of frames executed.
  private mutating func runTimeSliceReturningFrameCount(
    _ task: inout ShellTask, context: inout ShellExecutionContext, frameLimit: Int
  ) -> Int {
    context.files.creationMask = task.creationMask
    defer { context.files.creationMask = FileTree.defaultCreationMask }
    updateProcessDirectories(running: task, context: &context)
    var used = 0
    // A signal that a command sends reaches its target before the next command.
    while used < frameLimit, context.work < sharedUsage.timeSlice, task.wait == nil, signals.isEmpty {
      used += 1
      if let signal = task.pendingSignals.first {
        task.pendingSignals.removeFirst()
        runTrapHandler(signal, task: &task, context: &context)
      } else if let frame = task.frames.popLast() {
        executeFrame(frame, task: &task, context: &context)
        if task.frames.count > ShellCPUBudget.depth {
          terminateTask(withSignal: Signal.segmentationFault, task: &task, context: &context)
        }
      } else {
        exitTask(&task, context: &context)
      }
      if let output = task.descriptors[1], task.wait == nil, !openFiles.isWritable(output) {
        task.wait = .writable(output)
      }
    }
    return used
  }

  /// Forwards standard input to the external programs that asked for it. Returns whether anything was forwarded.
  private mutating func tryForwardStandardInput(_ context: inout ShellExecutionContext) -> Bool {
    var hasFed = false
    for (number, external) in externals where external.wantsInput {
      guard let file = tasks[external.task]?.descriptors[0] else { continue }
      let id = ExternalProcessID(number: number)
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

  private mutating func deliverSignals(_ context: inout ShellExecutionContext) {
    let due = signals
    signals = []
    for (id, signal) in due {
      guard var task = tasks.removeValue(id) else { continue }
      if case .ended? = task.wait {
        storeTaskInTable(task)
        continue
      }
      handleSignal(signal, task: &task, context: &context)
      storeTaskInTable(task)
    }
  }

  private mutating func handleSignal(_ signal: Int, task: inout ShellTask, context: inout ShellExecutionContext) {
    if signal == Signal.kill { return terminateTask(withSignal: signal, task: &task, context: &context) }
    if let command = task.traps[signal] {
      if command.isEmpty { return }
      task.pendingSignals.append(signal)
      // A trapped signal interrupts `wait` and `read`; a foreground command is allowed to finish first.
      switch task.wait {
      case .waitBuiltin: task.wait = nil
      case .readable where task.frames.last.map({ if case .read = $0 { true } else { false } }) ?? false:
        task.wait = nil
        task.frames.removeLast()
      default: return
      }
      task.status = 128 + signal
      return
    }
    if let index = task.frames.firstIndex(where: { if case .interactive = $0 { true } else { false } }) {
      interruptInteractiveShell(signal: signal, unwindingTo: index, task: &task, context: &context)
      return
    }
    let isFirst = configuration.isFirstProcess && task.parent == nil
    if isFirst && !wasReplacedBySignalHandlingProgram(task) || !Signal.isFatal(signal) { return }
    terminateTask(withSignal: signal, task: &task, context: &context)
  }

  /// Returns the external program that should receive this signal instead of the shell, if any. That is a program that
  /// replaced the shell, either through `exec` or by being the script's last command.
  public func externalProgramToSignal(for signal: Int) -> ExternalProcessID? {
    guard let task = tasks[configuration.processID], case .external(let id)? = task.wait,
      task.frames.allSatisfy(\.isExhausted), task.traps[signal] == nil
    else { return nil }
    return id
  }

  /// Returns whether the task's shell has been replaced by an external program that installs its own signal handlers. A
  /// program replaces the shell when it is the initial command, is run by `exec`, or is a script's last command.
  private func wasReplacedBySignalHandlingProgram(_ task: ShellTask) -> Bool {
    guard case .external? = task.wait else { return false }
    let program = task.title.prefix { $0 != " " }.split(separator: "/").last.map(String.init) ?? ""
    return configuration.signalHandlingPrograms.contains(program) && task.frames.allSatisfy(\.isExhausted)
  }

  /// Aborts an interactive shell's command on SIGINT and prompts again. Other signals are ignored.
  private mutating func interruptInteractiveShell(
    signal: Int, unwindingTo frameCount: Int, task: inout ShellTask, context: inout ShellExecutionContext
  ) {
    guard signal == Signal.interrupt else { return }
    if case .external(let id)? = task.wait {
      externals[id.number] = nil
      context.out.post(.signal(id, signal))
    }
    for child in task.running { signals.append((child, signal)) }
    unwindStackFrames(&task, toCount: frameCount)
    task.frames.append(.interactive(pending: "", hasPrompted: false))
    task.wait = nil
    task.status = 128 + signal
    if configuration.isTerminal { write([newlineByte], to: 1, task: &task, context: &context) }
  }

  /// Runs the trap for a signal, preserving `$?`.
  private mutating func runTrapHandler(_ signal: Int, task: inout ShellTask, context: inout ShellExecutionContext) {
    guard let command = task.traps[signal], !command.isEmpty else { return }
    let (commands, error) = ShellParser.parseScript(command, isBash: task.options.isBash)
    task.frames.append(.status(task.status))
    task.frames.append(.script(commands, next: 0, error: error))
  }

  /// Terminates a task with a signal, and sends the signal to its children and its external program.
  mutating func terminateTask(withSignal signal: Int, task: inout ShellTask, context: inout ShellExecutionContext) {
    if case .external(let id)? = task.wait {
      externals[id.number] = nil
      context.out.post(.signal(id, signal))
    }
    for child in task.running { signals.append((child, signal)) }
    task.traps[0] = nil
    task.wait = nil
    finishTask(&task, exitStatus: 128 + signal, context: &context)
  }

  // MARK: Children

  /// Forks a child task with the given frames, replacing the given descriptors. Returns its process ID.
  mutating func spawnChildTaskReturningPID(
    of parent: inout ShellTask, frames: [ShellStackFrame], replacing descriptors: [(Int, Int)] = [],
    title: String? = nil
  ) -> Int {
    lastProcessID += 1
    var child = parent.makeChildTask(processID: lastProcessID)
    child.frames = frames
    if let title { child.title = title }
    for (descriptor, file) in descriptors { child.descriptors[descriptor] = file }
    for file in child.descriptors.values { openFiles.retainOpenFile(file) }
    tasks[child.processID] = child
    parent.running.append(child.processID)
    return child.processID
  }

  /// Reaps children that have ended and returns the exit status of the last.
  mutating func reapChildrenReturningLastStatus(_ childIDs: [Int], of task: inout ShellTask) -> Int {
    var status = 0
    for child in childIDs { status = task.ended.removeValue(child) ?? 127 }
    return status
  }

  /// Runs the task's EXIT trap, if it has one, and then ends the task.
  mutating func exitTask(_ task: inout ShellTask, context: inout ShellExecutionContext) {
    if let command = task.traps.removeValue(0), !command.isEmpty {
      let (commands, error) = ShellParser.parseScript(command, isBash: task.options.isBash)
      task.frames = [.leave, .status(task.status), .script(commands, next: 0, error: error)]
      return
    }
    finishTask(&task, exitStatus: task.status, context: &context)
  }

  /// Ends a task: closes its descriptors and reports its exit status to its parent.
  mutating func finishTask(_ task: inout ShellTask, exitStatus status: Int, context: inout ShellExecutionContext) {
    unwindStackFrames(&task, toCount: 0)
    task.status = status
    task.wait = .ended
    if task.parent == nil {
      exitStatus = status
      context.out.post(.exit(status))
      if configuration.isSession { return }
    }
    for file in task.descriptors.values { openFiles.releaseOpenFile(file) }
    task.descriptors = SortedMap()
    if let parent = task.parent {
      let child = task.processID
      tasks.update(parent) { parent in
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
  /// The key of bash's ERR trap, which is above all signals.
  static let commandError: Int = 65

  private static let names: [(number: Int, name: String)] = [
    (0, "EXIT"), (1, "HUP"), (2, "INT"), (3, "QUIT"), (6, "ABRT"), (9, "KILL"), (10, "USR1"), (11, "SEGV"),
    (12, "USR2"),
    (13, "PIPE"), (14, "ALRM"), (15, "TERM"), (17, "CHLD"), (18, "CONT"), (19, "STOP"), (20, "TSTP"), (28, "WINCH"),
  ]

  /// Parses a signal name or number, such as `TERM`, `SIGTERM` or `15`.
  static func parseSignal(_ text: String) -> Int? {
    if let number = Int(text) { return (0...64).contains(number) ? number : nil }
    let upper = text.uppercased()
    let bare = upper.hasPrefix("SIG") ? String(upper.dropFirst(3)) : upper
    return names.first { $0.name == bare }?.number
  }

  static func signalName(forNumber number: Int) -> String {
    number == commandError ? "ERR" : names.first { $0.number == number }?.name ?? String(number)
  }

  static let all = names.dropFirst()

  /// Returns whether the default action of a signal terminates the process.
  static func isFatal(_ signalNumber: Int) -> Bool { ![0, 17, 18, 19, 20, 28].contains(signalNumber) }
}
