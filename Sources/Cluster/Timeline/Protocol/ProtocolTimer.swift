import EngineTypes
import Raft
import SimBase

/// The state of one of a manager's timers, from `at` until the next record of the same timer.
struct ProtocolTimer: Sendable {
  enum Kind: Sendable, Equatable {
    /// The manager's election timer. Its Raft state is included, because a whole election fits into one timeline
    /// frame. The role is nil once the manager has stopped.
    case election(role: RaftRole?, term: UInt64, votes: Int)
    /// The leader's deadline for a node's next heartbeat.
    case heartbeat(node: String)
  }

  let at: Instant
  let manager: String
  let kind: Kind
  /// Nil if the timer is not running.
  let deadline: Instant?

  var json: JSON {
    let deadline: JSON = deadline.map(JSON.of) ?? .null
    switch kind {
    case .election(let role, let term, let votes):
      return [
        "at": .of(at), "kind": "election", "manager": .of(manager), "deadline": deadline,
        "role": .of(role?.feedName), "term": .of(term), "votes": .of(votes),
      ]
    case .heartbeat(let node):
      return ["at": .of(at), "kind": "heartbeat", "manager": .of(manager), "deadline": deadline, "node": .of(node)]
    }
  }
}

extension RaftRole {
  var feedName: String {
    switch self {
    case .follower: "follower"
    case .candidate: "candidate"
    case .leader: "leader"
    }
  }
}
