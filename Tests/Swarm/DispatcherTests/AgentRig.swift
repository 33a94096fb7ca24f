import EngineTypes
import LeaderRig
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore
import Testing

/// A new leader's dispatcher with nodes numbered from 1, and helpers that send their agents' requests.
struct AgentRig {
  var rig = Rig(Dispatcher(leader: nodeID(99)))
  private var lastCall: UInt64 = 0
  private var mail = SortedMap<ManagerRPCID, [DispatcherReply]>()

  init(nodes: [NodeState]) {
    rig.commit(
      nodes.enumerated().map { place, state in
        var node = Node()
        node.id = nodeID(place + 1)
        node.status.state = state
        return .put(node)
      })
    rig.start()
    rig.run(for: .zero)
  }

  /// The nodes' states and the tasks', by number.
  var states: [NodeState] { rig.store.nodes.map(\.value.value.status.state) }
  var taskStates: [TaskState] { rig.store.tasks.map(\.value.value.status.state) }

  mutating func pass(_ duration: Duration) { rig.run(for: duration) }

  // MARK: Asking

  mutating func call(_ call: DispatcherRequest, from node: Int) -> ManagerRPCID {
    lastCall += 1
    let ref = ManagerRPCID(lastCall)
    rig.component.handleAgentCall(
      call, from: nodeID(node), address: "10.0.0.\(node)", callID: ref, in: rig.store, at: rig.now, rng: &rig.rng)
    return ref
  }

  func description(_ hostname: String) -> NodeDescription {
    var description = NodeDescription()
    description.hostname = hostname
    return description
  }

  mutating func register(_ node: Int, _ hostname: String) -> ManagerRPCID {
    call(.session(description(hostname), resuming: nil), from: node)
  }

  /// Registers and waits for the batch.
  mutating func join(_ node: Int) throws -> (session: SessionID, stream: ManagerRPCID) {
    let stream = register(node, "")
    pass(.milliseconds(100))
    let message = session(of: stream)
    return (try #require(message).session, stream)
  }

  // MARK: Answers

  /// Returns the replies to a call that have arrived since the last check.
  mutating func replies(to ref: ManagerRPCID) -> [DispatcherReply] {
    for (ref, reply) in rig.component.drainReplies() { mail[ref, default: []].append(reply) }
    return mail.removeValue(ref) ?? []
  }

  /// The last session message on a stream.
  mutating func session(of ref: ManagerRPCID) -> AgentSessionMessage? {
    replies(to: ref).compactMap { if case .session(let message) = $0 { message } else { nil } }.last
  }

  mutating func assignments(of ref: ManagerRPCID) -> [AssignmentsMessage] {
    replies(to: ref).compactMap { if case .assignments(let message) = $0 { message } else { nil } }
  }

  /// Returns the error message of a rejected call.
  mutating func refusal(of ref: ManagerRPCID) -> String? {
    replies(to: ref).compactMap { if case .refused(let error) = $0 { error.text } else { nil } }.last
  }

  // MARK: Tasks

  func task(_ n: Int, on node: Int, _ state: TaskState, secret: SecretID? = nil) -> SwarmTask {
    var spec = ServiceSpec()
    var container = ContainerSpec()
    if let secret {
      var reference = SecretReference()
      reference.secretID = secret.description
      container.secrets = [reference]
    }
    spec.task.runtime = .container(container)
    var task = SwarmTask()
    task.id = taskID(n)
    task.serviceSpec = Shared(spec)
    task.nodeID = nodeID(node)
    task.desiredState = .running
    task.status.state = state
    return task
  }

  func report(_ n: Int, _ state: TaskState) -> TaskStatusReport {
    var status = TaskStatus()
    status.state = state
    return TaskStatusReport(task: taskID(n), status: status)
  }
}

extension AssignmentsMessage {
  /// The assignment changes as text, with IDs shown as numbers.
  var lines: [String] {
    changes.map { change in
      switch change {
      case .task(let box): "task \(box.value.id.raw)"
      case .removeTask(let id): "no task \(id.raw)"
      case .secret(let box): "secret \(box.value.id.raw)"
      case .removeSecret(let id): "no secret \(id.raw)"
      case .config(let box): "config \(box.value.id.raw)"
      case .removeConfig(let id): "no config \(id.raw)"
      }
    }
  }
}
