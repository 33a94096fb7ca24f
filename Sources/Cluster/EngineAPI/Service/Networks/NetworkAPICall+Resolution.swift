import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode

extension NetworkAPICall {
  /// Returns the pending operation that executes this network call. A manager queries the swarm's networks first, even
  /// if the call concerns a local network.
  func makeDeferredResponse(for version: APIVersion) -> ResponseOrPendingOperation {
    switch self {
    case .list(let filter): .operation(NetworkListOperation(filter, for: version))
    case .inspect(let term, let scope, let isVerbose):
      .operation(
        NetworkInspectOperation(term, scope: scope, isVerbose: isVerbose, countsAddresses: version.isAtLeast(minor: 52))
      )
    case .create(let creation): .operation(NetworkCreateOperation(creation))
    case .remove(let term): .operation(NetworkRemoveOperation(term))
    case .connect(let term, let container, let settings):
      .operation(NetworkConnectOperation(term, container: container, settings: settings))
    case .disconnect(let term, let container, let force):
      .operation(NetworkDisconnectOperation(term, container: container, force: force))
    case .prune(let filters): .operation(NetworkPruneOperation(filters))
    }
  }
}

extension SwarmNode {
  /// The engine's networks, including swarm networks present on this node, oldest first.
  var networksByAge: [EngineNetwork] { engine.networks.sorted { ($0.created, $0.id) < ($1.created, $1.id) } }

  /// Asks the control API for the swarm's networks, including the predefined `bridge` and `host` networks. Returns
  /// false, and sends nothing, if this node is not a manager.
  mutating func requestSwarmNetworksIfManager(
    _ filter: SwarmNetworkListFilter, for id: RequestID, at now: Instant
  ) -> Bool {
    if swarmStatus != .manager { return false }
    sendControlRequest(.listNetworks(filter), for: id, at: now)
    return true
  }
}

extension SwarmNetworkListFilter {
  /// A filter for all networks, including predefined ones.
  static var everything: SwarmNetworkListFilter {
    var filter = SwarmNetworkListFilter()
    filter.includesPredefined = true
    return filter
  }

  /// Returns a filter for the networks with this name, including predefined ones.
  static func named(_ name: String) -> SwarmNetworkListFilter {
    var filter = SwarmNetworkListFilter.everything
    filter.names = [name]
    return filter
  }
}

extension SwarmNode.SwarmRequestResult {
  /// The networks that the control API returned. Empty if the request failed, so that the caller continues with local
  /// networks only.
  var networks: [Shared<Network>] {
    if case .success(.networks(let networks)) = controlResult { networks } else { [] }
  }
}
