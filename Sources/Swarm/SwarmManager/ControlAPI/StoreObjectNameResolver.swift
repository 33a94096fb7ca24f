import EngineTypes
import SimBase
import SwarmModel
import SwarmStore

/// Resolves a user's reference to a store object: first by exact ID, then by name, then by ID prefix.
///
/// Source: moby/moby `daemon/cluster/helpers.go`.
struct StoreObjectNameResolver {
  let store: Store

  /// Finds a node by ID or hostname; several nodes may share a hostname.
  func findNode(_ nameOrID: String) throws(APIError) -> Shared<Node> {
    try findObject(nameOrID: nameOrID, objectKind: "node", in: store.nodes) {
      store.nodes.values.filter {
        $0.value.description?.hostname == nameOrID
          || $0.value.description?.engineLabels[PlacementConstraint.capturedIDLabel] == nameOrID
      }
    }
  }

  func findService(_ nameOrID: String) throws(APIError) -> Shared<Service> {
    try findObject(nameOrID: nameOrID, objectKind: "service", in: store.services) {
      // The name index is case-insensitive, but names are case-sensitive.
      store.service(named: nameOrID).map { $0.value.name == nameOrID ? [$0] : [] } ?? []
    }
  }

  /// Finds a task by ID or by name (`web.1.<id>`).
  func findTask(_ nameOrID: String) throws(APIError) -> Shared<SwarmTask> {
    try findObject(nameOrID: nameOrID, objectKind: "task", in: store.tasks) {
      guard let last = nameOrID.split(separator: ".").last, let id = TaskID(String(last)), let task = store.tasks[id]
      else {
        return []
      }
      return task.value.name == nameOrID ? [task] : []
    }
  }

  /// Finds a network by ID, name or ID prefix. If there is none, the error has HTTP status 500 rather than 404, as in
  /// Docker, unless the API route overrides the status.
  func findNetwork(_ nameOrID: String) throws(APIError) -> Shared<Network> {
    try findObject(nameOrID: nameOrID, objectKind: "network", causeIfMissing: .system, in: store.networks) {
      store.network(named: nameOrID).map { $0.value.spec.annotations.name == nameOrID ? [$0] : [] } ?? []
    }
  }

  func findSecret(_ nameOrID: String) throws(APIError) -> Shared<Secret> {
    try findObject(nameOrID: nameOrID, objectKind: "secret", in: store.secrets) {
      store.secret(named: nameOrID).map { $0.value.isInternal ? [] : [$0] } ?? []
    }
  }

  func findConfig(_ nameOrID: String) throws(APIError) -> Shared<Config> {
    try findObject(nameOrID: nameOrID, objectKind: "config", in: store.configs) {
      store.config(named: nameOrID).map { [$0] } ?? []
    }
  }

  func findVolume(_ nameOrID: String) throws(APIError) -> Shared<ClusterVolume> {
    try findObject(nameOrID: nameOrID, objectKind: "volume", in: store.volumes) {
      store.volume(named: nameOrID).map { $0.value.spec.annotations.name == nameOrID ? [$0] : [] } ?? []
    }
  }

  private func findObject<Object: StoreObject>(
    nameOrID: String, objectKind kind: String, causeIfMissing absent: APIError.Cause = .notFound,
    in table: SortedMap<ID<Object.Tag>, Shared<Object>>, findByName named: () -> [Shared<Object>]
  ) throws(APIError) -> Shared<Object> {
    if let id = ID<Object.Tag>(nameOrID), let object = table[id] { return object }
    var hits = named()
    if hits.isEmpty { hits = StoreObjectNameResolver.findObjects(in: table, idPrefix: nameOrID) }
    guard let hit = hits.first else { throw APIError(absent, "\(kind) \(nameOrID) not found") }
    if hits.count > 1 {
      throw APIError(.invalidParameter, "\(kind) \(nameOrID) is ambiguous (\(hits.count) matches found)")
    }
    return hit
  }

  /// Returns the objects whose IDs start with `prefix`, in ascending order of ID.
  static func findObjects<Object: StoreObject>(
    in table: SortedMap<ID<Object.Tag>, Shared<Object>>, idPrefix prefix: String
  ) -> [Shared<Object>] {
    guard let low = ID<Object.Tag>(leastWithPrefix: prefix) else { return [] }
    var hits: [Shared<Object>] = []
    for (id, object) in table.entries(from: low) {
      if !id.description.hasPrefix(prefix) { break }
      hits.append(object)
    }
    return hits
  }
}
