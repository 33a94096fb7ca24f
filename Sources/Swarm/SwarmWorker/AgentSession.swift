import EngineTypes
import SimBase
import SwarmModel

/// An agent's session with a manager's dispatcher: registration, heartbeats, the assignment stream and status reports.
///
/// An error in any of these four activities ends the session. The agent then waits for a random backoff with a growing
/// upper bound, picks a manager and registers again; its tasks keep running meanwhile. After every registration, all
/// known task statuses are reported again.
///
///     idle ──connect──▶ connecting ──up──▶ registering ──first message──▶ active
///       ▲                    └───────────────── any error ──────────────────┘
///
/// Source: moby/swarmkit `agent/agent.go`, `agent/session.go`, `agent/reporter.go`.
public struct AgentSession: Sendable {
  /// The kind of session call that a reply belongs to.
  public enum DispatcherRPCKind: UInt8, Sendable, Comparable {
    /// The stream of session messages.
    case session
    /// A heartbeat.
    case heartbeat
    /// The stream of assignments.
    case assignments
    /// A status report.
    case status
    /// The stream on which the agent receives log subscriptions.
    case subscriptions
    /// The call that sends a task's log lines to the leader.
    case publication

    /// Orders the call kinds in the sequence in which a session first makes them.
    public static func < (a: DispatcherRPCKind, b: DispatcherRPCKind) -> Bool { a.rawValue < b.rawValue }
  }

  /// An action that the session asks the agent to perform.
  public enum RequestToAgent: Sendable {
    /// Pick a manager and connect to it.
    case connect
    /// Send this request to the dispatcher over the current manager connection.
    case call(DispatcherRPCKind, DispatcherRequest)
    /// Close the connection, because the session has failed.
    case disconnect
    /// The dispatcher has registered this node: the first session message has arrived.
    case registered
    /// A session message with the node object, the managers and the trust root.
    case message(AgentSessionMessage)
    /// New assignments from the dispatcher.
    case assignments(AssignmentsMessage)
    /// A new log subscription.
    case subscription(LogSubscription)
    /// The end of a log subscription.
    case unsubscription(UInt64)
  }

  private enum SessionPhase: Sendable, Equatable {
    case idle
    case waiting
    case connecting
    case registering
    case active
  }

  static let callTimeout = Duration.seconds(5)
  static let initialBackoff = Duration.milliseconds(100)
  static let maxBackoff = Duration.seconds(8)

  private var phase = SessionPhase.idle
  private var session: SessionID?
  public private(set) var backoff = Duration.zero
  /// The time at which the current backoff ends, or at which the current attempt to connect or register times out.
  private var phaseDeadline: Instant?
  private var nextHeartbeat: Instant?
  private var heartbeatTimeout: Instant?
  private var reportTimeout: Instant?
  private var assignmentNumber: UInt64 = 0
  private var description: NodeDescription
  private var known = SortedMap<TaskID, TaskStatus>()
  private var unreported = SortedMap<TaskID, Bool>()
  private var reporting: TaskID?

  /// Creates an idle session.
  public init(description: NodeDescription) { self.description = description }

  /// Whether a dispatcher has registered this node and nothing has failed since.
  public var isActive: Bool { phase == .active }

  /// The earliest deadline of a backoff, heartbeat or call timeout.
  public var nextDeadline: Instant? {
    earliest(earliest(phaseDeadline, nextHeartbeat), earliest(heartbeatTimeout, reportTimeout))
  }

  /// Starts the session by connecting immediately.
  public mutating func start(at now: Instant, into out: inout Outbox<RequestToAgent>) {
    if phase == .idle { connect(at: now, into: &out) }
  }

  /// Ends the session permanently, when the node leaves the swarm or stops.
  public mutating func stop(into out: inout Outbox<RequestToAgent>) {
    if phase != .idle { out.post(.disconnect) }
    resetSessionState()
    phase = .idle
  }

  /// Updates the node's description, and reopens the session if it has changed.
  public mutating func updateDescription(
    _ description: NodeDescription, at now: Instant, rng: inout SeededRNG, into out: inout Outbox<RequestToAgent>
  ) {
    if description == self.description { return }
    self.description = description
    if phase == .active || phase == .registering { disconnectAndBackOff(at: now, rng: &rng, into: &out) }
  }

  /// Registers with the dispatcher once the connection is established.
  public mutating func handleConnected(at now: Instant, into out: inout Outbox<RequestToAgent>) {
    guard phase == .connecting else { return }
    phase = .registering
    phaseDeadline = now + AgentSession.callTimeout
    out.post(.call(.session, .session(description, resuming: session)))
  }

  /// Handles a connection that failed or broke, by backing off and retrying.
  public mutating func handleDisconnected(at now: Instant, rng: inout SeededRNG, into out: inout Outbox<RequestToAgent>)
  {
    if phase == .idle || phase == .waiting { return }
    disconnectAndBackOff(at: now, rng: &rng, into: &out)
  }

  /// Processes a dispatcher's reply: a session message, heartbeat, assignments, log subscription or error.
  public mutating func handleDispatcherReply(
    to callKind: DispatcherRPCKind, reply: DispatcherReply, at now: Instant, rng: inout SeededRNG,
    into out: inout Outbox<RequestToAgent>
  ) {
    if phase != .registering && phase != .active { return }
    switch reply {
    case .session(let message): handleSessionMessage(message, at: now, into: &out)
    case .heartbeat(let period):
      heartbeatTimeout = nil
      nextHeartbeat = now + period
    case .assignments(let assignments):
      // A gap means that a message was lost: the stream is asked for again from the start.
      if !assignments.isComplete && assignments.appliesTo != assignmentNumber {
        if let session { out.post(.call(.assignments, .assignments(session))) }
        return
      }
      assignmentNumber = assignments.resultsIn
      out.post(.assignments(assignments))
    case .subscription(let subscription): out.post(.subscription(subscription))
    case .unsubscription(let id): out.post(.unsubscription(id))
    case .acknowledged:
      if callKind != .status { return }
      reportTimeout = nil
      reporting = nil
      sendNextStatus(at: now, into: &out)
    case .refused(let error):
      // A session that the dispatcher does not know cannot be resumed.
      if error.code == .notFound || error.code == .invalidArgument { session = nil }
      disconnectAndBackOff(at: now, rng: &rng, into: &out)
    }
  }

  /// Queues a task's new status for reporting. A state older than the last known state is ignored.
  public mutating func enqueueStatus(
    of task: TaskID, status: TaskStatus, at now: Instant, into out: inout Outbox<RequestToAgent>
  ) {
    if let last = known[task], last.state > status.state || last == status { return }
    known[task] = status
    unreported[task] = true
    sendNextStatus(at: now, into: &out)
  }

  /// Sends log lines immediately. They are dropped if the session is not active.
  public mutating func publishLogLines(
    _ lines: [TaskLogLine], isDone: Bool, for subscription: UInt64, into out: inout Outbox<RequestToAgent>
  ) {
    guard phase == .active, let session, isDone || !lines.isEmpty else { return }
    out.post(.call(.publication, .publish(session, subscription: subscription, lines, isDone: isDone)))
  }

  /// Stops reporting the status of a removed task.
  public mutating func removeTask(_ task: TaskID) {
    known[task] = nil
    unreported[task] = nil
  }

  /// Handles the session's expired deadlines: backoff, timeouts and heartbeats.
  public mutating func handleDeadline(at now: Instant, rng: inout SeededRNG, into out: inout Outbox<RequestToAgent>) {
    if let due = phaseDeadline, due <= now {
      phaseDeadline = nil
      if phase == .waiting {
        connect(at: now, into: &out)
      } else {
        disconnectAndBackOff(at: now, rng: &rng, into: &out)
      }
    }
    if let due = earliest(heartbeatTimeout, reportTimeout), due <= now {
      disconnectAndBackOff(at: now, rng: &rng, into: &out)
    } else if let due = nextHeartbeat, due <= now {
      sendHeartbeat(at: now, into: &out)
    }
  }

  private mutating func connect(at now: Instant, into out: inout Outbox<RequestToAgent>) {
    phase = .connecting
    phaseDeadline = now + AgentSession.callTimeout
    out.post(.connect)
  }

  private mutating func handleSessionMessage(
    _ message: AgentSessionMessage, at now: Instant, into out: inout Outbox<RequestToAgent>
  ) {
    let isFirst = phase == .registering
    session = message.session
    if isFirst {
      phase = .active
      phaseDeadline = nil
      backoff = .zero
      out.post(.registered)
    }
    out.post(.message(message))
    if !isFirst { return }
    sendHeartbeat(at: now, into: &out)
    out.post(.call(.assignments, .assignments(message.session)))
    out.post(.call(.subscriptions, .listen(message.session)))
    for task in known.keys { unreported[task] = true }
    sendNextStatus(at: now, into: &out)
  }

  private mutating func sendHeartbeat(at now: Instant, into out: inout Outbox<RequestToAgent>) {
    guard let session, phase == .active else { return }
    nextHeartbeat = nil
    heartbeatTimeout = now + AgentSession.callTimeout
    out.post(.call(.heartbeat, .heartbeat(session)))
  }

  /// Sends the next unreported task status. Each call carries one status, and only one call is in flight.
  private mutating func sendNextStatus(at now: Instant, into out: inout Outbox<RequestToAgent>) {
    guard phase == .active, reporting == nil, let session, let (task, _) = unreported.first, let status = known[task]
    else { return }
    unreported[task] = nil
    reporting = task
    reportTimeout = now + AgentSession.callTimeout
    out.post(.call(.status, .updateStatus(session, [TaskStatusReport(task: task, status: status)])))
  }

  /// Disconnects from the manager and schedules a reconnection after a random backoff.
  private mutating func disconnectAndBackOff(
    at now: Instant, rng: inout SeededRNG, into out: inout Outbox<RequestToAgent>
  ) {
    resetSessionState()
    phase = .waiting
    backoff = min(AgentSession.initialBackoff + backoff * 2, AgentSession.maxBackoff)
    phaseDeadline = now + rng.duration(in: .zero..<backoff)
    out.post(.disconnect)
  }

  private mutating func resetSessionState() {
    if let reporting { unreported[reporting] = true }
    reporting = nil
    phaseDeadline = nil
    nextHeartbeat = nil
    heartbeatTimeout = nil
    reportTimeout = nil
    assignmentNumber = 0
  }
}
