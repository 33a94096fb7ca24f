import SimBase
import SwarmModel

/// The scheduler's view of a task: the stored object, plus the node and generic resources chosen for it.
struct TaskWithPlacement: Sendable {
  /// The task as it was last seen in the store.
  let task: Shared<SwarmTask>
  /// The task's node, either stored or just chosen by the scheduler.
  let node: NodeID?
  /// The generic resources assigned to the task.
  var assigned: [GenericResource]

  /// Creates a record from the stored task.
  init(_ task: Shared<SwarmTask>) {
    self.task = task
    node = task.value.nodeID
    assigned = task.value.assignedGenericResources
  }

  /// Creates a record for a task whose node has just been chosen.
  init(_ task: Shared<SwarmTask>, on node: NodeID) {
    self.task = task
    self.node = node
    assigned = []
  }

  var id: TaskID { task.value.id }
  /// The task's service. All tasks without a service share ID 0.
  var service: ServiceID { task.value.serviceID ?? ServiceID(raw: 0) }
  /// Whether the task is desired to run; only such tasks count towards a node's load.
  var isActive: Bool { task.value.desiredState <= .complete }
  /// The task's resource reservations, if any.
  var reservations: Resources? { task.value.spec.resources?.reservations }
  /// The host ports that the task opens, excluding those whose numbers the node chooses.
  var hostPorts: [HostPort] { task.value.endpoint.map(HostPort.fixedHostPorts) ?? [] }
}

/// A port that is published in host mode, directly on a node.
struct HostPort: Sendable, Equatable {
  var `protocol`: PortProtocol
  var number: UInt32

  /// Returns an endpoint's host-mode ports that have a fixed number.
  static func fixedHostPorts(of endpoint: ServiceEndpoint) -> [HostPort] {
    if endpoint.ports.isEmpty { return [] }
    return endpoint.ports.filter { $0.mode == .host && $0.publishedPort != 0 }
      .map { HostPort(protocol: $0.protocol, number: $0.publishedPort) }
  }
}
