import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Generates timeline events for a machine's own state changes: shutdown, leaving the swarm, locking and elections.
struct MachineTimelineEventBuilder {
  let host: HostID
  let world: World
  let roster: SwarmMembershipCache

  private var name: String { world.name(of: host) }

  func makeEvents(from old: NodeStatusSnapshot, to new: NodeStatusSnapshot) -> [TimelineEvent] {
    var result: [TimelineEvent] = []
    if old.isUp, !new.isUp, !world.faults.isKeptDownByFault(host) {
      result.append(TimelineEvent(.failure, EventMessage(.dockerStops, name), keys: [.init(.off, name)]))
    }
    if old.state == .active, new.state == .inactive, new.isUp {
      result.append(TimelineEvent(.news, EventMessage(.leavesSwarm, name), keys: [.init(.off, name)]))
    }
    if old.state != .locked, new.state == .locked {
      result.append(TimelineEvent(.news, EventMessage(.locked, name)))
    }
    if let raft = new.raft, let election = makeElectionEvent(from: old.raft, to: raft) { result.append(election) }
    return result.addingSubjects([name])
  }

  private func makeElectionEvent(from old: RaftStatus?, to new: RaftStatus) -> TimelineEvent? {
    if old?.role == new.role && old?.leader == new.leader { return nil }
    guard let store = world[host].store, let cluster = world[host].clusterID else { return nil }
    let members = world[host].raftMembers
    let majority = members.count / 2 + 1
    func unreachabilityCauseKeys(of nodeIDs: [NodeID]) -> [TimelineEvent.EventReference] {
      (nodeIDs.compactMap { roster.host(of: $0, in: store, world: world) } + [host]).flatMap {
        world.faultEventsCausingUnreachability(of: $0)
      }
    }
    switch new.role {
    case .leader where members.count <= 1:
      return TimelineEvent(.election, EventMessage(.leadsAlone, name), keys: [.init(.leader, cluster)])
    case .leader:
      return TimelineEvent(
        .election, EventMessage(.winsElection, name, Int(new.term)), keys: [.init(.leader, cluster)],
        because: [.init(.candidacy, name)])
    case .candidate where members.count > 1:
      return TimelineEvent(
        .news, EventMessage(.asksForVotes, name, majority, members.count), keys: [.init(.candidacy, name)],
        because: unreachabilityCauseKeys(
          of: members.filter { !$0.isReachable || $0.node == roster.leaders[host] }.map(\.node)))
    case .follower where old?.role == .leader && old?.term == new.term:
      return TimelineEvent(
        .election, EventMessage(.losesQuorum, name, majority, members.count),
        because: unreachabilityCauseKeys(of: members.map(\.node)))
    case .follower where old?.role == .leader:
      return TimelineEvent(.election, EventMessage(.seesNewerTerm, name, Int(new.term)))
    case .follower:
      return members.first { $0.id == new.leader }.map {
        TimelineEvent(
          .detail,
          EventMessage(.follows, name, roster.displayName(of: $0.node, in: store, world: world), Int(new.term)),
          because: [.init(.leader, cluster)])
      }
    case .candidate: return nil
    }
  }
}
