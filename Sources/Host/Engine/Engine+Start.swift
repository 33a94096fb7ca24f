import EngineTypes
import Shell
import SimBase
import Workloads

extension Engine {
  /// Starts a container. `.started` is posted when its process runs, followed by `.restarted` if `asRestart` is set.
  ///
  /// On failure the container keeps its status, and its state records the error: exit code 127 or 126 for a command
  /// that cannot run, and 128 for networks that cannot be set up.
  ///
  /// Source: moby/moby `daemon/start.go`.
  public mutating func startContainer(
    _ key: ContainerKey, asRestart isRestart: Bool = false, at now: Instant, into out: inout Outbox<EngineNotice>
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    switch disk.containers[existing: number].state.status {
    case .paused: throw .startOfPaused
    case .running, .restarting: throw .alreadyStarted
    case .removing, .dead: throw .markedForRemoval
    case .created, .exited: break
    }
    if memory.running.contains(number) { throw .alreadyStarted }
    memory.restarts[number] = nil
    disk.containers[existing: number].state.isStoppedByUser = false
    try beginStart(number, at: now, into: &out)
    if isRestart { memory.running[existing: number].isRestart = true }
  }

  /// Stops a container if it runs, and starts it again. `.restarted` follows.
  ///
  /// Source: moby/moby `daemon/restart.go`.
  public mutating func restartContainer(
    _ key: ContainerKey, timeout: Duration? = nil, signal: String? = nil, at now: Instant,
    into out: inout Outbox<EngineNotice>
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    if memory.running.contains(number) {
      do { try beginStop(number, timeout: timeout, signal: signal, at: now, into: &out) } catch {
        guard case .invalidSignal(let text, .stop(let name)) = error else { throw error }
        throw .invalidSignal(text, .restart(name))
      }
      memory.running[existing: number].restartsAfter = true
      return
    }
    cancelRestart(number, at: now)
    disk.containers[existing: number].state.isStoppedByUser = false
    try beginStart(number, at: now, into: &out)
    memory.running[existing: number].isRestart = true
  }

  /// Sets up a container's networks and mounts and resolves its command. The process starts after containerd's delay.
  mutating func beginStart(
    _ number: ContainerNumber, at now: Instant, into out: inout Outbox<EngineNotice>
  ) throws(EngineError) {
    disk.containers[existing: number].state.error = ""
    memory.seenMounts[number] = nil
    if config.hostsMachines { syncNodeMounts(of: disk.containers[existing: number].id, at: now) }
    do { try checkSharedNamespace(number) } catch {
      throw recordStartFailure(number, error, code: 128, at: now, into: &out)
    }
    do { try joinNetworks(number, at: now, into: &out) } catch {
      throw recordStartFailure(number, .networking(error), code: 128, at: now, into: &out)
    }
    let launch: ResolvedCommand
    do throws(EngineError) {
      try checkLinks(of: number)
      if !isReal(number) {
        try mountVolumes(of: number)
        if let reason = disk.containers[existing: number].host.value.logStartError { throw .logDriver(reason) }
      }
      try checkRuntimeSettings(of: number, at: now)
      launch =
        try isReal(number) ? Engine.standIn : checkingDaemonPrivileges(resolveCommand(of: number, at: now), in: number)
    } catch {
      leaveNetworks(number, at: now, into: &out)
      var code: Int32 = 128
      if case .launch(let refusal) = error { code = refusal.exitCode }
      throw recordStartFailure(number, error, code: code, at: now, into: &out)
    }
    emitMountEvents("mount", number, at: now, into: &out)
    let needs = startDependencies(of: number)
    if let needs { memory.startDependencies.append(needs) }
    let ready = needs == nil ? now + randomDelay(config.costs.start) + gossipDelay(of: number) : .distantFuture
    memory.running[number] = RunningContainer(startingUntil: ready, launch: launch)
    if isReal(number) { requestRealStart(of: number) }
    updateContainerDeadline(number)
  }

  /// Returns the extra start delay of the first container on an overlay network while gossip is blocked. The start has
  /// to wait for the network's gossip sync to time out.
  ///
  /// Source: moby/moby `daemon/libnetwork/networkdb/networkdb.go` (`JoinNetwork`); measured, a real 28.5.2 swarm.
  func gossipDelay(of number: ContainerNumber) -> Duration {
    guard isGossipBlocked, !config.behavesAsInFormat1 else { return .zero }
    let isFirst = disk.containers[existing: number].endpoints.contains { endpoint in
      guard let record = disk.networks[endpoint.network] else { return false }
      return record.hasSwarmAddresses && !record.isIngress && networkMembers(of: record.id).count == 1
    }
    return isFirst ? .seconds(10) : .zero
  }

  mutating func recordStartFailure(
    _ number: ContainerNumber, _ error: EngineError, code: Int32, at now: Instant,
    into out: inout Outbox<EngineNotice>
  ) -> EngineError {
    disk.containers[existing: number].state.error = error.message
    disk.containers[existing: number].state.exitCode = code
    if disk.containers[existing: number].host.value.autoRemove {
      deleteContainer(number, withVolumes: true, at: now, into: &out)
    }
    return error
  }

  /// Aborts the start of a container and posts `.startFailed`.
  mutating func failStart(
    _ number: ContainerNumber, _ error: EngineError, code: Int32, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    disk.containers[existing: number].state.error = error.message
    out.post(.startFailed(disk.containers[existing: number].id, error))
    // A client that signalled the container in the meantime is waiting for it to exit.
    if !memory.running[existing: number].pendingSignals.isEmpty {
      return handleExit(number, code: code, at: now, into: &out)
    }
    memory.running[number] = nil
    cancelRestart(number, at: now)
    leaveNetworks(number, at: now, into: &out)
    _ = recordStartFailure(number, error, code: code, at: now, into: &out)
  }

  /// Returns whether a container is starting but its process is not running yet.
  public func isStarting(_ key: ContainerKey) -> Bool {
    guard let number = try? findContainerNumber(key), case .starting? = memory.running[number]?.phase else {
      return false
    }
    return true
  }

  /// Starts the main process of a container whose setup has finished.
  mutating func startMainProcess(_ number: ContainerNumber, at now: Instant, into out: inout Outbox<EngineNotice>) {
    memory.nextPID += 37
    let pid = memory.sparePID.take() ?? memory.nextPID + pidOffset
    let container = disk.containers[existing: number]
    let setting = processStartOptions(for: container, of: number, tty: container.config.value.tty, at: now)
    disk.containers.update(number) { container in
      container.state.status = .running
      container.state.pid = pid
      container.state.exitCode = 0
      container.state.isOOMKilled = false
      container.state.startedAt = now
      if container.config.value.healthCheck?.command != nil {
        if container.health == nil { container.health = Health() }
        container.health?.status = .starting
        container.health?.failingStreak = 0
      }
    }
    memory.running.update(number) { run in
      run.phase = .running
      run.process = SimulatedProcess(run.launch, setting, at: now)
    }
    if !isReal(number) { configureServices(of: number, at: now) }
    scheduleProbe(number, after: now)
    recordEvent(EngineEvent("start", container: container, attributes: [], at: now), into: &out)
    out.post(.started(container.id))
    queueMachineEvent(number) { .on($0) }
    if memory.running[existing: number].isRestart {
      memory.running[existing: number].isRestart = false
      recordEvent(EngineEvent("restart", container: container, attributes: [], at: now), into: &out)
      out.post(.restarted(container.id))
    }
    let asked = memory.running[existing: number].pendingSignals
    memory.running[existing: number].pendingSignals = []
    stepProcess(.main(number), .wake, at: now, into: &out)
    startWorkers(of: number, at: now, into: &out)
    if !container.config.value.openStdin && !container.config.value.tty {
      stepProcess(.main(number), .endOfInput, at: now, into: &out)
    }
    deliverBufferedStdin(number, at: now, into: &out)
    for signal in asked { deliverSignal(signal, to: number, at: now, into: &out) }
    updateContainerDeadline(number)
  }

  /// Performs whatever is due for a container: a restart, start, exit, kill, process wake-up or health probe.
  mutating func handleContainerDeadline(
    _ number: ContainerNumber, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    if let timer = memory.restarts[number], let due = timer.due, due <= now {
      memory.restarts[existing: number].due = nil
      restartByPolicy(number, at: now, into: &out)
      return
    }
    guard let phase = memory.running[number]?.phase else { return }
    switch phase {
    case .starting(let instant):
      if instant > now { return }
      guard let failure = memory.running[existing: number].startFailure else {
        return startMainProcess(number, at: now, into: &out)
      }
      failStart(number, .system(failure), code: 128, at: now, into: &out)
    case .ending(let code, let instant): if instant <= now { handleExit(number, code: code, at: now, into: &out) }
    case .running:
      if let killAt = memory.running[existing: number].killAt, killAt <= now {
        memory.running[existing: number].killAt = nil
        emitKillEvent(.kill, number, at: now, into: &out)
        deliverSignal(.kill, to: number, at: now, into: &out)
      }
      if memory.running[existing: number].pausedAt == nil {
        if memory.running[existing: number].hungAt == nil { stepProcess(.main(number), .wake, at: now, into: &out) }
        startWorkers(of: number, at: now, into: &out)
        advanceHealthCheck(number, at: now, into: &out)
      }
      updateContainerDeadline(number)
    }
  }

  /// Records that a container's main process has exited. The engine handles the exit after a short delay.
  mutating func recordMainProcessExit(_ number: ContainerNumber, code: Int32, at now: Instant) {
    queueMachineEvent(number) { .off($0, inGoodOrder: code != Signal.kill.exitCode) }
    let reportedAt = isReal(number) ? now : now + randomDelay(config.costs.exit)
    endRealProcess(of: .main(number))
    endPrograms(of: number)
    memory.running.update(number) { run in
      run.phase = .ending(code: code, reportedAt: reportedAt)
      run.endedAt = now
      run.killAt = nil
    }
  }

  /// Sets a container's deadline to the earliest of its pending timers.
  mutating func updateContainerDeadline(_ number: ContainerNumber) {
    if let next = earliest(memory.running[number]?.nextDeadline, memory.restarts[number]?.due) {
      memory.deadlines.set(.container(number), to: next)
    } else {
      memory.deadlines.cancel(.container(number))
    }
  }

  /// Returns the persona that simulates a container, including any packages installed in it.
  mutating func persona(of number: ContainerNumber) -> Shared<Persona> {
    let id = disk.containers[existing: number].image
    if memory.buildSteps.contains(number) { return Shared(persona(ofImage: id).value.forBuilding) }
    let persona = persona(ofImage: id)
    let files = writableLayerFiles(of: number) ?? memory.freshFiles[id]
    let packages = files.map(PackageManager.installedPackages) ?? []
    return packages.isEmpty ? persona : Shared(persona.value.installing(packages))
  }

  mutating func persona(ofImage id: ImageID) -> Shared<Persona> {
    if let known = memory.personas[id] { return known }
    let shared = Shared(computePersona(ofImage: id))
    memory.personas[id] = shared
    return shared
  }

  /// Computes an image's persona without caching it.
  func computePersona(ofImage id: ImageID) -> Persona {
    let image = disk.images[id]
    var persona = config.library.value.persona(named: image?.persona ?? "", tag: image?.personaTag)
    if let image, image.isLocallyCreated { _ = adaptPersona(&persona, of: image, named: []) }
    return persona
  }

  /// Returns how containers of a locally built image with these names will be simulated; nil if it has no command.
  public func simulatedBehaviour(of image: Image, named names: [ImageReference]) -> LocalImage.Behaviour? {
    var persona = config.library.value.persona(named: image.persona, tag: image.personaTag)
    return adaptPersona(&persona, of: image, named: names)
  }

  private func adaptPersona(_ persona: inout Persona, of image: Image, named names: [ImageReference]) -> LocalImage
    .Behaviour?
  {
    for step in image.history { persona.installPackages(by: step.createdBy) }
    let names = names + self.tagsAndDigests(of: image.id).tags.compactMap { try? ImageReference($0) }
    return persona.adaptToImage(
      LocalImage(config: image.config, names: names, files: initialFiles(of: image)), with: config.library.value)
  }
}
