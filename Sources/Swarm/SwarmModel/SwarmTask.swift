import SimBase

/// A task's observed status. Source: moby/swarmkit `api/types.proto` (`TaskStatus`).
public struct TaskStatus: Sendable, Equatable, Archivable {
  /// The time of the status, by the clock of the agent or manager that produced it.
  public var timestamp = Instant.zero
  /// The task's observed state.
  public var state = TaskState.new
  /// A description of the last state change.
  public var message = ""
  /// The error message; empty if there was no error.
  public var error = ""
  /// The status of the task's container; nil until there is one.
  public var container: ContainerStatus?
  /// The host-mode ports that the task has opened on its node.
  public var hostPorts: [PortConfig] = []
  /// The node ID of the leader that wrote this status to the store.
  public var appliedBy: NodeID?
  /// The time at which the leader stored this status.
  public var appliedAt: Instant?

  /// Creates the status of a new task.
  public init() {}

  /// Creates a status as a manager sets it, without container details.
  public init(state: TaskState, message: String, error: String = "", at instant: Instant) {
    self.state = state
    self.message = message
    self.error = error
    timestamp = instant
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&timestamp)
    a.field(&state)
    a.field(&message)
    a.field(&error)
    a.field(&container)
    a.field(&hostPorts)
    a.field(&appliedBy)
    a.field(&appliedAt)
  }
}

/// The observed status of a task's container.
public struct ContainerStatus: Sendable, Equatable, Archivable {
  /// The container's ID, as 64 hexadecimal digits.
  public var containerID = ""
  /// The ID of the main process; 0 after it has exited.
  public var pid: Int64 = 0
  public var exitCode: Int64 = 0

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&containerID)
    a.field(&pid)
    a.field(&exitCode)
  }
}

/// A swarm task: one run of a service's container on one node.
///
/// Source: moby/swarmkit `api/objects.proto` (`Task`).
public struct SwarmTask: StoreObject {
  public var id = TaskID(raw: 0)
  public var meta = ObjectMeta()
  /// The service spec that the task was created from.
  public var serviceSpec = SwarmTask.blankSpec
  /// The version of `serviceSpec`; nil for a task without a service.
  public var specVersion: UInt64?
  /// The task's service; nil for a standalone container's network attachment.
  public var serviceID: ServiceID?
  /// The task's slot number. A replicated service numbers its slots from 1, and a replicated job from 0. It is always 0
  /// for global services, whose tasks are identified by node.
  public var slot: UInt64 = 0
  /// The task's node; nil until it is scheduled, and never changed afterwards.
  public var nodeID: NodeID?
  public var status = TaskStatus()
  /// The state that the task should reach. It only ever advances.
  public var desiredState = TaskState.new
  /// Whether the task's node or end comes from a captured swarm. The scheduler does not question such a placement.
  public var isRestored: Bool = false
  /// The task's network attachments, with the ingress network first.
  public var networks: [NetworkAttachment] = []
  /// The service's ports and virtual IPs at the time of the task's allocation.
  public var endpoint: ServiceEndpoint?
  /// The log driver from the task spec, or else the cluster's default.
  public var logDriver: DriverSpec?
  /// The generic resources that the task holds on its node.
  public var assignedGenericResources: [GenericResource] = []
  /// The job iteration that the task belongs to; nil if it is not part of a job.
  public var jobIteration: UInt64?
  /// The task's spec if the task attaches a standalone container to a network; nil otherwise. Such a task has no
  /// service to take a spec from.
  public var attachmentSpec: Shared<TaskSpec>?

  /// The empty spec that all default-initialized tasks share.
  private static let blankSpec = Shared(ServiceSpec())

  public init() {}

  /// The task's spec. The getter is inlined, so that reading one field does not copy the others.
  @inline(__always)
  public var spec: TaskSpec {
    if let attachmentSpec { attachmentSpec.value } else { serviceSpec.value.task }
  }

  /// The time at which the task's status was last stored. The task reaper sorts tasks by this time. Restart policies
  /// use it to decide which attempts fall within their window.
  ///
  /// Source: moby/swarmkit `manager/orchestrator/task.go` (`TaskTimestamp`).
  public var timestamp: Instant { status.appliedAt ?? status.timestamp }

  /// The task's display name: `web.1.<id>`, with the node's ID instead of the slot number for a global service.
  ///
  /// Source: moby/swarmkit `api/naming/naming.go`.
  public var name: String {
    let slotOrNode = slot != 0 ? String(slot) : nodeID.map(\.description) ?? ""
    return "\(serviceSpec.value.annotations.name).\(slotOrNode).\(id)"
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&id)
    a.field(&meta)
    a.field(&serviceSpec)
    a.field(&specVersion)
    a.field(&serviceID)
    a.field(&slot)
    a.field(&nodeID)
    a.field(&status)
    a.field(&desiredState)
    a.field(&networks)
    a.field(&endpoint)
    a.field(&logDriver)
    a.field(&assignedGenericResources)
    // `isRestored` was added later, as a second bit beside the presence of `jobIteration`.
    var bits: UInt64 = (jobIteration == nil ? 0 : 1) | (isRestored ? 2 : 0)
    a.field(&bits)
    isRestored = bits & 2 != 0
    let isOfJob = bits & 1 != 0
    var iteration = jobIteration ?? 0
    if isOfJob { a.field(&iteration) }
    jobIteration = isOfJob ? iteration : nil
    a.field(&attachmentSpec)
  }
}
