import Raft
import SimBase
import SwarmManager
import SwarmModel

/// Read-only views of a manager's timers and queues, for the timeline.
extension Manager {
  /// When this manager starts an election unless it hears from a leader first; nil if it leads or may not campaign.
  public var electionDeadline: Instant? { raft.electionDeadline }

  /// The number of votes that this manager has counted as a candidate.
  public var grantedVoteCount: Int { raft.grantedVoteCount }

  /// Returns when this manager, as the leader, marks a node as down unless the node reports first.
  public func heartbeatDeadline(of node: NodeID) -> Instant? {
    components?.value.dispatcher.heartbeatDeadline(of: node)
  }

  /// The messages that wait for a connection to another manager, oldest first.
  public var unsentMessages: [(recipient: NodeID, messages: [InterNodeMessage])] {
    peers.values.compactMap { peer in
      guard let node = peer.node, !peer.held.isEmpty else { return nil }
      return (node, peer.held.map(\.message))
    }
  }
}
