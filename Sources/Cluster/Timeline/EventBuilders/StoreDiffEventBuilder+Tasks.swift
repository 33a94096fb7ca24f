import Engine
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Generates timeline events for tasks: why each was created, where it was placed and how it ended.
extension StoreDiffEventBuilder {
  private typealias ReplacementReason = (words: String, causes: [TimelineEvent.EventReference])

  func makeTaskEvents(for changes: [(old: SwarmTask?, new: SwarmTask?)]) -> [TimelineEvent] {
    let changes = changes.compactMap { was, task in task.map { (was: was, task: $0) } }
      .filter { $0.task.serviceID != nil }.sorted { $0.task.slot < $1.task.slot }
    let made = changes.filter { $0.was == nil }.map(\.task)
    let holders = previousSlotOccupants(forNewTasks: made)
    let steps = changes.flatMap { was, task in
      (was.map { self.makeChangeEvents(for: task, from: $0) } ?? []).addingSubjects(["\(task.id)"])
    }
    return steps
      + made.flatMap {
        [makeCreationEvent(for: $0, replacing: holders[shortName(of: $0)])].addingSubjects(["\($0.id)"])
      }
  }

  private func shortName(of task: SwarmTask) -> String { task.shortName(nodeHostname: task.nodeID.map(nodeName)) }

  /// Returns the task that occupied each slot before the change, keyed by short task name such as `web.2`. Only the
  /// services that have a task in `newTasks` are included.
  private func previousSlotOccupants(forNewTasks newTasks: [SwarmTask]) -> SortedMap<String, SwarmTask> {
    var holders = SortedMap<String, SwarmTask>()
    for service in Set(newTasks.compactMap(\.serviceID)).sorted() {
      let wanted = old.tasks(of: service).map(\.value).filter { $0.desiredState <= .complete }
      for task in wanted.sorted(by: { $0.meta.createdAt < $1.meta.createdAt }) { holders[shortName(of: task)] = task }
    }
    return holders
  }

  private func makeCreationEvent(for task: SwarmTask, replacing previousTask: SwarmTask?) -> TimelineEvent {
    guard let previousTask else {
      let message = task.serviceSpec.value.mode.isGlobal ? "wants one on each node" : "needs one more"
      return TimelineEvent(
        .detail, "The orchestrator makes the task \(shortName(of: task)): the service \(message).",
        because: task.serviceID.map { [.init(.size, $0)] } ?? [])
    }
    let reason = replacementReason(for: new.tasks[previousTask.id]?.value ?? previousTask)
    return TimelineEvent(
      .news, "The orchestrator makes a new \(shortName(of: task)), because \(reason.words).", because: reason.causes)
  }

  private func replacementReason(for task: SwarmTask) -> ReplacementReason {
    if task.status.state.isTerminal { return ("the last one has ended", [.init(.end, task.id)]) }
    guard let id = task.serviceID else { return ("it is not needed", []) }
    guard let service = new.services[id]?.value else { return ("its service is gone", [.init(.size, id)]) }
    if let member = task.nodeID {
      let node = new.nodes[member]?.value
      let name = nodeName(of: member)
      if node?.spec.availability == .drain { return ("\(name) is drained", [.init(.availability, name)]) }
      if node?.isDownOrDrained ?? true { return ("\(name) is \(node == nil ? "gone" : "Down")", [.init(.down, name)]) }
    }
    if task.desiredState == .remove { return ("the service has more tasks than it wants", [.init(.size, id)]) }
    if task.specVersion != service.specVersion { return ("the service has changed", [.init(.spec, id)]) }
    return ("the service does not need it there", [])
  }

  private func makeChangeEvents(for task: SwarmTask, from oldTask: SwarmTask) -> [TimelineEvent] {
    let node = task.nodeID.map(nodeName) ?? ""
    var result: [TimelineEvent] = []
    if oldTask.nodeID == nil, task.nodeID != nil {
      let preferences = task.spec.placement?.preferences ?? []
      let rule = preferences.isEmpty ? "" : "spreads over \(preferences.englishList), and then "
      result.append(
        TimelineEvent(
          .detail,
          "The scheduler places \(shortName(of: task)) on \(node). Among the nodes that fit, it \(rule)prefers those with the "
            + "fewest tasks of the service."))
    }
    if task.isStuck, task.status.error != oldTask.status.error {
      result.append(TimelineEvent(.news, "\(shortName(of: task)) stays pending: \(task.status.error)."))
    }
    if task.status.state != oldTask.status.state, let step = makeStateChangeEvent(for: task, from: oldTask, on: node) {
      result.append(step)
    }
    if oldTask.desiredState <= .complete, task.desiredState > .complete, !task.status.state.isTerminal {
      let reason = replacementReason(for: task)
      let text = "\(shortName(of: task))\(node.isEmpty ? "" : " on \(node)") is to stop, because \(reason.words)."
      result.append(TimelineEvent(.detail, text, about: node.isEmpty ? [] : [node], because: reason.causes))
    }
    return result
  }

  private func makeStateChangeEvent(for task: SwarmTask, from oldTask: SwarmTask, on node: String) -> TimelineEvent? {
    let label = shortName(of: task)
    let end = [TimelineEvent.EventReference(.end, task.id)]
    let outage = host(of: task).flatMap { roster.outages[$0] }.map { $0 >= oldTask.status.timestamp } ?? false
    let restart = outage && oldTask.status.state >= .starting ? [TimelineEvent.EventReference(.off, node)] : []
    switch task.status.state {
    case .preparing:
      return TimelineEvent(.detail, "\(node) fetches \(task.spec.image) and makes a container for \(label).")
    case .ready where task.desiredState == .ready:
      return TimelineEvent(.detail, "\(label) is ready. It waits for the old task to stop, and for any restart delay.")
    case .starting:
      return TimelineEvent(.detail, "\(node) starts \(label), and waits for its health check if it has one.")
    case .running: return TimelineEvent(.news, "\(label) runs on \(node).", about: [node])
    case .complete:
      return TimelineEvent(.news, "\(label) on \(node) ends with exit code 0.", keys: end, because: restart)
    case .shutdown: return TimelineEvent(.detail, "\(label) has stopped.", keys: end)
    case .orphaned: return TimelineEvent(.detail, "\(label) is given up: \(node) is not expected back.", keys: end)
    case .failed, .rejected:
      let verb = task.status.state == .failed ? "fails" : "is rejected"
      let isUnfit = task.status.error == "assigned node no longer meets constraints"
      return TimelineEvent(
        .failure, "\(label) \(verb) on \(node): \(task.status.error).\(lastLogLineMessage(of: task))",
        about: [node] + [task.serviceID?.description].compactMap { $0 }, keys: end,
        because: isUnfit ? [.init(.labels, node)] : restart)
    case .new, .pending, .assigned, .accepted, .ready, .remove: return nil
    }
  }

  private func host(of task: SwarmTask) -> HostID? {
    task.nodeID.flatMap { roster.host(of: $0, in: new, world: world) }
  }

  private func lastLogLineMessage(of task: SwarmTask) -> String {
    guard let host = host(of: task),
      let log = world[host].containerID(of: task.id).flatMap({ world[host].engine.container($0)?.log }),
      let line = log.retainedLines(fromLineNumber: max(0, log.endNumber - 1)).last?.text.trimmed(), !line.isEmpty
    else { return "" }
    return " Its log ends with “\(line.prefix(200))”."
  }
}
