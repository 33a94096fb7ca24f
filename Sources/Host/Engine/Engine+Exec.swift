import SimBase
import Workloads

/// The parameters of a `docker exec`.
public struct ExecSpec: Sendable, Hashable {
  /// The program and its arguments.
  public var command: [String]
  /// The user to run as; empty for the container's user.
  public var user = ""
  public var isPrivileged = false
  /// Whether the exec has a terminal.
  public var tty = false
  public var attachStdin = false
  public var attachStdout = true
  public var attachStderr = true
  /// The key sequence that detaches the client.
  public var detachKeys = ""
  /// Environment variables (`NAME=value`) added to the container's.
  public var env: [String] = []
  /// The working directory; empty to use the container's working directory.
  public var workingDirectory = ""

  public init(_ command: [String]) { self.command = command }
}

/// An exec instance: a command run in a running container by `docker exec`.
public struct ExecInstance: Sendable {
  public let id: ExecID
  public let container: ContainerID
  public let spec: ExecSpec
  /// The host PID; 0 before the process starts.
  public internal(set) var pid = 0
  public internal(set) var startedAt: Instant?
  /// Whether the exec has been started and has not exited.
  public internal(set) var isRunning = false
  /// The exit code; nil until the process exits.
  public internal(set) var exitCode: Int32?
  /// Whether the exec was started detached, so that no client reads its output.
  public internal(set) var isDetached = false
  let host: ContainerNumber
  /// The time at which the exec's process is scheduled to start; nil unless a start is pending.
  var beginsAt: Instant?
  /// Nil in a real container.
  var process: SimulatedProcess?
  var earlyInput = BufferedStdin()
  var terminal = SimulatedTerminal()
  /// When the finished exec's record is deleted.
  var expiresAt: Instant?

  var nextDeadline: Instant? { expiresAt ?? beginsAt ?? process?.nextDeadline }
}

extension Engine {
  /// Creates an exec instance in a running container.
  ///
  /// Source: moby/moby `daemon/exec.go`.
  public mutating func createExec(
    in key: ContainerReference, spec: ExecSpec, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) -> ExecID {
    let number = try findContainerNumber(key)
    if spec.command.isEmpty { throw .noExecCommand }
    let container = disk.containers[existing: number]
    try checkContainerIsRunning(container, name: key.description)
    if !spec.user.isEmpty { _ = try resolveUser(spec.user, of: number, at: now) }
    let exec = ExecInstance(id: randomID(), container: container.id, spec: spec, host: number)
    memory.nextExec += 1
    memory.execs[memory.nextExec] = exec
    memory.execNumbers[exec.id] = memory.nextExec
    emitExecEvent(action: "exec_create: " + Engine.formatExecCommand(spec.command), for: exec, at: now, into: &out)
    return exec.id
  }

  /// Starts an exec instance. `.execStarted`, `.execOutput` and `.execEnded` are posted later.
  public mutating func startExec(
    _ idText: String, detach: Bool = false, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let number = try findExecNumber(idText)
    let exec = memory.execs[existing: number]
    guard let container = container(exec.container) else { throw .noSuchContainer(idText) }
    try checkContainerIsRunning(container, name: container.id.description)
    if exec.exitCode != nil { throw .execHasRun(exec.id) }
    if exec.isRunning { throw .execIsRunning(exec.id) }
    if !exec.spec.user.isEmpty { _ = try resolveUser(exec.spec.user, of: exec.host, at: now) }
    let beginsAt = runsOnRealDocker(exec.host) ? now : now + randomDelay(config.costs.exec)
    memory.execs.update(number) { exec in
      exec.isRunning = true
      exec.isDetached = detach
      exec.beginsAt = beginsAt
    }
    emitExecEvent(action: "exec_start: " + Engine.formatExecCommand(exec.spec.command), for: exec, at: now, into: &out)
    deadlines.set(.exec(number), to: beginsAt)
  }

  /// Formats a command as Docker's exec events do. A command without arguments has a trailing space.
  static func formatExecCommand(_ commandLine: [String]) -> String {
    (commandLine.first ?? "") + " " + commandLine.dropFirst().joined(separator: " ")
  }

  /// Returns the exec instance with this ID.
  public func findExec(_ idText: String) throws(EngineError) -> ExecInstance {
    memory.execs[existing: try findExecNumber(idText)]
  }

  /// Accepts a terminal resize for a running exec. The size is ignored.
  public func resizeExec(_ idText: String) throws(EngineError) {
    if !(try findExec(idText).isRunning) { throw .resizeOfStopped }
  }

  /// Returns the IDs of a container's running execs, oldest first.
  public func runningExecIDs(in id: ContainerID) -> [ExecID] {
    memory.execs.values.filter { $0.container == id && $0.isRunning }.map(\.id)
  }

  mutating func handleExecDeadline(
    execNumber number: Int, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let exec = memory.execs[number] else { return }
    if exec.expiresAt != nil {
      memory.execs[number] = nil
      memory.execNumbers[exec.id] = nil
      return
    }
    let wasWaiting = exec.beginsAt != nil
    if wasWaiting {
      memory.execs[existing: number].beginsAt = nil
      memory.nextPID += 37
      memory.execs[existing: number].pid = memory.nextPID + pidOffset
      memory.execs[existing: number].startedAt = now
      do {
        try launchProcess(of: exec, execNumber: number, at: now)
        out.post(.execStarted(exec.id))
      } catch {
        var text = "OCI runtime exec failed: exec failed: unable to start container process: \(error.message)\r\n"
        if case .notOnPath(let name) = error, isNodeContainer(exec.host) {
          text += NodeAdminCommands.missingCommandHint(for: name) + "\r\n"
        }
        if error.exitCode == 127 { recordAbsentCommand(exec.spec.command[0], of: .exec(number), in: exec.host) }
        out.post(.execOutput(exec.id, .output, Array(text.utf8)))
        endExec(execNumber: number, exitCode: error.exitCode, at: now, into: &out)
        return
      }
    }
    stepProcess(.exec(number), input: .wake, at: now, into: &out)
    if wasWaiting && !exec.spec.attachStdin { stepProcess(.exec(number), input: .endOfInput, at: now, into: &out) }
    if wasWaiting { deliverBufferedStdin(ofExec: number, at: now, into: &out) }
    rescheduleExecTimer(execNumber: number)
  }

  private mutating func launchProcess(of exec: ExecInstance, execNumber number: Int, at now: Instant)
    throws(CommandLaunchError)
  {
    switch disk.containers[existing: exec.host].kind {
    case .real: requestExecOnRealDocker(exec.id, spec: exec.spec, for: .exec(number), in: exec.host)
    case .simulated:
      let setting = processStartOptions(for: exec, execNumber: number, at: now)
      let launch = try resolveCommandLine(
        exec.spec.command, in: exec.host, workingDirectory: setting.directory, isExec: true, at: now)
      memory.execs[existing: number].process = SimulatedProcess(launch, setting, at: now)
    }
  }

  /// Writes bytes to an exec's stdin.
  public mutating func sendInput(
    toExec idText: String, bytes: [UInt8], at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let number = try findExecNumber(idText)
    let exec = memory.execs[existing: number]
    if exec.beginsAt != nil {
      memory.execs[existing: number].earlyInput.bytes += bytes
      return
    }
    if exec.spec.tty && !runsOnRealDocker(exec.host) {
      let atPrompt = exec.process?.isAtPrompt ?? false
      for effect in memory.execs[existing: number].terminal.processKeyboardInput(bytes, atPrompt: atPrompt) {
        switch effect {
        case .echo(let shown): if !exec.isDetached { out.post(.execOutput(exec.id, .output, shown)) }
        case .input(let line): stepProcess(.exec(number), input: .bytes(line), at: now, into: &out)
        case .endOfInput: stepProcess(.exec(number), input: .endOfInput, at: now, into: &out)
        case .signal(let signal): stepProcess(.exec(number), input: .signal(signal), at: now, into: &out)
        }
      }
    } else {
      stepProcess(.exec(number), input: .bytes(bytes), at: now, into: &out)
    }
    rescheduleExecTimer(execNumber: number)
  }

  /// Closes an exec's stdin.
  public mutating func closeInput(
    ofExec idText: String, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let number = try findExecNumber(idText)
    if memory.execs[existing: number].beginsAt != nil {
      memory.execs[existing: number].earlyInput.hasEnded = true
      return
    }
    stepProcess(.exec(number), input: .endOfInput, at: now, into: &out)
    rescheduleExecTimer(execNumber: number)
  }

  private mutating func deliverBufferedStdin(
    ofExec number: Int, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let exec = memory.execs[number] else { return }
    memory.execs[existing: number].earlyInput = BufferedStdin()
    let id = exec.id.description
    if !exec.earlyInput.bytes.isEmpty { try? sendInput(toExec: id, bytes: exec.earlyInput.bytes, at: now, into: &out) }
    if exec.earlyInput.hasEnded { try? closeInput(ofExec: id, at: now, into: &out) }
  }

  mutating func rescheduleExecTimer(execNumber number: Int) {
    if let next = memory.execs[number]?.nextDeadline {
      deadlines.set(.exec(number), to: next)
    } else {
      deadlines.cancel(.exec(number))
    }
  }

  mutating func endExec(
    execNumber number: Int, exitCode code: Int32, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    endChildCommands(of: .exec(number))
    memory.execs.update(number) { exec in
      exec.isRunning = false
      exec.exitCode = code
      exec.process = nil
      exec.beginsAt = nil
      // Docker removes a finished exec after one round of its five-minute cleanup.
      exec.expiresAt = now + .minutes(5)
    }
    rescheduleExecTimer(execNumber: number)
    let exec = memory.execs[existing: number]
    if let container = container(exec.container) {
      let attributes = [("execID", exec.id.description), ("exitCode", String(code))]
      recordEvent(EngineEvent("exec_die", container: container, attributes: attributes, at: now), into: &out)
    }
    out.post(.execEnded(exec.id, exitCode: code))
  }

  /// Kills the execs of a container that has exited.
  mutating func endExecs(
    of containerNumber: ContainerNumber, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    for (number, exec) in memory.execs where exec.host == containerNumber && exec.isRunning {
      endExec(execNumber: number, exitCode: 137, at: now, into: &out)
    }
  }

  private func findExecNumber(_ idText: String) throws(EngineError) -> Int {
    guard let id = ExecID(idText), let number = memory.execNumbers[id] else { throw .noSuchExec(idText) }
    return number
  }

  private func checkContainerIsRunning(_ container: Container, name: String) throws(EngineError) {
    switch container.state.status {
    case .paused: throw .execInPaused(name)
    case .restarting: throw .isRestarting(container.id)
    case .running: break
    case .created, .removing, .exited, .dead: throw .notRunning(container.id)
    }
  }

  private mutating func emitExecEvent(
    action: String, for exec: ExecInstance, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let container = container(exec.container) else { return }
    recordEvent(
      EngineEvent(action, container: container, attributes: [("execID", exec.id.description)], at: now), into: &out)
  }
}
