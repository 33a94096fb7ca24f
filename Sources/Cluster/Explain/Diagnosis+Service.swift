import Causes
import Engine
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
    if tally.desired == 0 { add(.scaledToZero, of: service, "It is scaled to 0 replicas.") }
    let hosts = Set(tally.wanted.compactMap { $0.nodeID.flatMap(swarm.host) }).filter(world.machineExists).sorted()
    let isShort = !tally.isFull || service.hasUnfinishedUpdate
    diagnoseMachines(hosts.filter { isShort || !world[$0].isUp })
    diagnoseUpdate(of: service, tasks: tally)
    if !tally.isFull { diagnosePlacement(of: service, tasks: tally, in: swarm) }
    diagnoseFailedTasks(of: service, tasks: tally, in: swarm)
    if !tally.isFull { diagnoseWaitingTasks(of: service, tasks: tally) }
  }

  /// Adds a cause that concerns a service, and whose remedies are changes to it.
  mutating func add(
    _ kind: Cause.Kind, of service: Service, _ evidence: String, changes: ServiceChange..., remedies: [Remedy] = []
  ) {
    add(kind, of: .service(service.name), evidence, remedies: changes.map { .update(service.name, $0) } + remedies)
  }

  private func rollbacks(of service: Service) -> [Remedy] {
    service.previousSpec == nil ? [] : [.run([.docker(["service", "rollback", "--detach", service.name])])]
  }

  /// Returns the remedies that scale a service down to the tasks that have room.
  func scaleDowns(of service: Service, tasks tally: ServiceTaskSummary) -> [Remedy] {
    if service.spec.value.mode.isGlobal { return [] }
    // Tasks may hold the addresses that their nodes need, so that none of them runs.
    let counts = [tally.successful.count, tally.wanted.count { $0.status.state > .pending } / 2]
    return counts.filter { $0 > 0 }.map { .update(service.name, .replicas($0), cost: .lastResort) }
  }

  private mutating func diagnoseUpdate(of service: Service, tasks tally: ServiceTaskSummary) {
    guard service.hasUnfinishedUpdate, let status = service.updateStatus else { return }
    let spec = service.spec.value
    let isRollback = status.state == .rollbackStarted || status.state == .rollbackPaused
    let word = isRollback ? "rollback" : "update"
    let config = (isRollback ? spec.rollback : spec.update) ?? UpdateConfig()
    let done = tally.successful.count { $0.spec == spec.task }
    let progress = "\(done) of \(tally.desired) tasks are new"
    let rollbacks = rollbacks(of: service)
    if status.state == .paused || status.state == .rollbackPaused {
      let evidence = "Its \(word) is paused, and goes on only with another update; \(progress): \(status.message)."
      add(.updateFailed, of: service, evidence, remedies: rollbacks)
    } else if let next = tally.wanted.first(where: { $0.spec == spec.task && $0.status.state < .running }) {
      let evidence = "Its \(word) waits for a new task to run, which is \(next.status.state.apiName); \(progress)."
      add(next.isStuck ? .updateStuck : .updateInProgress, of: service, evidence, remedies: rollbacks)
    } else if config.delay > .zero, done < tally.desired {
      let evidence = "Its \(word) waits \(config.delay) after every \(config.parallelism) of its tasks; \(progress)."
      add(.updateInProgress, of: service, evidence, changes: .updateDelay(.zero), remedies: rollbacks)
    } else {
      let evidence = "Its \(word) watches the new tasks for \(config.monitor ?? .seconds(5)); \(progress)."
      add(.updateInProgress, of: service, evidence, changes: .updateMonitor(.seconds(5)), remedies: rollbacks)
    }
    diagnoseActiveFaults { if case .registry = $0 { true } else { false } }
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
    for task in ended { groups[failure(of: task, in: swarm).text, default: []].append(task) }
    for (text, tasks) in groups.prefix(5) {
      let nodes = Set(tasks.compactMap { $0.nodeID.map(swarm.nodeName) }).sorted()
      let kinds = failure(of: tasks[0], in: swarm).kinds
      var remedies = kinds.contains(.missingBindSource) ? bindMountRemedies(for: tasks[0], of: service, in: swarm) : []
      // Changes that weaken the service come after a rollback.
      remedies += rollbacks(of: service)
      if kinds.contains(.unhealthy) { remedies.append(.update(service.name, .removeHealthCheck)) }
      if kinds.contains(.loggingDriver) { remedies.append(.update(service.name, .logDriver("json-file"))) }
      let evidence = "\(tasks.count) of its last tasks ended on \(nodes.englishList): \(text)."
      add(kinds.first ?? .tasksFail, of: .service(service.name, on: nodes), evidence, remedies: remedies)
      if kinds.contains(.missingImage) { diagnoseActiveFaults { if case .registry = $0 { true } else { false } } }
      if kinds.contains(.diskFull) { diagnoseActiveFaults { if case .fullDisk = $0 { true } else { false } } }
      if kinds.contains(.killed) { diagnoseMemoryLimit(of: service) }
    }
    if ended.isEmpty || tally.wanted.count(where: { !$0.status.state.isTerminal }) >= tally.desired { return }
    if let policy = spec.task.restart, policy.condition != .any || policy.maxAttempts ?? 0 > 0 {
      let limit = policy.maxAttempts.flatMap { $0 > 0 ? ", at most \($0) attempts" : nil } ?? ""
      let evidence = "Its restart policy (\(policy.condition.apiName)\(limit)) makes no new task."
      add(.notRestarted, of: service, evidence, remedies: [.forceUpdate(service.name)])
    }
  }

  /// Returns why a task ended. The container's health status is checked too, because a container that was stopped for
  /// failing its health check may exit with code 0.
  private func failure(of task: SwarmTask, in swarm: SwarmDashboardRowBuilder) -> (kinds: [Cause.Kind], text: String) {
    if !task.status.error.isEmpty { return (Cause.Kind.all(inTaskError: task.status.error), task.status.error) }
    guard let host = task.nodeID.flatMap(swarm.host), world.machineExists(host),
      let container = world[host].engine.containers.first(where: { $0.task?.value.taskID == task.id.description }),
      container.health?.status == .unhealthy
    else { return ([.programEnds], "the program ended with exit code 0, and a service's must keep running") }
    return ([.unhealthy], "it was stopped as an unhealthy container")
  }

  private func bindMountRemedies(for task: SwarmTask, of service: Service, in swarm: SwarmDashboardRowBuilder)
    -> [Remedy]
  {
    let mounts = (task.spec.container?.mounts ?? []).filter {
      $0.kind == .bind && task.status.error.includes($0.source)
    }
    let constraints = PlacementConstraint.parseIgnoringErrors(task.spec.placement)
    let nodes = swarm.store.nodes.values.map(\.value).filter {
      !$0.isDownOrDrained && constraints.areAllSatisfied(by: $0)
    }
    let names = nodes.map { swarm.nodeName(of: $0.id) }.sorted()
    let creation = Remedy.run(names.map { .on($0, ["mkdir", "-p"] + mounts.map(\.source)) }, cost: .keepsSettings)
    return ((1...10).contains(nodes.count) ? [creation] : [])
      + mounts.map { .update(service.name, .removeMount(at: $0.target)) }
  }

  private mutating func diagnoseMemoryLimit(of service: Service) {
    guard let limit = service.spec.value.task.resources?.limits?.memoryBytes, limit > 0 else { return }
    let evidence =
      "Its memory is limited to \(limit >> 20) MiB; a program that needs more is killed with exit code 137."
    add(.killed, of: service, evidence, changes: .removeMemoryLimit)
  }

  private mutating func diagnoseWaitingTasks(of service: Service, tasks tally: ServiceTaskSummary) {
    func diagnose(_ state: TaskState, as kind: Cause.Kind, _ reason: String, remedies: [Remedy] = []) {
      let count = tally.wanted.count { $0.status.state == state }
      if count == 0 { return }
      add(kind, of: service, "\(count) \(count == 1 ? "task waits" : "tasks wait") \(reason).", remedies: remedies)
    }
    diagnose(
      .new, as: .noAddress, "for an address: one of its networks has none left",
      remedies: scaleDowns(of: service, tasks: tally))
    diagnose(.preparing, as: .taskStarting, "for the image, volumes and networks")
    diagnose(.ready, as: .taskStarting, "for the restart delay, or for the task that it replaces to stop")
    diagnose(
      .starting, as: .taskStarting, "for the container to start and to pass its health check",
      remedies: [.update(service.name, .removeHealthCheck)])
    let delay = service.spec.value.task.restartDelay
    if tally.wanted.contains(where: { $0.status.state == .ready }), delay > .minutes(1) {
      add(.restartDelay, of: service, "Its restart delay is \(delay).", changes: .restartDelay(.seconds(5)))
    }
  }
}
