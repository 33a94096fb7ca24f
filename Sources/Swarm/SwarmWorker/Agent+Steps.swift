import Engine
import GoTemplate
import SimBase
import SwarmModel
import Workloads

/// Starts, waits for, shuts down and removes a task's container. See `Agent+Prepare.swift` for the first step.
///
/// Source: moby/moby `daemon/cluster/executor/container/controller.go`, `adapter.go`.
extension Agent {
  /// Advances a task through its lifecycle until a step has to wait or no step is left.
  mutating func runTaskLifecycleSteps(
    _ id: TaskID, at now: Instant, engine: inout Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    while let runner = tasks[id], runner.work == .idle {
      let step = runner.nextStep
      switch step {
      case .none:
        if runner.isRemoved {
          removeContainer(of: id, at: now, engine: &engine, into: &out)
        } else if runner.status.state == .shutdown, runner.container != nil {
          removeUnusedNetworks(of: runner.task.value, at: now, engine: &engine, into: &out)
        }
        return
      case .move(let state, let message):
        transitionTask(id, to: state, message: message, at: now, engine: engine, into: &out)
      case .prepare: prepareTask(id, at: now, engine: &engine, into: &out)
      case .start: startContainer(of: id, at: now, engine: &engine, into: &out)
      case .wait: waitForContainerExit(of: id, at: now, engine: &engine, into: &out)
      case .shutdown: shutDownTask(id, at: now, engine: &engine, into: &out)
      }
    }
  }

  /// Advances a task's state after a successful step, and clears its error.
  mutating func transitionTask(
    _ id: TaskID, to state: TaskState, message: String, at now: Instant, engine: Engine,
    into out: inout Outbox<AgentRequestToNode>
  ) {
    updateTaskStatus(id, at: now, engine: engine, into: &out) { status in
      status.state = state
      status.message = message
      status.error = ""
    }
  }

  /// Marks a task as REJECTED if it has not started, or as FAILED if it has. The task's status message is kept.
  mutating func failTask(
    _ id: TaskID, error: String, at now: Instant, engine: Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    out.post(.log(DaemonLogError("fatal task error", cause: error, fields: " task.id=\(id)")))
    updateTaskStatus(id, at: now, engine: engine, into: &out) { status in
      status.state = status.state < .starting ? .rejected : .failed
      status.error = error
    }
  }

  mutating func updateTaskStatus(
    _ id: TaskID, at now: Instant, engine: Engine, into out: inout Outbox<AgentRequestToNode>,
    _ change: (inout TaskStatus) -> Void
  ) {
    guard tasks.contains(id) else { return }
    let container = tasks[existing: id].container.flatMap { engine.container($0) }
    let hostPorts = container.map { self.hostPorts(of: $0) } ?? []
    tasks.update(id) { runner in
      change(&runner.status)
      runner.status.timestamp = now
      runner.status.appliedAt = nil
      runner.status.appliedBy = nil
      guard runner.status.state >= .starting, let container else { return }
      var status = ContainerStatus()
      status.containerID = container.id.description
      status.pid = Int64(container.state.pid)
      status.exitCode = Int64(container.state.exitCode)
      runner.status.container = status
      runner.status.hostPorts = hostPorts
    }
    reportTaskStatus(id, at: now, into: &out)
  }

  // MARK: Start and wait

  private mutating func startContainer(
    of id: TaskID, at now: Instant, engine: inout Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    guard let container = tasks[id]?.container, let known = engine.container(container) else {
      if tasks[id]?.task.value.spec.container == nil {
        transitionTask(id, to: .running, message: "started", at: now, engine: engine, into: &out)
      } else {
        failTask(id, error: "dockerexec: container destroyed", at: now, engine: engine, into: &out)
      }
      return
    }
    if known.state.isRunning {
      handleContainerStarted(for: id, at: now, engine: &engine, into: &out)
      return
    }
    if let task = tasks[id]?.task.value {
      if let error = capturedError(of: task, effect: .notStarted, engine: engine) {
        return failTask(id, error: "starting container failed: \(error)", at: now, engine: engine, into: &out)
      }
      do throws(TemplateError) {
        engine.mountSecretsAndConfigs(try secretAndConfigFiles(for: task), into: container)
      } catch {
        return failTask(id, error: "starting container failed: \(error.message)", at: now, engine: engine, into: &out)
      }
    }
    tasks.update(id) { $0.work = .starting }
    var notices = Outbox<EngineClientNotification>()
    do throws(EngineError) {
      try engine.startContainer(.id(container), at: now, into: &notices)
    } catch {
      failStart(of: id, with: error, at: now, engine: engine, into: &out)
    }
    handleAndForwardEngineNotices(&notices, at: now, engine: &engine, into: &out)
  }

  /// Ends a task whose container has not started.
  mutating func failStart(
    of id: TaskID, with error: EngineError, at now: Instant, engine: Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    tasks.update(id) { $0.work = .idle }
    // A real engine gives its errors only as text.
    guard error.message.includes("invalid mount config for type") else {
      return failTask(id, error: "starting container failed: \(error.message)", at: now, engine: engine, into: &out)
    }
    // Docker checks mounts as it creates the container. The lab looks at real files only at the start.
    tasks.update(id) {
      $0.status.state = .preparing
      $0.status.message = "preparing"
      $0.status.container = nil
    }
    failTask(id, error: error.message, at: now, engine: engine, into: &out)
  }

  /// Marks a task as RUNNING once its container runs. With a health check, it stays STARTING until the first success.
  mutating func handleContainerStarted(
    for id: TaskID, at now: Instant, engine: inout Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    guard let container = tasks[id]?.container.flatMap({ engine.container($0) }) else { return }
    let staysUnhealthy = scheduleCapturedEnd(of: id, at: now, engine: engine)
    // The agent also waits for a test of an unknown type, which the engine never runs.
    let hasTest = container.config.value.healthCheck?.test.first.map { $0 != "NONE" } ?? false
    if staysUnhealthy || hasTest && container.health?.status != .healthy {
      tasks.update(id) { $0.work = .starting }
      return
    }
    // Enable service discovery before the task is reported as running.
    if let task = tasks[id]?.task.value { engine.activateServiceBinding(container.id, as: task.endpointServices) }
    tasks.update(id) { $0.work = .idle }
    transitionTask(id, to: .running, message: "started", at: now, engine: engine, into: &out)
  }

  private mutating func waitForContainerExit(
    of id: TaskID, at now: Instant, engine: inout Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    guard let runner = tasks[id] else { return }
    if runner.task.value.spec.container == nil {
      tasks.update(id) { $0.work = .running }
      return
    }
    guard let container = runner.container.flatMap({ engine.container($0) }) else {
      failTask(id, error: "No such container: \(runner.task.value.name)", at: now, engine: engine, into: &out)
      return
    }
    if container.state.isRunning {
      tasks.update(id) { $0.work = .running }
    } else {
      reportContainerExit(of: id, exitCode: container.state.exitCode, cause: "", at: now, engine: engine, into: &out)
    }
  }

  mutating func reportContainerExit(
    of id: TaskID, exitCode code: Int32, cause: String, at now: Instant, engine: Engine,
    into out: inout Outbox<AgentRequestToNode>
  ) {
    tasks.update(id) { $0.work = .idle }
    if code == 0 && cause.isEmpty {
      updateTaskStatus(id, at: now, engine: engine, into: &out) { status in
        status.state = .complete
        status.message = "finished"
        status.error = ""
      }
    } else {
      let text = cause.isEmpty ? "task: non-zero exit (\(code))" : "task: non-zero exit (\(code)): \(cause)"
      failTask(id, error: text, at: now, engine: engine, into: &out)
    }
  }

  // MARK: Shutdown and removal

  private mutating func shutDownTask(
    _ id: TaskID, at now: Instant, engine: inout Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    guard let runner = tasks[id] else { return }
    if runner.container.flatMap({ engine.container($0) }) == nil {
      finishTaskShutdown(id, at: now, engine: engine, into: &out)
    } else {
      drainAndStopContainer(of: id, isUnhealthy: false, at: now, engine: &engine, into: &out)
    }
  }

  /// Removes a task's container from load balancing and service discovery, waits for the other nodes to learn of the
  /// removal by gossip, and then stops the container.
  mutating func drainAndStopContainer(
    of id: TaskID, isUnhealthy: Bool, at now: Instant, engine: inout Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    guard let runner = tasks[id], let container = runner.container.flatMap({ engine.container($0) }) else { return }
    // A container that is still starting must be stopped too.
    let isHurried = isUnhealthy && engine.config.behavesAsInFormat1
    if runner.task.value.networks.isEmpty || !container.state.isRunning || isHurried {
      stopContainer(of: id, isUnhealthy: isUnhealthy, at: now, engine: &engine, into: &out)
      return
    }
    engine.deactivateServiceBinding(container.id)
    let until = now + Agent.gossipDelay
    tasks.update(id) { $0.work = .leavingNetworks(until: until, isUnhealthy: isUnhealthy) }
    deadlines.set(id, to: until)
  }

  mutating func stopContainer(
    of id: TaskID, isUnhealthy: Bool, at now: Instant, engine: inout Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    guard let runner = tasks[id], let container = runner.container else { return }
    tasks.update(id) { $0.work = .stopping(isUnhealthy: isUnhealthy) }
    var notices = Outbox<EngineClientNotification>()
    do throws(EngineError) {
      try engine.stopContainer(
        .id(container), timeout: runner.task.value.spec.container?.stopGracePeriod, at: now, into: &notices)
    } catch {
      // The container has already exited, so no notification will follow.
      let code = engine.container(container)?.state.exitCode ?? 0
      handleContainerStopped(for: id, exitCode: code, isUnhealthy: isUnhealthy, at: now, engine: engine, into: &out)
    }
    handleAndForwardEngineNotices(&notices, at: now, engine: &engine, into: &out)
  }

  mutating func handleContainerStopped(
    for id: TaskID, exitCode code: Int32, isUnhealthy: Bool, at now: Instant, engine: Engine,
    into out: inout Outbox<AgentRequestToNode>
  ) {
    if isUnhealthy && (tasks[id]?.desired ?? .remove) < .shutdown {
      if code == 0 && tasks[id]?.status.state == .starting {
        // An unhealthy container that exits with code 0 counts as started, and then as finished.
        transitionTask(id, to: .running, message: "started", at: now, engine: engine, into: &out)
        reportContainerExit(of: id, exitCode: 0, cause: "", at: now, engine: engine, into: &out)
      } else {
        reportContainerExit(
          of: id, exitCode: code, cause: "dockerexec: unhealthy container", at: now, engine: engine, into: &out)
      }
      return
    }
    tasks.update(id) { $0.work = .idle }
    finishTaskShutdown(id, at: now, engine: engine, into: &out)
  }

  private mutating func finishTaskShutdown(
    _ id: TaskID, at now: Instant, engine: Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    updateTaskStatus(id, at: now, engine: engine, into: &out) { status in
      status.state = .shutdown
      status.message = "shutdown"
      status.error = ""
    }
  }

  /// Removes the stopped container of an unassigned task, and any networks that are no longer used.
  private mutating func removeContainer(
    of id: TaskID, at now: Instant, engine: inout Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    guard let runner = tasks.removeValue(id) else { return }
    deadlines.cancel(id)
    networkWaits[id] = nil
    var notices = Outbox<EngineClientNotification>()
    // A rejected task has no container, but may still have created networks on this node.
    if let container = runner.container {
      byContainer[container] = nil
      // A container that a user has removed is gone already.
      try? engine.removeContainer(.id(container), force: true, withVolumes: true, at: now, into: &notices)
    }
    handleAndForwardEngineNotices(&notices, at: now, engine: &engine, into: &out)
    removeUnusedNetworks(of: runner.task.value, at: now, engine: &engine, into: &out)
  }

  private mutating func removeUnusedNetworks(
    of task: SwarmTask, at now: Instant, engine: inout Engine, into out: inout Outbox<AgentRequestToNode>
  ) {
    var notices = Outbox<EngineClientNotification>()
    for attachment in task.networks {
      engine.removeSwarmNetworkIfUnused(EngineNetworkID(attachment.network.value.id), at: now, into: &notices)
    }
    handleAndForwardEngineNotices(&notices, at: now, engine: &engine, into: &out)
  }
}
