import SwarmModel

/// The Raft state that the control API needs: the members, the leader, and each member's reachability.
///
/// The manager builds it from its Raft node for each request. Source: moby/swarmkit
/// `manager/state/raft/raft.go` (`GetMemberlist`, `CanRemoveMember`).
public struct RaftMembershipView: Sendable, Equatable {
  /// A manager in the Raft group.
  public struct Member: Sendable, Equatable {
    public var node: NodeID
    /// The address at which other managers reach this member, such as `10.0.0.11:2377`.
    public var address: String
    public var isLeader: Bool
    /// Whether the leader's last message reached this member; always true for the leader.
    public var isReachable: Bool

    public init(node: NodeID, address: String, isLeader: Bool, isReachable: Bool) {
      self.node = node
      self.address = address
      self.isLeader = isLeader
      self.isReachable = isReachable
    }
  }

  /// The members, ascending by node ID.
  public private(set) var members: [Member]

  public init(_ members: [Member] = []) { self.members = members.sorted { $0.node < $1.node } }

  /// Returns the Raft member on a node, or nil if the node is not a member.
  public func member(on node: NodeID) -> Member? { members.first { $0.node == node } }

  /// Returns whether the other reachable members would still form a quorum after this node's removal.
  ///
  /// The quorum is that of the smaller group. Either of two managers may therefore be removed, but the last manager may
  /// not.
  public func canRemove(_ node: NodeID) -> Bool {
    let others = members.count { $0.isReachable && $0.node != node }
    return others >= (members.count - 1) / 2 + 1
  }
}
