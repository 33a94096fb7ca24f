import Engine
import SimBase
import SwarmModel
import Workloads

/// An agent's part in `service logs`: reads the logs of matching tasks from the engine and publishes them.
///
/// Source: moby/swarmkit `agent/worker.go` (`Subscribe`); moby/moby `daemon/cluster/executor/container/controller.go`
/// (`ComposeLogsCommand`).
struct LogPublisher: Sendable {
  private struct ContainerLogFollower: Sendable {
    var subscription: UInt64
    var task: TaskID
    var next: Int
  }

  /// The subscriptions that follow their logs.
  private var subscriptions = SortedMap<UInt64, LogSelector>()
  private var followers = SortedMap<ContainerID, [ContainerLogFollower]>()
  private var backlog = LogBacklog()

  /// The time at which more queued lines may be published; nil if none wait.
  var nextDeadline: Instant? { backlog.nextDeadline }

  /// Starts serving a subscription, and queues the existing log lines.
  mutating func beginSubscription(
    _ subscription: LogSubscription, tasks: SortedMap<TaskID, TaskRunner>, engine: inout Engine
  ) {
    if subscription.selector.follow { subscriptions[subscription.id] = subscription.selector }
    var parts: [LogBacklog.Part] = []
    for (_, runner) in tasks where subscription.selector.matches(runner.task.value) {
      parts += openLog(of: runner, subscriptionID: subscription.id, selector: subscription.selector, engine: &engine)
    }
    backlog.add(parts, for: subscription.id)
  }

  /// Adds a task's new container to the matching log subscriptions, and queues its existing log lines.
  mutating func followLogsOfNewContainer(of runner: TaskRunner, engine: inout Engine) {
    for (id, selector) in subscriptions where selector.matches(runner.task.value) {
      backlog.add(openLog(of: runner, subscriptionID: id, selector: selector, engine: &engine), for: id)
    }
  }

  /// Queues a container's new log lines for each subscription that follows it.
  mutating func queueNewLines(of container: ContainerID, tasks: SortedMap<TaskID, TaskRunner>, engine: Engine) {
    guard var list = followers[container] else { return }
    let end = engine.nextLogLineNumber(of: container)
    for (index, follower) in list.enumerated() where follower.next < end {
      guard let selector = subscriptions[follower.subscription], let runner = tasks[follower.task] else { continue }
      let part = LogBacklog.Part(
        container: container, task: runner.task, selector: selector, numbers: follower.next..<end)
      backlog.add([part], for: follower.subscription)
      list[index].next = end
    }
    followers[container] = list
  }

  /// Removes and returns the queued lines that may be published now.
  mutating func takePublications(at now: Instant, node: NodeID, engine: Engine) -> [LogBacklog.Publication] {
    backlog.takeBatches(at: now, node: node, engine: engine, isFollowing: subscriptions.contains)
  }

  /// Ends a subscription, and stops following its containers.
  mutating func endSubscription(_ id: UInt64, engine: inout Engine) {
    subscriptions[id] = nil
    backlog.remove(subscription: id)
    for container in followers.keys {
      let kept = followers[existing: container].filter { $0.subscription != id }
      for _ in kept.count..<followers[existing: container].count { engine.removeLogFollower(of: container) }
      followers[container] = kept.isEmpty ? nil : kept
    }
  }

  /// Ends all subscriptions when the session ends, because a new leader does not know them.
  mutating func endAllSubscriptions(engine: inout Engine) {
    for id in subscriptions.keys { endSubscription(id, engine: &engine) }
    backlog = LogBacklog()
  }

  /// Returns the existing lines of a task's log, if it has one, and follows it if the selector asks for that.
  private mutating func openLog(
    of runner: TaskRunner, subscriptionID id: UInt64, selector: LogSelector, engine: inout Engine
  ) -> [LogBacklog.Part] {
    guard let container = runner.container else { return [] }
    var selection = ContainerLogFilter()
    selection.tail = selector.tail
    selection.since = selector.since
    guard let numbers = try? engine.logLineNumberRange(of: .id(container), selection: selection) else { return [] }
    if selector.follow {
      engine.addLogFollower(of: container)
      let follower = ContainerLogFollower(subscription: id, task: runner.task.value.id, next: numbers.upperBound)
      followers[container, default: []].append(follower)
    }
    return [LogBacklog.Part(container: container, task: runner.task, selector: selector, numbers: numbers)]
  }
}
