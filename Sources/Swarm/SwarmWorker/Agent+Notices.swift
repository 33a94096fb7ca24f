import Engine
import SimBase
import SwarmModel

/// Handles the engine's notifications about the containers of the agent's tasks.
///
/// Source: moby/moby `daemon/cluster/executor/container/controller.go`, `Wait`, `checkHealth`.
extension Agent {
  /// Handles the notifications that the engine produced during a call from this agent, and forwards them to the node.
  mutating func dispatchNotices(
    _ notices: inout Outbox<EngineNotice>, at now: Instant, engine: inout Engine,
    into out: inout Outbox<AgentAction>
  ) {
    for notice in notices.drain() {
      out.post(.noticed(notice))
      applyEngineNotice(notice, at: now, engine: &engine, into: &out)
    }
  }

  mutating func applyEngineNotice(
    _ notice: EngineNotice, at now: Instant, engine: inout Engine, into out: inout Outbox<AgentAction>
  ) {
    switch notice {
    case .pulled(let pull, let error):
      guard let id = byPull.removeValue(pull) else { return }
      if let error { out.post(.log(LoggedError("pulling image failed", cause: error.message))) }
      createContainer(id, at: now, engine: &engine, into: &out)
      advanceTask(id, at: now, engine: &engine, into: &out)
    case .started(let container):
      guard let id = byContainer[container], tasks[id]?.work == .starting else { return }
      handleContainerStarted(id, at: now, engine: &engine, into: &out)
      advanceTask(id, at: now, engine: &engine, into: &out)
    case .startFailed(let container, let error):
      guard let id = byContainer[container], tasks[id]?.work == .starting else { return }
      tasks.update(id) { $0.work = .idle }
      failTask(id, "starting container failed: \(error.message)", at: now, engine: engine, into: &out)
    case .healthChanged(let container, let health):
      handleHealthChanged(container, health, at: now, engine: &engine, into: &out)
    case .died(let container, let code):
      guard let id = byContainer[container] else { return }
      handleContainerExit(id, code: code, at: now, engine: &engine, into: &out)
    case .removed(let container):
      guard let id = byContainer[container] else { return }
      if tasks[id]?.work == .running { handleContainerExit(id, code: 137, at: now, engine: &engine, into: &out) }
    case .logged(let container): publishNewLogLines(container, engine: engine, into: &out)
    case .pullProgressed, .pushed, .registryReplied, .stopped, .restarted, .output, .execStarted, .execOutput,
      .execEnded, .eventsAdded, .shutDown:
      break
    }
  }

  private mutating func handleHealthChanged(
    _ container: ContainerID, _ health: Health.Status, at now: Instant, engine: inout Engine,
    into out: inout Outbox<AgentAction>
  ) {
    guard let id = byContainer[container], let runner = tasks[id] else { return }
    switch (runner.work, health) {
    case (.starting, .healthy):
      handleContainerStarted(id, at: now, engine: &engine, into: &out)
      advanceTask(id, at: now, engine: &engine, into: &out)
    case (.starting, .unhealthy), (.running, .unhealthy):
      drainAndStop(id, isUnhealthy: true, at: now, engine: &engine, into: &out)
    default: break
    }
  }

  private mutating func handleContainerExit(
    _ id: TaskID, code: Int32, at now: Instant, engine: inout Engine, into out: inout Outbox<AgentAction>
  ) {
    switch tasks[id]?.work {
    case .starting: reportExit(id, code: code, cause: "", at: now, engine: engine, into: &out)
    case .running: reportExit(id, code: code, cause: "", at: now, engine: engine, into: &out)
    case .leavingNetworks(_, let isUnhealthy):
      deadlines.cancel(id)
      handleContainerStopped(id, code: code, isUnhealthy: isUnhealthy, at: now, engine: engine, into: &out)
    case .stopping(let isUnhealthy):
      handleContainerStopped(id, code: code, isUnhealthy: isUnhealthy, at: now, engine: engine, into: &out)
    case .idle, .awaitingNetworks, .pulling, .retrying, nil: return
    }
    advanceTask(id, at: now, engine: &engine, into: &out)
  }
}
