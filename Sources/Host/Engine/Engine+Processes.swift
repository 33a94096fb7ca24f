import EngineTypes
import Shell
import SimBase
import SimServers
import SimSockets
import Workloads

/// Identifies a process: a container's main process, an exec or a health probe.
enum ContainerProcessKey: Hashable, Sendable {
  case main(ContainerNumber)
  case exec(Int)
  case probe(ContainerNumber)

  var isExec: Bool { if case .exec = self { true } else { false } }
}

/// Runs simulated processes step by step and performs the actions that they request.
extension Engine {
  /// Runs a simulated process and performs the actions that it requests, until the process blocks.
  mutating func stepProcess(
    _ owner: ContainerProcessKey, input: ProcessInput, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    if let id = memory.real.process(of: owner) { return stepRealProcess(id, input: input, at: now, into: &out) }
    var inputs = [input]
    while !inputs.isEmpty {
      var actions = Outbox<ProcessAction>()
      deliverInputToProcess(owner, input: inputs.removeFirst(), at: now, into: &actions)
      for action in actions.actions {
        if case .checkProxy = action, let (number, _) = containerAndUsesFilesFlag(of: owner),
          let error = parseReverseProxyConfig(of: number)?.error
        {
          writeProcessOutput(
            Array(Nginx.testOutput(forError: error).utf8), to: .error, of: owner, at: now, into: &out)
          // A failed `nginx -s reload` in a script next to a running nginx must not stop the container.
          if case .main = owner, action == .checkProxy(reloads: true) { continue }
          _ = performProcessAction(.exit(1), of: owner, at: now, into: &out)
          return
        }
        inputs += performProcessAction(action, of: owner, at: now, into: &out)
      }
    }
    if case .main(let number) = owner { replaceStuckMainProcessWithServer(of: number, at: now) }
    enforceMemoryLimit(afterRunning: owner, at: now, into: &out)
  }

  /// Simulates the OOM killer: kills a container's largest process if all of its processes together exceed its memory
  /// limit. A process that exceeds the limit by itself detects that on its own, so it is not handled here.
  private mutating func enforceMemoryLimit(
    afterRunning owner: ContainerProcessKey, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    // Skip the check for processes that use at most 1 MiB, which is most of them.
    guard simulatedProcess(owner)?.lastMeasuredMemory ?? 0 > 1 << 20,
      let (number, _) = containerAndUsesFilesFlag(of: owner)
    else {
      return
    }
    var owners = [ContainerProcessKey.main(number), .probe(number)]
    for (exec, one) in memory.execs where one.host == number && one.isRunning { owners.append(.exec(exec)) }
    let parts = owners.map { (held: simulatedProcess($0)?.currentMemory ?? 0, owner: $0) }
    let own = Int(clamping: disk.containers[existing: number].host.value.memory)
    let limit = own > 0 ? min(own, ShellProcess.maxMemory) : ShellProcess.maxMemory
    guard parts.reduce(0, { $0 + $1.held }) > limit, let largest = parts.max(by: { $0.held < $1.held }) else { return }
    stepProcess(largest.owner, input: .outOfMemory, at: now, into: &out)
    rescheduleTimer(ofProcess: largest.owner)
  }

  /// Recomputes the next timer deadline of the container or exec that a process belongs to.
  mutating func rescheduleTimer(ofProcess owner: ContainerProcessKey) {
    switch owner {
    case .main(let number): rescheduleContainerTimer(number)
    case .probe(let number): rescheduleHealthCheck(of: number)
    case .exec(let exec): rescheduleExecTimer(execNumber: exec)
    }
  }

  private func simulatedProcess(_ owner: ContainerProcessKey) -> SimulatedProcess? {
    switch owner {
    case .main(let number): memory.running[number]?.simulated?.process
    case .probe(let number): memory.running[number]?.probe?.process
    case .exec(let exec): memory.execs[exec]?.process
    }
  }

  private mutating func deliverInputToProcess(
    _ owner: ContainerProcessKey, input: ProcessInput, at now: Instant, into actions: inout Outbox<ProcessAction>
  ) {
    guard let (number, usesFiles) = containerAndUsesFilesFlag(of: owner), let container = disk.containers[number] else {
      return
    }
    var files = usesFiles ? checkOutFiles(of: number, at: now) : Engine.noFiles
    if usesFiles { files.kernel = procAndSysFiles(of: number, readBy: owner, at: now) }
    if usesFiles { sharedCPU.refill(upTo: now) }
    var cpu = config.behavesAsInFormat1 ? nil : sharedCPU
    switch owner {
    case .main:
      memory.running[existing: number].simulated?.process?.step(
        input, at: now, hostname: container.hostname, files: &files, rng: &processRNG, cpu: &cpu, into: &actions)
    case .probe:
      // A read-only check may be skipped later, so it must not draw from the shared stream.
      var rng = processRNG
      memory.running[existing: number].probe?.process?.step(
        input, at: now, hostname: container.hostname, files: &files, rng: &rng, cpu: &cpu, into: &actions)
      if !runsReadOnlyHealthCheck(at: now) {
        processRNG = rng
        publishChange(of: number)
      }
    case .exec(let exec):
      recordChange(of: number)
      memory.execs[existing: exec].process?.step(
        input, at: now, hostname: container.hostname, files: &files, rng: &processRNG, cpu: &cpu, into: &actions)
    }
    if let cpu { sharedCPU = cpu }
    if usesFiles { checkInFiles(files, of: number, at: now) }
  }

  private static let noFiles = FileTree()

  /// Returns the container that a process runs in, and whether the process accesses the container's file system.
  /// Returns nil if the process does not exist.
  private func containerAndUsesFilesFlag(of owner: ContainerProcessKey) -> (ContainerNumber, Bool)? {
    switch owner {
    case .main(let number):
      guard let run = memory.running[number], case .running = run.phase, let process = run.simulated?.process else {
        return nil
      }
      return (number, process.usesFiles)
    case .probe(let number): return memory.running[number]?.probe?.process.map { (number, $0.usesFiles) }
    case .exec(let exec): return memory.execs[exec].flatMap { exec in exec.process.map { (exec.host, $0.usesFiles) } }
    }
  }

  private func container(of owner: ContainerProcessKey) -> ContainerNumber? { containerAndUsesFilesFlag(of: owner)?.0 }

  /// Marks a container as OOM-killed and emits the `oom` event.
  mutating func recordOutOfMemory(
    _ containerNumber: ContainerNumber, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    disk.containers[existing: containerNumber].state.isOOMKilled = true
    recordEvent(
      EngineEvent("oom", container: disk.containers[existing: containerNumber], attributes: [], at: now), into: &out)
  }

  /// Performs an action that a simulated process requested, such as writing output or exiting. Returns any inputs that
  /// the process must receive straight away as a result.
  private mutating func performProcessAction(
    _ action: ProcessAction, of owner: ContainerProcessKey, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) -> [ProcessInput] {
    switch action {
    case .write(let stream, let bytes): writeProcessOutput(bytes, to: stream, of: owner, at: now, into: &out)
    case .checkProxy(let reloads):
      if reloads, let (number, _) = containerAndUsesFilesFlag(of: owner) {
        reloadReverseProxy(of: number, at: now, into: &out)
      }
    case .notModelled(let message, let isInLoop):
      if let number = container(of: owner) {
        recordMissingTool(message, of: owner, in: number, isInLoopCondition: isInLoop)
      }
    case .missedFile(let path, let isTested):
      if let number = container(of: owner) { recordMissedFile(path, isTested: isTested, of: owner, in: number) }
    case .gap(let gap): if let number = container(of: owner) { report(gap, of: owner, in: number) }
    case .skip(let external, let command):
      return container(of: owner).map { skipBuildCommand(command, in: $0, at: now).inputs(from: external) } ?? []
    case .ranOutOfMemory:
      if let (number, _) = containerAndUsesFilesFlag(of: owner) { recordOutOfMemory(number, at: now, into: &out) }
    case .exit(let code):
      switch owner {
      case .main(let number):
        if tryReplaceExitedProcessWithServer(of: number, exitCode: code, at: now) { break }
        recordMainProcessExit(of: number, exitCode: code, at: now)
      case .probe(let number): endHealthProbe(of: number, exitCode: code, outputPrefix: nil, at: now, into: &out)
      case .exec(let exec): endExec(execNumber: exec, exitCode: code, at: now, into: &out)
      }
    case .run(let external, let command):
      return runExternalCommand(command, processID: external, for: owner, at: now, into: &out)
    case .feed(let external, let bytes):
      return deliverEventToNetworkCommand(external, of: owner, event: .input(bytes), at: now, into: &out)
    case .endFeed(let external):
      return deliverEventToNetworkCommand(external, of: owner, event: .inputEnded, at: now, into: &out)
    case .signal(let external, let signal):
      if tryCancelNodeAdminCommand(external, of: owner) { return [.ended(external, signal.exitCode)] }
      return deliverEventToNetworkCommand(external, of: owner, event: .signal(Int(signal.number)), at: now, into: &out)
    }
    return []
  }

  private mutating func runExternalCommand(
    _ command: ExternalCommand, processID external: ExternalProcessID, for owner: ContainerProcessKey, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) -> [ProcessInput] {
    guard let (number, _) = containerAndUsesFilesFlag(of: owner) else { return [] }
    let name = command.arguments.first?.split(separator: "/").last.map(String.init) ?? ""
    let persona = persona(of: number).value
    if tryStartNodeAdminCommand(command, processID: external, for: owner, in: number) { return [] }
    if !persona.canRunAsExternalCommand(command.arguments) {
      if isUnmodelledTool(command.arguments.first ?? "", in: number, isExec: owner.isExec) {
        return answerUnmodelledCommand(command, named: name, processID: external, for: owner, in: number)
      }
      recordAbsentCommand(command.arguments.first ?? "", of: owner, in: number)
      return [.notFound(external)]
    }
    if let done = runBuiltinCommand(command, for: owner, in: number, at: now) {
      if done.isGap {
        recordMissingTool(done.error, of: owner, in: number, isInLoopCondition: command.isInLoopCondition)
      }
      return done.inputs(from: external)
    }
    if let inputs = startNetworkCommand(command, processID: external, for: owner, in: number, at: now, into: &out) {
      return inputs
    }
    if case .main = owner, !command.isLast, persona.isPreparation(command.arguments) {
      return skipPreparation(command, named: name, processID: external, in: number, at: now)
    }
    if owner != .probe(number), persona.isInterpreter(name), command.arguments.count == 1 {
      return skipInterpreter(command, named: name, processID: external, for: owner, in: number)
    }
    return answerUnmodelledCommand(command, named: name, processID: external, for: owner, in: number)
  }

  private mutating func deliverEventToNetworkCommand(
    _ external: ExternalProcessID, of owner: ContainerProcessKey, event: NetworkProgramEvent, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) -> [ProcessInput] {
    networkProgramID(ofCommand: external, startedBy: owner).map {
      stepNetworkProgram($0, event: event, at: now, into: &out)
    } ?? []
  }

  mutating func writeProcessOutput(
    _ bytes: [UInt8], to stream: OutputStream, of owner: ContainerProcessKey, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    switch owner {
    case .main(let number):
      let tty = disk.containers[existing: number].config.value.tty && !runsOnRealDocker(number)
      writeContainerOutput(
        tty ? SimulatedTerminal.convertingLineFeedsToCRLF(bytes) : bytes, to: tty ? .output : stream, of: number,
        at: now,
        into: &out)
    case .probe(let number):
      // Store only as much output as will be reported.
      let room = HealthProbe.outputLimit + 1 - (memory.running[existing: number].probe?.output.count ?? 0)
      memory.running[existing: number].probe?.output.append(contentsOf: bytes.prefix(max(0, room)))
    case .exec(let number):
      let exec = memory.execs[existing: number]
      let isWanted = stream == .output || exec.spec.tty ? exec.spec.attachStdout : exec.spec.attachStderr
      if !isWanted || exec.isDetached { return }
      let shown =
        exec.spec.tty && !runsOnRealDocker(exec.host) ? SimulatedTerminal.convertingLineFeedsToCRLF(bytes) : bytes
      out.post(.execOutput(exec.id, exec.spec.tty ? .output : stream, shown))
    }
  }

  // MARK: Process environment

  mutating func processStartOptions(
    for container: Container, containerNumber: ContainerNumber, tty: Bool, user: String = "",
    extraEnvironment extra: [String] = [],
    at now: Instant
  ) -> ProcessStartOptions {
    var setting = ProcessStartOptions(in: personaForNewProcess(in: containerNumber))
    let config = container.config.value
    // The user was validated at start, but `/etc/passwd` may have changed since; fall back to root.
    setting.user = (try? resolveUser(user, of: containerNumber, at: now)) ?? UserIdentity()
    setting.user.capabilities = capabilities(of: setting.user, in: container, persona: setting.persona.value)
    if let limit = dockerVersion.release.containerFileLimit {
      setting.limits["nofile"] = ProcessResourceLimit(soft: limit.soft, hard: limit.hard)
    }
    for limit in container.host.value.limits ?? [] {
      setting.limits[limit.name] = ProcessResourceLimit(soft: limit.soft, hard: limit.hard)
    }
    setting.environment = environment(of: container, tty: tty, extraVariables: extra, homeDirectory: setting.user.home)
    setting.directory = config.workingDirectory.isEmpty ? "/" : config.workingDirectory
    setting.isTerminal = tty && config.openStdin
    setting.hasTerminal = tty
    // Under `--init` the process is not PID 1, so default signal actions apply to it.
    setting.isInit = !usesInitProcess(container)
    if container.host.value.memory > 0 { setting.memory = container.host.value.memory }
    setting.processes = container.host.value.pidsLimit
    setting.stopSignal = config.stopSignal.flatMap { Signal($0) } ?? .terminate
    setting.isMachine = isNodeContainer(containerNumber)
    setting.clockSkew = machineFaults(in: container.id).clockSkew
    setting.signalsSuccessor = !self.config.behavesAsInFormat1
    return setting
  }

  mutating func processStartOptions(for exec: ExecInstance, execNumber number: Int, at now: Instant)
    -> ProcessStartOptions
  {
    let container = disk.containers[existing: exec.host]
    var setting = processStartOptions(
      for: container, containerNumber: exec.host, tty: exec.spec.tty, user: exec.spec.user,
      extraEnvironment: exec.spec.env, at: now)
    if !exec.spec.workingDirectory.isEmpty { setting.directory = exec.spec.workingDirectory }
    if exec.spec.isPrivileged, setting.user.userID == 0 { setting.user.capabilities = .all }
    setting.processID = 7 + number % 30_000
    setting.isInit = false
    setting.isMain = false
    setting.isTerminal = exec.spec.tty && exec.spec.attachStdin
    return setting
  }

  /// Returns the environment variables of a process in a container, as `NAME=value`.
  ///
  /// Source: moby/moby `daemon/container/container_unix.go` (`CreateDaemonEnvironment`).
  func environment(
    of container: Container, tty: Bool, extraVariables extra: [String], homeDirectory home: String
  ) -> [String] {
    var variables = [
      "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOSTNAME=\(container.hostname)",
    ]
    if tty { variables.append("TERM=xterm") }
    return variables + ["HOME=\(home)"] + linkEnvironmentVariables(of: container) + container.config.value.env + extra
  }
}
