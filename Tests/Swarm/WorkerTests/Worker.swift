import Engine
import SimBase
import SwarmModel
import SwarmWorker

/// A node with an engine and an agent, and a manager that receives the agent's reports.
struct Worker {
  var engine: Engine
  var agent: Agent
  var now = Instant.zero
  /// The task states reported to the manager, in order, such as `1 running`.
  var reports: [String] = []
  /// The errors that accompanied those reports, if any.
  var errors: [String] = []
  /// How often the agent has registered, and how often it has asked for its assignments.
  var (registrations, listings) = (0, 0)
  /// Whether the manager answers at all.
  var isManagerUp = true
  /// What the agent has on its disk.
  private(set) var disk: [[UInt8]] = []
  private var rng = SeededRNG(seed: 1, label: "worker")
  private var session: UInt128 = 0
  private var sent: UInt64 = 0

  init() {
    var config = EngineConfig()
    config.costs = .none
    engine = Engine(hostname: "node1", rng: SeededRNG(seed: 1, label: "engine"), config: config)
    agent = Agent(node: NodeID(raw: 1), description: NodeDescription(), records: [], engine: engine)
    begin()
  }

  private mutating func begin() {
    var out = Outbox<AgentRequestToNode>()
    agent.start(at: now, engine: &engine, rng: &rng, into: &out)
    perform(&out)
    run(for: .seconds(1))
  }

  /// Restarts the agent's process from its persisted state.
  mutating func restart() {
    agent = Agent(node: NodeID(raw: 1), description: NodeDescription(), records: disk, engine: engine)
    begin()
  }

  /// The connection to the manager breaks; the agent finds another one by itself.
  mutating func disconnect() {
    var out = Outbox<AgentRequestToNode>()
    agent.handleDisconnected(at: now, rng: &rng, into: &out)
    perform(&out)
  }

  // MARK: Assignments

  /// Sends an assignment message. A complete message is the kind that begins a new session.
  mutating func assign(_ changes: [AssignmentChange], isComplete: Bool = false, afterGap: Bool = false) {
    if afterGap { sent += 1 }
    sent += 1
    let message = AssignmentsMessage(isComplete: isComplete, changes: changes, appliesTo: sent - 1, resultsIn: sent)
    answer(.assignments, .assignments(message))
    run(for: .seconds(1))
  }

  /// Assigns a task, or changes its desired state.
  mutating func assign(
    _ n: Int, _ desired: TaskState = .running, image: String = "nginx",
    _ change: (inout TaskContainer) -> Void = { _ in }
  ) {
    assign([.task(Worker.task(n, desired, image: image, change))])
  }

  static func task(
    _ n: Int, _ desired: TaskState = .running, image: String = "nginx",
    _ change: (inout TaskContainer) -> Void = { _ in }
  ) -> Shared<SwarmTask> {
    var container = TaskContainer()
    container.image = image
    change(&container)
    var spec = ServiceSpec()
    spec.annotations.name = "web"
    spec.task.runtime = .container(container)
    var task = SwarmTask()
    task.id = id(n)
    task.serviceID = ServiceID(raw: 1)
    task.serviceSpec = Shared(spec)
    task.slot = UInt64(n)
    task.nodeID = NodeID(raw: 1)
    task.desiredState = desired
    task.status.state = .assigned
    return Shared(task)
  }

  static func id(_ n: Int) -> TaskID { TaskID(raw: UInt128(n)) }

  // MARK: Time

  mutating func run(for duration: Duration) {
    let end = now + duration
    while let due = earliest(engine.nextDeadline, agent.nextDeadline), due <= end {
      now = max(now, due)
      var notices = Outbox<EngineClientNotification>()
      engine.advance(to: now, into: &notices)
      var out = Outbox<AgentRequestToNode>()
      for notice in notices.drain() {
        agent.handleEngineNotice(notice, at: now, engine: &engine, rng: &rng, into: &out)
      }
      agent.resumeDueTasks(at: now, engine: &engine, into: &out)
      agent.handleSessionDeadline(at: now, rng: &rng, into: &out)
      perform(&out)
    }
    now = end
  }

  private mutating func perform(_ out: inout Outbox<AgentRequestToNode>) {
    for action in out.drain() {
      switch action {
      case .connect:
        if !isManagerUp { continue }
        var next = Outbox<AgentRequestToNode>()
        agent.handleConnected(at: now, into: &next)
        perform(&next)
      case .call(let activity, let call): if isManagerUp { serve(activity, call) }
      case .record(let bytes): disk.append(bytes)
      case .rewriteRecords(let records): disk = records
      case .disconnect, .registered, .message, .forwardEngineNotice, .log: break
      }
    }
  }

  private mutating func serve(_ activity: AgentSession.DispatcherRPCKind, _ call: DispatcherRequest) {
    switch call {
    case .session:
      registrations += 1
      session += 1
      sent = 0
      var node = Node()
      node.id = NodeID(raw: 1)
      answer(
        activity,
        .session(AgentSessionMessage(session: SessionID(raw: session), node: Shared(node), managers: [], trustRoot: ""))
      )
    case .heartbeat: answer(activity, .heartbeat(period: .seconds(5)))
    case .assignments: listings += 1
    case .updateStatus(_, let statuses):
      for report in statuses {
        reports.append("\(report.task.raw) \(report.status.state.apiName)")
        if !report.status.error.isEmpty { errors.append(report.status.error) }
      }
      answer(activity, .acknowledged)
    case .publish: answer(activity, .acknowledged)
    case .listen: break
    }
  }

  private mutating func answer(_ activity: AgentSession.DispatcherRPCKind, _ reply: DispatcherReply) {
    var actions = Outbox<AgentSession.RequestToAgent>()
    agent.handleDispatcherReply(to: activity, reply: reply, at: now, rng: &rng, into: &actions)
    var out = Outbox<AgentRequestToNode>()
    agent.performSessionActions(&actions, at: now, engine: &engine, into: &out)
    perform(&out)
  }

  // MARK: What there is

  /// Returns a task's state as text.
  func state(_ n: Int) -> String? {
    agent.taskStateDescription(of: Worker.id(n))?.split(separator: ",").first.map(String.init)
  }

  /// The task's container; nil if there is none.
  func container(_ n: Int) -> EngineContainer? { agent.container(of: Worker.id(n)).flatMap { engine.container($0) } }
}

typealias EngineContainer = Container
