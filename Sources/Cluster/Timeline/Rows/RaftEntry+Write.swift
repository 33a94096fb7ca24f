import EngineTypes
import Raft
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode
import SwarmStore

extension RaftEntry<ManagerLogEntry> {
  /// What the entry writes, for the feed: the `kind` and `name` of its first object, and the `count` of its changes.
  var write: JSON {
    guard case .changes(let changes)? = payload?.value.body, let first = changes.first else {
      return ["kind": kind == .empty ? "new term" : "managers", "name": "", "count": 0]
    }
    let (kind, name) = first.subject
    return ["kind": .string(kind), "name": name.map(JSON.string) ?? .null, "count": .int(Int64(changes.count))]
  }
}

extension StoreChange {
  /// The changed object. A removal has no name.
  fileprivate var subject: (kind: String, name: String?) {
    switch self {
    case .putCluster: ("swarm", "")
    case .putNode(let node): ("node", node.value.hostname)
    case .putService(let service): ("service", service.value.name)
    case .putTask(let task):
      ("task", task.value.serviceSpec.value.name + (task.value.slot == 0 ? "" : ".\(task.value.slot)"))
    case .putNetwork(let network): ("network", network.value.spec.annotations.name)
    case .putSecret(let secret): ("secret", secret.value.annotations.name)
    case .putConfig(let config): ("config", config.value.annotations.name)
    case .putVolume(let volume): ("volume", volume.value.spec.annotations.name)
    case .removeNode: ("node", nil)
    case .removeService: ("service", nil)
    case .removeTask: ("task", nil)
    case .removeNetwork: ("network", nil)
    case .removeSecret: ("secret", nil)
    case .removeConfig: ("config", nil)
    case .removeVolume: ("volume", nil)
    }
  }
}
