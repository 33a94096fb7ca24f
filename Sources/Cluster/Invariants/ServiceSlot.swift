import SimBase
import SwarmModel

/// Identifies a slot: a slot number of a replicated service, or a node of a global service.
struct ServiceSlot: Comparable, Sendable {
  var service: ServiceID
  var slot: UInt64
  var node: NodeID?

  init(service: ServiceID, slot: UInt64, node: NodeID? = nil) {
    self.service = service
    self.slot = slot
    self.node = node
  }

  /// Creates the slot of a replicated or global service's task; nil for any other task.
  init?(of task: SwarmTask) {
    guard let service = task.serviceID else { return nil }
    switch task.serviceSpec.value.mode {
    case .replicated: self.init(service: service, slot: task.slot)
    case .global: self.init(service: service, slot: 0, node: task.nodeID)
    case .replicatedJob, .globalJob: return nil
    }
  }

  /// A description such as `slot 3`, or the node's ID for a global service.
  var text: String { node.map { "node \($0)" } ?? "slot \(slot)" }

  static func < (a: ServiceSlot, b: ServiceSlot) -> Bool {
    if a.service != b.service { return a.service < b.service }
    return a.slot != b.slot ? a.slot < b.slot : (a.node?.raw ?? 0) < (b.node?.raw ?? 0)
  }
}

/// The tasks that occupy one slot of a service.
struct ServiceSlotOccupancy: Sendable {
  /// The number of tasks, including those that have ended.
  var count = 0
  /// The tasks that are desired to run.
  var tasks: [TaskID] = []
  /// The service updates that started a new task in this slot while the old task was still wanted. The list is cleared
  /// once at most one task in the slot has the desired state `running`.
  var overlaps: [StartFirstUpdateID] = []

  /// Identifies a service update that started a new task in a slot before stopping the old one. A rollback may reuse a
  /// spec version, so the identifier also records whether the update was a rollback.
  struct StartFirstUpdateID: Equatable, Sendable {
    var version: UInt64
    var isRollback: Bool
  }
}

/// Identifies a user-created object by its kind and ID.
public enum SwarmObjectID: Hashable, Comparable, Sendable {
  case service(ServiceID)
  case network(NetworkID)
  case secret(SecretID)
  case config(ConfigID)
}

extension SwarmTask {
  /// Whether the task's desired state requires it to run.
  var isWanted: Bool { desiredState <= .running }
  /// Whether the task is desired to run and has not ended.
  var isLive: Bool { isWanted && status.state <= .running }
}
