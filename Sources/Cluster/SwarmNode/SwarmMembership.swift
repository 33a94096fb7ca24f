import EngineTypes
import Raft
import SimBase
import SimKernel
import SwarmManager
import SwarmModel
import SwarmWorker

/// A running node's swarm state: its identity, its agent, its manager if any, and pending role changes.
struct SwarmMembership: Sendable {
  /// How the agent reaches a manager.
  enum AgentChannel: Sendable, Equatable {
    case local
    case remote(ConnectionID, ManagerPeer)
  }

  /// How a certificate request reaches a manager.
  enum CertificateChannel: Sendable, Equatable {
    case local
    case remote(ConnectionID)
  }

  /// The state of a new manager's attempt to join the Raft cluster.
  struct RaftJoinAttempt: Sendable {
    var connection: ConnectionID?
    /// When to retry joining the Raft cluster, or when the current attempt times out.
    var deadline: Instant?
    /// The messages that other managers sent before Raft started; they are delivered once it has.
    var early: [(connection: ConnectionID, wire: InterNodeMessage)] = []
  }

  static let forcedRenewalDelay = Duration.milliseconds(500)
  static let renewalBackoff = Duration.seconds(5)
  static let maxRenewalBackoff = Duration.hours(1)
  static let joinTimeout = Duration.seconds(20)
  /// How long store changes are omitted from the event stream after a node has created a swarm and become active.
  static let foundingEventDelay = Duration.milliseconds(1)
  static let raftJoinTimeout = Duration.seconds(25)
  static let raftJoinPause = Duration.seconds(1)
  static let demotionTimeout = Duration.seconds(16)

  var state = LocalNodeState.pending
  var identity: NodeIdentity?
  var remotes = ManagerPicker()
  var agent: Agent?
  /// The node's manager, if any. It is boxed because it is larger than all other fields and most nodes have none.
  var manager: CopyOnWriteBox<Manager>?
  var raftJoin: RaftJoinAttempt?

  var agentChannel: AgentChannel?
  /// The error to log when the agent's dispatcher session ends; nil if no error has occurred, as when the session times
  /// out.
  var sessionError: String?
  /// The number of times that the agent has tried to connect since the node started.
  var agentAttempts = 0
  /// Whether the agent should connect to a manager on another node. Set if the local manager did not grant the agent a
  /// session at startup, which happens when the node was demoted while it was down.
  var triesOtherManager = false
  var agentCalls = SortedMap<UInt64, AgentSession.CallKind>()
  /// The agent's queued task status reports. The first element is the report that is being sent.
  var statusReports: [DispatcherCall] = []
  /// The Engine API requests that await a manager's reply over the agent's connection, by call number.
  var requestCalls = SortedMap<UInt64, RequestID>()
  var certificate: CertificateRequester?
  var certificateChannel: CertificateChannel?
  var lastCall: UInt64 = 0

  /// When the node will next renew its certificate.
  var renewAt: Instant?
  var renewalFailures: Int64 = 0
  /// When a manager that was removed from Raft stops waiting to be issued a worker certificate. Halfway through the
  /// wait, the node requests that certificate itself.
  ///
  /// Source: moby/swarmkit `node/node.go` (`superviseManager`).
  var demotionDeadline: Instant?
  var hasAskedForDemotion = false
  /// The role that the node's spec asks for, according to the dispatcher's last session message.
  var desiredRole: NodeRole?

  /// The node that created the swarm omits store changes from its event stream until this time. This imitates Docker,
  /// which starts watching the store only once the node is active.
  var ignoresStoreEventsUntil: Instant?

  /// The deadline for a restarted engine to rejoin its swarm. Until then, the engine holds back API requests while it
  /// rejoins. Nil once the wait is over.
  ///
  /// Source: moby/moby `daemon/cluster/cluster.go` (`Start`), `cmd/dockerd/daemon.go` (`createAndStartCluster`).
  var startupDeadline: Instant?

  /// The Engine API request (`init`, `join` or `unlock`) that is waiting for the node to become active. It times out at
  /// `waitDeadline`.
  var waiting: RequestID?
  var waitDeadline: Instant?
  var joinAddr: String?
  var joinAdvertise = ""
  var joinListen = ""
  var advertisedIP = ""
  /// Whether this membership was restored from disk when the engine started, instead of being created by `init` or
  /// `join`.
  var isFromDisk = false
  var wantsSync = false
  /// The node's private keys; empty while it is locked.
  var secrets = NodePrivateKeys()
  /// The unlock key that encrypts the secrets on disk; nil without autolock.
  var lockKey: UnlockKey?
  var knownManagers: [ManagerPeer] = []
  /// The attachments of standalone containers to swarm networks.
  var standaloneAttachments: [StandaloneNetworkAttachment] = []

  /// Whether the node accepts connections as a manager.
  var isServing: Bool { manager != nil || raftJoin != nil }

  /// Returns the next time at which a timer is due. It is `mutating` to avoid copying the optional manager.
  mutating func findNextDeadline() -> Instant? {
    var next = earliest(agent?.nextDeadline, manager?.value.findNextDeadline())
    next = earliest(next, earliest(certificate?.nextDeadline, raftJoin?.deadline))
    return earliest(next, earliest(earliest(demotionDeadline, startupDeadline), earliest(renewAt, waitDeadline)))
  }
}
