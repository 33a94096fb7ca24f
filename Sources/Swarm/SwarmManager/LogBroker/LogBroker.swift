import SimBase
import SwarmModel
import SwarmStore

/// Relays task logs from the agents to the clients that subscribed to them.
///
/// Agents listen for subscriptions. A subscription goes to the nodes that have tasks matching its selector; each node
/// publishes its containers' logs and reports when it is done. With `follow` the subscription never ends, and it is
/// also sent to nodes that get a matching task later. Lines are delivered in order of arrival.
///
/// Source: moby/swarmkit `manager/logbroker/broker.go`, `subscription.go`.
public struct LogBroker: LeaderOnlyComponent {
  private struct Subscription: Sendable {
    var selector: LogSelector
    /// The nodes that have not finished publishing.
    var pendingNodes = SortedMap<NodeID, Bool>()
    /// The nodes to which the subscription was sent.
    var notifiedNodes = SortedMap<NodeID, Bool>()
    var warnings: [String] = []
    /// The warnings about selected tasks that have no node yet. They are sent to the client at the end of the log
    /// stream.
    var unscheduled: [String] = []
  }

  private var listeners = SortedMap<NodeID, ManagerRPCID>()
  private var subscriptions = SortedMap<ManagerRPCID, Subscription>()
  /// The messages for agents that the manager has yet to collect with `drainAgentReplies()` and send.
  private var toAgents: [(ref: ManagerRPCID, reply: DispatcherReply)] = []
  private var toClients: [(ref: ManagerRPCID, reply: LogStreamMessage)] = []

  public init() {}

  /// Removes and returns the pending messages for agents.
  public mutating func drainAgentReplies() -> [(ref: ManagerRPCID, reply: DispatcherReply)] {
    defer { toAgents = [] }
    return toAgents
  }

  /// Removes and returns the pending messages for subscribed clients.
  public mutating func drainClientReplies() -> [(ref: ManagerRPCID, reply: LogStreamMessage)] {
    defer { toClients = [] }
    return toClients
  }

  // MARK: Calls

  /// Registers the stream on which an agent receives log subscriptions, and sends the agent the subscriptions that are
  /// pending for its node.
  public mutating func registerListener(for node: NodeID, callID ref: ManagerRPCID) {
    listeners[node] = ref
    for (id, subscription) in subscriptions where subscription.pendingNodes.contains(node) {
      sendSubscription(to: node, subscriptionID: id)
    }
  }

  /// Forwards an agent's log lines to the subscriber. `isDone` marks the end of that node's logs.
  public mutating func publish(_ lines: [TaskLogLine], isDone: Bool, subscriptionID: UInt64, from node: NodeID) {
    let id = ManagerRPCID(subscriptionID)
    guard subscriptions.contains(id) else { return }
    if !lines.isEmpty { toClients.append((id, .lines(lines))) }
    if isDone {
      subscriptions.update(id) { $0.pendingNodes[node] = nil }
      endSubscriptionIfDone(id)
    }
  }

  /// Starts a log subscription for the tasks that match `selector`. The client's call ID becomes the subscription's ID.
  public mutating func subscribe(to selector: LogSelector, callID ref: ManagerRPCID, in store: Store) {
    var subscription = Subscription(selector: selector)
    for task in matchingTasks(selector, in: store) {
      if let node = task.nodeID {
        subscription.pendingNodes[node] = true
      } else if !selector.follow {
        subscription.unscheduled.append("task \(task.id) has not been scheduled")
      }
    }
    subscriptions[ref] = subscription
    for node in subscription.pendingNodes.keys {
      if listeners.contains(node) {
        sendSubscription(to: node, subscriptionID: ref)
      } else if !selector.follow {
        subscriptions[existing: ref].pendingNodes[node] = nil
        subscriptions[existing: ref].warnings.append("node \(node) is not available")
      }
    }
    endSubscriptionIfDone(ref)
  }

  /// Handles the disconnection of a subscribed client or of an agent's stream.
  public mutating func handleDisconnect(of callID: ManagerRPCID) {
    if let subscription = subscriptions.removeValue(callID) {
      for node in subscription.notifiedNodes.keys {
        if let listener = listeners[node] { toAgents.append((listener, .unsubscription(callID.number))) }
      }
      return
    }
    guard let node = listeners.first(where: { $0.value == callID })?.key else { return }
    listeners[node] = nil
    for id in subscriptions.keys where subscriptions[existing: id].pendingNodes.contains(node) {
      if subscriptions[existing: id].selector.follow { continue }
      subscriptions[existing: id].pendingNodes[node] = nil
      subscriptions[existing: id].warnings.append("node \(node) disconnected unexpectedly")
      endSubscriptionIfDone(id)
    }
  }

  /// Returns the tasks that match a log selector. Unless the client follows the logs, a selected service contributes
  /// only the tasks that have started.
  private func matchingTasks(_ selector: LogSelector, in store: Store) -> [SwarmTask] {
    var tasks = selector.tasks.compactMap { store.tasks[$0]?.value }
    for service in selector.services {
      tasks += store.tasks(of: service).map(\.value).filter { selector.follow || $0.status.state >= .running }
    }
    return tasks
  }

  private mutating func sendSubscription(to node: NodeID, subscriptionID id: ManagerRPCID) {
    guard let listener = listeners[node], let subscription = subscriptions[id] else { return }
    subscriptions[existing: id].notifiedNodes[node] = true
    toAgents.append((listener, .subscription(LogSubscription(id: id.number, selector: subscription.selector))))
  }

  private mutating func endSubscriptionIfDone(_ id: ManagerRPCID) {
    guard let subscription = subscriptions[id], !subscription.selector.follow, subscription.pendingNodes.isEmpty else {
      return
    }
    subscriptions[id] = nil
    let complaints = (subscription.warnings + subscription.unscheduled).joined(separator: ", ")
    let text =
      "warning: incomplete log stream. some logs could not be retrieved for the following reasons: \(complaints)"
    toClients.append((id, .ended(complaints.isEmpty ? "" : text)))
  }

  // MARK: Watching

  /// Does nothing, because agents reconnect to a new leader.
  public mutating func start(with store: Store, at now: Instant, rng: inout SeededRNG) {}

  /// Sends the matching `follow` subscriptions to a node that has just been assigned a task.
  public mutating func handleStoreEvent(_ event: StoreEvent, in store: Store, at now: Instant, rng: inout SeededRNG) {
    if subscriptions.isEmpty { return }
    guard case .task(let old, let new?) = event, let node = new.value.nodeID, old?.value.nodeID == nil else { return }
    for id in subscriptions.keys {
      let subscription = subscriptions[existing: id]
      if !subscription.selector.follow || !subscription.selector.matches(new.value) { continue }
      if subscription.notifiedNodes.contains(node) { continue }
      subscriptions[existing: id].pendingNodes[node] = true
      sendSubscription(to: node, subscriptionID: id)
    }
  }

  /// Always false, because the log broker never writes to the store.
  public var wantsToWrite: Bool { false }
  /// Does nothing, because the log broker never writes to the store.
  public mutating func writeChanges(_ tx: inout Transaction, rng: inout SeededRNG) {}
}
