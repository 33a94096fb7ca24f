import SimBase
import SwarmModel
import SwarmStore

extension Store {
  /// Describes the first difference from another store, or returns nil if the stores are equal. Objects that both
  /// stores share by reference are not compared.
  func describeFirstDifference(from other: Store) -> String? {
    if cluster != other.cluster { return "the cluster object differs" }
    return describeFirstMismatch(between: nodes, and: other.nodes, objectTypeName: "node") ?? describeFirstMismatch(
      between: services, and: other.services, objectTypeName: "service")
      ?? describeFirstMismatch(between: tasks, and: other.tasks, objectTypeName: "task") ?? describeFirstMismatch(
        between: networks, and: other.networks, objectTypeName: "network")
      ?? describeFirstMismatch(between: secrets, and: other.secrets, objectTypeName: "secret") ?? describeFirstMismatch(
        between: configs, and: other.configs, objectTypeName: "config")
      ?? describeFirstMismatch(between: volumes, and: other.volumes, objectTypeName: "volume")
  }

  /// Returns whether this store and `other` hold the same version of one object: the object that `change` modified.
  func hasSameObjectVersion(as other: Store, forObjectChangedBy change: StoreChange) -> Bool {
    switch change {
    case .putCluster: cluster == other.cluster
    case .putNode(let box): nodes[box.value.id] == other.nodes[box.value.id]
    case .removeNode(let id): nodes[id] == other.nodes[id]
    case .putService(let box): services[box.value.id] == other.services[box.value.id]
    case .removeService(let id): services[id] == other.services[id]
    case .putTask(let box): tasks[box.value.id] == other.tasks[box.value.id]
    case .removeTask(let id): tasks[id] == other.tasks[id]
    case .putNetwork(let box): networks[box.value.id] == other.networks[box.value.id]
    case .removeNetwork(let id): networks[id] == other.networks[id]
    case .putSecret(let box): secrets[box.value.id] == other.secrets[box.value.id]
    case .removeSecret(let id): secrets[id] == other.secrets[id]
    case .putConfig(let box): configs[box.value.id] == other.configs[box.value.id]
    case .removeConfig(let id): configs[id] == other.configs[id]
    case .putVolume(let box): volumes[box.value.id] == other.volumes[box.value.id]
    case .removeVolume(let id): volumes[id] == other.volumes[id]
    }
  }

  private func describeFirstMismatch<Tag, Object: Equatable>(
    between a: SortedMap<ID<Tag>, Shared<Object>>, and b: SortedMap<ID<Tag>, Shared<Object>>,
    objectTypeName kind: String
  ) -> String? {
    var left = a.makeIterator()
    var right = b.makeIterator()
    while true {
      let x = left.next()
      let y = right.next()
      guard let x else { return y.map { "\(kind) \($0.key) is missing" } }
      guard let y, y.key == x.key else { return "\(kind) \(x.key) is not there elsewhere, or another is missing" }
      if x.value != y.value { return "\(kind) \(x.key) differs" }
    }
  }
}
