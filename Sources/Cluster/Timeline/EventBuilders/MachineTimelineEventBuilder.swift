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
      result.append(TimelineEvent(.failure, "Docker stops on \(name).", keys: [.init(.off, name)]))
    }
    if old.state == .active, new.state == .inactive, new.isUp {
      result.append(TimelineEvent(.news, "\(name) leaves the swarm.", keys: [.init(.off, name)]))
    }
    if old.state != .locked, new.state == .locked {
      result.append(TimelineEvent(.news, "\(name) is locked, and waits for docker swarm unlock."))
    }
    if let raft = new.raft, let election = makeElectionEvent(from: old.raft, to: raft) { result.append(election) }
    return result.addingSubjects([name])
  }

  private func makeElectionEvent(from old: RaftStatus?, to new: RaftStatus) -> TimelineEvent? {
    if old?.role == new.role && old?.leader == new.leader { return nil }
    guard let store = world[host].store, let cluster = world[host].clusterID else { return nil }
    let members = world[host].raftMembers
    let majority = "\(members.count / 2 + 1) of \(members.count)"
    func unreachabilityCauseKeys(of nodeIDs: [NodeID]) -> [TimelineEvent.EventReference] {
      (nodeIDs.compactMap { roster.host(of: $0, in: store, world: world) } + [host]).flatMap {
        world.faultEventsCausingUnreachability(of: $0)
      }
    }
    switch new.role {
    case .leader where members.count <= 1:
      return TimelineEvent(.election, "\(name) leads: it is the only manager.", keys: [.init(.leader, cluster)])
    case .leader:
      return TimelineEvent(
        .election, "\(name) wins the election of term \(new.term), and leads.", keys: [.init(.leader, cluster)],
        because: [.init(.candidacy, name)])
    case .candidate where members.count > 1:
      return TimelineEvent(
        .news, "\(name) has no leader and asks for votes. It needs \(majority).", keys: [.init(.candidacy, name)],
        because: unreachabilityCauseKeys(
          of: members.filter { !$0.isReachable || $0.node == roster.leaders[host] }.map(\.node)))
    case .follower where old?.role == .leader && old?.term == new.term:
      return TimelineEvent(
        .election, "\(name) steps down: a leader must hear from \(majority) managers, itself included.",
        because: unreachabilityCauseKeys(of: members.map(\.node)))
    case .follower where old?.role == .leader:
      return TimelineEvent(.election, "\(name) steps down: another manager has begun term \(new.term).")
    case .follower:
      return members.first { $0.id == new.leader }.map {
        TimelineEvent(
          .detail, "\(name) follows \(roster.displayName(of: $0.node, in: store, world: world)) in term \(new.term).",
          because: [.init(.leader, cluster)])
      }
    case .candidate: return nil
    }
  }
}
