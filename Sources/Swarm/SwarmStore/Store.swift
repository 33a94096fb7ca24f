import SimBase
import SwarmModel

/// The replicated state of a swarm as one manager has applied it: tables of shared objects, with the indexes that the
/// control plane scans.
///
/// Objects are immutable boxes, and a write replaces the box. So a copy of the store is a snapshot for a reader, and
/// the managers of one simulation share their objects. Every scan is in ascending order of IDs.
///
/// Source: moby/swarmkit `manager/state/store`.
public struct Store: Sendable {
  /// The cluster object; nil until the first leader has created it.
  public private(set) var cluster: Shared<Cluster>?
  /// Nodes by ID.
  public private(set) var nodes = SortedMap<NodeID, Shared<Node>>()
  /// Services by ID.
  public private(set) var services = SortedMap<ServiceID, Shared<Service>>()
  /// Tasks by ID.
  public private(set) var tasks = SortedMap<TaskID, Shared<SwarmTask>>()
  /// Networks by ID.
  public private(set) var networks = SortedMap<NetworkID, Shared<Network>>()
  /// Secrets by ID.
  public private(set) var secrets = SortedMap<SecretID, Shared<Secret>>()
  /// Configs by ID.
  public private(set) var configs = SortedMap<ConfigID, Shared<Config>>()
  /// Cluster volumes by ID.
  public private(set) var volumes = SortedMap<VolumeID, Shared<ClusterVolume>>()

  private var tasksByService = SortedMap<SecondaryIndexKey<ServiceID, TaskID>, Shared<SwarmTask>>()
  private var tasksByNode = SortedMap<SecondaryIndexKey<NodeID, TaskID>, Shared<SwarmTask>>()
  private var serviceNames = SortedMap<String, ServiceID>()
  private var networkNames = SortedMap<String, NetworkID>()
  private var secretNames = SortedMap<String, SecretID>()
  private var configNames = SortedMap<String, ConfigID>()
  private var volumeNames = SortedMap<String, VolumeID>()

  /// An empty store.
  public init() {}

  /// Tasks of a service, ascending by ID.
  public func tasks(of service: ServiceID) -> [Shared<SwarmTask>] {
    indexedValues(tasksByService, from: SecondaryIndexKey(service, TaskID(raw: 0))) { $0.major == service }
  }

  /// Tasks on a node, ascending by ID.
  public func tasks(on node: NodeID) -> [Shared<SwarmTask>] {
    indexedValues(tasksByNode, from: SecondaryIndexKey(node, TaskID(raw: 0))) { $0.major == node }
  }

  /// Returns the service with this name, ignoring case.
  public func service(named name: String) -> Shared<Service>? {
    serviceNames[name.lowercased()].flatMap { services[$0] }
  }
  /// Returns the network with this name, ignoring case.
  public func network(named name: String) -> Shared<Network>? {
    networkNames[name.lowercased()].flatMap { networks[$0] }
  }
  /// Returns the secret with this name, ignoring case.
  public func secret(named name: String) -> Shared<Secret>? {
    secretNames[name.lowercased()].flatMap { secrets[$0] }
  }
  /// Returns the config with this name, ignoring case.
  public func config(named name: String) -> Shared<Config>? {
    configNames[name.lowercased()].flatMap { configs[$0] }
  }
  /// Returns the cluster volume with this name, ignoring case.
  public func volume(named name: String) -> Shared<ClusterVolume>? {
    volumeNames[name.lowercased()].flatMap { volumes[$0] }
  }

  /// The network of the routing mesh, or nil while there is none.
  public var ingressNetwork: Shared<Network>? {
    for (_, network) in networks where network.value.spec.isIngress { return network }
    return nil
  }

  /// Applies one change and returns its event, or nil for the removal of an object that does not exist.
  public mutating func apply(_ change: StoreChange) -> StoreEvent? {
    switch change {
    case .putCluster(let new):
      defer { cluster = new }
      return .cluster(old: cluster, new: new)
    case .putNode(let new):
      return .node(old: nodes.replaceValue(forKey: new.value.id, with: new), new: new)
    case .removeNode(let id):
      return nodes.removeValue(id).map { .node(old: $0, new: nil) }
    case .putService(let new):
      let old = services.replaceValue(forKey: new.value.id, with: new)
      serviceNames[new.value.name.lowercased()] = new.value.id
      return .service(old: old, new: new)
    case .removeService(let id):
      guard let old = services.removeValue(id) else { return nil }
      serviceNames[old.value.name.lowercased()] = nil
      return .service(old: old, new: nil)
    case .putTask(let new): return putTask(new)
    case .removeTask(let id):
      guard let old = tasks.removeValue(id) else { return nil }
      removeFromIndexes(old.value)
      return .task(old: old, new: nil)
    case .putNetwork(let new):
      networkNames[new.value.spec.annotations.name.lowercased()] = new.value.id
      return .network(old: networks.replaceValue(forKey: new.value.id, with: new), new: new)
    case .removeNetwork(let id):
      guard let old = networks.removeValue(id) else { return nil }
      networkNames[old.value.spec.annotations.name.lowercased()] = nil
      return .network(old: old, new: nil)
    case .putSecret(let new):
      secretNames[new.value.annotations.name.lowercased()] = new.value.id
      return .secret(old: secrets.replaceValue(forKey: new.value.id, with: new), new: new)
    case .removeSecret(let id):
      guard let old = secrets.removeValue(id) else { return nil }
      secretNames[old.value.annotations.name.lowercased()] = nil
      return .secret(old: old, new: nil)
    case .putConfig(let new):
      configNames[new.value.annotations.name.lowercased()] = new.value.id
      return .config(old: configs.replaceValue(forKey: new.value.id, with: new), new: new)
    case .removeConfig(let id):
      guard let old = configs.removeValue(id) else { return nil }
      configNames[old.value.annotations.name.lowercased()] = nil
      return .config(old: old, new: nil)
    case .putVolume(let new):
      volumeNames[new.value.spec.annotations.name.lowercased()] = new.value.id
      return .volume(old: volumes.replaceValue(forKey: new.value.id, with: new), new: new)
    case .removeVolume(let id):
      guard let old = volumes.removeValue(id) else { return nil }
      volumeNames[old.value.spec.annotations.name.lowercased()] = nil
      return .volume(old: old, new: nil)
    }
  }

  /// The store's contents as a list of changes, one to create each object. Snapshots hold the store in this form.
  public var contents: [StoreChange] {
    var changes: [StoreChange] = []
    if let cluster { changes.append(.putCluster(cluster)) }
    changes += nodes.values.map(StoreChange.putNode)
    changes += services.values.map(StoreChange.putService)
    changes += networks.values.map(StoreChange.putNetwork)
    changes += tasks.values.map(StoreChange.putTask)
    changes += secrets.values.map(StoreChange.putSecret)
    changes += configs.values.map(StoreChange.putConfig)
    changes += volumes.values.map(StoreChange.putVolume)
    return changes
  }

  /// Restores a store from a snapshot's changes.
  public init(contents: [StoreChange]) {
    for change in contents { _ = apply(change) }
  }

  private mutating func putTask(_ new: Shared<SwarmTask>) -> StoreEvent {
    let task = new.value
    let old = tasks.replaceValue(forKey: task.id, with: new)
    // Most writes change neither service nor node: replacing the entry spares the index two shifts.
    if let service = old?.value.serviceID, service != task.serviceID {
      tasksByService[SecondaryIndexKey(service, task.id)] = nil
    }
    if let node = old?.value.nodeID, node != task.nodeID { tasksByNode[SecondaryIndexKey(node, task.id)] = nil }
    if let service = task.serviceID { tasksByService[SecondaryIndexKey(service, task.id)] = new }
    if let node = task.nodeID { tasksByNode[SecondaryIndexKey(node, task.id)] = new }
    return .task(old: old, new: new)
  }

  private mutating func removeFromIndexes(_ task: SwarmTask) {
    if let service = task.serviceID { tasksByService[SecondaryIndexKey(service, task.id)] = nil }
    if let node = task.nodeID { tasksByNode[SecondaryIndexKey(node, task.id)] = nil }
  }

  private func indexedValues<Key: Comparable, Value>(
    _ index: SortedMap<Key, Value>, from start: Key, while isInRange: (Key) -> Bool
  ) -> [Value] {
    var found: [Value] = []
    for (key, value) in index.entries(from: start) {
      if !isInRange(key) { break }
      found.append(value)
    }
    return found
  }
}

/// A secondary index key: the indexed value, followed by the object's ID.
struct SecondaryIndexKey<Major: Comparable & Sendable, Minor: Comparable & Sendable>: Comparable, Sendable {
  let major: Major
  let minor: Minor

  init(_ major: Major, _ minor: Minor) {
    self.major = major
    self.minor = minor
  }

  static func < (a: SecondaryIndexKey, b: SecondaryIndexKey) -> Bool {
    a.major != b.major ? a.major < b.major : a.minor < b.minor
  }
}

extension SortedMap {
  /// Sets the value for a key, and returns the previous value, if any.
  mutating func replaceValue(forKey key: Key, with value: Value) -> Value? {
    let old = self[key]
    self[key] = value
    return old
  }
}
