import SimBase

@testable import Raft

/// Test-only accessors for a Raft member's state.
extension RaftNode {
  /// The IDs of the voters, in ascending order.
  var voters: [RaftID] { peers.map(\.id) }

  /// The term of the entry at this index; nil if it is not in the log any more or not yet.
  func term(at index: UInt64) -> UInt64? { log.term(at: index) }

  /// The first index that is still in the log.
  var firstIndex: UInt64 { log.firstIndex }

  /// Whether the others could still agree without this member: as many as make a majority of them must be reachable.
  ///
  /// `reachable` are those that this member has a working connection to; itself it always reaches.
  ///
  /// Source: moby/swarmkit `manager/state/raft/raft.go` (`CanRemoveMember`).
  func canRemove(_ member: RaftID, reachable: [RaftID]) -> Bool {
    let left = membership.members.count { $0.id != member && ($0.id == id || reachable.contains($0.id)) }
    return left >= (membership.members.count - 1) / 2 + 1
  }
}
