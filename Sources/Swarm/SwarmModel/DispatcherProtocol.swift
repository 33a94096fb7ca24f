import EngineTypes
import SimBase

// The messages between agents and the dispatcher. Source: moby/swarmkit `api/dispatcher.proto`.

/// A manager's node ID and address, as sent to agents.
public struct ManagerAddress: Sendable, Equatable, Archivable {
  /// The manager's node ID; nil while only its address is known.
  public var node: NodeID?
  /// The manager's address, such as `10.99.0.11:2377`.
  public var addr = ""

  public init() {}
  public init(node: NodeID?, addr: String) {
    self.node = node
    self.addr = addr
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&node)
    a.field(&addr)
  }
}

/// The message that the dispatcher sends an agent when a session starts and whenever its contents change.
public struct AgentSessionMessage: Sendable {
  public var session: SessionID
  /// The agent's own node object.
  public var node: Shared<Node>
  /// All managers of the swarm.
  public var managers: [ManagerAddress]
  /// The root CA certificate that the agent must trust.
  public var trustRoot: String

  public init(session: SessionID, node: Shared<Node>, managers: [ManagerAddress], trustRoot: String) {
    self.session = session
    self.node = node
    self.managers = managers
    self.trustRoot = trustRoot
  }
}

/// One change of a node's assigned tasks, secrets or configs.
public enum AssignmentChange: Sendable {
  /// Adds or updates a task.
  case task(Shared<SwarmTask>)
  /// Stops and removes a task.
  case removeTask(TaskID)
  /// Adds a secret that the node's tasks need.
  case secret(Shared<Secret>)
  /// Removes a secret.
  case removeSecret(SecretID)
  /// Adds a config that the node's tasks need.
  case config(Shared<Config>)
  /// Removes a config.
  case removeConfig(ConfigID)
}

/// The dispatcher's list of a node's tasks, secrets and configs: either complete or incremental.
public struct AssignmentsMessage: Sendable {
  /// Whether the list is complete, so that the agent must drop everything that is not listed.
  public var isComplete: Bool
  /// The changes: secrets, then configs, then tasks, each in ID order.
  public var changes: [AssignmentChange]
  /// The sequence number of the earlier message to which these changes apply.
  public var appliesTo: UInt64
  /// This message's sequence number.
  public var resultsIn: UInt64

  public init(isComplete: Bool, changes: [AssignmentChange], appliesTo: UInt64, resultsIn: UInt64) {
    self.isComplete = isComplete
    self.changes = changes
    self.appliesTo = appliesTo
    self.resultsIn = resultsIn
  }
}

/// One task's status as an agent reports it.
public struct TaskStatusReport: Sendable {
  public var task: TaskID
  public var status: TaskStatus

  public init(task: TaskID, status: TaskStatus) {
    self.task = task
    self.status = status
  }
}

/// A request from an agent to the dispatcher.
public enum DispatcherRequest: Sendable {
  /// Registers the node or resumes a session. The dispatcher answers with a stream of session messages.
  case session(NodeDescription, resuming: SessionID?)
  /// A heartbeat; answered with the time until the next heartbeat.
  case heartbeat(SessionID)
  /// Opens the stream of this node's assignments.
  case assignments(SessionID)
  /// Reports task statuses.
  case updateStatus(SessionID, [TaskStatusReport])
  /// Opens the stream of log subscriptions.
  case listen(SessionID)
  /// Publishes log lines for a subscription. `isDone` is true if this node will send no more lines.
  case publish(SessionID, subscription: UInt64, [TaskLogLine], isDone: Bool)
}

/// A response from the dispatcher to an agent.
public enum DispatcherReply: Sendable {
  /// The next session message; the stream stays open.
  case session(AgentSessionMessage)
  /// The reply to a heartbeat, with the time to wait before sending the next one.
  case heartbeat(period: Duration)
  /// The next assignments; the stream stays open.
  case assignments(AssignmentsMessage)
  /// Acknowledges task statuses or log lines.
  case acknowledged
  /// A new log subscription; the stream stays open.
  case subscription(LogSubscription)
  /// The end of a log subscription; the stream stays open.
  case unsubscription(UInt64)
  /// The call failed with this error. If the call opened a stream, the stream ends.
  case refused(SwarmControlAPIError)
}

/// Identifies a call in progress on a manager. The manager assigns the numbers and never reuses them.
public struct ManagerRPCID: Hashable, Comparable, Sendable {
  public var number: UInt64
  public init(_ number: UInt64) { self.number = number }
  public static func < (a: ManagerRPCID, b: ManagerRPCID) -> Bool { a.number < b.number }
}

/// Selects the tasks and lines of a log request. Source: moby/swarmkit `api/logbroker.proto`.
public struct LogSelector: Sendable {
  /// All tasks of these services.
  public var services: [ServiceID] = []
  /// Individually selected tasks.
  public var tasks: [TaskID] = []
  /// Whether to keep streaming new lines.
  public var follow = false
  /// Whether to include standard output.
  public var output = true
  /// Whether to include standard error.
  public var error = true
  /// The number of most recent lines to return for each task; nil for all.
  public var tail: Int?
  /// The time of the earliest line to return; nil for all.
  public var since: Instant?

  /// Creates a selector that matches no tasks.
  public init() {}

  /// Returns whether the selector includes this task, directly or through its service.
  public func matches(_ task: SwarmTask) -> Bool {
    tasks.contains(task.id) || task.serviceID.map(services.contains) == true
  }
}

/// A log subscription, as the leader sends it to agents.
public struct LogSubscription: Sendable {
  /// The subscription's number, assigned by the leader.
  public var id: UInt64
  public var selector: LogSelector

  public init(id: UInt64, selector: LogSelector) {
    self.id = id
    self.selector = selector
  }
}

/// One line of a task's log, sent from an agent to a subscriber.
public struct TaskLogLine: Sendable {
  public var task: TaskID
  /// The task's service; nil for a task without a service.
  public var service: ServiceID?
  /// The node that runs the task.
  public var node: NodeID
  /// The time at which the line was written.
  public var instant: Instant
  /// Whether the line came from standard error.
  public var isError: Bool
  /// The line, with its line feed if it has one.
  public var text: String
  /// The extra attributes that the log driver is configured to add to each line.
  public var attributes = Labels()

  public init(_ task: SwarmTask, node: NodeID, at instant: Instant, isError: Bool, text: String) {
    self.task = task.id
    service = task.serviceID
    self.node = node
    self.instant = instant
    self.isError = isError
    self.text = text
  }
}

/// A message from the log broker to a subscribed client.
public enum LogStreamMessage: Sendable {
  /// The next batch of log lines.
  case lines([TaskLogLine])
  /// The end of the log stream. The text lists the logs that could not be retrieved, and is empty if all were
  /// retrieved.
  case ended(String)
}
