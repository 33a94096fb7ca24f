import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Generates timeline events for the differences between two states of a swarm's store.
///
/// The store does not record reasons, so they are inferred from the two states, using the orchestrators' rules.
struct StoreDiffEventBuilder {
  let old: Store
  let new: Store
  let world: World
  let roster: SwarmMembershipCache

  /// Returns the timeline events for nodes, then for services, then for tasks, so that causes precede their effects.
  func makeEvents() -> [TimelineEvent] {
    new.nodes.differences(from: old.nodes).flatMap { makeNodeEvents(from: $0.old, to: $0.new) }
      + new.services.differences(from: old.services).flatMap { makeServiceEvents(from: $0.old, to: $0.new) }
      + makeTaskEvents(for: new.tasks.differences(from: old.tasks))
  }

  func nodeName(of nodeID: NodeID) -> String {
    roster.displayName(of: nodeID, in: new.nodes.contains(nodeID) ? new : old, world: world)
  }

  // MARK: Nodes

  private func makeNodeEvents(from oldNode: Node?, to node: Node?) -> [TimelineEvent] {
    // A node without a description has no name to show yet.
    guard let known = node ?? oldNode, known.description != nil else { return [] }
    let name = nodeName(of: known.id)
    guard let node else {
      return [TimelineEvent(.news, "\(name) is removed from the swarm.", about: [name], keys: [.init(.down, name)])]
    }
    guard let oldNode, oldNode.description != nil else {
      return [TimelineEvent(.news, "\(name) joins the swarm as a \(node.role.apiName).", about: [name])]
    }
    var result =
      oldNode.status.state == node.status.state
      ? [] : [makeStatusEvent(for: node, name: name, previousState: oldNode.status.state)]
    if oldNode.role != node.role {
      result.append(TimelineEvent(.news, "\(name) becomes a \(node.role.apiName).", keys: [.init(.labels, name)]))
    }
    if oldNode.spec.availability != node.spec.availability {
      let text = "\(name) is set to \(node.spec.availability.apiName): \(node.spec.availability.meaning)."
      result.append(TimelineEvent(.deploy, text, keys: [.init(.availability, name)]))
    }
    if oldNode.spec.annotations.labels != node.spec.annotations.labels {
      let labels = node.spec.annotations.labels.map { "\($0.key)=\($0.value)" }
      let text = labels.isEmpty ? "\(name) has no labels any more." : "\(name) is labelled \(labels.englishList)."
      result.append(TimelineEvent(.news, text, keys: [.init(.labels, name)]))
    }
    return result.addingSubjects([name])
  }

  private func makeStatusEvent(for node: Node, name: String, previousState: NodeState) -> TimelineEvent {
    let election = new.cluster.map { [TimelineEvent.EventReference(.leader, $0.value.id)] } ?? []
    switch node.status.state {
    case .down:
      let failures = roster.host(of: node.id, in: new, world: world).map {
        world.faultEventsCausingUnreachability(of: $0)
      }
      return TimelineEvent(
        .failure, "The leader marks \(name) Down: no heartbeat has come in time.", keys: [.init(.down, name)],
        because: (failures ?? []) + (previousState == .unknown ? election : []))
    case .ready where previousState == .down:
      return TimelineEvent(.repair, "\(name) reports to the leader, and is Ready again.")
    case .ready: return TimelineEvent(.detail, "\(name) reports to the leader, and is Ready.")
    case .unknown:
      return TimelineEvent(.detail, "The new leader calls \(name) Unknown until it reports.", because: election)
    case .disconnected: return TimelineEvent(.detail, "\(name) has lost its session with the leader.")
    }
  }

  // MARK: Services

  private func makeServiceEvents(from oldService: Service?, to service: Service?) -> [TimelineEvent] {
    guard let id = (service ?? oldService)?.id, let name = (service ?? oldService)?.name else { return [] }
    let size = TimelineEvent.EventReference(.size, id)
    let spec = TimelineEvent.EventReference(.spec, id)
    guard let service else {
      return [TimelineEvent(.deploy, "Service \(name) is removed.", about: ["\(id)"], keys: [size])]
    }
    let after = service.spec.value
    guard let oldService else {
      let count = after.replicas.map { $0 == 1 ? "1 task" : "\($0) tasks" } ?? "on each node a task"
      let text = "Service \(name) is created: \(count) of \(after.task.image)."
      return [TimelineEvent(.deploy, text, about: ["\(id)"], keys: [size, spec])]
    }
    let before = oldService.spec.value
    var result: [TimelineEvent] = []
    if let from = before.replicas, let to = after.replicas, from != to {
      result.append(TimelineEvent(.deploy, "Service \(name) is scaled from \(from) to \(to).", keys: [size]))
    }
    let status = service.updateStatus?.state == oldService.updateStatus?.state ? nil : service.updateStatus
    let changes = after.describeChanges(from: before)
    if !changes.isEmpty {
      let verb = status?.state == .rollbackStarted ? "is rolled back" : "is changed"
      result.append(
        TimelineEvent(
          .deploy, "Service \(name) \(verb): \(changes.englishList).", keys: [spec],
          because: status?.failedTaskKeys ?? [])
      )
    }
    if let status, let news = makeUpdateEvent(for: status, of: service) { result.append(news) }
    return result.addingSubjects(["\(id)"])
  }

  private func makeUpdateEvent(for status: UpdateStatus, of service: Service) -> TimelineEvent? {
    let what = "The \(status.state.apiName.hasPrefix("rollback") ? "rollback" : "update") of \(service.name)"
    switch status.state {
    case .updating:
      let config = service.spec.value.update ?? UpdateConfig()
      let pace = config.parallelism == 0 ? "all tasks at once" : "\(config.parallelism) at a time"
      return TimelineEvent(.news, "\(what) begins: \(pace), \(config.order.apiName).")
    case .paused, .rollbackPaused:
      return TimelineEvent(
        .failure, "\(what) is paused, because a new task has failed.", because: status.failedTaskKeys)
    case .completed, .rollbackCompleted: return TimelineEvent(.deploy, "\(what) is complete.")
    case .unknown, .rollbackStarted: return nil
    }
  }
}

extension Availability {
  fileprivate var meaning: String {
    switch self {
    case .active: "it takes new tasks, but none moves to it for that"
    case .pause: "it keeps its tasks and takes no new ones"
    case .drain: "its tasks have to leave"
    }
  }
}

extension UpdateStatus {
  /// References the timeline event of the failed task that stopped this update. Empty if the update was not stopped by
  /// a task.
  ///
  /// The task's ID is taken from the last word of Docker's status message.
  fileprivate var failedTaskKeys: [TimelineEvent.EventReference] {
    message.split(separator: " ").suffix(1).compactMap { TaskID(String($0)) }.map { .init(.end, $0) }
  }
}

extension ServiceSpec {
  /// Describes the changes from an older spec that affect the service's tasks.
  fileprivate func describeChanges(from old: ServiceSpec) -> [String] {
    let was = old.task.container
    let now = task.container
    let parts: [(isChanged: Bool, words: String)] = [
      (was?.image != now?.image, "image \(task.image)"), (was?.env != now?.env, "its environment"),
      (was?.command != now?.command || was?.args != now?.args, "its command"),
      (was?.secrets != now?.secrets, "its secrets"), (was?.configs != now?.configs, "its configs"),
      (was?.mounts != now?.mounts, "its mounts"), (was?.healthcheck != now?.healthcheck, "its health check"),
      (old.task.placement?.constraints ?? [] != task.placement?.constraints ?? [], "its constraints"),
      (old.task.resources != task.resources, "its resources"), (old.joinedNetworks != joinedNetworks, "its networks"),
      (old.endpoint != endpoint, "its ports"), (old.task.forceUpdate != task.forceUpdate, "a forced restart"),
    ]
    let named = parts.filter(\.isChanged).map(\.words)
    return named.isEmpty && old.task != task ? ["the settings of its tasks"] : named
  }
}
