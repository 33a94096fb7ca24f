import EngineTypes
import SimBase
import SwarmModel

/// Finds a network by name or ID among the local and swarm networks.
///
/// It tries a full ID first, then a full name, then an ID prefix. If both the engine and the swarm have the network,
/// the engine's record is used, because only that record has the endpoints.
///
/// Source: moby/moby `daemon/server/router/network/network_routes.go` (`getNetwork`, `findUniqueNetwork`).
public struct NetworkNameResolver {
  /// The engine's networks, including swarm networks in use on this node.
  private let local: [NetworkResponseModel]
  /// The swarm's networks, including predefined ones; empty except on managers.
  private let swarm: [Network]

  /// Creates a lookup over these networks.
  public init(local: [NetworkResponseModel], swarm: [Shared<Network>]) {
    self.local = local
    self.swarm = swarm.map(\.value)
  }

  /// Finds the network to inspect. A non-empty `scope` restricts the search.
  public func findNetworkToInspect(_ nameOrID: String, scope: String) throws(APIError) -> NetworkResponseModel {
    let here = local.filter { scope.isEmpty || $0.scope == scope }
    if let hit = here.first(where: { $0.id == nameOrID }) { return hit }
    if let hit = findSwarmNetwork(nameOrID), hit.id.description.hasPrefix(nameOrID) || scope == "swarm" {
      let id = hit.id.description
      return here.first { $0.id == id && ($0.name == nameOrID || $0.id.hasPrefix(nameOrID)) }
        ?? NetworkResponseModel(hit)
    }
    return try findUniqueNetwork(
      nameOrID, among: here + swarmNetworksMissing(from: here).filter { scope.isEmpty || $0.scope == scope })
  }

  /// Finds the network with this name, ID or ID prefix, for removal. Throws if there is no match or more than one.
  public func findUniqueNetwork(_ nameOrID: String) throws(APIError) -> NetworkResponseModel {
    let all = local + swarmNetworksMissing(from: local)
    if let hit = all.first(where: { $0.id == nameOrID }) { return hit }
    return try findUniqueNetwork(nameOrID, among: all)
  }

  /// Returns the swarm network with this ID, name or unique ID prefix, as the control API would. Predefined networks
  /// are included.
  private func findSwarmNetwork(_ nameOrID: String) -> Network? {
    if let hit = swarm.first(where: { $0.id.description == nameOrID }) { return hit }
    if let hit = swarm.first(where: { $0.spec.annotations.name == nameOrID }) { return hit }
    let hits = swarm.filter { $0.id.description.hasPrefix(nameOrID) }
    return hits.count == 1 ? hits[0] : nil
  }

  /// Returns the swarm networks that are not on this engine, excluding predefined ones.
  private func swarmNetworksMissing(from localNetworks: [NetworkResponseModel]) -> [NetworkResponseModel] {
    swarm.filter { !$0.isPredefined }.map(NetworkResponseModel.init).filter { view in
      !localNetworks.contains { $0.id == view.id }
    }
  }

  private func findUniqueNetwork(_ nameOrID: String, among networks: [NetworkResponseModel]) throws(APIError)
    -> NetworkResponseModel
  {
    let named = networks.filter { $0.name == nameOrID }
    if named.count == 1 { return named[0] }
    if named.count > 1 { throw ambiguityError(for: nameOrID, matchCount: named.count, matchedBy: "name") }
    let begun = networks.filter { $0.id.hasPrefix(nameOrID) }
    if begun.count == 1 { return begun[0] }
    if begun.count > 1 { throw ambiguityError(for: nameOrID, matchCount: begun.count, matchedBy: "ID prefix") }
    throw APIError(.notFound, "network \(nameOrID) not found")
  }

  private func ambiguityError(for nameOrID: String, matchCount count: Int, matchedBy by: String) -> APIError {
    APIError(.invalidParameter, "\(count) matches found based on \(by): network \(nameOrID) is ambiguous")
  }
}

extension SimulatedAPIResponse {
  /// Returns a JSON response with one network.
  public static func networkResponse(_ network: NetworkResponseModel) -> SimulatedAPIResponse {
    .jsonResponse { $0.writeNetwork(network) }
  }

  /// Returns a JSON response with a list of networks.
  public static func networkListResponse(_ networks: [NetworkResponseModel]) -> SimulatedAPIResponse {
    .jsonResponse { $0.array(networks) { $0.writeNetwork($1) } }
  }
}
