import SimBase
import SwarmModel

/// A set of writes that are proposed together. Reads see the transaction's own writes.
///
/// A transaction works on a copy of the store. Its writes take effect on each manager when that manager applies the
/// Raft entry that carries them. All written objects get the same version, which is the commit index at the start of
/// the transaction.
///
/// Source: moby/swarmkit `manager/state/store/memory.go`.
public struct Transaction: Sendable {
  /// The store as it would be after this transaction's writes so far.
  public private(set) var store: Store
  /// The writes so far, in order.
  public private(set) var changes: [StoreChange] = []
  /// The task writes that were rejected for lack of permission. Each is a bug in swarmlab and an invariant violation.
  public private(set) var refused: [RejectedTaskWrite] = []
  /// The version number given to every object that this transaction writes.
  public let version: UInt64
  /// The time of the transaction, by the leader's clock.
  public let now: Instant

  /// The maximum number of changes in one transaction. Source: `MaxChangesPerTransaction`.
  public static let changeLimit = 200

  /// Starts a transaction on a copy of the store.
  public init(_ store: Store, version: UInt64, at now: Instant) {
    self.store = store
    self.version = version
    self.now = now
  }

  /// Whether the transaction has reached its change limit, so that further writes need a new transaction.
  public var isFull: Bool { changes.count >= Transaction.changeLimit }

  /// Writes the cluster object.
  public mutating func put(_ cluster: Cluster) {
    recordChange(.putCluster(withUpdatedVersionAndTimestamps(cluster, isNew: store.cluster == nil)))
  }
  /// Creates or updates a node.
  public mutating func put(_ node: Node) {
    recordChange(.putNode(withUpdatedVersionAndTimestamps(node, isNew: !store.nodes.contains(node.id))))
  }
  /// Creates or updates a service.
  public mutating func put(_ service: Service) {
    recordChange(.putService(withUpdatedVersionAndTimestamps(service, isNew: !store.services.contains(service.id))))
  }
  /// Creates or updates a network.
  public mutating func put(_ network: Network) {
    recordChange(.putNetwork(withUpdatedVersionAndTimestamps(network, isNew: !store.networks.contains(network.id))))
  }
  /// Creates or updates a secret.
  public mutating func put(_ secret: Secret) {
    recordChange(.putSecret(withUpdatedVersionAndTimestamps(secret, isNew: !store.secrets.contains(secret.id))))
  }
  /// Creates or updates a config.
  public mutating func put(_ config: Config) {
    recordChange(.putConfig(withUpdatedVersionAndTimestamps(config, isNew: !store.configs.contains(config.id))))
  }
  /// Creates or updates a cluster volume.
  public mutating func put(_ volume: ClusterVolume) {
    recordChange(.putVolume(withUpdatedVersionAndTimestamps(volume, isNew: !store.volumes.contains(volume.id))))
  }

  /// Creates or updates a task on behalf of a component. If the component lacks the permission (`TaskWritePermissions`), the
  /// write is skipped and recorded in `refused`.
  public mutating func put(_ task: SwarmTask, by writer: TaskWritingComponent) {
    let old = store.tasks[task.id]
    let objection =
      old.map { writer.permissions.denialReason(forChanging: $0.value, to: task) }
      ?? writer.permissions.denialReason(forCreating: task)
    if let objection {
      refused.append(RejectedTaskWrite(writer, task.id, objection))
    } else {
      recordChange(.putTask(withUpdatedVersionAndTimestamps(task, isNew: old == nil)))
    }
  }

  /// Removes a node.
  public mutating func remove(_ id: NodeID) { recordChange(.removeNode(id)) }
  /// Removes a service.
  public mutating func remove(_ id: ServiceID) { recordChange(.removeService(id)) }
  /// Removes a task on behalf of a component, which needs the permission. Does nothing if the task does not exist.
  public mutating func remove(_ id: TaskID, by writer: TaskWritingComponent) {
    guard let task = store.tasks[id]?.value else { return }
    let objection = writer.permissions.denialReason(
      forDeleting: task, serviceExists: task.serviceID.map { store.services.contains($0) } ?? true,
      nodeExists: task.nodeID.map { store.nodes.contains($0) } ?? true)
    if let objection {
      refused.append(RejectedTaskWrite(writer, id, objection))
    } else {
      recordChange(.removeTask(id))
    }
  }
  /// Removes a network.
  public mutating func remove(_ id: NetworkID) { recordChange(.removeNetwork(id)) }
  /// Removes a secret.
  public mutating func remove(_ id: SecretID) { recordChange(.removeSecret(id)) }
  /// Removes a config.
  public mutating func remove(_ id: ConfigID) { recordChange(.removeConfig(id)) }
  /// Removes a cluster volume.
  public mutating func remove(_ id: VolumeID) { recordChange(.removeVolume(id)) }

  /// Reads, modifies and writes a task. Does nothing if the task does not exist.
  public mutating func update(_ id: TaskID, by writer: TaskWritingComponent, _ change: (inout SwarmTask) -> Void) {
    guard var task = store.tasks[id]?.value else { return }
    change(&task)
    put(task, by: writer)
  }

  private mutating func recordChange(_ change: StoreChange) {
    if store.apply(change) != nil { changes.append(change) }
  }

  private func withUpdatedVersionAndTimestamps<T: StoreObject>(_ object: consuming T, isNew: Bool) -> Shared<T> {
    object.meta.version = version
    if isNew { object.meta.createdAt = now }
    object.meta.updatedAt = now
    return Shared(object)
  }
}
