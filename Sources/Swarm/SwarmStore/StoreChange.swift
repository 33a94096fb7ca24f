import SimBase
import SwarmModel

/// A change of one store object. Transactions propose these, Raft entries carry them, and every manager applies them.
public enum StoreChange: Sendable, Archivable {
  /// Creates or replaces the cluster object.
  case putCluster(Shared<Cluster>)
  /// Creates or replaces a node.
  case putNode(Shared<Node>)
  /// Removes a node.
  case removeNode(NodeID)
  /// Creates or replaces a service.
  case putService(Shared<Service>)
  /// Removes a service.
  case removeService(ServiceID)
  /// Creates or replaces a task.
  case putTask(Shared<SwarmTask>)
  /// Removes a task.
  case removeTask(TaskID)
  /// Creates or replaces a network.
  case putNetwork(Shared<Network>)
  /// Removes a network.
  case removeNetwork(NetworkID)
  /// Creates or replaces a secret.
  case putSecret(Shared<Secret>)
  /// Removes a secret.
  case removeSecret(SecretID)
  /// Creates or replaces a config.
  case putConfig(Shared<Config>)
  /// Removes a config.
  case removeConfig(ConfigID)
  /// Creates or replaces a cluster volume.
  case putVolume(Shared<ClusterVolume>)
  /// Removes a cluster volume.
  case removeVolume(VolumeID)

  /// Creates a placeholder to decode into.
  public init() { self = .removeNode(NodeID(raw: 0)) }

  /// Encodes or decodes this change as a tag that identifies its kind, followed by the object or its ID.
  public mutating func archive(_ a: inout Archive) {
    var kind = number
    a.field(&kind)
    if a.isReading { self = StoreChange.decodeChange(tag: kind, from: &a) } else { write(to: &a) }
  }

  private func write(to a: inout Archive) {
    switch self {
    case .putCluster(var box): a.field(&box)
    case .putNode(var box): a.field(&box)
    case .putService(var box): a.field(&box)
    case .putTask(var box): a.field(&box)
    case .putNetwork(var box): a.field(&box)
    case .putSecret(var box): a.field(&box)
    case .putConfig(var box): a.field(&box)
    case .putVolume(var box): a.field(&box)
    case .removeNode(var id): a.field(&id)
    case .removeService(var id): a.field(&id)
    case .removeTask(var id): a.field(&id)
    case .removeNetwork(var id): a.field(&id)
    case .removeSecret(var id): a.field(&id)
    case .removeConfig(var id): a.field(&id)
    case .removeVolume(var id): a.field(&id)
    }
  }

  private static func decodeChange(tag kind: UInt64, from a: inout Archive) -> StoreChange {
    func decodePutChange<T: Archivable>(startingFrom placeholder: T, makeChange: (Shared<T>) -> StoreChange)
      -> StoreChange
    {
      var object = placeholder
      a.field(&object)
      return makeChange(Shared(object))
    }
    func decodeRemoval<Tag>(makeChange: (ID<Tag>) -> StoreChange) -> StoreChange {
      var id = ID<Tag>(raw: 0)
      a.field(&id)
      return makeChange(id)
    }
    switch kind {
    case 0: return decodePutChange(startingFrom: Cluster(), makeChange: StoreChange.putCluster)
    case 1: return decodePutChange(startingFrom: Node(), makeChange: StoreChange.putNode)
    case 2: return decodeRemoval(makeChange: StoreChange.removeNode)
    case 3: return decodePutChange(startingFrom: Service(), makeChange: StoreChange.putService)
    case 4: return decodeRemoval(makeChange: StoreChange.removeService)
    case 5: return decodePutChange(startingFrom: SwarmTask(), makeChange: StoreChange.putTask)
    case 6: return decodeRemoval(makeChange: StoreChange.removeTask)
    case 7: return decodePutChange(startingFrom: Network(), makeChange: StoreChange.putNetwork)
    case 8: return decodeRemoval(makeChange: StoreChange.removeNetwork)
    case 9: return decodePutChange(startingFrom: Secret(), makeChange: StoreChange.putSecret)
    case 10: return decodeRemoval(makeChange: StoreChange.removeSecret)
    case 11: return decodePutChange(startingFrom: Config(), makeChange: StoreChange.putConfig)
    case 12: return decodeRemoval(makeChange: StoreChange.removeConfig)
    case 13: return decodePutChange(startingFrom: ClusterVolume(), makeChange: StoreChange.putVolume)
    case 14: return decodeRemoval(makeChange: StoreChange.removeVolume)
    default:
      a.markCorrupt()
      return StoreChange()
    }
  }

  private var number: UInt64 {
    switch self {
    case .putCluster: 0
    case .putNode: 1
    case .removeNode: 2
    case .putService: 3
    case .removeService: 4
    case .putTask: 5
    case .removeTask: 6
    case .putNetwork: 7
    case .removeNetwork: 8
    case .putSecret: 9
    case .removeSecret: 10
    case .putConfig: 11
    case .removeConfig: 12
    case .putVolume: 13
    case .removeVolume: 14
    }
  }
}

/// A committed change of a store object, with the object before and after the change. `old` is nil for a creation, and
/// `new` is nil for a removal.
public enum StoreEvent: Sendable {
  /// The cluster object changed.
  case cluster(old: Shared<Cluster>?, new: Shared<Cluster>?)
  /// A node changed.
  case node(old: Shared<Node>?, new: Shared<Node>?)
  /// A service changed.
  case service(old: Shared<Service>?, new: Shared<Service>?)
  /// A task changed.
  case task(old: Shared<SwarmTask>?, new: Shared<SwarmTask>?)
  /// A network changed.
  case network(old: Shared<Network>?, new: Shared<Network>?)
  /// A secret changed.
  case secret(old: Shared<Secret>?, new: Shared<Secret>?)
  /// A config changed.
  case config(old: Shared<Config>?, new: Shared<Config>?)
  /// A cluster volume changed.
  case volume(old: Shared<ClusterVolume>?, new: Shared<ClusterVolume>?)
}
