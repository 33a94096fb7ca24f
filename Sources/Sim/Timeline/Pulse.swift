import Engine
import Raft
import SimKernel
import SwarmModel
import SwarmNode
import World

/// The little of a node that is asked after every event: while it stays the same, so does what is shown of the node.
struct Pulse: Sendable, Equatable {
  let isUp: Bool
  let isFrozen: Bool
  let state: LocalState
  let member: NodeID?
  let raft: RaftStatus?
  private let reachableManagers: Int
  /// Whatever becomes of a container is an event of its engine.
  private let engineEvents: Int

  init(of host: HostID, in world: World) {
    isUp = world[host].isUp
    isFrozen = world.isFrozen(host)
    state = world[host].localState
    member = world[host].nodeID
    raft = world[host].raftStatus
    reachableManagers = raft == nil ? 0 : world[host].raftMembers.count { $0.isReachable }
    engineEvents = world[host].engine.eventEnd
  }
}
