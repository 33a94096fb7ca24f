import Causes
import ServiceReading
import SimBase
import SwarmModel

/// Tasks of one version of a service that have ended in the same way.
struct FailureGroup {
  /// The service in that version.
  let service: ObservedService
  let failure: TaskFailure
  /// The newest first.
  let tasks: [ObservedTask]

  var nodes: [String] { tasks.compactMap(\.node).distinct }
  /// The newest task whose log was read, or else the newest.
  var sample: ObservedTask { tasks.first { !$0.log.isEmpty } ?? tasks[0] }
  /// The error, without credentials. A capture has none.
  var error: String { CredentialMask(service).masking(tasks[0].error) }
  /// Such as `3 tasks of web on worker1`.
  var phrase: String { "\(counted(tasks.count, "task")) of \(service.name) on \(nodes.listed)" }

  func finding(_ kind: Cause.Kind, _ message: String, quotes: [Finding.Quote] = [], remedies: [Remedy] = []) -> Finding
  {
    let error = failure.kind == .programEnded ? [] : [service.quoteTasks(tasks[0].error)]
    return Finding(
      kind, of: .service(service.name, on: nodes), service.shortageSeverity, message, quotes: error + quotes,
      remedies: remedies)
  }
}

/// Rules that tell present failures of tasks from old ones, and file them.
extension Diagnosis {
  mutating func examineFailures(of service: ObservedService) {
    for group in groups(of: presentFailures(of: service), in: service).prefix(5) {
      if group.failure.kind == .addressesExhausted { continue }
      var finding = describe(group)
      if finding.ownSeverity > .doubt, !hasRunWellSinceUpdate(service) {
        finding.cause.remedies += rollbacks(of: service)
      }
      if service.successfulCount >= service.desiredCount {
        finding.cause.evidence += " It runs just now; the last one ended \(ago(group.tasks[0].changedAt))."
      }
      finding.observationTime = max(
        finding.observationTime, min(.hours(2), longestRun(of: group.tasks, in: service) * 2))
      if isBeingRestarted(group) {
        finding.ownSeverity = .inProgress
        finding.cause.remedies = []
      }
      file(finding, for: group)
    }
  }

  /// Says what ended a group of tasks, and what would help.
  func describe(_ group: FailureGroup) -> Finding {
    if group.failure.kind.isFailedPull { return describeFailedPull(group) }
    return group.failure.kind.isAfterStart ? describeExit(group) : describeStartError(group)
  }

  private mutating func file(_ finding: Finding, for group: FailureGroup) {
    let kind = group.failure.kind
    let name = group.service.name
    let lacksSpace = finding.cause.kind == .diskFull || kind.isFailedPull
    var withoutAdvice = finding
    withoutAdvice.cause.remedies.removeAll(where: \.commands.isEmpty)
    let isUnderNode = addEffect(withoutAdvice) { root in
      lacksSpace && root.isOne(of: [.diskFull], affecting: group.nodes)
        || kind.isFailedPull && root.isOne(of: [.nodesCutOff], affecting: group.nodes)
    }
    if isUnderNode { return }
    if kind.isFailedPull {
      let effect = group.finding(
        finding.cause.kind, "\(group.phrase) could not get the image.", remedies: finding.cause.remedies)
      let root = Finding(
        finding.cause.kind, of: .swarm, .risk, finding.cause.evidence, quotes: Array(finding.quotes.dropFirst()))
      return add(effect, underShared: root)
    }
    guard kind.isAfterStart else { return add(finding) }
    let missing = missingDependencies(of: group.service)
    let hasNetworkError = group.tasks.flatMap(\.log).contains { NetworkErrorLine($0.text) != nil }
    add(finding) { root in
      if missing.contains(where: root.keepsTasksFromRunning) { return true }
      let isOfNetwork = [.noSharedNetwork, .unknownName, .wrongPort, .portClosed, .gossipBroken].contains(
        root.cause.kind)
      return hasNetworkError && isOfNetwork && root.isProblem && root.ownServices.contains(name)
    }
  }

  func groups(of tasks: [ObservedTask], in service: ObservedService) -> [FailureGroup] {
    var rest: [ObservedTask] = tasks.sorted { $0.changedAt > $1.changedAt }.filter { $0.failure != nil }
    var groups: [FailureGroup] = []
    while let newest = rest.first, let failure = newest.failure {
      let isAlike: (ObservedTask) -> Bool = { $0.failure?.isLike(failure) == true && $0.hasVersion(of: newest) }
      groups.append(FailureGroup(service: service.version(of: newest), failure: failure, tasks: rest.filter(isAlike)))
      rest.removeAll(where: isAlike)
    }
    return groups
  }

  /// Returns the failed tasks that say something about the present: those of a slot that has no running task, and
  /// those of a slot that has not yet run for much longer than its tasks used to.
  func presentFailures(of service: ObservedService) -> [ObservedTask] {
    if service.isJob, service.successfulCount >= service.desiredCount { return [] }
    return service.slots.flatMap { slot -> [ObservedTask] in
      let ended = slot.drop { $0.failure == nil && $0.isWanted }
      let failures = Array(ended.prefix { $0.failure != nil && $0.isCurrent && $0.changedAt >= evidence.historyStart })
      guard let last = failures.first else { return [] }
      if hasFinished(last, of: service) { return [] }
      guard let running = slot.first(where: { $0.isRunning && $0.isCurrent }) else {
        // The scheduler's reason is the newer one.
        if slot.contains(where: isUnplaced) { return [] }
        // A slot of a global service stays behind on a node that has left it.
        return slot.contains(where: \.isWanted) || service.hasGivenUp(on: slot) ? failures : []
      }
      let runs = failures.filter { $0.failure?.kind.isAfterStart == true && $0.failure?.kind != .containerLost }
      let longest = longestRun(of: runs, in: service)
      let isRepeating = runs.count >= (longest > .hours(1) ? 3 : 2) && evidence.now - last.changedAt < .hours(48)
      return isRepeating && evidence.now - running.changedAt < longest * 2 + .seconds(10) ? runs : []
    }
  }

  /// Returns whether a task has ended because its work was done. A service that is restarted after a failure, and ran
  /// for hours, was probably stopped.
  func hasFinished(_ task: ObservedTask, of service: ObservedService) -> Bool {
    guard task.state == .complete, service.lifetime.isMeantToEnd else { return false }
    if hasEndedOfHealthCheck(task, of: service.version(of: task)) { return false }
    if service.isJob || service.lifetime == .periodic { return true }
    return service.spec.task.restart?.condition == .some(.none) || task.changedAt - task.createdAt < .hours(1)
  }

  /// Returns whether a task that has ended with code 0 was stopped by its health check. If its container cannot be
  /// inspected, it must have run just as long as that check takes to give up.
  private func hasEndedOfHealthCheck(_ task: ObservedTask, of service: ObservedService) -> Bool {
    if let container = task.container { return container.isUnhealthy && container.hasUsedUpRetries }
    guard service.lifetime == .once, !service.isJob, let check = service.healthCheck else { return false }
    let interval: Duration = check.interval > .zero ? check.interval : .seconds(30)
    let shortest: Duration = check.startPeriod + interval * ((check.retries > 0 ? check.retries : 3) - 1)
    return (shortest...shortest + interval * 2 + .seconds(10)).contains(task.changedAt - task.createdAt)
  }

  /// The time from the start of a task to its end. All but a slot's first task wait for the restart delay.
  func longestRun(of tasks: [ObservedTask], in service: ObservedService) -> Duration {
    tasks.map { max(.zero, $0.changedAt - $0.createdAt - service.spec.task.restartDelay) }.max() ?? .zero
  }

  /// Returns whether each task ended for the first time, after running, and its successor is about to start.
  private func isBeingRestarted(_ group: FailureGroup) -> Bool {
    let slots = group.service.slots.filter { slot in group.tasks.contains { $0.name == slot[0].name } }
    return group.failure.kind.isAfterStart && group.tasks.count == slots.count && !group.service.hasUnfinishedUpdate
      && slots.allSatisfy { slot in slot.contains { $0.isWanted && !$0.state.isTerminal } }
  }

  /// Returns whether the last update had ended long before any failure that is known, so that it is not to blame.
  func hasRunWellSinceUpdate(_ service: ObservedService) -> Bool {
    guard let end = service.update?.completedAt else { return false }
    return service.tasks.allSatisfy { $0.failure == nil || !$0.isCurrent || $0.changedAt - end > .hours(1) }
  }

  func rollbacks(of service: ObservedService) -> [Remedy] {
    let isRolledBack = [.rollbackStarted, .rollbackPaused, .rollbackCompleted].contains(service.update?.state)
    guard service.hasPreviousTemplate, !isRolledBack else { return [] }
    let remedy = Remedy.run([.docker(["service", "rollback", "--detach", service.name])])
    return [remedy.advising("Go back to the previous spec.").costing("The whole last update is undone.")]
  }
}

extension TaskFailure {
  /// A container that is stopped for its health check ends with any code.
  fileprivate func isLike(_ other: TaskFailure) -> Bool {
    kind == other.kind && (kind == .unhealthy || exitCode == other.exitCode)
  }
}
