import EngineTypes
import SimBase
import SwarmModel
import SwarmStore

/// Resolves a user's reference to a store object: first by exact ID, then by name, then by ID prefix.
///
/// Source: moby/moby `daemon/cluster/helpers.go`.
struct ObjectResolver {
  let store: Store

  /// Finds a node by ID or hostname; several nodes may share a hostname.
  func findNode(_ text: String) throws(APIError) -> Shared<Node> {
    try findObject(text, "node", in: store.nodes) {
      store.nodes.values.filter { $0.value.description != nil && $0.value.hostname == text }
    }
  }

  func findService(_ text: String) throws(APIError) -> Shared<Service> {
    try findObject(text, "service", in: store.services) {
      // The name index is case-insensitive, but names are case-sensitive.
      store.service(named: text).map { $0.value.name == text ? [$0] : [] } ?? []
    }
  }

  /// Finds a task by ID or by name (`web.1.<id>`).
  func findTask(_ text: String) throws(APIError) -> Shared<SwarmTask> {
    try findObject(text, "task", in: store.tasks) {
      guard let last = text.split(separator: ".").last, let id = TaskID(String(last)), let task = store.tasks[id] else {
        return []
      }
      return task.value.name == text ? [task] : []
    }
  }

  /// Finds a network by ID, name or ID prefix. If there is none, the error has HTTP status 500 rather than 404, as in
  /// Docker, unless the API route overrides the status.
  func findNetwork(_ text: String) throws(APIError) -> Shared<Network> {
    try findObject(text, "network", absent: .system, in: store.networks) {
      store.network(named: text).map { $0.value.spec.annotations.name == text ? [$0] : [] } ?? []
    }
  }

  func findSecret(_ text: String) throws(APIError) -> Shared<Secret> {
    try findObject(text, "secret", in: store.secrets) {
      store.secret(named: text).map { $0.value.isInternal ? [] : [$0] } ?? []
    }
  }

  func findConfig(_ text: String) throws(APIError) -> Shared<Config> {
    try findObject(text, "config", in: store.configs) { store.config(named: text).map { [$0] } ?? [] }
  }

  func findVolume(_ text: String) throws(APIError) -> Shared<ClusterVolume> {
    try findObject(text, "volume", in: store.volumes) {
      store.volume(named: text).map { $0.value.spec.annotations.name == text ? [$0] : [] } ?? []
    }
  }

  private func findObject<Object: StoreObject>(
    _ text: String, _ kind: String, absent: APIError.Cause = .notFound,
    in table: SortedMap<ID<Object.Tag>, Shared<Object>>, named: () -> [Shared<Object>]
  ) throws(APIError) -> Shared<Object> {
    if let id = ID<Object.Tag>(text), let object = table[id] { return object }
    var hits = named()
    if hits.isEmpty { hits = ObjectResolver.findByIDPrefix(table, prefix: text) }
    guard let hit = hits.first else { throw APIError(absent, "\(kind) \(text) not found") }
    if hits.count > 1 {
      throw APIError(.invalidParameter, "\(kind) \(text) is ambiguous (\(hits.count) matches found)")
    }
    return hit
  }

  /// Returns the objects whose IDs start with `prefix`, in ascending order of ID.
  static func findByIDPrefix<Object: StoreObject>(
    _ table: SortedMap<ID<Object.Tag>, Shared<Object>>, prefix: String
  ) -> [Shared<Object>] {
    guard let low = ID<Object.Tag>(leastWithPrefix: prefix) else { return [] }
    var hits: [Shared<Object>] = []
    for (id, object) in table.from(low) {
      if !id.description.hasPrefix(prefix) { break }
      hits.append(object)
    }
    return hits
  }
}
