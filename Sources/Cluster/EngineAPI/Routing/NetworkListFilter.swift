import EngineTypes
import SimBase
import SwarmManager
import SwarmModel

/// The filter of `GET /networks`, applied to both local and swarm networks.
///
/// **Differs from Docker:** names and IDs match as substrings, not as regular expressions.
///
/// Source: moby/moby `daemon/network/filter.go`, `daemon/cluster/networks.go`.
public struct NetworkListFilter: Sendable, Equatable {
  private let filters: FilterArguments
  private let isDangling: Bool?

  /// Validates and stores the filters of a request.
  init(_ filters: FilterArguments) throws(APIError) {
    try filters.validateNames("dangling", "driver", "id", "label", "name", "scope", "type")
    for word in filters["type"] where !["builtin", "custom"].contains(word) {
      throw APIError(.system, "invalid filter: 'type'='\(word)'")
    }
    self.filters = filters
    if filters["dangling"].count > 1 {
      throw APIError(.invalidParameter, "got more than one value for filter key \"dangling\"")
    }
    do { isDangling = try filters.parseBool(ofFilter: "dangling") } catch {
      throw APIError(
        .invalidParameter,
        "invalid value for filter 'dangling', must be \"true\" (or \"1\"), or \"false\" (or \"0\")")
    }
  }

  /// The control API request that lists the swarm networks for this filter. The control API matches only whole names,
  /// not substrings.
  public var control: ControlAPIRequest {
    var filter = SwarmNetworkListFilter()
    filter.names = filters["name"]
    if filter.names.isEmpty { filter.idPrefixes = filters["id"] }
    return .listNetworks(filter)
  }

  /// Returns whether a network matches the filter.
  ///
  /// A network list does not include endpoints, so the `dangling` filter treats every network as unused, except the
  /// built-in ones.
  public func matches(_ network: NetworkResponseModel) -> Bool {
    let isBuiltin = ["bridge", "host", "none", "default"].contains(network.name)
    if let isDangling, isDangling == isBuiltin { return false }
    return anyValueMatches(inFilter: "driver") { $0 == network.driver }
      && anyValueMatches(inFilter: "scope") { $0 == network.scope }
      && anyValueMatches(inFilter: "name") { network.name.includes($0) }
      && anyValueMatches(inFilter: "id") { network.id.includes($0) }
      && anyValueMatches(inFilter: "type") { ($0 == "builtin") == isBuiltin }
      && filters["label"].allSatisfy { FilterArguments.matchesLabelCondition($0, labels: network.labels ?? Labels()) }
  }

  private func anyValueMatches(inFilter name: String, where test: (String) -> Bool) -> Bool {
    let values = filters[name]
    return values.isEmpty || values.contains(where: test)
  }
}
