import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmManager
import SwarmModel
import SwarmNode
import SwarmStore
import Timeline
import World

/// Diagnoses services whose tasks fail, wait or are being replaced.
extension Diagnosis {
  mutating func diagnoseService(_ service: Service, task: SwarmTask?, in swarm: SwarmDashboardRowBuilder) {
    let tally = ServiceTaskSummary(of: service, in: swarm.store)
    let verb = service.spec.value.mode.isJob ? "completed" : "running"
    kind = "service"
    name = service.name
    state = "Service \(name) has \(tally.successful.count) of \(tally.desired) tasks \(verb)."
    if let task {
      let node = task.nodeID.map(swarm.nodeName)
      kind = "task"
      name = task.shortName(nodeHostname: node)
      let error = task.status.error.isEmpty ? "" : ": \(task.status.error)"
      state =
        "Task \(name) is \(task.status.state.apiName)\(node.map { " on \($0)" } ?? ""), and its desired state is "
        + "\(task.desiredState.apiName)\(error). \(state)"
    }
    if tally.desired == 0 { addCause("It is scaled to 0 replicas.") }
    let hosts = Set(tally.wanted.compactMap { $0.nodeID.flatMap(swarm.host) }).filter(world.machineExists).sorted()
    let isShort = !tally.isFull || service.hasUnfinishedUpdate
    diagnoseMachines(hosts.filter { isShort || !world[$0].isUp })
    diagnoseUpdate(of: service, tasks: tally)
    if !tally.isFull { diagnosePlacement(of: service, tasks: tally, in: swarm) }
    diagnoseFailedTasks(of: service, tasks: tally, in: swarm)
    if !tally.isFull { diagnoseWaitingTasks(of: service, tasks: tally) }
  }

  mutating func suggestUpdate(of service: Service, flags: String...) {
    suggestDockerCommand(["service", "update", "--detach"] + flags + [service.name])
  }

  private mutating func suggestRollback(of service: Service) {
    if service.previousSpec != nil { suggestDockerCommand(["service", "rollback", "--detach", service.name]) }
  }

  private mutating func diagnoseUpdate(of service: Service, tasks tally: ServiceTaskSummary) {
    guard service.hasUnfinishedUpdate, let status = service.updateStatus else { return }
    let spec = service.spec.value
    let isRollback = status.state == .rollbackStarted || status.state == .rollbackPaused
    let word = isRollback ? "rollback" : "update"
    let config = (isRollback ? spec.rollback : spec.update) ?? UpdateConfig()
    let done = tally.successful.count { $0.spec == spec.task }
    let progress = "\(done) of \(tally.desired) tasks are new"
    if status.state == .paused || status.state == .rollbackPaused {
      addCause("Its \(word) is paused, and goes on only with another update; \(progress): \(status.message).")
    } else if let next = tally.wanted.first(where: { $0.spec == spec.task && $0.status.state < .running }) {
      addCause("Its \(word) waits for a new task to run, which is \(next.status.state.apiName); \(progress).")
    } else if config.delay > .zero, done < tally.desired {
      addCause("Its \(word) waits \(config.delay) after every \(config.parallelism) of its tasks; \(progress).")
      suggestUpdate(of: service, flags: "--update-delay", "0s")
    } else {
      addCause("Its \(word) watches the new tasks for \(config.monitor ?? .seconds(5)); \(progress).")
      suggestUpdate(of: service, flags: "--update-monitor", "5s")
    }
    diagnoseActiveFaults { if case .registry = $0 { true } else { false } }
    suggestRollback(of: service)
  }

  /// Diagnoses a service's tasks that failed or exited. Tasks with an outdated spec are ignored. If the service has its
  /// desired number of tasks, failures older than a minute are ignored too.
  private mutating func diagnoseFailedTasks(
    of service: Service, tasks tally: ServiceTaskSummary, in swarm: SwarmDashboardRowBuilder
  ) {
    let spec = service.spec.value
    let ended = tally.all.filter { task in
      let state = task.status.state
      return task.spec == spec.task
        && (state == .failed || state == .rejected || state == .complete && !spec.mode.isJob)
        && (!tally.isFull || world.now - task.timestamp < .minutes(1))
    }
    var groups = SortedMap<String, [SwarmTask]>()
    for task in ended { groups[failureMessage(of: task, in: swarm), default: []].append(task) }
    for (error, tasks) in groups.prefix(5) {
      let nodes = Set(tasks.compactMap { $0.nodeID.map(swarm.nodeName) }).sorted()
      let what = error.isEmpty ? "the program ended with exit code 0, and a service's must keep running" : error
      addCause("\(tasks.count) of its last tasks ended on \(nodes.englishList): \(what).")
      suggestRemedies(forError: error, of: service, in: swarm)
    }
    if ended.isEmpty || tally.wanted.count(where: { !$0.status.state.isTerminal }) >= tally.desired { return }
    if let policy = spec.task.restart, policy.condition != .any || policy.maxAttempts ?? 0 > 0 {
      let limit = policy.maxAttempts.flatMap { $0 > 0 ? ", at most \($0) attempts" : nil } ?? ""
      addCause("Its restart policy (\(policy.condition.apiName)\(limit)) makes no new task.")
      suggestUpdate(of: service, flags: "--force")
    }
  }

  /// Returns the reason why a task failed. The container's health status is checked too, because a container that was
  /// stopped for failing its health check may exit with code 0.
  private func failureMessage(of task: SwarmTask, in swarm: SwarmDashboardRowBuilder) -> String {
    guard task.status.error.isEmpty, let host = task.nodeID.flatMap(swarm.host), world.machineExists(host),
      let container = world[host].engine.containers.first(where: { $0.task?.value.taskID == task.id.description })
    else { return task.status.error }
    return container.health?.status.text == "unhealthy" ? "it was stopped as an unhealthy container" : ""
  }

  private mutating func suggestRemedies(forError error: String, of service: Service, in swarm: SwarmDashboardRowBuilder)
  {
    let errorCauses = TaskErrorCause.parseAll(in: error)
    // Repairs of the cluster come before a rollback, and changes that weaken the service after it.
    for cause in errorCauses {
      switch cause {
      case .missingImage: diagnoseActiveFaults { if case .registry = $0 { true } else { false } }
      case .diskFull: diagnoseActiveFaults { if case .fullDisk = $0 { true } else { false } }
      case .missingBindSource: suggestBindMountRemedies(forError: error, of: service, in: swarm)
      default: break
      }
    }
    suggestRollback(of: service)
    for cause in errorCauses {
      switch cause {
      case .unhealthy: suggestUpdate(of: service, flags: "--no-healthcheck")
      case .loggingDriver: suggestUpdate(of: service, flags: "--log-driver", "json-file")
      case .killed: diagnoseMemoryLimit(of: service)
      default: break
      }
    }
  }

  private mutating func suggestBindMountRemedies(
    forError error: String, of service: Service, in swarm: SwarmDashboardRowBuilder
  ) {
    let task = service.spec.value.task
    let paths = (task.container?.mounts ?? []).filter { $0.kind == .bind && error.includes($0.source) }
    let nodes = swarm.store.nodes.values.map(\.value)
      .filter { !$0.isDownOrDrained && PlacementConstraint.parseIgnoringErrors(task.placement).areAllSatisfied(by: $0) }
      .map {
        swarm.nodeName(of: $0.id)
      }
      .sorted()
    if nodes.count <= 10 { suggestRemedy(nodes.map { .command(on: $0, ["mkdir", "-p"] + paths.map(\.source)) }) }
    for mount in paths { suggestUpdate(of: service, flags: "--mount-rm", mount.target) }
  }

  private mutating func diagnoseMemoryLimit(of service: Service) {
    guard let limit = service.spec.value.task.resources?.limits?.memoryBytes, limit > 0 else { return }
    addCause("Its memory is limited to \(limit >> 20) MiB; a program that needs more is killed with exit code 137.")
    suggestUpdate(of: service, flags: "--limit-memory", "0")
  }

  private mutating func diagnoseWaitingTasks(of service: Service, tasks tally: ServiceTaskSummary) {
    let waits: [(TaskState, String)] = [
      (.new, "for an address: one of its networks has none left"), (.preparing, "for the image, volumes and networks"),
      (.ready, "for the restart delay, or for the task that it replaces to stop"),
      (.starting, "for the container to start and to pass its health check"),
    ]
    for (state, reason) in waits {
      let count = tally.wanted.count { $0.status.state == state }
      if count > 0 { addCause("\(count) \(count == 1 ? "task waits" : "tasks wait") \(reason).") }
    }
    if tally.wanted.contains(where: { $0.status.state == .ready }), service.spec.value.task.restartDelay > .minutes(1) {
      addCause("Its restart delay is \(service.spec.value.task.restartDelay).")
      suggestUpdate(of: service, flags: "--restart-delay", "5s")
    }
    if tally.wanted.contains(where: { $0.status.state == .starting }) {
      suggestUpdate(of: service, flags: "--no-healthcheck")
    }
    let hasNoRoom = tally.wanted.contains { $0.isStuck || $0.status.state == .new }
    if !hasNoRoom || service.spec.value.mode.isGlobal { return }
    // Tasks may hold the addresses that their nodes need, so that none of them runs.
    for count in [tally.successful.count, tally.wanted.count { $0.status.state > .pending } / 2] where count > 0 {
      suggestDockerCommand(["service", "scale", "--detach", "\(service.name)=\(count)"])
    }
  }
}
