import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Records the managers' timers and the messages between nodes, which the presenter's view animates.
///
/// It only reads the world. It records nothing while the lab has more than `nodeLimit` nodes.
struct ProtocolRecorder: Sendable {
  /// What was last recorded of one manager.
  private struct ManagerState: Sendable {
    var election: ProtocolTimer?
    var heartbeats: SortedMap<HostID, ProtocolTimer> = [:]
    var unsentCounts: SortedMap<NodeID, Int> = [:]
  }

  static let nodeLimit: Int = 16
  private static let segmentDuration: Duration = .seconds(10)
  /// How long after a timeline event segments count as eventful. A new leader waits up to 33 s for a heartbeat.
  private static let eventfulDuration: Duration = .seconds(45)
  /// Of a burst of log entries or assignments between two nodes, one message in this interval is recorded.
  private static let burstInterval: Duration = .milliseconds(200)

  var lastTimelineEventTime: Instant?
  private var managers: SortedMap<HostID, ManagerState> = [:]
  private var current: ProtocolSegment
  /// The size that the current segment began with.
  private var initialRecordCount: Int = 0
  private var finished: [ProtocolSegment] = []
  private var finishedRecordCount: Int = 0
  private var isLabTooLarge: Bool = false

  init(_ world: World, roster: SwarmMembershipCache) {
    current = ProtocolSegment(since: world.now, at: world.now)
    recordAllMachines(in: world, roster: roster)
    // The messages that already wait for a connection were sent before the recording began.
    current.messages = []
  }

  /// Records the effects of an event that may have changed any machine, such as a fault.
  mutating func recordAllMachines(in world: World, roster: SwarmMembershipCache) {
    isLabTooLarge = world.machines.count > Self.nodeLimit
    if isLabTooLarge {
      managers = [:]
      return
    }
    recordSentMessages(in: world)
    for host in managers.keys where !world.machineExists(host) { recordStoppedManager(at: host, in: world) }
    for host in world.machines { recordManager(at: host, in: world, roster: roster) }
  }

  /// Records the effects of an event at one machine.
  mutating func recordEvent(at host: HostID, in world: World, roster: SwarmMembershipCache) {
    if isLabTooLarge { return }
    if world.now - current.since >= Self.segmentDuration { finishSegment(at: world.now) }
    recordSentMessages(in: world)
    recordManager(at: host, in: world, roster: roster)
  }

  // MARK: Segments

  /// Removes and returns all segments up to `now`, thinned out to about `limit` records.
  mutating func takeSegments(at now: Instant, limit: Int) -> [ProtocolSegment] {
    if now > current.since || current.recordCount > initialRecordCount { finishSegment(at: now) }
    var segments: [ProtocolSegment] = finished
    finished = []
    finishedRecordCount = 0
    segments.thinOut(toRecordCount: limit)
    return segments
  }

  private mutating func finishSegment(at now: Instant) {
    current.at = now
    if let time = lastTimelineEventTime, current.since - time < Self.eventfulDuration {
      current.isNearTimelineEvent = true
      if let previous = finished.indices.last { finished[previous].isNearTimelineEvent = true }
    }
    finished.append(current)
    finishedRecordCount += current.recordCount
    if finishedRecordCount > 2 * ProtocolSegment.historyRecordLimit {
      finished.thinOut(toRecordCount: ProtocolSegment.historyRecordLimit)
      finishedRecordCount = finished.recordCount
    }
    current = ProtocolSegment(since: now, at: now)
    for state in managers.values {
      if let election = state.election { current.timers.append(election) }
      current.timers += state.heartbeats.values
    }
    initialRecordCount = current.recordCount
  }

  // MARK: Timers

  private mutating func recordManager(at host: HostID, in world: World, roster: SwarmMembershipCache) {
    guard let manager = world[host].manager else { return recordStoppedManager(at: host, in: world) }
    let status: RaftStatus = manager.raftStatus
    let timer = ProtocolTimer(
      at: world.now, manager: world.name(of: host),
      kind: .election(role: status.role, term: status.term, votes: manager.grantedVoteCount),
      deadline: world.isFrozen(host) ? nil : manager.electionDeadline)
    let previous: ProtocolTimer? = managers[host]?.election
    if timer.kind != previous?.kind || timer.deadline != previous?.deadline {
      managers[host, default: ManagerState()].election = timer
      current.timers.append(timer)
    }

    var deadlines: SortedMap<HostID, Instant> = [:]
    if manager.isLeading, !world.isFrozen(host) {
      for (id, _) in manager.store.nodes {
        guard let deadline = manager.heartbeatDeadline(of: id),
          let node = roster.host(of: id, in: manager.store, world: world)
        else { continue }
        // A machine that has left and joined again is two swarm nodes. The one that still reports counts.
        deadlines[node] = max(deadline, deadlines[node] ?? deadline)
      }
    }
    recordHeartbeatDeadlines(deadlines, of: host, in: world)
    recordUnsentMessages(of: manager, at: host, in: world, roster: roster)
  }

  private mutating func recordStoppedManager(at host: HostID, in world: World) {
    guard managers.contains(host) else { return }
    recordHeartbeatDeadlines([:], of: host, in: world)
    managers[host] = nil
    let stopped: ProtocolTimer.Kind = .election(role: nil, term: 0, votes: 0)
    current.timers.append(ProtocolTimer(at: world.now, manager: world.name(of: host), kind: stopped, deadline: nil))
  }

  private mutating func recordHeartbeatDeadlines(
    _ deadlines: SortedMap<HostID, Instant>, of leader: HostID, in world: World
  ) {
    let known: SortedMap<HostID, ProtocolTimer> = managers[existing: leader].heartbeats
    let cancelled: [HostID] = known.keys.filter { !deadlines.contains($0) }
    for node in cancelled + deadlines.keys where deadlines[node] != known[node]?.deadline {
      let timer = ProtocolTimer(
        at: world.now, manager: world.name(of: leader), kind: .heartbeat(node: world.name(of: node)),
        deadline: deadlines[node])
      managers[existing: leader].heartbeats[node] = timer.deadline == nil ? nil : timer
      current.timers.append(timer)
    }
  }

  // MARK: Messages

  private mutating func recordSentMessages(in world: World) {
    for sent in world.sentMessages ?? [] {
      recordMessage(sent.message, from: sent.sender, to: sent.recipient, arrival: sent.arrival, in: world)
    }
  }

  /// Records the new messages to managers that cannot be connected to. Such messages never reach the network.
  private mutating func recordUnsentMessages(
    of manager: Manager, at host: HostID, in world: World, roster: SwarmMembershipCache
  ) {
    var counts: SortedMap<NodeID, Int> = [:]
    for (id, messages) in manager.unsentMessages {
      counts[id] = messages.count
      guard let recipient = roster.host(of: id, in: manager.store, world: world),
        !world[recipient].isManager || !world.canExchangePackets(between: host, and: recipient)
      else { continue }
      for message in messages.dropFirst(managers[existing: host].unsentCounts[id] ?? 0) {
        recordMessage(message, from: host, to: recipient, arrival: nil, in: world)
      }
    }
    managers[existing: host].unsentCounts = counts
  }

  private mutating func recordMessage(
    _ content: InterNodeMessage, from sender: HostID, to recipient: HostID, arrival: Instant?, in world: World
  ) {
    guard sender != recipient, let kind = ProtocolMessage.Kind(content) else { return }
    let message = ProtocolMessage(
      at: world.now, kind: kind, sender: world.name(of: sender), recipient: world.name(of: recipient), arrival: arrival)
    if kind.comesInBursts {
      for earlier in current.messages.reversed() {
        if message.at - earlier.at >= Self.burstInterval { break }
        if earlier.kind == kind, earlier.sender == message.sender, earlier.recipient == message.recipient { return }
      }
    }
    current.messages.append(message)
  }
}
