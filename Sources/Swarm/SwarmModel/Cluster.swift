import SimBase

/// The cluster's join tokens for workers and managers.
public struct JoinTokens: Sendable, Equatable, Archivable {
  public var worker = ""
  public var manager = ""

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&worker)
    a.field(&manager)
  }
}

/// A swarm's root certificate authority: its certificate and signing key.
public struct RootCA: Sendable, Equatable, Archivable {
  /// The root certificate's PEM.
  public var certificate = ""
  /// The root certificate's subject name, DER-encoded.
  public var subject: [UInt8] = []
  /// The root certificate's public key, DER-encoded.
  public var publicKey: [UInt8] = []
  /// The signing key: the 32 bytes of a P-256 key, or the PEM of a user-supplied key.
  public var key: [UInt8] = []
  /// The hexadecimal SHA-256 digest of the PEM certificate. It identifies this CA in join tokens and issued
  /// certificates.
  public var digest = ""

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&certificate)
    a.field(&subject)
    a.field(&publicKey)
    a.field(&key)
    a.field(&digest)
  }
}

/// The user's settings for the cluster. A field is optional where the Engine API distinguishes an absent value from
/// zero.
///
/// Source: moby/swarmkit `api/specs.proto` (`ClusterSpec`).
public struct ClusterSpec: Sendable, Equatable, Archivable {
  /// The name, always `default`, and labels.
  public var annotations = Annotations(name: "default")
  /// The number of tasks kept in each slot's history, including running tasks. A negative value keeps all tasks.
  public var taskHistoryRetentionLimit: Int64 = 5
  /// The number of log entries between snapshots; 0 disables snapshots.
  public var snapshotInterval: UInt64 = 10_000
  /// The number of older Raft snapshots to keep.
  public var keepOldSnapshots: UInt64 = 0
  /// The number of older Raft log entries that are kept after a snapshot, so that slow followers can catch up.
  public var logEntriesForSlowFollowers: UInt64 = 500
  /// The Raft heartbeat interval in ticks; checked only when a manager starts.
  public var heartbeatTick: UInt64 = 1
  /// The Raft election timeout in ticks; checked only when a manager starts.
  public var electionTick: UInt64 = 10
  /// The interval between an agent's heartbeats; nil means 5 s.
  public var heartbeatPeriod: Duration? = .seconds(5)
  /// The validity period of node certificates; nil means 90 days.
  public var nodeCertExpiry: Duration? = .hours(2160)
  /// A counter that is incremented to force a root rotation.
  public var forceRotate: UInt64 = 0
  /// The external certificate authorities as the client sent them, in compact JSON; empty if absent.
  public var externalCAs = ""
  /// The PEM root certificate of each external CA; an empty string means the current root.
  public var externalCACerts: [String] = []
  /// The user-supplied root certificate in PEM format; empty if the swarm generates its own. Never shown to clients.
  public var signingCACert = ""
  /// The PEM key for `signingCACert`. Never shown to clients.
  public var signingCAKey = ""
  /// The default log driver for tasks whose spec names none; nil if absent.
  public var taskLogDriver: DriverSpec?
  /// Whether managers need the unlock key after a restart.
  public var autoLockManagers = false

  /// Creates a spec with Docker's defaults.
  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&annotations)
    a.field(&taskHistoryRetentionLimit)
    a.field(&snapshotInterval)
    a.field(&keepOldSnapshots)
    a.field(&logEntriesForSlowFollowers)
    a.field(&heartbeatTick)
    a.field(&electionTick)
    a.field(&heartbeatPeriod)
    a.field(&nodeCertExpiry)
    a.field(&forceRotate)
    a.field(&externalCAs)
    a.field(&externalCACerts)
    a.field(&signingCACert)
    a.field(&signingCAKey)
    a.field(&taskLogDriver)
    a.field(&autoLockManagers)
  }
}

/// The certificate of a removed node, which managers reject until a week after its expiry.
public struct BlacklistedCertificate: Sendable, Equatable, Archivable {
  public var node = NodeID(raw: 0)
  /// The certificate's expiry time; nil keeps the entry forever.
  public var expiry: Instant?

  public init() {}
  public init(node: NodeID, expiry: Instant?) {
    self.node = node
    self.expiry = expiry
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&node)
    a.field(&expiry)
  }
}

/// The cluster object: one per swarm. Source: moby/swarmkit `api/objects.proto` (`Cluster`).
public struct Cluster: StoreObject {
  /// The cluster's ID, which is also the organisation in its certificates.
  public var id = ClusterID(raw: 0)
  public var meta = ObjectMeta()
  public var spec = ClusterSpec()
  /// The current root CA.
  public var rootCA = RootCA()
  /// The new root CA during a root rotation; nil otherwise.
  public var nextRootCA: RootCA?
  /// The new root's PEM certificate, cross-signed by the current root; empty outside a rotation.
  public var crossSigned = ""
  /// The value of the spec's `forceRotate` counter when the last root rotation began.
  public var lastForcedRotation: UInt64 = 0
  public var joinTokens = JoinTokens()
  /// The unlock key's text; empty when autolock is off.
  public var unlockKey = ""
  /// A logical clock that is incremented for every new network encryption key.
  public var encryptionKeyClock: UInt64 = 0
  /// The certificates of removed nodes.
  public var blacklist: [BlacklistedCertificate] = []
  /// Pools that overlay subnets come from, as CIDRs; empty means `10.0.0.0/8`.
  public var defaultAddressPool: [String] = []
  /// The prefix length of the subnets that are allocated from the default address pools.
  public var subnetSize: UInt32 = 24
  /// The UDP port for VXLAN overlay traffic; 0 means 4789.
  public var dataPathPort: UInt32 = 0

  public init() {}

  /// The CA that signs new certificates: the new root during a rotation, otherwise the current root.
  public var signingCA: RootCA { nextRootCA ?? rootCA }

  public mutating func archive(_ a: inout Archive) {
    a.field(&id)
    a.field(&meta)
    a.field(&spec)
    a.field(&rootCA)
    a.field(&nextRootCA)
    a.field(&crossSigned)
    a.field(&lastForcedRotation)
    a.field(&joinTokens)
    a.field(&unlockKey)
    a.field(&encryptionKeyClock)
    a.field(&blacklist)
    a.field(&defaultAddressPool)
    a.field(&subnetSize)
    a.field(&dataPathPort)
  }
}
