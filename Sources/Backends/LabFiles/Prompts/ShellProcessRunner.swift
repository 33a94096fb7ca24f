import ClusterControl
import EngineTypes
import Shell
import SimBase
import Workloads

/// Runs a simulated shell on a cluster backend. Each program is a scheduler task, so jobs and pipelines
/// run concurrently.
package final class ShellProcessRunner {
  let machine: CommandLocation
  let files: MachineFileSystem
  let console: ShellSessionTerminal
  let prompts: LabShellSessionPool
  private(set) var process: ShellProcess
  private let write: (ShellOutputStream, [UInt8]) -> Void
  private var programs: [ExternalProcessID: BuiltInProgramProcess] = [:]
  private var rng: SeededRNG = SeededRNG(seed: 1, label: "labbook")
  /// How far the shell's clock is ahead of the cluster's clock. The shell gets ahead because it keeps running while the
  /// cluster is paused.
  private var lead: Duration = .zero
  private var lastClusterTime: Instant = .zero
  private var isTicking: Bool = false
  private var isClosed: Bool = false
  /// The time at which the last `swarmlab` command ended. It is measured on the backend's `elapsed` clock, which keeps
  /// running while the cluster is paused.
  private var lastVerbEnd: Instant = .zero

  /// The longest wait that counts as a brief pause in a busy shell script. A longer wait counts as a sleep, and is
  /// measured on the cluster's clock.
  private static let longestRest: Duration = .milliseconds(128)
  /// The maximum number of running programs. Each is a thread, and a loop could start them without end.
  private static let programLimit: Int = 1_000

  init(
    _ process: ShellProcess, at machine: CommandLocation, files: MachineFileSystem, console: ShellSessionTerminal,
    among prompts: LabShellSessionPool,
    write: @escaping (ShellOutputStream, [UInt8]) -> Void
  ) {
    self.process = process
    self.machine = machine
    self.files = files
    self.console = console
    self.prompts = prompts
    self.write = write
  }

  private var backend: any ClusterBackend { prompts.backend }
  private var scheduler: CooperativeScheduler { prompts.scheduler }
  /// The shell's time, which never goes backwards, even when the lab is rewound.
  private var now: Instant {
    let clusterTime = backend.now
    lead += max(.zero, lastClusterTime - clusterTime)
    lastClusterTime = clusterTime
    return clusterTime + lead
  }

  /// The script's exit status; nil until the script has ended and its interrupted programs have finished.
  var status: Int? { programs.values.contains { $0.isInterrupted && !$0.isAbandoned } ? nil : process.exitStatus }

  /// The time on the cluster's clock at which the script's `sleep` or `swarmlab wait` ends; nil if it is in neither.
  package var waitEnd: Instant? {
    process.foregroundSleepEnd.map { $0 + (.zero - lead) } ?? programs.values.compactMap(\.waitEnd).min()
  }

  /// Starts the session's next script.
  func startScript(_ script: String) {
    process.loadScript(script)
    send(.start)
  }

  /// Waits for the script's exit status. After `limit`, interrupts the script as Ctrl+C does, and returns nil.
  func waitForExitStatus(timeout limit: Duration?) -> Int? {
    var left = limit
    var began = backend.now
    while !scheduler.wait(atMost: left, for: { [self] in status != nil || backend.failure != nil }), let limit {
      // The time limit does not apply to `swarmlab` commands such as `wait`, as long as virtual time advances.
      let isExcused = programs.values.contains(where: \.isVerb) && backend.now > began
      left = isExcused ? limit : lastVerbEnd + limit - backend.elapsed
      began = backend.now
      if left ?? .zero <= .zero { break }
    }
    if let status { return status }
    send(.signal(2))
    scheduler.wait(atMost: .seconds(10)) { [self] in status != nil || backend.failure != nil }
    if status == nil { kill() }
    return nil
  }

  package func send(_ input: ShellInput) {
    if isClosed { return }
    // Output arrives in many pieces, so a file that it is redirected to is synchronised later.
    let isOutput = if case .wrote = input { true } else { false }
    if !isOutput { files.syncWithNode() }
    // The shell limits its work per instant, so each input moves its clock forward.
    lead += .nanoseconds(1)
    var out = Outbox<ShellAction>()
    process.step(input, at: now, files: &files.tree, rng: &rng, into: &out)
    if !isOutput { files.pushLocalWrites() }
    for action in out.drain() { performShellAction(action) }
    if process.nextDeadline != nil, !isTicking {
      isTicking = true
      scheduler.startTask(runTimerLoop)
    }
  }

  /// Kills the script and all programs, ignoring signal traps.
  package func kill() {
    if !process.isFinished { send(.signal(9)) }
    for id in programs.keys.sorted() { programs[id]?.forceStop() }
  }

  /// Closes the shell permanently, and kills its background jobs.
  func close() {
    kill()
    isClosed = true
  }

  private func runTimerLoop() {
    while !isClosed, let deadline = process.nextDeadline {
      let rest = deadline - now
      let hasMoved = { self.isClosed || self.process.nextDeadline != deadline }
      if rest > Self.longestRest {
        scheduler.wait(until: backend.now + rest, for: hasMoved)
      } else if !scheduler.wait(atMost: max(rest, .zero), for: hasMoved) {
        lead += max(.zero, deadline - now)
      }
      if !hasMoved() { send(.wake) }
    }
    isTicking = false
  }

  private func performShellAction(_ action: ShellAction) {
    switch action {
    case .write(let stream, let bytes): write(stream, bytes)
    case .run(let id, let command): startProgram(BuiltInProgramProcess(id, command, in: self))
    case .feed(let id, let bytes): programs[id]?.appendInput(bytes)
    case .endFeed(let id): programs[id]?.isFullyFed = true
    case .signal(let id, 2): programs[id]?.handleInterruptSignal()
    case .signal(let id, _): programs[id]?.forceStop()
    case .notModelled(let message, _): reportMissingTool(Gap(refusal: message).text)
    case .exit, .missedFile: break
    }
  }

  private func reportMissingTool(_ text: String) {
    console.gapCollector?.add(Gap(.missingMachineTool, text, of: machine.name))
  }

  private func startProgram(_ program: BuiltInProgramProcess) {
    if prompts.runningPrograms >= Self.programLimit {
      write(.error, Array("sh: can't fork: Resource temporarily unavailable\n".utf8))
      return kill()
    }
    programs[program.id] = program
    prompts.runningPrograms += 1
    scheduler.startTask { [self] in
      let status = program.run()
      program.forceStop()
      programs[program.id] = nil
      prompts.runningPrograms -= 1
      if program.isVerb { lastVerbEnd = backend.elapsed }
      if status == nil, let name = program.command.arguments.first, !NodeAdminCommands.isMistake(name) {
        reportMissingTool("the lab cannot run \(name)")
      }
      send(status.map { .ended(program.id, status: $0) } ?? .notFound(program.id))
    }
  }

  // MARK: Queries that run on a copy of the shell

  /// Whether the shell or one of its programs is waiting for keyboard input.
  package var isReading: Bool { previewShellActions(after: .endOfInput) != previewShellActions(after: .wake) }

  /// Returns whether a program's output stream goes to the shell's terminal, and not to a file or pipe.
  func isConnectedToTerminal(_ stream: ShellOutputStream, of program: BuiltInProgramProcess) -> Bool {
    // A pipeline stage's output may also reach the terminal unchanged, so stages are excluded first.
    let isStage = process.processes.dropFirst().contains {
      $0.command == program.command.arguments.joined(separator: " ")
    }
    if !isStage, case .write(_, [0])? = previewShellActions(after: .wrote(program.id, stream, [0])).first {
      return true
    }
    return false
  }

  /// Returns whether a program's standard input is the keyboard.
  func isStandardInputKeyboard(of id: ExternalProcessID) -> Bool {
    previewShellActions(after: .wantsInput(id), .bytes([0])).first == .feed(id, [0])
  }

  private func previewShellActions(after inputs: ShellInput...) -> [ShellAction] {
    var copy = process
    var tree = files.tree
    var rng = rng
    var out = Outbox<ShellAction>()
    for input in inputs { copy.step(input, at: now, files: &tree, rng: &rng, into: &out) }
    return out.drain()
  }
}
