import SimBase
import SimSockets
import Workloads

extension Engine {
  /// Sends a container its stop signal and kills it if the timeout expires. `.died` and `.stopped` are posted later.
  ///
  /// - Parameters:
  ///   - timeout: how long to wait before SIGKILL; negative for no limit, nil for the container's setting or 10 s.
  ///   - signal: the signal to send instead of the container's stop signal.
  /// - Throws: `.alreadyStopped` if there is nothing to stop.
  ///
  /// Source: moby/moby `daemon/stop.go`.
  public mutating func stopContainer(
    _ key: ContainerReference, timeout: Duration? = nil, signal: String? = nil, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    if disk.containers[existing: number].state.status == .restarting && !memory.running.contains(number) {
      cancelRestart(of: number, at: now)
      disk.containers[existing: number].state.isStoppedByUser = true
      let container = disk.containers[existing: number]
      recordEvent(EngineEvent("stop", container: container, attributes: [], at: now), into: &out)
      out.post(.stopped(container.id))
      return
    }
    if !memory.running.contains(number) { throw .alreadyStopped }
    try beginContainerStop(number, timeout: timeout, signal: signal, at: now, into: &out)
  }

  mutating func beginContainerStop(
    _ containerNumber: ContainerNumber, timeout: Duration?, signal: String?, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let container = disk.containers[existing: containerNumber].config.value
    let name = signal.flatMap { $0.isEmpty ? nil : $0 } ?? container.stopSignal ?? "SIGTERM"
    guard let requested = Signal(name) else {
      throw .invalidSignal(name, .stop(disk.containers[existing: containerNumber].name))
    }
    let timeout = timeout ?? container.stopTimeoutSeconds.map { .seconds(Int64($0)) } ?? config.stopTimeout
    disk.containers[existing: containerNumber].state.isStoppedByUser = !memory.isShuttingDown
    memory.running[existing: containerNumber].isStopRequested = true
    emitKillEvent(requested, for: containerNumber, at: now, into: &out)
    deliverSignal(requested, to: containerNumber, at: now, into: &out)
    if timeout >= .zero && !isContainerExiting(containerNumber) {
      memory.running[existing: containerNumber].killAt = now + timeout
    }
    rescheduleContainerTimer(containerNumber)
  }

  /// Sends a signal to a container's main process. If the signal is SIGKILL, the engine later posts a `.died`
  /// notification.
  ///
  /// Source: moby/moby `daemon/kill.go`.
  public mutating func killContainer(
    _ key: ContainerReference, signal: String? = nil, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let name = signal.flatMap { $0.isEmpty ? nil : $0 } ?? "SIGKILL"
    guard let signal = Signal(name) else { throw .invalidSignal(name, .kill(key.description)) }
    let number = try findContainerNumber(key)
    guard memory.running.contains(number) else {
      throw .cannotKill(name: key.description, disk.containers[existing: number].id)
    }
    // A signal other than the stop signal or SIGKILL leaves the restart policy in effect.
    let own = disk.containers[existing: number].config.value.stopSignal.flatMap { Signal($0) }
    if own == nil || own == signal || signal == .kill { disk.containers[existing: number].state.isStoppedByUser = true }
    emitKillEvent(signal, for: number, at: now, into: &out)
    deliverSignal(signal, to: number, at: now, into: &out)
    rescheduleContainerTimer(number)
  }

  /// Freezes a container's processes.
  public mutating func pauseContainer(
    _ key: ContainerReference, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    let container = disk.containers[existing: number]
    switch container.state.status {
    case .paused: throw .alreadyPaused(container.id)
    case .restarting: throw .isRestarting(container.id)
    case .running: break
    case .created, .removing, .exited, .dead: throw .notRunning(container.id)
    }
    disk.containers[existing: number].state.status = .paused
    endRealProcess(of: .probe(number))
    memory.running.update(number) { run in
      run.pausedAt = now
      run.probe = nil
      run.nextProbe = nil
    }
    queueMachineEventIfNode(for: number) { .halted($0) }
    recordEvent(EngineEvent("pause", container: container, attributes: [], at: now), into: &out)
    rescheduleContainerTimer(number)
  }

  /// Resumes a paused container. Its next health probe runs after a full interval.
  public mutating func unpauseContainer(
    _ key: ContainerReference, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    if disk.containers[existing: number].state.status != .paused {
      throw .notPaused(disk.containers[existing: number].id)
    }
    unfreezeProcesses(of: number, at: now)
    deliverQueuedNetworkEvents(of: number, at: now, into: &out)
    recordEvent(
      EngineEvent("unpause", container: disk.containers[existing: number], attributes: [], at: now), into: &out)
    rescheduleContainerTimer(number)
  }

  private mutating func unfreezeProcesses(of containerNumber: ContainerNumber, at now: Instant) {
    queueMachineEventIfNode(for: containerNumber) { .resumed($0) }
    disk.containers[existing: containerNumber].state.status = .running
    memory.running.update(containerNumber) { run in
      if let pausedAt = run.pausedAt { run.simulated?.process?.postponeDeadlines(by: now - pausedAt) }
      run.pausedAt = nil
    }
    scheduleHealthProbe(for: containerNumber, after: now)
  }

  /// Removes a stopped container or, with `force`, kills and removes a running one. `.removed` is posted once it is
  /// gone.
  ///
  /// Source: moby/moby `daemon/delete.go`.
  public mutating func removeContainer(
    _ key: ContainerReference, force: Bool = false, withVolumes: Bool = false, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    let state = disk.containers[existing: number].state
    if state.status == .restarting && !force {
      throw .cannotRemove(name: key.description, status: .restarting)
    }
    replaySkippedHealthChecks(upTo: now)
    cancelRestart(of: number, at: now)
    guard memory.running.contains(number) else {
      deleteContainer(number, withVolumes: withVolumes, at: now, into: &out)
      return
    }
    if !force {
      // A starting container is reported as running.
      throw .cannotRemove(name: key.description, status: state.isRunning ? state.status : .running)
    }
    memory.running[existing: number].removal = RunningContainer.RemoveOnExitOptions(withVolumes: withVolumes)
    disk.containers[existing: number].state.isStoppedByUser = true
    emitKillEvent(.kill, for: number, at: now, into: &out)
    deliverSignal(.kill, to: number, at: now, into: &out)
    rescheduleContainerTimer(number)
  }

  /// Cancels a container's pending restart. A container that was `restarting` becomes `exited`.
  mutating func cancelRestart(of containerNumber: ContainerNumber, at now: Instant) {
    memory.restarts[containerNumber] = nil
    if disk.containers[existing: containerNumber].state.status == .restarting
      && !memory.running.contains(containerNumber)
    {
      disk.containers[existing: containerNumber].state.status = .exited
    }
    rescheduleContainerTimer(containerNumber)
  }

  private func isContainerExiting(_ containerNumber: ContainerNumber) -> Bool {
    if case .ending? = memory.running[containerNumber]?.phase { true } else { false }
  }

  mutating func emitKillEvent(
    _ signal: Signal, for containerNumber: ContainerNumber, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    let attributes = [("signal", String(signal.number))]
    recordEvent(
      EngineEvent("kill", container: disk.containers[existing: containerNumber], attributes: attributes, at: now),
      into: &out)
  }

  /// Delivers a signal to a container's main process, or queues the signal if the container is still starting. A paused
  /// container is unpaused.
  mutating func deliverSignal(
    _ signal: Signal, to containerNumber: ContainerNumber, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    guard let phase = memory.running[containerNumber]?.phase else { return }
    switch phase {
    case .ending: return
    case .starting: memory.running[existing: containerNumber].pendingSignals.append(signal)
    case .running:
      if memory.running[existing: containerNumber].hungAt != nil, signal != .kill { return }
      if memory.running[existing: containerNumber].pausedAt != nil { unfreezeProcesses(of: containerNumber, at: now) }
      if signal.number == 1 { queueMachineEventIfNode(for: containerNumber) { .reload($0) } }
      if signal.number == 1 || signal.number == 12 { reloadReverseProxy(of: containerNumber, at: now, into: &out) }
      for server in memory.running[existing: containerNumber].simulated?.servers.values ?? [] {
        _ = stepNetworkProgram(server, event: .signal(Int(signal.number)), at: now, into: &out)
      }
      stepProcess(.main(containerNumber), input: .signal(signal), at: now, into: &out)
    }
  }
}
