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

  private var subscriptions = SortedMap<UInt64, LogSelector>()
  private var followers = SortedMap<ContainerID, [ContainerLogFollower]>()

  /// Starts serving a subscription, and returns the existing log lines.
  mutating func beginSubscription(
    _ subscription: LogSubscription, tasks: SortedMap<TaskID, TaskRunner>, node: NodeID, engine: inout Engine
  ) -> [TaskLogLine] {
    if subscription.selector.follow { subscriptions[subscription.id] = subscription.selector }
    var lines: [TaskLogLine] = []
    for (_, runner) in tasks where subscription.selector.matches(runner.task.value) {
      lines += readTaskLog(
        subscriptionID: subscription.id, selector: subscription.selector, runner: runner, node: node, engine: &engine)
    }
    return lines
  }

  /// Adds a task's new container to the matching log subscriptions. Returns the container's existing log lines for each
  /// of those subscriptions.
  mutating func followLogsOfNewContainer(
    of runner: TaskRunner, node: NodeID, engine: inout Engine
  ) -> [(subscription: UInt64, lines: [TaskLogLine])] {
    var published: [(subscription: UInt64, lines: [TaskLogLine])] = []
    for (id, selector) in subscriptions where selector.matches(runner.task.value) {
      published.append(
        (id, readTaskLog(subscriptionID: id, selector: selector, runner: runner, node: node, engine: &engine)))
    }
    return published
  }

  /// Returns a container's new log lines for each subscription that follows it.
  mutating func readNewLines(
    of container: ContainerID, tasks: SortedMap<TaskID, TaskRunner>, node: NodeID, engine: Engine
  ) -> [(subscription: UInt64, lines: [TaskLogLine])] {
    var published: [(subscription: UInt64, lines: [TaskLogLine])] = []
    guard var list = followers[container] else { return [] }
    for index in list.indices {
      guard let selector = subscriptions[list[index].subscription], let runner = tasks[list[index].task] else {
        continue
      }
      let fresh = engine.logLines(of: container, fromLineNumber: list[index].next)
      list[index].next = engine.nextLogLineNumber(of: container)
      published.append(
        (
          list[index].subscription,
          makeTaskLogLines(
            from: fresh, selector: selector, runner: runner, node: node, attributes: engine.logAttributes(of: container)
          )
        )
      )
    }
    followers[container] = list
    return published
  }

  /// Ends a subscription, and stops following its containers.
  mutating func endSubscription(_ id: UInt64, engine: inout Engine) {
    subscriptions[id] = nil
    for container in followers.keys {
      let kept = followers[existing: container].filter { $0.subscription != id }
      for _ in kept.count..<followers[existing: container].count { engine.removeLogFollower(of: container) }
      followers[container] = kept.isEmpty ? nil : kept
    }
  }

  /// Ends all subscriptions when the session ends, because a new leader does not know them.
  mutating func endAllSubscriptions(engine: inout Engine) {
    for id in subscriptions.keys { endSubscription(id, engine: &engine) }
  }

  private mutating func readTaskLog(
    subscriptionID id: UInt64, selector: LogSelector, runner: TaskRunner, node: NodeID, engine: inout Engine
  ) -> [TaskLogLine] {
    guard let container = runner.container else { return [] }
    var selection = ContainerLogFilter()
    selection.output = selector.output
    selection.error = selector.error
    selection.tail = selector.tail
    selection.since = selector.since
    guard let log = try? engine.readLog(of: .id(container), selection: selection) else { return [] }
    if selector.follow {
      engine.addLogFollower(of: container)
      let follower = ContainerLogFollower(subscription: id, task: runner.task.value.id, next: log.next)
      followers[container, default: []].append(follower)
    }
    return makeTaskLogLines(
      from: log.lines, selector: selector, runner: runner, node: node, attributes: engine.logAttributes(of: container))
  }

  private func makeTaskLogLines(
    from lines: [LogLine], selector: LogSelector, runner: TaskRunner, node: NodeID,
    attributes: Labels
  ) -> [TaskLogLine] {
    lines.filter { $0.stream == .output ? selector.output : selector.error }.map { line in
      var published = TaskLogLine(
        runner.task.value, node: node, at: line.instant, isError: line.stream == .error,
        text: line.text + (line.isWhole ? "\n" : ""))
      published.attributes = attributes
      return published
    }
  }
}
