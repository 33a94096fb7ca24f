import EngineTypes
import Invariants
import SimBase
import SwarmModel
import SwarmStore

/// An API request that changes the swarm and has not been answered yet. If it succeeds, the invariant checker verifies
/// that the change is in the Raft log.
struct PendingSwarmWriteRequest: Sendable {
  private enum ExpectedWrite: Sendable {
    case make(collection: String)
    case given(AcknowledgedWrite)
  }

  let cluster: ClusterID
  private let kind: ExpectedWrite

  /// Creates a record of a request that creates, updates or deletes a swarm object. Returns nil if the request's effect
  /// cannot be verified in the Raft log.
  ///
  /// `store` is the swarm's state at the time of the request. It is used to resolve object names to IDs.
  init?(_ request: EngineRequest, in cluster: ClusterID, store: Store) {
    self.cluster = cluster
    var path = Substring(request.target)
    var query = Substring()
    if let mark = path.firstIndex(of: "?") { (path, query) = (path[..<mark], path[path.index(after: mark)...]) }
    var segments = path.split(separator: "/").map(String.init)
    if let first = segments.first, first.hasPrefix("v1.") { segments.removeFirst() }
    switch (request.method, segments.count) {
    case ("POST", 2) where segments[1] == "create": kind = .make(collection: segments[0])
    case ("POST", 3) where segments[2] == "update":
      let version = query.split(separator: "&").first { $0.hasPrefix("version=") }.flatMap { UInt64($0.dropFirst(8)) }
      guard let version else { return nil }
      if segments[0] == "nodes", let node = NodeID(segments[1]) {
        kind = .given(.changedNode(node, from: version))
      } else if let object = Self.resolveObjectID(collection: segments[0], nameOrID: segments[1], in: store) {
        kind = .given(.changed(object, from: version))
      } else {
        return nil
      }
    case ("DELETE", 2):
      guard let object = Self.resolveObjectID(collection: segments[0], nameOrID: segments[1], in: store) else {
        return nil
      }
      kind = .given(.removed(object))
    default: return nil
    }
  }

  /// Returns the store change that a successful response to this request confirms. `body` is the body of that response.
  func acknowledgedWrite(responseBody body: [UInt8]) -> AcknowledgedWrite? {
    switch kind {
    case .given(let promise): return promise
    case .make(let collection):
      guard let json = try? JSON.parse(body), let id = json["ID"].string ?? json["Id"].string else { return nil }
      return Self.parseObjectID(collection: collection, id: id).map(AcknowledgedWrite.created)
    }
  }

  /// Parses the ID of a swarm object. Returns nil for a node-local network, which is not in the swarm's store. The ID
  /// of a node-local network is longer than a swarm ID.
  private static func parseObjectID(collection: String, id: String) -> SwarmObjectID? {
    switch collection {
    case "services": ServiceID(id).map(SwarmObjectID.service)
    case "networks": NetworkID(id).map(SwarmObjectID.network)
    case "secrets": SecretID(id).map(SwarmObjectID.secret)
    case "configs": ConfigID(id).map(SwarmObjectID.config)
    default: nil
    }
  }

  private static func resolveObjectID(collection: String, nameOrID text: String, in store: Store) -> SwarmObjectID? {
    switch collection {
    case "services":
      (store.service(named: text)?.value.id).map(SwarmObjectID.service)
        ?? parseObjectID(collection: collection, id: text)
    case "networks":
      (store.network(named: text)?.value.id).map(SwarmObjectID.network)
        ?? parseObjectID(collection: collection, id: text)
    case "secrets":
      (store.secret(named: text)?.value.id).map(SwarmObjectID.secret) ?? parseObjectID(collection: collection, id: text)
    case "configs":
      (store.config(named: text)?.value.id).map(SwarmObjectID.config) ?? parseObjectID(collection: collection, id: text)
    default: nil
    }
  }
}
