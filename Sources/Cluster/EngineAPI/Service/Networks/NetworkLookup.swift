import EngineTypes
import SimBase
import SwarmModel

/// Resolves a network name or ID among the local and swarm networks.
///
/// A full ID wins, then a full name, then an ID prefix. For a network that is both on the engine and in the swarm, the
/// engine's record is used, because it has the endpoints.
///
/// Source: moby/moby `daemon/server/router/network/network_routes.go` (`getNetwork`, `findUniqueNetwork`).
public struct NetworkLookup {
  /// The engine's networks, including swarm networks in use on this node.
  private let local: [NetworkView]
  /// The swarm's networks, including predefined ones; empty except on managers.
  private let swarm: [Network]

  /// Creates a lookup over these networks.
  public init(local: [NetworkView], swarm: [Shared<Network>]) {
    self.local = local
    self.swarm = swarm.map(\.value)
  }

  /// Finds the network to inspect. A non-empty `scope` restricts the search.
  public func findForInspect(_ term: String, scope: String) throws(APIError) -> NetworkView {
    let here = local.filter { scope.isEmpty || $0.scope == scope }
    if let hit = here.first(where: { $0.id == term }) { return hit }
    if let hit = findSwarmNetwork(term), hit.id.description.hasPrefix(term) || scope == "swarm" {
      let id = hit.id.description
      return here.first { $0.id == id && ($0.name == term || $0.id.hasPrefix(term)) } ?? NetworkView(hit)
    }
    return try findUniqueNetwork(term, here + swarmOnlyNetworks(here).filter { scope.isEmpty || $0.scope == scope })
  }

  /// Finds the network with this name, ID or ID prefix, for removal. Throws if there is no match or more than one.
  public func findUniqueNetwork(_ term: String) throws(APIError) -> NetworkView {
    let all = local + swarmOnlyNetworks(local)
    if let hit = all.first(where: { $0.id == term }) { return hit }
    return try findUniqueNetwork(term, all)
  }

  /// Returns the network that a control API lookup would find, including predefined networks.
  private func findSwarmNetwork(_ term: String) -> Network? {
    if let hit = swarm.first(where: { $0.id.description == term }) { return hit }
    if let hit = swarm.first(where: { $0.spec.annotations.name == term }) { return hit }
    let hits = swarm.filter { $0.id.description.hasPrefix(term) }
    return hits.count == 1 ? hits[0] : nil
  }

  /// Returns the swarm networks that are not on this engine, excluding predefined ones.
  private func swarmOnlyNetworks(_ here: [NetworkView]) -> [NetworkView] {
    swarm.filter { !$0.isPredefined }.map(NetworkView.init).filter { view in !here.contains { $0.id == view.id } }
  }

  private func findUniqueNetwork(_ term: String, _ networks: [NetworkView]) throws(APIError) -> NetworkView {
    let named = networks.filter { $0.name == term }
    if named.count == 1 { return named[0] }
    if named.count > 1 { throw ambiguityError(term, named.count, "name") }
    let begun = networks.filter { $0.id.hasPrefix(term) }
    if begun.count == 1 { return begun[0] }
    if begun.count > 1 { throw ambiguityError(term, begun.count, "ID prefix") }
    throw APIError(.notFound, "network \(term) not found")
  }

  private func ambiguityError(_ term: String, _ count: Int, _ by: String) -> APIError {
    APIError(.invalidParameter, "\(count) matches found based on \(by): network \(term) is ambiguous")
  }
}

extension EngineAnswer {
  /// Returns a JSON response with one network.
  public static func networkResponse(_ network: NetworkView) -> EngineAnswer {
    .jsonResponse { $0.writeNetwork(network) }
  }

  /// Returns a JSON response with a list of networks.
  public static func networkListResponse(_ networks: [NetworkView]) -> EngineAnswer {
    .jsonResponse { $0.array(networks) { $0.writeNetwork($1) } }
  }
}
