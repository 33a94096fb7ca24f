import SimBase

/// One member of a Raft cluster, which agrees with the other members on a replicated log.
///
/// It does no I/O. Its caller feeds it inputs and, while `hasReady` is true, takes a `RaftReadyBatch`, processes its fields
/// in order, and calls `advance`. At most one `RaftReadyBatch` is outstanding; messages may arrive meanwhile.
///
/// **Roles.** A *follower* only responds to messages. If it has not heard from a leader for its election timeout (10 to
/// 19 ticks, drawn anew at every change of role or term), it becomes a *candidate* in the next term. A candidate that
/// wins a majority becomes the *leader* and appends an empty entry, whose commit also commits all earlier entries. A
/// leader that has not heard from a majority for 10 ticks steps down (CheckQuorum). While a member has a live leader it
/// ignores vote requests (the leader lease), unless they belong to a leadership transfer.
///
/// **Disruption.** There is no PreVote, as swarmkit has none: a member that was cut off and campaigned in vain comes
/// back with a higher term, answers the leader's heartbeat with it, and so forces an election.
///
/// **Membership.** Members change one at a time, and a change takes effect on each member when that member applies it.
/// A change proposed while another is unapplied becomes an empty entry. A member with committed but unapplied changes
/// does not campaign. A removed member does not stop by itself: its caller must stop it.
///
/// **Time.** Each node ticks once a second, at its own phase. A paused node gets one tick when it resumes, as with a Go
/// ticker, and then continues at its phase.
///
/// **Differs from Docker:** the tick phase is random, whereas a Go ticker starts with its process. Read-only requests,
/// learners, joint consensus and batched disk writes (`AsyncStorageWrites`) are missing: swarmkit uses none of them.
///
/// Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)", cited as
/// "Raft §"; etcd-io/raft v3.6 `raft.go`, `rawnode.go`; moby/swarmkit `manager/state/raft/raft.go`.
public struct RaftNode<Payload: Sendable>: Sendable {
  public let id: RaftID
  let config: RaftConfig

  // Persistent state.
  var term: UInt64 = 0
  var vote: RaftID?
  var log: RaftLog<Payload>

  // Volatile state, which a crash loses.
  var role = RaftRole.follower
  var leader: RaftID?
  /// The voting members in ascending order of ID, each with its replication progress as tracked by the leader.
  var peers: [VotingPeer] = []
  /// The responses to this candidate's vote request. Only each voter's first response counts.
  var votes: [(voter: RaftID, isGranted: Bool)] = []
  /// For a follower or candidate, the number of ticks since it last heard from a leader or granted a vote. For a
  /// leader, the number of ticks since its last quorum check.
  var electionElapsedTicks = 0
  var heartbeatElapsedTicks = 0
  var electionTimeoutTicks = 0
  var transferee: RaftID?
  /// The log index that must be applied before another membership change may be proposed.
  var pendingChangeIndex: UInt64 = 0
  /// The member list as of the last applied entry.
  var membership: RaftMembership<Payload>
  var ticksWithoutLeader = 0
  /// The time of the next tick, when the caller must call `step(.wake, …)`.
  public internal(set) var nextTick: Instant
  /// Whether this member starts an election immediately once it finds that it is the cluster's only member.
  var campaignsIfAlone = false
  /// The `replicatedIndex` in the last heartbeat that this member received.
  var announcedReplicatedIndex: UInt64 = 0

  // What the next `RaftReadyBatch` is made of.
  var messages: [RaftMessage<Payload>] = []
  /// Votes and acknowledgements for other members, which may be sent only after the state is persisted.
  var messagesAfterPersist: [RaftMessage<Payload>] = []
  /// The votes and append acknowledgements that this member gives to itself. They count only after its state is
  /// persisted.
  var selfAcknowledgements: [SelfAcknowledgement] = []
  var savedHardState = RaftHardState()
  var reportedSoftState = RaftSoftState(role: .follower, leader: nil)
  var outstanding: BatchAwaitingAdvance?
  /// Whether this member is the leader and has applied its whole log, so that proposals may be made.
  var isReadyToLead = false

  struct VotingPeer: Sendable {
    let id: RaftID
    var progress: RaftFollowerProgress
  }

  struct SelfAcknowledgement: Sendable {
    let term: UInt64
    /// The index of the last log entry that this member acknowledges, or nil if this value represents a vote.
    let index: UInt64?
  }

  /// The parts of a `RaftReadyBatch` that the node keeps while the caller processes it. The node needs them when the caller
  /// calls `advance`.
  struct BatchAwaitingAdvance: Sendable {
    let ownPromises: [SelfAcknowledgement]
    let lastIndex: UInt64
    let snapshot: RaftSnapshot<Payload>?
    let committed: [RaftEntry<Payload>]
  }

  /// Restarts a member from its persisted state. Unless it is the only member, it waits for its election timeout before
  /// it starts an election.
  ///
  /// `rejoined` is the member list from a repeated join request, if there was one. A member needs that list if it
  /// crashed after it was added but before it heard from the leader. Such a member knows no peers. It cannot vote until
  /// the leader contacts it or it joins again.
  public init(
    restarting durable: RaftPersistedState<Payload>, rejoined: [RaftMember<Payload>]? = nil,
    config: RaftConfig = RaftConfig(), at now: Instant, rng: inout SeededRNG
  ) {
    let list = durable.snapshot?.membership ?? RaftMembership()
    let known = rejoined.map { RaftMembership(members: $0, removed: list.removed) } ?? list
    self.init(durable, membership: known, config, now, &rng)
    campaignsIfAlone = true
  }

  /// Creates the first member of a new cluster. Its log starts with its own membership, and it campaigns immediately.
  ///
  /// `payload` is the member's metadata, which is stored in that first membership entry.
  public static func bootstrap(
    _ id: RaftID, payload: Shared<Payload>?, size: Int = 0, config: RaftConfig = RaftConfig(), at now: Instant,
    rng: inout SeededRNG
  ) -> RaftNode {
    let membership = RaftMembership(members: [RaftMember(id: id, payload: payload)])
    var node = RaftNode(RaftPersistedState(owner: id), membership: membership, config, now, &rng)
    node.becomeFollower(term: 1, leader: nil, rng: &rng)
    let change = RaftMembershipChange(.add, id)
    node.log.append([RaftEntry(term: 1, index: 1, kind: .change(change), size: size, payload: payload)])
    node.log.raiseCommitIndex(to: 1)
    node.addVoter(id)
    node.campaignsIfAlone = true
    return node
  }

  /// Creates a member that a leader has just added. Its log is empty until the leader replicates to it.
  ///
  /// `members` is the member list from the leader's response to the join request.
  public static func makeJoiningMember(
    _ id: RaftID, members: [RaftMember<Payload>], config: RaftConfig = RaftConfig(), at now: Instant,
    rng: inout SeededRNG
  ) -> RaftNode {
    RaftNode(RaftPersistedState(owner: id), membership: RaftMembership(members: members), config, now, &rng)
  }

  private init(
    _ durable: RaftPersistedState<Payload>, membership: RaftMembership<Payload>, _ config: RaftConfig, _ now: Instant,
    _ rng: inout SeededRNG
  ) {
    config.assertValid()
    id = durable.owner
    self.config = config
    self.membership = membership
    log = RaftLog(snapshot: durable.snapshot, entries: durable.entries)
    nextTick = now + rng.duration(in: .nanoseconds(1)..<config.tick + .nanoseconds(1))
    for voter in durable.snapshot?.voters ?? [] { addVoter(voter) }
    savedHardState = durable.hardState
    savedHardState.commit = durable.commit
    log.raiseCommitIndex(to: durable.commit)
    becomeFollower(term: durable.hardState.term, leader: nil, rng: &rng)
    vote = durable.hardState.vote
    // Load the removed members now, so that the caller does not contact them while the log is replayed.
    if log.committed >= log.firstIndex {
      for index in log.firstIndex...log.committed {
        if case .change(let change) = log[index].kind, change.action == .remove {
          self.membership.remove(change.member)
        }
      }
    }
  }

  /// Processes an input. Its effects appear in the next `RaftReadyBatch`.
  ///
  /// The RNG is used only for election timeouts.
  @discardableResult
  public mutating func step(_ input: RaftInput<Payload>, at now: Instant, rng: inout SeededRNG) -> RaftInputResult {
    switch input {
    case .wake: tickIfDue(at: now, rng: &rng)
    case .message(let message): handleMessage(message, rng: &rng)
    case .propose(let payload, let size): return proposeEntry(kind: .normal, payload: payload, size: size)
    case .proposeChange(let change, let payload, let size):
      return proposeMembershipChange(change, payload: payload, size: size)
    case .transferLeadership(let member): transferLeadership(to: member)
    case .campaign: startElectionIfAllowed(isLeadershipTransfer: false, rng: &rng)
    case .unreachable(let member): handleUnreachableFollower(member)
    case .snapshotSent(let member, let succeeded): handleSnapshotSent(to: member, succeeded: succeeded)
    }
    return .accepted
  }

  // MARK: Ticks

  private mutating func tickIfDue(at now: Instant, rng: inout SeededRNG) {
    if now < nextTick { return }
    let missed = (now - nextTick).nanoseconds / config.tick.nanoseconds
    nextTick += config.tick * (missed + 1)
    tick(rng: &rng)
    ticksWithoutLeader = leader == nil ? ticksWithoutLeader + 1 : 0
  }

  private mutating func tick(rng: inout SeededRNG) {
    electionElapsedTicks += 1
    if role == .leader {
      tickLeader(rng: &rng)
    } else if isPromotable && electionElapsedTicks >= electionTimeoutTicks {
      electionElapsedTicks = 0
      startElectionIfAllowed(isLeadershipTransfer: false, rng: &rng)
    }
  }

  private mutating func tickLeader(rng: inout SeededRNG) {
    heartbeatElapsedTicks += 1
    if electionElapsedTicks >= config.electionTicks {
      electionElapsedTicks = 0
      stepDownIfQuorumLost(rng: &rng)
      transferee = nil
    }
    if role == .leader && heartbeatElapsedTicks >= config.heartbeatTicks {
      heartbeatElapsedTicks = 0
      for index in peers.indices where peers[index].id != id { sendHeartbeat(toPeerAt: index) }
    }
  }

  // MARK: Messages

  /// Handles a message: first compares its term with the current term, then dispatches on its kind.
  private mutating func handleMessage(_ message: RaftMessage<Payload>, rng: inout SeededRNG) {
    if message.isReply && peerIndex(of: message.from) == nil { return }
    if message.term > term {
      if case .vote(_, _, let isTransfer) = message.kind, !isTransfer, isInLease { return }
      becomeFollower(term: message.term, leader: message.isFromLeader ? message.from : nil, rng: &rng)
    } else if message.term < term {
      replyToStaleLeader(message)
      return
    }
    switch message.kind {
    case .vote(let lastIndex, let lastTerm, _):
      handleVoteRequest(from: message.from, lastIndex: lastIndex, lastTerm: lastTerm)
    case .voteReply(let isGranted):
      if role == .candidate { recordVote(isGranted: isGranted, from: message.from, rng: &rng) }
    case .append, .heartbeat, .snapshot: handleLeaderMessage(message, rng: &rng)
    case .appendReply(let index): handleAppendReply(matchIndex: index, from: message.from)
    case .appendRejection(let index, let hintIndex, let hintTerm):
      handleAppendRejection(rejectedIndex: index, hintIndex: hintIndex, hintTerm: hintTerm, from: message.from)
    case .heartbeatReply: handleHeartbeatReply(from: message.from)
    case .timeoutNow: if role == .follower { startElectionIfAllowed(isLeadershipTransfer: true, rng: &rng) }
    case .transferLeadership(let member): transferLeadership(to: member)
    }
  }

  /// Whether this member has heard from the leader so recently that it ignores vote requests (the leader lease).
  private var isInLease: Bool { leader != nil && electionElapsedTicks < config.electionTicks }

  /// Replies to an append or heartbeat from an earlier term, so that the old leader learns the current term and steps
  /// down. Other messages from earlier terms are dropped.
  ///
  /// The old leader cannot learn the term from vote requests, because it ignores them under CheckQuorum.
  private mutating func replyToStaleLeader(_ message: RaftMessage<Payload>) {
    switch message.kind {
    case .append, .heartbeat: enqueueMessage(.appendReply(index: 0), to: message.from)
    case .vote, .voteReply, .appendReply, .appendRejection, .heartbeatReply, .snapshot, .timeoutNow,
      .transferLeadership:
      break
    }
  }

  // MARK: Sending

  /// Queues a message in the current term. Votes and acknowledgements are held until the state is persisted.
  mutating func enqueueMessage(_ kind: RaftMessage<Payload>.Kind, to recipient: RaftID) {
    var message = RaftMessage(from: id, to: recipient, term: term, kind: kind)
    if case .heartbeat = kind { message.replicatedIndex = replicatedIndex }
    switch kind {
    case .voteReply, .appendReply, .appendRejection: messagesAfterPersist.append(message)
    case .vote, .append, .heartbeat, .heartbeatReply, .snapshot, .timeoutNow, .transferLeadership:
      messages.append(message)
    }
  }

  // MARK: Voters

  /// Returns the index of a voter in `peers`, or nil if it is not a voter.
  func peerIndex(of voter: RaftID) -> Int? { peers.firstIndex { $0.id == voter } }

  /// Adds `voter` to the voters, unless it is already included.
  mutating func addVoter(_ voter: RaftID) {
    let index = peers.firstIndex { $0.id >= voter } ?? peers.count
    if index < peers.count && peers[index].id == voter { return }
    // The new voter's log is probably empty; the first probe finds out. The voter starts as active, so that the next
    // quorum check does not depose the leader before the voter has had time to respond.
    var progress = RaftFollowerProgress(next: max(log.lastIndex, 1))
    progress.isRecentlyActive = true
    peers.insert(VotingPeer(id: voter, progress: progress), at: index)
  }

  /// Whether this member may become leader: it is a voter and its log is not waiting for a snapshot.
  var isPromotable: Bool { peerIndex(of: id) != nil && !log.isSnapshotPending }
}
