import SimBase
import SwarmModel

/// A request from an engine to the control API.
///
/// Objects are named as users name them (ID, name or ID prefix), because the leader resolves them: a follower
/// forwards a whole request in one message and waits for one reply.
public enum ControlAPIRequest: Sendable {
  /// Inspects a node.
  case getNode(String)
  /// Lists the nodes that match a filter.
  case listNodes(NodeListFilter)
  /// Replaces a node's spec.
  case updateNode(String, version: UInt64, NodeSpec)
  /// Removes a node from the swarm.
  case removeNode(String, force: Bool)

  /// Creates a service.
  case createService(ServiceSpecWithLocalNetworks)
  /// Inspects a service, optionally with the spec's defaults filled in.
  case getService(String, insertDefaults: Bool)
  /// Lists the services that match a filter, optionally with their task counts.
  case listServices(ServiceListFilter, withStatus: Bool)
  /// Replaces a service's spec, or goes back to the previous one.
  case updateService(String, ServiceUpdateRequest)
  /// Removes a service.
  case removeService(String)

  /// Inspects a task.
  case getTask(String)
  /// Lists the tasks that match a filter.
  case listTasks(TaskListFilter)
  /// Removes a task from the store.
  case removeTask(String)

  /// Creates a network.
  case createNetwork(NetworkSpec)
  /// Inspects a network.
  case getNetwork(String)
  /// Lists the networks that match a filter.
  case listNetworks(SwarmNetworkListFilter)
  /// Removes a network.
  case removeNetwork(String)

  /// Creates a secret.
  case createSecret(SecretOrConfigSpec)
  /// Inspects a secret.
  case getSecret(String)
  /// Lists the secrets that match a filter.
  case listSecrets(SecretOrConfigListFilter)
  /// Changes a secret's labels.
  case updateSecret(String, version: UInt64, SecretOrConfigSpec)
  /// Removes a secret.
  case removeSecret(String)

  /// Creates a config.
  case createConfig(SecretOrConfigSpec)
  /// Inspects a config.
  case getConfig(String)
  /// Lists the configs that match a filter.
  case listConfigs(SecretOrConfigListFilter)
  /// Changes a config's labels.
  case updateConfig(String, version: UInt64, SecretOrConfigSpec)
  /// Removes a config.
  case removeConfig(String)

  /// Creates a cluster volume.
  case createVolume(ClusterVolumeSpec)
  /// Inspects a cluster volume.
  case getVolume(String)
  /// Lists all cluster volumes.
  case listVolumes
  /// Changes a cluster volume's availability. A nil availability keeps the current one.
  case updateVolume(String, version: UInt64, Availability?)
  /// Removes a cluster volume. With `force`, the volume is removed without waiting for its CSI plugin to delete it.
  case removeVolume(String, force: Bool)

  /// Inspects the cluster object.
  case getCluster
  /// Replaces the cluster's spec and rotates the requested tokens and keys.
  case updateCluster(version: UInt64, ClusterSpecPatch, KeyRotationOptions)
  /// Merges the given settings into the cluster's spec. This is the last step of `docker swarm init`.
  case initializeCluster(ClusterSpecPatch)
  /// Returns the key that unlocks managers.
  case getUnlockKey
  /// Returns the cluster with its node and manager counts, for `docker info`.
  case summarize

  /// Attaches a standalone container to a swarm network.
  case attachNetwork(NetworkAttachRequest)
  /// Removes a standalone container's network attachment.
  case detachNetwork(attachment: TaskID, node: NodeID)
}

extension ControlAPIRequest {
  /// Returns this request with the receiving engine's local networks added, if it creates or updates a service.
  ///
  /// Call this before forwarding the request. The leader needs those networks to resolve names that are not swarm
  /// networks.
  public func withLocalNetworks(_ networks: [ServiceSpecWithLocalNetworks.EngineLocalNetwork]) -> ControlAPIRequest {
    if case .createService(var submission) = self {
      submission.localNetworks = networks
      return .createService(submission)
    }
    if case .updateService(let name, var update) = self {
      update.submission.localNetworks = networks
      return .updateService(name, update)
    }
    return self
  }
}

/// A service spec as a Docker engine sends it to the leader, together with that engine's local networks.
public struct ServiceSpecWithLocalNetworks: Sendable, Equatable {
  /// A network that exists locally on the engine that submits the service, as opposed to a swarm network.
  public struct EngineLocalNetwork: Sendable, Equatable {
    public var id: String
    public var name: String
    /// Whether this is `bridge`, `host` or `none`, which every engine has and which map to predefined swarm networks.
    public var isPredefined: Bool

    public init(id: String, name: String, isPredefined: Bool) {
      self.id = id
      self.name = name
      self.isPredefined = isPredefined
    }
  }

  /// The service spec, with the client's network names still unresolved, and with registry credentials.
  public var spec: ServiceSpec
  /// The submitting engine's local networks, used to resolve network names that the swarm does not know.
  public var localNetworks: [EngineLocalNetwork]
  /// The state that a new service had in a captured swarm; nil for an ordinary service.
  public var restored: RestoredServiceState?

  public init(_ spec: ServiceSpec, localNetworks: [EngineLocalNetwork] = []) {
    self.spec = spec
    self.localNetworks = localNetworks
  }
}

/// A service update as an engine submits it to the leader.
public struct ServiceUpdateRequest: Sendable, Equatable {
  /// The service's version when the client last read it, which is used to detect concurrent updates.
  public var version: UInt64
  /// The submitted service spec. It is validated even if the request is a rollback, which does not use it.
  public var submission: ServiceSpecWithLocalNetworks
  /// Selects the spec that supplies the registry credentials if the request has none. `spec` or an empty string selects
  /// the current spec, and `previous-spec` selects the previous one.
  public var registryAuthFrom = ""
  /// The `rollback` parameter of the update request: `previous` to restore the previous spec, or else empty or `none`.
  public var rollback = ""

  public init(version: UInt64, _ submission: ServiceSpecWithLocalNetworks) {
    self.version = version
    self.submission = submission
  }
}

/// The spec of a secret or config, as a client submits it.
public struct SecretOrConfigSpec: Sendable, Equatable {
  /// Name and labels.
  public var annotations = Annotations()
  /// The content; nil if absent.
  public var data: [UInt8]?
  /// The template engine; nil for none.
  public var templating: DriverSpec?
  /// The plugin that stores a secret's content; nil if the swarm stores it. Always nil for a config.
  public var driver: DriverSpec?

  public init() {}
}

/// The cluster spec fields that a client submits. A field is optional only if Docker distinguishes absent from zero.
///
/// Source: moby/moby `daemon/cluster/convert/swarm.go`.
public struct ClusterSpecPatch: Sendable, Equatable {
  /// The cluster's labels; if empty, the existing labels are kept.
  public var labels = Labels()
  /// The number of tasks to keep in each slot's history; nil if absent.
  public var taskHistoryRetentionLimit: Int64?
  /// The number of log entries between snapshots; 0 if absent.
  public var snapshotInterval: UInt64 = 0
  /// The number of older Raft snapshots to keep; nil if absent.
  public var keepOldSnapshots: UInt64?
  /// The number of older Raft log entries that are kept after a snapshot, so that slow followers can catch up; 0 if
  /// absent.
  public var logEntriesForSlowFollowers: UInt64 = 0
  /// The number of ticks between Raft heartbeats; 0 if absent.
  public var heartbeatTick: UInt64 = 0
  /// The Raft election timeout in ticks; 0 if absent.
  public var electionTick: UInt64 = 0
  /// The period of the agents' heartbeats; zero if absent.
  public var heartbeatPeriod = Duration.zero
  /// The validity period of node certificates; zero if absent.
  public var nodeCertExpiry = Duration.zero
  /// A counter whose change forces a rotation of the root CA. Zero is stored like any other value, whereas in other
  /// fields it means "absent".
  public var forceRotate: UInt64 = 0
  /// External authorities as compact JSON; empty if absent.
  public var externalCAs = ""
  /// The PEM root certificate of each external CA; an empty string means the current root.
  public var externalCACerts: [String] = []
  /// The requested root CA certificate in PEM format; empty if absent.
  public var signingCACert = ""
  /// The PEM key for `signingCACert`; empty if absent.
  public var signingCAKey = ""
  /// Whether managers need the unlock key after a restart. `false` turns autolock off, whereas a zero value in other
  /// fields means "absent".
  public var autoLockManagers = false

  public init() {}

  /// Returns `base` with the given settings applied.
  func merged(into base: ClusterSpec) -> ClusterSpec {
    var spec = base
    if !labels.isEmpty { spec.annotations.labels = labels }
    if let taskHistoryRetentionLimit { spec.taskHistoryRetentionLimit = taskHistoryRetentionLimit }
    if snapshotInterval != 0 { spec.snapshotInterval = snapshotInterval }
    if let keepOldSnapshots { spec.keepOldSnapshots = keepOldSnapshots }
    if logEntriesForSlowFollowers != 0 { spec.logEntriesForSlowFollowers = logEntriesForSlowFollowers }
    if heartbeatTick != 0 { spec.heartbeatTick = heartbeatTick }
    if electionTick != 0 { spec.electionTick = electionTick }
    if heartbeatPeriod != .zero { spec.heartbeatPeriod = heartbeatPeriod }
    if nodeCertExpiry != .zero { spec.nodeCertExpiry = nodeCertExpiry }
    spec.forceRotate = forceRotate
    if !externalCAs.isEmpty {
      spec.externalCAs = externalCAs
      spec.externalCACerts = externalCACerts
    }
    if !signingCACert.isEmpty { spec.signingCACert = signingCACert }
    if !signingCAKey.isEmpty { spec.signingCAKey = signingCAKey }
    spec.autoLockManagers = autoLockManagers
    return spec
  }

  /// The complete cluster spec that results from these settings alone. An update request replaces the whole spec, so
  /// absent fields become zero.
  var replacement: ClusterSpec {
    var blank = ClusterSpec()
    blank.taskHistoryRetentionLimit = 0
    blank.snapshotInterval = 0
    blank.keepOldSnapshots = 0
    blank.logEntriesForSlowFollowers = 0
    blank.heartbeatTick = 0
    blank.electionTick = 0
    blank.heartbeatPeriod = nil
    blank.nodeCertExpiry = nil
    return merged(into: blank)
  }
}

/// The join tokens and unlock key that a cluster update rotates.
public struct KeyRotationOptions: Sendable, Equatable {
  /// Whether to rotate the worker join token.
  public var workerToken = false
  /// Whether to rotate the manager join token.
  public var managerToken = false
  /// Whether to rotate the managers' unlock key.
  public var unlockKey = false

  /// Creates a value that rotates nothing.
  public init() {}
}

/// A request to attach a standalone container to a swarm network.
public struct NetworkAttachRequest: Sendable, Equatable {
  /// The container's ID.
  public var container: String
  /// The network's ID or name.
  public var network: String
  /// The requested IP addresses.
  public var addresses: [String]
  /// The node that runs the container.
  public var node: NodeID

  public init(container: String, network: String, addresses: [String] = [], node: NodeID) {
    self.container = container
    self.network = network
    self.addresses = addresses
    self.node = node
  }
}
