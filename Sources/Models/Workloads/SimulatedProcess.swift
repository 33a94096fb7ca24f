import EngineTypes
import Shell
import SimBase

/// A process's output stream: stdout or stderr.
public enum OutputStream: UInt8, Sendable, Hashable {
  /// Standard output.
  case output = 1
  /// Standard error.
  case error = 2
}

/// An input delivered to a simulated process.
public enum ProcessInput: Sendable {
  /// The process is starting, or its `nextDeadline` has passed.
  case wake
  case signal(Signal)
  /// Bytes arrived on stdin.
  case bytes([UInt8])
  /// Stdin reached end of file.
  case endOfInput
  /// An external command that the process started wrote output.
  case wrote(ExternalProcessID, OutputStream, [UInt8])
  /// An external command wants to read its stdin.
  case wantsInput(ExternalProcessID)
  /// An external command exited.
  case ended(ExternalProcessID, Int32)
  /// An external command does not exist.
  case notFound(ExternalProcessID)
  /// The container has run out of memory, and this simulated process uses the most. It must respond by killing its
  /// largest subprocess.
  case outOfMemory
}

/// An action that a simulated process asks the engine to perform.
public enum ProcessAction: Sendable, Equatable {
  /// Writes bytes to stdout or stderr.
  case write(OutputStream, [UInt8])
  /// Reports that the process or one of its subprocesses was OOM-killed.
  case ranOutOfMemory
  /// Validates the configuration of the container's reverse proxy, and applies it if `reloads` is true. An invalid
  /// configuration makes the process exit.
  case checkProxy(reloads: Bool)
  /// Reports that a command has failed on something that the real image has and the lab lacks.
  case notModelled(String, isInLoopCondition: Bool)
  /// Reports a file that a command has failed without, or has only asked for.
  case missedFile(String, isTested: Bool)
  /// Reports a gap that has made no command fail.
  case gap(Gap)
  /// Asks the engine to go on without a tool that a build step runs, such as a compiler. It is answered like `run`.
  case skip(ExternalProcessID, ExternalCommand)
  /// Exits with this code.
  case exit(Int32)
  /// Asks the engine to run a command, such as `ping` or `ps`, that needs the network or other state outside this
  /// process and its files.
  case run(ExternalProcessID, ExternalCommand)
  /// Sends stdin data to an external command that requested it.
  case feed(ExternalProcessID, [UInt8])
  /// Closes the standard input of an external command that the process started.
  case endFeed(ExternalProcessID)
  /// Sends a signal to an external command.
  case signal(ExternalProcessID, Signal)
}

/// The environment, identity and limits with which a process starts.
public struct ProcessStartOptions: Sendable {
  /// Environment variables as `NAME=value`. Later entries take precedence, and a bare name unsets the variable.
  public var environment: [String] = []
  /// The initial working directory.
  public var directory = "/"
  /// The PID inside the container.
  public var processID = 1
  /// Whether the process is PID 1, which the kernel protects from signals that it does not handle.
  public var isInit = true
  /// Whether this process runs the container's main command. This is also true with `--init`, where a separate init
  /// process is PID 1.
  public var isMain = true
  /// Whether the process is interactive, with stdin open on a terminal.
  public var isTerminal = false
  /// Whether the standard file descriptors are attached to a terminal.
  public var hasTerminal = false
  /// The container's configured stop signal. The program shuts down on this signal, as well as on SIGTERM, SIGINT and
  /// SIGQUIT.
  public var stopSignal = Signal.terminate
  /// Whether a signal sent to a shell script is delivered to the server that the script started with `exec`. It is
  /// false only in simulations restored from a version 1 save file, where the server does not get the signal.
  public var signalsSuccessor = true
  /// Whether the process runs directly on a simulated node, instead of in an application container.
  public var isMachine: Bool = false
  /// How far the machine's clock is ahead of simulated time.
  public var clockSkew: Duration = .zero
  /// The user that the process runs as.
  public var user = UserIdentity()
  /// The memory limit in bytes; nil for no limit.
  public var memory: Int64?
  /// The maximum number of subprocesses; nil for no limit.
  public var processes: Int64?
  /// The ulimits that differ from the defaults.
  public var limits = SortedMap<String, ProcessResourceLimit>()
  /// The persona of the container's image.
  public var persona: Shared<Persona>

  fileprivate var variables: SortedMap<String, String> {
    var table: SortedMap<String, String> = [:]
    for entry in environment {
      let name = String(entry.prefix { $0 != "=" })
      table[name] = entry.contains("=") ? String(entry.dropFirst(name.count + 1)) : nil
    }
    return table
  }

  /// Creates the default options for a container's main process.
  public init(in persona: Shared<Persona>) { self.persona = persona }
}

/// A simulated process: a persona's program, or a shell together with the programs that it starts.
///
/// The process is a state machine. The calling code starts it, wakes it at `nextDeadline`, delivers input and signals,
/// and performs the actions that it posts. The process does nothing after `.exit`.
///
/// A frozen process must not be woken. When it resumes, call `postponeDeadlines(by:)` with the time spent frozen, so
/// that its clock continues where it stopped.
public struct SimulatedProcess: Sendable {
  /// The shell's state. It is large, so it is stored out of line to keep the many processes without a shell small.
  private struct EmbeddedShell: Sendable {
    var shell: ShellProcess
    /// The persona's programs that the shell has started.
    var programs: SortedMap<ExternalProcessID, RunningSimulatedProgram> = [:]
    let persona: Shared<Persona>
    let isMachine: Bool
  }

  private var program: RunningSimulatedProgram?
  /// The state of the process's shell, as an array of zero or one element. The array keeps this large value on the
  /// heap, so that processes without a shell stay small.
  private var commands: [EmbeddedShell] = []
  private let isInit: Bool
  private let isMain: Bool
  private let stopSignal: Signal
  private let signalsSuccessor: Bool
  /// The ID of the user that the process runs as.
  public let user: UInt32
  private var frozenFor = Duration.zero

  /// Creates a process that starts running at its first `step`.
  public init(_ launch: ResolvedCommand, _ setting: ProcessStartOptions, at now: Instant) {
    isInit = setting.isInit
    isMain = setting.isMain
    stopSignal = setting.stopSignal
    signalsSuccessor = setting.signalsSuccessor
    user = UInt32(clamping: setting.user.userID)
    switch launch {
    case .program(let steps): program = RunningSimulatedProgram(steps, at: now)
    case .command(let arguments):
      let persona = setting.persona.value
      var configuration = ShellProcess.Configuration(
        environment: setting.variables, directory: setting.directory, processID: setting.processID,
        isFirstProcess: setting.isInit, isTerminal: setting.isTerminal, hasTerminal: setting.hasTerminal,
        user: setting.user, programs: persona.hostedTools, mortalPrograms: Persona.StandardToolSet.exitingOnSignal)
      if let memory = setting.memory { configuration.memory = min(configuration.memory, Int(clamping: memory)) }
      if let count = setting.processes { configuration.processes = min(configuration.processes, Int(clamping: count)) }
      configuration.startUnixSeconds += setting.clockSkew.seconds
      configuration.limits = setting.limits
      configuration.logsOutput = setting.isMain
      if setting.isMachine {
        configuration.isMachine = true
        configuration.missingCommandHint = { NodeAdminCommands.missingCommandHint(for: $0) }
      } else if persona.isForBuilding {
        configuration.assumedFolders = InstalledWebRoots.assumedFolders(ofPackages: persona.extraTools)
        configuration.missingCommandHint = {
          "swarmlab: the real image may have `\($0)`, but the lab does not model it. Leave the step out."
        }
      }
      configuration.uninstalledApplets = persona.uninstalledApplets
      if !setting.isMachine { configuration.unmodelledPrograms = persona.unmodelledTools }
      configuration.hasBusybox = persona.toolbox == .busybox || persona.isOnAlpine
      commands = [
        EmbeddedShell(
          shell: ShellProcess(command: arguments, configuration), persona: setting.persona, isMachine: setting.isMachine
        )
      ]
      startAt = now
    }
  }

  /// When the shell starts; nil once it has started.
  private var startAt: Instant?

  /// When the process must next be woken; nil if it is only waiting for input.
  public var nextDeadline: Instant? {
    var due = earliest(program?.nextDeadline, startAt)
    if let commands = commands.first {
      due = earliest(due, commands.shell.nextDeadline)
      for (_, run) in commands.programs { due = earliest(due, run.nextDeadline) }
    }
    return due.map { $0 + frozenFor }
  }

  /// Whether the process is a shell waiting at its prompt.
  public var isAtPrompt: Bool { commands.first?.shell.isAtPrompt ?? false }

  public var isThrottled: Bool { commands.first?.shell.isThrottled ?? false }

  /// Whether the process accesses the file system.
  public var usesFiles: Bool { !commands.isEmpty }

  /// The process IDs and command lines of the shell and its subprocesses. It is empty if this process runs a simulated
  /// program without a shell.
  public var processes: [(processID: Int, command: String)] { commands.first?.shell.processes ?? [] }

  /// The process's memory use in bytes at the last measurement. Memory is measured again after each large increase. The
  /// value is 0 for a process that has no shell.
  public var lastMeasuredMemory: Int { commands.first?.shell.lastMeasuredMemory ?? 0 }
  /// The current memory usage in bytes, measured on each access.
  public var currentMemory: Int { commands.first?.shell.currentMemory ?? 0 }

  /// Whether the persona's main program, run directly or by the shell, has started and is listening.
  public var isServing: Bool {
    program?.isServing ?? commands.contains { $0.programs.contains { $0.value.isServing } }
  }

  /// Whether the process is a server that is not listening yet.
  public var isStarting: Bool {
    program?.isStarting ?? commands.contains { $0.programs.contains { $0.value.isStarting } }
  }

  /// Accounts for time during which the process was frozen, by delaying all its deadlines.
  public mutating func postponeDeadlines(by duration: Duration) { frozenFor += duration }

  /// Advances the process with one input, such as a timer, a signal or stdin data, and posts its actions to `out`.
  public mutating func step(
    _ input: ProcessInput, at now: Instant, hostname: String, files: inout FileTree, rng: inout SeededRNG,
    cpu: inout SharedCPU?, into out: inout Outbox<ProcessAction>
  ) {
    let now = now - frozenFor
    if program != nil {
      switch input {
      case .wake: program?.runDueSteps(upTo: now, hostname: hostname, into: &out)
      case .signal(let signal):
        let asksToStop = isStopSignal(signal)
        program?.handleSignal(signal, isPID1: isInit, isStopSignal: asksToStop, at: now, into: &out)
      case .bytes, .endOfInput, .wrote, .wantsInput, .ended, .notFound, .outOfMemory: break
      }
    } else if !commands.isEmpty {
      stepShell(input, at: now, hostname: hostname, files: &files, rng: &rng, cpu: &cpu, into: &out)
    }
  }

  private func isStopSignal(_ signal: Signal) -> Bool {
    [.terminate, .interrupt, .quit].contains(signal) || signal == stopSignal
  }

  private mutating func stepShell(
    _ input: ProcessInput, at now: Instant, hostname: String, files: inout FileTree, rng: inout SeededRNG,
    cpu: inout SharedCPU?, into out: inout Outbox<ProcessAction>
  ) {
    if case .signal(.kill) = input {
      commands = []
      startAt = nil
      out.post(.exit(Signal.kill.exitCode))
      return
    }
    var inputs = [input.forShell]
    if case .signal(let signal) = input, signalsSuccessor,
      let id = commands[0].shell.externalProgramToSignal(for: Int(signal.number))
    {
      inputs = self.signalProgram(signal, to: id, isPID1: isInit, at: now) ?? inputs
    }
    if startAt != nil { inputs.insert(.start, at: 0) }
    startAt = nil
    var actions = Outbox<ShellAction>()
    while !commands.isEmpty {
      // Programs advance only when the shell has no input left, lowest ID first.
      if inputs.isEmpty { inputs = advanceRunningPrograms(at: now, hostname: hostname, into: &out) }
      if inputs.isEmpty { return }
      commands[0].shell.sharedCPU = cpu
      commands[0].shell.step(inputs.removeFirst(), at: now, files: &files, rng: &rng, into: &actions)
      cpu = commands[0].shell.sharedCPU
      if commands[0].shell.takeOOMKillFlag() { out.post(.ranOutOfMemory) }
      for action in actions.drain() {
        switch action {
        case .write(let stream, let bytes): out.post(.write(stream == .output ? .output : .error, bytes))
        case .run(let id, let command): startCommand(command, as: id, in: files, at: now, into: &out)
        case .feed(let id, let bytes): out.post(.feed(id, bytes))
        case .endFeed(let id): out.post(.endFeed(id))
        case .signal(let id, let number):
          let signal = Signal(number: UInt8(clamping: number))
          inputs += self.signalProgram(signal, to: id, isPID1: false, at: now) ?? []
          if commands.first?.programs[id] == nil { out.post(.signal(id, signal)) }
        case .notModelled(let reason, let isInLoop): out.post(.notModelled(reason, isInLoopCondition: isInLoop))
        case .missedFile(let path, let isTested): out.post(.missedFile(path, isTested: isTested))
        case .exit(let status):
          // Background programs exit with the shell: either the container stops, or nothing waits for them.
          commands = []
          out.post(.exit(Int32(truncatingIfNeeded: status)))
          return
        }
      }
    }
  }

  /// Starts one of the persona's programs for the shell, or leaves the command to the engine.
  private mutating func startCommand(
    _ command: ExternalCommand, as id: ExternalProcessID, in files: FileTree, at now: Instant,
    into out: inout Outbox<ProcessAction>
  ) {
    let isForNode = commands[0].isMachine && !isMain && NodeAdminCommands.parseAdminCommand(command.arguments) != nil
    let persona = commands[0].persona.value.withPackagesInstalled(SimulatedPackageManager.installedPackages(in: files))
    let isServer = isMain && command.isLast
    guard !isForNode, let program = persona.simulatedProgram(for: command, files: files, isMainProcess: isServer) else {
      return out.post(.run(id, command))
    }
    if persona.isForBuilding, program == persona.fallbackProgram { return out.post(.skip(id, command)) }
    commands[0].programs[id] = RunningSimulatedProgram(program, at: now)
    let script: String? = persona.scriptArgument(in: command.arguments)
    if let path = script.map({ FileTree.absolutePath($0, from: command.directory) }), !files.exists(path) {
      out.post(.missedFile(path, isTested: false))
    }
    // A program of an unknown image succeeds without the output that the script expects.
    if persona.runsAnything, command.isResultExamined, !isServer {
      out.post(.notModelled("\(command.arguments[0]) is not modelled", isInLoopCondition: command.isInLoopCondition))
    }
  }

  private mutating func signalProgram(_ signal: Signal, to id: ExternalProcessID, isPID1 isInit: Bool, at now: Instant)
    -> [ShellInput]?
  {
    if commands[0].programs[id] == nil { return nil }
    var out = Outbox<ProcessAction>()
    commands[0].programs[existing: id].handleSignal(
      signal, isPID1: isInit, isStopSignal: isStopSignal(signal), at: now, into: &out)
    return forwardProgramActionsToShell(out, ofProgram: id)
  }

  private mutating func advanceRunningPrograms(
    at now: Instant, hostname: String, into outbox: inout Outbox<ProcessAction>
  )
    -> [ShellInput]
  {
    for id in commands[0].programs.keys {
      guard let due = commands[0].programs[id]?.nextDeadline, due <= now else { continue }
      var out = Outbox<ProcessAction>()
      commands[0].programs[existing: id].runDueSteps(upTo: now, hostname: hostname, into: &out)
      for case .checkProxy(let reloads) in out.actions { outbox.post(.checkProxy(reloads: reloads)) }
      for case .gap(let gap) in out.actions { outbox.post(.gap(gap)) }
      for case .missedFile(let path, _) in out.actions { outbox.post(.missedFile(path, isTested: false)) }
      let shellInputs = forwardProgramActionsToShell(out, ofProgram: id)
      if !shellInputs.isEmpty { return shellInputs }
    }
    return []
  }

  private mutating func forwardProgramActionsToShell(_ out: Outbox<ProcessAction>, ofProgram id: ExternalProcessID)
    -> [ShellInput]
  {
    out.actions.compactMap { order in
      switch order {
      case .write(let stream, let bytes): return .wrote(id, stream == .output ? .output : .error, bytes)
      case .exit(let code):
        commands[0].programs[id] = nil
        return .ended(id, status: Int(code))
      case .run, .feed, .endFeed, .signal, .ranOutOfMemory, .checkProxy, .notModelled, .missedFile, .gap, .skip:
        return nil
      }
    }
  }
}

extension ProcessInput {
  fileprivate var forShell: ShellInput {
    switch self {
    case .wake: .wake
    case .signal(let signal): .signal(Int(signal.number))
    case .bytes(let bytes): .bytes(bytes)
    case .endOfInput: .endOfInput
    case .wrote(let id, let stream, let bytes): .wrote(id, stream == .output ? .output : .error, bytes)
    case .wantsInput(let id): .wantsInput(id)
    case .ended(let id, let code): .ended(id, status: Int(code))
    case .notFound(let id): .notFound(id)
    case .outOfMemory: .outOfMemory
    }
  }
}
