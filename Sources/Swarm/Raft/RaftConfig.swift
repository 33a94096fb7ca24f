import SimBase

/// The timing and size limits of a Raft member. The defaults are swarmkit's, and a swarm cannot change them.
///
/// CheckQuorum is always on and PreVote always off, as swarmkit has them, so neither is an option.
///
/// Source: moby/swarmkit `manager/state/raft/raft.go` (`DefaultNodeConfig`), etcd-io/raft `raft.go` (`Config`).
public struct RaftConfig: Sendable {
  /// The interval between a member's ticks.
  public var tick = Duration.seconds(1)
  /// Ticks without a leader after which a follower may campaign: it draws `electionTicks ..< 2 * electionTicks` anew at
  /// every change of role or term. A leader checks at the same interval that a majority still responds.
  public var electionTicks = 10
  /// Ticks between a leader's heartbeats.
  public var heartbeatTicks = 1
  /// The most bytes of entries in one append, and of entries applied per `RaftReady`. A larger entry travels alone.
  public var maxBytesPerMessage = 65_535
  /// The most appends to one follower that are sent and not yet acknowledged.
  public var maxInflightMessages = 256
  /// How many applied entries stay in the log behind a snapshot, for followers that are a little slow.
  public var keptEntries: UInt64 = 500
  /// A deliberate Raft bug, so that a test can verify that randomized fault testing detects it.
  package var plantedBug: RaftPlantedBug?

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
package enum RaftPlantedBug: Sendable, CaseIterable {
  /// The vote is left out of the durable state, so that a member that restarts may vote twice in one term.
  case voteIsNotPersisted
}
