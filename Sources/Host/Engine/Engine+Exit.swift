import SimBase
import Workloads

extension Engine {
  /// Handles the exit of a container's main process: leaves networks, applies the restart policy and emits events.
  ///
  /// Source: moby/moby `daemon/monitor.go` (`handleContainerExit`); the order of the events: a real 28.5.2 engine.
  mutating func handleExit(
    _ number: ContainerNumber, code: Int32, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    flushOutput(number, at: now, into: &out)
    guard let run = memory.running.removeValue(number) else { return }
    endExecs(of: number, at: now, into: &out)
    endChildCommands(of: .main(number))
    endChildCommands(of: .probe(number))
    leaveNetworks(number, at: now, into: &out)
    emitMountEvents("unmount", number, at: now, into: &out)
    let endedAt = run.endedAt ?? now
    let startedAt = disk.containers[existing: number].state.startedAt ?? endedAt
    let restarts = shouldRestart(number, code: code, run: run, ranFor: endedAt - startedAt)
    disk.containers.update(number) { container in
      container.state.status = restarts ? .restarting : .exited
      container.state.pid = 0
      container.state.exitCode = code
      container.state.finishedAt = endedAt
      if restarts { container.state.restartCount += 1 }
    }
    let container = disk.containers[existing: number]
    if run.isStopRequested {
      recordEvent(EngineEvent("stop", container: container, attributes: [], at: now), into: &out)
    }
    let duration = String(max(0, (now - startedAt).seconds))
    recordEvent(
      EngineEvent(
        "die", container: container, attributes: [("execDuration", duration), ("exitCode", String(code))], at: now),
      into: &out)
    out.post(.died(container.id, exitCode: code))
    if run.isStopRequested { out.post(.stopped(container.id)) }
    if restarts {
      var timer = memory.restarts[number] ?? RestartTimer()
      timer.due = now + timer.nextRestartDelay(afterRunOf: endedAt - startedAt)
      memory.restarts[number] = timer
    }
    updateContainerDeadline(number)
    performPostExitAction(number, after: run, at: now, into: &out)
  }

  /// Performs the removal or restart that was waiting for the container to exit.
  private mutating func performPostExitAction(
    _ number: ContainerNumber, after run: RunningContainer, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    let container = disk.containers[existing: number]
    if let removal = run.removal {
      deleteContainer(number, withVolumes: removal.withVolumes, at: now, into: &out)
    } else if run.restartsAfter {
      memory.restarts[number] = nil
      disk.containers[existing: number].state.isStoppedByUser = false
      do {
        try beginStart(number, at: now, into: &out)
        memory.running[existing: number].isRestart = true
      } catch { out.post(.startFailed(container.id, error)) }
    } else if container.host.value.autoRemove && container.state.status != .restarting {
      deleteContainer(number, withVolumes: true, at: now, into: &out)
    }
    if memory.isShuttingDown && memory.running.isEmpty { out.post(.shutDown) }
  }

  /// Returns whether the restart policy restarts a container that has just exited.
  ///
  /// Source: moby/moby `daemon/internal/restartmanager/restartmanager.go` (`ShouldRestart`).
  private func shouldRestart(
    _ number: ContainerNumber, code: Int32, run: RunningContainer, ranFor duration: Duration
  ) -> Bool {
    let container = disk.containers[existing: number]
    if memory.isShuttingDown || run.removal != nil || run.restartsAfter || container.state.isStoppedByUser {
      return false
    }
    return container.host.value.restartPolicy.wantsRestart(after: code, restarts: container.state.restartCount)
  }

  /// Restarts a container after its restart policy's delay.
  mutating func restartByPolicy(_ number: ContainerNumber, at now: Instant, into out: inout Outbox<EngineNotice>) {
    do { try beginStart(number, at: now, into: &out) } catch {
      memory.restarts[number] = nil
      disk.containers[existing: number].state.status = .exited
      out.post(.startFailed(disk.containers[existing: number].id, error))
    }
    updateContainerDeadline(number)
  }

  /// Deletes a container from the disk, with its anonymous volumes if `withVolumes` is set.
  mutating func deleteContainer(
    _ number: ContainerNumber, withVolumes: Bool, at now: Instant, into out: inout Outbox<EngineNotice>
  ) {
    memory.deadlines.cancel(.container(number))
    memory.restarts[number] = nil
    memory.watches[number] = nil
    memory.seenMounts[number] = nil
    memory.injectedFiles[number] = nil
    memory.buildSteps[number] = nil
    queueMachineEvent(number) { .gone($0) }
    guard let container = disk.remove(number) else { return }
    invalidateFileUse()
    if withVolumes {
      for mount in container.mounts where mount.kind == .volume && disk.volumes[mount.source]?.isAnonymous ?? false {
        // A volume mounted by name is kept. Source: moby/moby `daemon/mounts.go` (`removeMountPoints`).
        if container.host.value.explicitlyMounts(volume: mount.source) { continue }
        try? removeVolume(mount.source, at: now, into: &out)
      }
    }
    recordEvent(EngineEvent("destroy", container: container, attributes: [], at: now), into: &out)
    out.post(.removed(container.id))
  }
}

extension RestartPolicy {
  /// Returns whether the policy restarts a container that exited on its own.
  func wantsRestart(after code: Int32, restarts: Int) -> Bool {
    switch name {
    case .no: false
    case .always, .unlessStopped: true
    case .onFailure: code != 0 && (maximumRetryCount == 0 || restarts < maximumRetryCount)
    }
  }
}
