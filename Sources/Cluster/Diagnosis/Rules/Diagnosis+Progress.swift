import Causes
import ServiceReading
import SimBase
import SwarmModel

/// Rules for waiting tasks, updates, restart policies, and the reason why a task was replaced.
extension Diagnosis {
  /// Files a finding under what keeps a service's tasks from running.
  private mutating func add(_ finding: Finding, underCauseOf service: ObservedService) {
    add(finding) { $0.keepsTasksFromRunning(of: service.name) }
  }

  private func hasCause(_ service: ObservedService) -> Bool {
    findings.contains { $0.keepsTasksFromRunning(of: service.name) }
  }

  // MARK: Waiting tasks

  private func isBetweenRuns(_ service: ObservedService) -> Bool {
    let idle = service.slots.filter { $0[0].isWanted && !$0[0].isRunning }
    return service.lifetime == .periodic && !idle.isEmpty
      && idle.allSatisfy { $0.count > 1 && $0[0].desiredState == .ready && hasFinished($0[1], of: service) }
  }

  mutating func examineWaitingTasks(of service: ObservedService) {
    let subject = Cause.Subject.service(service.name)
    let delay = service.spec.task.restartDelay
    if isBetweenRuns(service) {
      let message =
        "\(service.name) runs periodically: it has ended with code 0, and starts again after its restart delay of \(delay)."
      return add(Finding(.restartDelay, of: subject, .note, message))
    }
    if delay > .minutes(1), service.tasks.contains(where: { $0.desiredState == .ready && !$0.state.isTerminal }) {
      // A periodic service's delay is its interval.
      let remedy =
        service.lifetime == .periodic
        ? Remedy.forceUpdate(service.name).advising("Run it now.")
        : service.remedy(.restartDelay(.seconds(5)), "Shorten the delay.")
      let message = "A task of \(service.name) waits for the restart delay of \(delay)."
      return add(Finding(.restartDelay, of: subject, .inProgress, message, remedies: [remedy]), underCauseOf: service)
    }
    let waiting = service.tasks.filter { $0.isWanted && $0.state < .running && !isUnplaced($0) }
    guard !hasCause(service), let oldest = waiting.min(by: { $0.changedAt < $1.changedAt }) else { return }
    let alike = waiting.filter { $0.state == oldest.state }
    let nodes = alike.compactMap(\.node).distinct
    let time = max(.zero, evidence.now - oldest.changedAt)
    var limit = Duration.minutes(1)
    var reason = "to be scheduled"
    var quotes = [service.quoteTasks()]
    var remedies: [Remedy] = []
    switch oldest.state {
    case .assigned, .accepted: reason = "for \(nodes.listed) to take it up"
    case .preparing:
      limit = .minutes(5)
      reason = "in Preparing on \(nodes.listed), for the pull of its image, a volume or a network"
      quotes.append(.docker("pull", oldest.image.withoutDigest, on: oldest.node))
    case .ready:
      limit = limit + delay + (service.container.stopGracePeriod ?? .zero)
      reason = "for the restart delay, or for the task that it replaces to stop"
    case .starting:
      let check = service.healthCheck
      let health = examineHealthCheck(of: service)
      // A check that is known to be wrong will not pass within its start period either.
      // Nor does a start period excuse an update that has stopped every old task.
      let isDownForUpdate = service.hasUnfinishedUpdate && service.runningTasks.isEmpty
      if health.reason == nil, !isDownForUpdate {
        limit = limit + max(check?.startPeriod ?? .zero, check?.interval ?? .zero)
      }
      let mayBeChecked = check != nil || oldest.container?.healthOutput != nil
      reason =
        "in Starting on \(nodes.listed), for its "
        + (mayBeChecked ? "health check to pass" : "container to start, or a health check of its image to pass")
      if oldest.container?.healthOutput != nil { reason += ", which has failed so far" }
      if let period = check?.startPeriod, period > .zero {
        reason += "; failures count only after its start period of \(period)"
      }
      if let known = health.reason { reason += ". " + known.dropLast() }
      quotes = health.quotes
      remedies = health.remedies
    default: break
    }
    let finding = Finding(
      .taskStarting, of: .service(service.name, on: nodes), time > limit ? service.shortageSeverity : .inProgress,
      "\(counted(alike.count, "task")) of \(service.name) \(alike.count == 1 ? "has" : "have") waited \(time.inWords) \(reason).",
      quotes: time > .seconds(10) ? quotes : [], remedies: remedies)
    add(finding) { [self] root in silences(root, anyOf: nodes) && root.severity >= .risk && oldest.state < .preparing }
  }

  // MARK: Updates

  mutating func examineUpdate(of service: ObservedService) {
    guard let update = service.update, update.state != .completed, !hasIdleRollback(service) else { return }
    let isRollback = update.state != .updating && update.state != .paused
    let title = "The \(isRollback ? "rollback" : "update") of \(service.name)"
    let progress = "\(service.runningTasks.count(where: \.isCurrent)) of \(service.desiredCount) tasks are new"
    let subject = Cause.Subject.service(service.name)
    let quote = Finding.Quote.docker(
      "service", "inspect", "--format", "{{.UpdateStatus.Message}}", service.name, prints: [update.message])
    let failed = service.tasks.filter { $0.failure != nil && $0.createdAt >= update.startedAt }
    switch update.state {
    case .rollbackCompleted: examineRollback(update, of: service, failed: failed.filter { !$0.isCurrent })
    case .paused, .rollbackPaused:
      // Swarm takes the end of any new task for a failure, also of one that has done its work.
      let ended = service.tasks.filter { $0.isCurrent && $0.failure != nil }
      if !ended.isEmpty, ended.allSatisfy({ hasFinished($0, of: service) }),
        service.slots.allSatisfy({ $0[0].isCurrent })
      {
        return
      }
      var finding = Finding(
        .updateFailed, of: subject, .degraded, "\(title) is paused, and goes on only with another update; \(progress).",
        quotes: [quote], remedies: rollbacks(of: service))
      if !hasCause(service) {
        let resumption = Remedy.run([.docker(["service", "update", "--detach", service.name])], cost: .keepsSettings)
        finding.cause.remedies.append(
          resumption.advising("Let it go on.").costing("The remaining old tasks are replaced."))
        if let cause = groups(of: failed, in: service).first.map(describe) {
          finding.cause.evidence += " " + cause.cause.evidence
          finding.quotes += cause.quotes
        }
      }
      add(finding, underCauseOf: service)
    default:
      let config = (isRollback ? service.spec.rollback : service.spec.update) ?? UpdateConfig()
      var finding = Finding(.updateInProgress, of: subject, .inProgress, "\(title) is under way; \(progress).")
      if hasCause(service) {
        finding = Finding(
          .updateStuck, of: subject, .degraded, "\(title) is stuck; \(progress).", remedies: rollbacks(of: service))
      } else if service.tasks.contains(where: { $0.isWanted && $0.state < .running }) {
        finding.cause.remedies = rollbacks(of: service)
      } else if config.delay > .zero, service.runningTasks.contains(where: { !$0.isCurrent }) {
        finding.cause.evidence =
          "\(title) waits \(config.delay) after every \(config.parallelism) of its tasks; \(progress)."
        let remedy = service.remedy(.updateDelay(.zero), "Let it go on without a delay.")
        finding.cause.remedies = [remedy.costing("A bad version reaches all tasks before anyone notices.")]
      } else if let monitor = config.monitor, monitor > .seconds(5) {
        finding.cause.evidence = "\(title) watches the new tasks for \(monitor); \(progress)."
        finding.cause.remedies = [service.remedy(.updateMonitor(.seconds(5)), "Watch them for a shorter time.")]
      }
      add(finding) {
        $0.keepsTasksFromRunning(of: service.name)
          || $0.cause.kind == .taskStarting && $0.cause.subject.service == service.name
      }
    }
  }

  /// Swarm never marks a global service's rollback as completed if that had no task to replace.
  ///
  /// Source: moby/swarmkit `manager/orchestrator/global/global.go` (`reconcileServices`).
  private func hasIdleRollback(_ service: ObservedService) -> Bool {
    guard service.spec.mode.isGlobal, service.update?.state == .rollbackStarted else { return false }
    let monitor = service.spec.rollback?.monitor ?? .seconds(30)
    let wanted = service.tasks.filter(\.isWanted)
    return !wanted.isEmpty
      && wanted.allSatisfy { $0.isRunning && $0.isCurrent && evidence.now - $0.changedAt > monitor }
  }

  /// Reports a rollback that Swarm made by itself: the service is full, but does not run what was deployed.
  private mutating func examineRollback(
    _ update: ObservedService.Update, of service: ObservedService, failed: [ObservedTask]
  ) {
    let end = update.completedAt ?? update.startedAt
    guard end >= evidence.historyStart, let group = groups(of: failed, in: service).first else { return }
    let cause = describe(group)
    var finding = Finding(
      .updateRolledBack, of: .service(service.name), evidence.now - end < .hours(24) ? .risk : .note,
      "The last update of \(service.name) was rolled back \(ago(end)), so it runs the version before. \(cause.cause.evidence)",
      quotes: cause.quotes, remedies: [.advice("Correct that in the new version, and deploy it again.")])
    finding.isOver = true
    add(finding)
  }

  // MARK: Restart policies

  mutating func examineReplicaCount(of service: ObservedService) {
    let subject = Cause.Subject.service(service.name)
    if service.desiredCount == 0 {
      if findings.contains(where: { $0.cause.kind == .scaledToZero && $0.cause.subject == subject }) { return }
      return add(Finding(.scaledToZero, of: subject, .note, "\(service.name) is scaled to 0 replicas."))
    }
    guard service.successfulCount < service.desiredCount, !isBetweenRuns(service) else { return }
    if service.isJob, !hasCause(service), service.tasks.contains(where: \.isRunning) {
      return add(Finding(.taskStarting, of: subject, .inProgress, "The job \(service.name) is still running."))
    }
    let abandoned = service.slots.filter { slot in
      !slot.contains { $0.isWanted && (!$0.state.isTerminal || service.isJob && $0.state == .complete) }
    }
    guard service.limitsRestarts, let policy = service.spec.task.restart, let last = abandoned.first?.first else {
      guard !findings.contains(where: { $0.services.contains(service.name) && $0.severity > .note }) else { return }
      // The orchestrator acts within moments, and no rule knows a reason why it has not.
      let severity = evidence.now - service.updatedAt < .seconds(10) ? .inProgress : service.shortageSeverity
      return add(
        Finding(
          .tasksFail, of: subject, severity, "\(service.name) lacks tasks, and none says why.",
          quotes: [service.quoteTasks()]))
    }
    if abandoned.allSatisfy({ hasFinished($0[0], of: service) }) {
      let message =
        "\(service.name) has finished: its program ended with code 0, and its restart policy starts no other."
      return add(Finding(.programEnds, of: subject, .note, message))
    }
    let attempts = policy.maxAttempts ?? 0
    let rule =
      attempts > 0 && policy.condition != .none && (policy.condition == .any || last.state != .complete)
      ? "its \(counted(Int(clamping: attempts), "restart attempt")) \(attempts == 1 ? "is" : "are") used up"
      : "its restart condition is \(policy.condition.apiName)"
    var remedies = [
      Remedy.forceUpdate(service.name).advising(service.isJob ? "Run the job again." : "Start new tasks.")
    ]
    if service.isJob { remedies[0].drawback = "Work that was done is done again." }
    let finding = Finding(
      .notRestarted, of: subject, service.shortageSeverity, "Swarm makes no new task for \(last.name): \(rule).",
      quotes: [.docker("service", "inspect", "--format", "{{json .Spec.TaskTemplate.RestartPolicy}}", service.name)],
      remedies: remedies)
    add(finding, underCauseOf: service)
  }

  // MARK: Why a task was replaced

  /// Notes the last time within a day that a task of a service was replaced without an update.
  mutating func examineLastReplacement(in service: ObservedService) {
    guard !service.isJob, !findings.contains(where: { $0.cause.subject.service == service.name }), !hasCause(service)
    else { return }
    let ended = service.tasks.filter { !$0.isWanted && $0.isCurrent && $0.desiredState != .remove }
    guard
      let task = ended.first(where: { successor(of: $0, in: service).map { !isDuringUpdate($0, of: service) } ?? false }
      ),
      let next = successor(of: task, in: service), next.createdAt >= evidence.historyStart,
      evidence.now - next.createdAt < .hours(24)
    else { return }
    let reason = task.failure == nil ? shutdownReason(of: task, in: service) : task.failure?.summary ?? ""
    let message =
      "\(task.name) was replaced \(ago(next.createdAt)): \(reason). Ask about the old task, \(task.id.prefix(12)), for more."
    add(Finding(.taskReplaced, of: .service(service.name), .note, message))
  }

  /// Finds a node that is in service, although Swarm has lately shut its tasks down again and again.
  ///
  /// Source: moby/moby#38203.
  mutating func examineFlapping() {
    var shutdowns = SortedMap<String, [(service: String, time: Timestamp)]>()
    for service in evidence.services {
      for task in service.tasks
      where task.desiredState == .shutdown && task.failure == nil && task.isCurrent && task.hasRun {
        guard let node = task.node, let next = successor(of: task, in: service), next.isCurrent,
          !isDuringUpdate(next, of: service),
          next.createdAt >= evidence.historyStart, evidence.now - next.createdAt < .hours(6)
        else { continue }
        shutdowns[node, default: []].append((service.name, next.createdAt))
      }
    }
    for (name, own) in shutdowns where evidence.node(named: name)?.takesTasks == true {
      let times = own.map(\.time).sorted()
      let count = 1 + zip(times, times.dropFirst()).count { $1 - $0 > .seconds(30) }
      guard count >= 3, let last = times.last, evidence.node(named: name)?.mayHaveBeenDown(at: last) == true else {
        continue
      }
      var finding = Finding(
        .taskReplaced, of: .nodes([name]), .degraded,
        "Swarm has shut down the tasks on \(name) \(count) times, last \(ago(last)). Unless it was drained each time, it keeps missing its heartbeats.",
        quotes: [.docker("node", "ps", "--filter", "desired-state=shutdown", name)],
        remedies: [
          .advice(
            "Check its network and load. `docker swarm update --dispatcher-heartbeat 20s` bears longer gaps, and notices a dead node later."
          )
        ])
      finding.isOver = true
      add(finding.affecting(services: own.map(\.service)))
    }
  }

  /// Says why a task has ended or, for a live one, why the one before it has.
  func replacementFinding(for asked: ObservedTask, of service: ObservedService) -> Finding? {
    let previous = service.tasks.first { $0.name == asked.name && $0.createdAt < asked.createdAt }
    guard let task = asked.isWanted && asked.failure == nil ? previous : asked, !task.isRunning,
      !(service.isJob && task.state == .complete), !presentFailures(of: service).contains(where: { $0.id == task.id })
    else { return nil }
    let time = successor(of: task, in: service)?.createdAt ?? task.changedAt
    let title = "\(task.id == asked.id ? "It" : "The task before it") ended \(ago(time))"
    guard let group = groups(of: [task], in: service).first else {
      var finding = Finding(
        .taskReplaced, of: .service(service.name), .note, "\(title): \(shutdownReason(of: task, in: service)).")
      if let machine = evidence.machine(named: task.node),
        let line = machine.journal.last(where: { $0.time <= max(time, task.changedAt) && time - $0.time < .minutes(2) })
      {
        finding.quotes = [quoteJournal(of: machine, line: line.text)]
      }
      return finding
    }
    let cause = describe(group)
    return Finding(
      .taskReplaced, of: .service(service.name), .note, "\(title). \(cause.cause.evidence)", quotes: cause.quotes)
  }

  private func successor(of task: ObservedTask, in service: ObservedService) -> ObservedTask? {
    service.tasks.last { $0.name == task.name && $0.createdAt > task.createdAt }
  }

  private func isDuringUpdate(_ task: ObservedTask, of service: ObservedService) -> Bool {
    guard let update = service.update else { return false }
    return (update.startedAt...max(update.startedAt, update.completedAt ?? evidence.now)).contains(task.createdAt)
  }

  /// Says why Swarm shut down a task that had not failed. It keeps no reason, so the times must tell.
  private func shutdownReason(of task: ObservedTask, in service: ObservedService) -> String {
    let name = task.node ?? "its node"
    let next = successor(of: task, in: service)
    if task.desiredState == .remove { return "the service was scaled down" }
    if let next, next.isCurrent != task.isCurrent || isDuringUpdate(next, of: service) {
      return "an update of the service replaced it"
    }
    guard let node = evidence.node(named: task.node) else { return "its node has been removed from the swarm" }
    // A node that hears of the shutdown stops the task within its grace period.
    let grace = (service.container.stopGracePeriod ?? .seconds(10)) + .seconds(2)
    let wasLate = !task.state.isTerminal || next.map { task.changedAt - $0.createdAt > grace } == true
    if node.model.spec.availability == .drain, node.isReady { return "\(name) was drained" }
    let wasSilent = wasLate && node.mayHaveBeenDown(at: next?.createdAt ?? task.changedAt)
    if wasSilent || !node.isReady {
      return "\(name) missed its heartbeats, so the leader took it for down and moved its tasks"
    }
    if !task.isCurrent { return "an update of the service replaced it" }
    return "Swarm shut it down on \(name), and keeps no reason"
  }
}

extension TaskFailure {
  /// The failure in a few words.
  fileprivate var summary: String {
    switch kind {
    case .unhealthy: "its health check stopped it"
    case .killed: "it got SIGKILL (exit code 137)"
    case .nonZeroExit where exitCode == 255: "its program ended with the status 255, as after a restart of its node"
    case .nonZeroExit, .programEnded: "its program ended with the status \(exitCode ?? 0)"
    case .containerLost: "its container was gone, as after a restart of the engine"
    default: kind.isFailedPull ? "its node could not pull the image" : "it could not start on its node"
    }
  }
}
