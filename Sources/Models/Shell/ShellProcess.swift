import SimBase

/// A simulated POSIX shell: a state machine with value semantics, which can be copied while it runs.
///
/// The shell expands words, opens files in the tree that it is given, moves bytes through pipes, and runs builtins and
/// applets itself. It asks its host to run any other command. A `ShellTask` is one process: the shell, a subshell or a
/// pipeline stage. A task's state is a stack of frames; executing the top frame may push others. Tasks run in process
/// ID order, each until it blocks on input, pipe space, a child, an external program or a timer. When all are blocked,
/// the step ends and `nextDeadline` gives the next timer.
///
/// A script that never blocks (`while true; do :; done`) is preempted after a bounded amount of work and resumes one
/// simulated millisecond later, so a busy loop consumes simulated time. The delay grows while it stays busy, to save
/// real CPU time. Memory is limited too: see `ShellCPUBudget`.
///
/// **Differs from Docker:** containers and nodes all use this one shell. Its language and error messages are those of
/// busybox `ash`; output follows the GNU tools where the two differ only in whitespace. Applets and pipes take no time.
/// A signal that kills the shell also kills its children, as ^C at a terminal does; a trapped or ignored signal is not
/// passed on.
public struct ShellProcess: Sendable {
  /// The settings that a shell is started with.
  public struct Configuration: Sendable {
    /// The initial environment variables.
    public var environment: SortedMap<String, String>
    /// The initial working directory.
    public var directory: String
    /// The shell's process ID, `$$`.
    public var processID: Int
    /// Whether the shell is PID 1 of a container, and so ignores signals that it does not trap.
    public var isFirstProcess: Bool
    /// Whether the shell keeps its state after a script ends, so that it can run another. See `loadScript(_:)`.
    public var isSession: Bool
    /// Whether the shell acts as bash, which enables brace expansion and arrays.
    public var isBash: Bool
    /// Whether the shell is interactive and prints prompts.
    public var isTerminal: Bool
    /// Whether the standard descriptors are connected to a terminal, for `test -t` and `tty`.
    public var hasTerminal: Bool
    /// The Unix time in seconds at which the simulation started, for `date`.
    public var startUnixSeconds: Int64
    /// The user that the shell runs as.
    public var user: UserIdentity
    /// The names of the external programs that the container or node provides. Such a program takes precedence over an
    /// applet with the same name, and `which` reports it.
    public var programs: [String]
    /// Whether the tools are busybox's. After a timeout, busybox's `timeout` exits with 128 plus the signal number,
    /// whereas GNU's exits with 124.
    public var hasBusybox = false
    /// Whether the shell runs on a machine instead of in a container, and so has `sudo`.
    public var isMachine: Bool = false
    /// The applets that the image lacks. Each becomes available once a package has put its file into `/usr/bin`.
    public var uninstalledApplets: [String] = []
    /// The folders that exist only because a package may make them, so that `mkdir` may make them too.
    public var assumedFolders: [String] = []
    /// The programs that the real image has and the lab lacks. `which` reports them.
    public var unmodelledPrograms: Set<String> = []
    /// Returns a hint to print after `NAME: not found`.
    public var missingCommandHint: (@Sendable (String) -> String)?
    /// The memory limit for all of the shell's processes, in bytes.
    public var memory = ShellProcess.maxMemory
    /// The maximum number of concurrent processes.
    public var processes = ShellProcess.maxProcesses
    /// The resource limits that differ from the defaults, keyed by Docker's names such as `nofile`.
    public var limits = SortedMap<String, ProcessResourceLimit>()
    /// The maximum estimated CPU time that the shell uses at one simulated instant, in nanoseconds (see `ShellCPUBudget`).
    var work = ShellCPUBudget.work
    /// Whether the shell's output goes into a container's log.
    public var logsOutput = false
    /// The names of the external programs that install signal handlers. These programs exit on a terminating signal
    /// even as PID 1 of a container, where other programs would ignore it.
    public var signalHandlingPrograms: [String]

    public init(
      environment: SortedMap<String, String> = [:], directory: String = "/", processID: Int = 1,
      isFirstProcess: Bool = false, isSession: Bool = false, isBash: Bool = false, isTerminal: Bool = false,
      hasTerminal: Bool = false, zeroSeconds: Int64 = 1_767_225_600, user: UserIdentity = UserIdentity(),
      programs: [String] = [], mortalPrograms: [String] = []
    ) {
      self.environment = environment
      self.directory = directory
      self.processID = processID
      self.isFirstProcess = isFirstProcess
      self.isSession = isSession
      self.isBash = isBash
      self.isTerminal = isTerminal
      self.hasTerminal = hasTerminal
      self.startUnixSeconds = zeroSeconds
      self.user = user
      self.programs = programs
      self.signalHandlingPrograms = mortalPrograms
    }
  }

  struct ExternalProcess: Sendable {
    var task: Int
    /// Whether the program has asked for standard input and has not reached its end.
    var wantsInput = false
  }

  /// The settings that the shell was started with.
  public let configuration: Configuration
  /// The shell's exit status; nil while it is running.
  public internal(set) var exitStatus: Int?
  /// The time at which the shell next needs a `.wake` input; nil if it has no timer.
  public internal(set) var nextDeadline: Instant?

  var tasks = SortedMap<Int, ShellTask>()
  var openFiles = OpenFileTable()
  var externals = SortedMap<Int, ExternalProcess>()
  var lastProcessID: Int
  var lastExternal = 0
  /// How many times in a row the shell has had to yield because it exhausted its CPU budget.
  var consecutivePreemptions = 0
  /// How much of its CPU budget the shell has used at the simulated instant of its latest step.
  var budgetUsage = CPUBudgetUsage(at: .zero)
  /// The process ID of the task that runs first when the shell resumes after exhausting its CPU budget.
  var nextToRun: Int?
  /// The lab's CPU, which the shell's owner lends it for a step; nil if only `ShellCPUBudget` limits the shell.
  public var sharedCPU: SharedCPU?
  var sharedUsage = SharedCPUUsage()
  /// The memory accounting for the shell's processes.
  var memory = MemoryAccounting()
  /// Pending signals between tasks, which are delivered between time slices.
  var signals: [(task: Int, signal: Int)] = []

  /// Creates a shell that will run a script.
  public init(script: String, arguments: [String] = [], name: String = "sh", _ configuration: Configuration = .init()) {
    self.init(name: name, title: "\(name) -c \(script)", configuration)
    let (commands, error) = ShellParser.parseScript(script, isBash: configuration.isBash, firstLine: 1)
    updateMainTask { main in
      main.positional = arguments
      main.frames = [.script(commands, next: 0, error: error)]
    }
  }

  /// Creates a process that runs a container's command line: `sh -c …`, an applet, or a program of the host.
  public init(command: [String], _ configuration: Configuration = .init()) {
    let title = command.joined(separator: " ")
    self.init(name: "sh", title: title, configuration)
    updateMainTask { $0.frames = [.leave, .dispatch(command)] }
  }

  private init(name: String, title: String, _ configuration: Configuration) {
    self.configuration = configuration
    lastProcessID = configuration.processID
    var variables = ShellVariables(exported: configuration.environment)
    variables.set("PWD", to: configuration.directory)
    // Stack files read it.
    if configuration.isSession { variables.export("PWD") }
    var main = ShellTask(
      processID: configuration.processID, parent: nil, name: name, title: title, variables: variables,
      directory: configuration.directory)
    main.options.expandsBraces = configuration.isBash
    main.limits = configuration.limits
    main.descriptors[0] = openFiles.addOpenFileReturningID(.input)
    main.descriptors[1] = openFiles.addOpenFileReturningID(.output(.output))
    main.descriptors[2] = openFiles.addOpenFileReturningID(.output(.error))
    tasks[configuration.processID] = main
  }

  private mutating func updateMainTask(_ change: (inout ShellTask) -> Void) {
    tasks.update(configuration.processID, change)
  }

  /// Loads the next script into a shell session, keeping its variables, functions and working directory. The previous
  /// script must have ended; the next `step` starts the new script.
  public mutating func loadScript(_ script: String) {
    precondition(configuration.isSession, "only a session takes another script")
    let (commands, error) = ShellParser.parseScript(script, isBash: configuration.isBash, firstLine: 1)
    exitStatus = nil
    updateMainTask { main in
      main.wait = nil
      main.pendingSignals = []
      main.frames = [.script(commands, next: 0, error: error)]
    }
  }

  /// Whether the shell and all of its children have ended.
  public var isFinished: Bool {
    exitStatus != nil && tasks.allSatisfy { if case .ended? = $0.value.wait { true } else { false } }
  }

  /// The running processes with their command lines, the shell first, for `ps` and `docker top`.
  public var processes: [(processID: Int, command: String)] {
    tasks.compactMap { entry in
      if case .ended? = entry.value.wait { return nil }
      return (entry.key, entry.value.title)
    }
  }

  /// Whether the shell or a child shell is waiting for a command at its prompt.
  public var isAtPrompt: Bool {
    tasks.contains { if case .interactive? = $0.value.frames.last { true } else { false } }
  }

  /// The shell's current working directory.
  public var directory: String { tasks[configuration.processID]?.directory ?? configuration.directory }

  /// Delivers an input and runs the shell until it blocks or exhausts its work budget.
  ///
  /// The random number generator is used only for `$RANDOM` and `/dev/urandom`.
  public mutating func step(
    _ input: ShellInput, at now: Instant, files: inout FileTree, rng: inout SeededRNG,
    into out: inout Outbox<ShellAction>
  ) {
    // Move the files, the RNG and the outbox into one context value, to pass one parameter instead of four.
    var context = ShellExecutionContext(now: now, files: FileTree.none, rng: rng, out: Outbox())
    swap(&context.files, &files)
    swap(&context.out, &out)
    context.files.user = configuration.user
    handleInput(input, context: &context)
    runReadyTasks(&context)
    context.files.user = nil
    swap(&context.files, &files)
    swap(&context.out, &out)
    rng = context.rng
  }
}

/// The time, files, random number generator and outbox that a shell uses during one step.
struct ShellExecutionContext {
  let now: Instant
  /// The estimated real CPU time, in nanoseconds, that has been used but not yet charged to the shell's budget. It
  /// excludes the cost of executing stack frames.
  var work = 0
  var files: FileTree
  var rng: SeededRNG
  var out: Outbox<ShellAction>

  /// Parses a script, charges the parsing cost to the work budget, and returns the stack frame that runs the script.
  mutating func parseScriptIntoFrame(_ script: String, options: ShellOptions, firstLine: Int? = nil) -> ShellStackFrame
  {
    work += script.utf8.count * ShellCPUBudget.perParsedByte
    let (commands, error) = ShellParser.parseScript(script, isBash: options.isBash, firstLine: firstLine)
    return .script(commands, next: 0, error: error)
  }
}
