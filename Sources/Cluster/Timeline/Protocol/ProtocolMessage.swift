import EngineTypes
import Raft
import SimBase
import SwarmModel
import SwarmNode

/// A message of Raft, or between an agent and the dispatcher, as the feed reports it.
struct ProtocolMessage: Sendable {
  enum Kind: String, Sendable {
    case heartbeat, heartbeatReply, voteRequest, vote, voteRefusal, append, agentHeartbeat, registration, assignments

    /// Classifies a message; nil if the feed does not report such messages.
    init?(_ message: InterNodeMessage) {
      switch message {
      case .raft(let raft, _):
        switch raft.kind {
        case .heartbeat: self = .heartbeat
        case .heartbeatReply: self = .heartbeatReply
        case .vote: self = .voteRequest
        case .voteReply(let isGranted): self = isGranted ? .vote : .voteRefusal
        case .append(_, _, let entries, _) where !entries.isEmpty: self = .append
        default: return nil
        }
      case .call(_, .dispatcher(.heartbeat), _): self = .agentHeartbeat
      case .call(_, .dispatcher(.session), _): self = .registration
      case .reply(_, .dispatcher(.assignments)): self = .assignments
      default: return nil
      }
    }

    /// Whether the number of such messages grows with the work that the swarm does, and not only with time.
    var comesInBursts: Bool { self == .append || self == .assignments }
  }

  let at: Instant
  let kind: Kind
  let sender: String
  let recipient: String
  /// Nil if the message could not be delivered when it was sent.
  let arrival: Instant?

  var json: JSON {
    [
      "at": .of(at), "kind": .of(kind.rawValue), "from": .of(sender), "to": .of(recipient),
      "arrives": arrival.map(JSON.of) ?? .null,
    ]
  }
}
