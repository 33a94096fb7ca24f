import SimBase
import SwarmManager
import SwarmModel
import SwarmWorker

/// The part of a node's swarm membership that is saved to disk and is not secret. The node uses it to rejoin the swarm
/// after a restart.
struct StoredNodeIdentity: Sendable, Archivable {
  /// The version of the archive format.
  static let version: UInt64 = 3

  var node = NodeID(raw: 0)
  var certificate = Certificate()
  /// The root CA that the node trusts, and the issuer of its certificate.
  var trust = NodeTLSInfo()
  var listenAddr = ""
  var advertiseAddr = ""
  var remotes = ManagerPicker()
  var availability = Availability.active

  init() {}

  mutating func archive(_ a: inout Archive) {
    var version = StoredNodeIdentity.version
    a.field(&version)
    if version != StoredNodeIdentity.version { a.markCorrupt() }
    a.field(&node)
    a.field(&certificate)
    a.field(&trust)
    a.field(&listenAddr)
    a.field(&advertiseAddr)
    a.field(&remotes)
    a.field(&availability)
  }
}

/// A node's swarm state, as `docker info` shows it.
public enum LocalNodeState: Sendable, Equatable {
  /// The node is not in a swarm.
  case inactive
  /// The node is joining or rejoining a swarm.
  case pending
  /// The node is a member of a swarm.
  case active
  /// The node has swarm state that it cannot read without the unlock key.
  case locked
  /// The node failed to join or start, with this message.
  case error(String)

  /// The state's name in the Engine API.
  public var apiName: String {
    switch self {
    case .inactive: "inactive"
    case .pending: "pending"
    case .active: "active"
    case .locked: "locked"
    case .error: "error"
    }
  }
}
