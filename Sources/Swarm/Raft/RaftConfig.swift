import SimBase

/// The timing and size limits of a Raft member. The defaults are swarmkit's, and a swarm cannot change them.
///
/// CheckQuorum is always on and PreVote always off, as swarmkit has them, so neither is an option.
///
/// Source: moby/swarmkit `manager/state/raft/raft.go` (`DefaultNodeConfig`), etcd-io/raft `raft.go` (`Config`).
public struct RaftConfig: Sendable {
  /// The interval between a member's ticks.
  public var tick = Duration.seconds(1)
  /// The minimum number of ticks without a leader before a follower starts an election. The actual timeout is drawn
  /// from `electionTicks ..< 2 * electionTicks` at every change of role or term. A leader checks every `electionTicks`
  /// ticks that a majority still responds.
  public var electionTicks = 10
  /// Ticks between a leader's heartbeats.
  public var heartbeatTicks = 1
  /// The size limit, in bytes, for the entries in one append message, and for the committed entries in one `RaftReadyBatch`.
  /// A larger entry is sent in a message of its own.
  public var maxBytesPerMessage = 65_535
  /// The maximum number of unacknowledged append messages to one follower.
  public var maxInflightMessages = 256
  /// The number of applied entries that stay in the log after a snapshot, so that slow followers can still catch up.
  public var keptEntries: UInt64 = 500
  /// The most bytes of entries that `compactLogEarly(to:)` keeps for a slow follower. swarmkit has no such limit.
  public var maxBytesForSlowFollowers: Int = 16 << 20
  /// A deliberate Raft bug, so that a test can verify that randomized fault testing detects it.
  package var plantedBug: InjectedRaftBug?

  /// Creates a configuration with swarmkit's defaults.
  public init() {}

  /// Traps if the configuration is invalid.
  func assertValid() {
    precondition(tick > .zero, "a tick takes time")
    precondition(heartbeatTicks > 0, "a leader must send heartbeats")
    precondition(electionTicks > heartbeatTicks, "an election timeout must outlast a heartbeat")
    precondition(maxInflightMessages > 0, "a leader must be allowed to send")
  }
}

/// The deliberate Raft bugs that a test can enable.
package enum InjectedRaftBug: Sendable, CaseIterable {
  /// The member's vote is not persisted, so that after a restart the member may vote twice in one term.
  case voteIsNotPersisted
}
