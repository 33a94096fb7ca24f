import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode

/// Handles `docker network rm`, for a local network or, on a manager, a swarm network.
///
/// Source: moby/moby `daemon/server/router/network/network_routes.go` (`deleteNetwork`).
struct NetworkRemoveOperation: PendingAPIOperation {
  private let term: String
  private var isBeingRemoved = false

  init(_ term: String) { self.term = term }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    if !node.requestSwarmNetworksIfManager(.everything, for: context.id, at: context.now) {
      findAndRemoveNetwork(swarmNetworks: [], &context, on: &node)
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard case .completion(let completion) = operationEvent else { return }
    if isBeingRemoved {
      context.respond(SimulatedAPIResponse(completion.controlResult, as: .noContent))
    } else {
      findAndRemoveNetwork(swarmNetworks: completion.networks, &context, on: &node)
    }
  }

  private mutating func findAndRemoveNetwork(
    swarmNetworks swarm: [Shared<Network>], _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    do throws(APIError) {
      let found = try NetworkNameResolver(local: node.networksByAge.map { NetworkResponseModel($0) }, swarm: swarm)
        .findUniqueNetwork(
          term)
      let now = context.now
      if found.scope == "swarm" {
        // A worker reports the ingress network as not found.
        if let refusal = node.swarmStatus.notManagerError {
          throw found.isIngress ? APIError(.noSuchNetwork(term)) : refusal
        }
        isBeingRemoved = true
        node.sendControlRequest(.removeNetwork(found.id), for: context.id, at: now)
        return
      }
      if let sandbox = node.routingMeshEndpoint(ifGatewayBridgeID: found.id) {
        let endpoint = "name:\"\(sandbox.name)\" id:\"\(sandbox.id.prefix(12))\""
        throw APIError(.network(.activeEndpoints(found.name, endpoints: [endpoint])))
      }
      try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.removeNetwork(found.id, at: now, into: &out)
      }
      context.respond(.emptyResponse(204))
    } catch {
      context.respond(.errorResponse(error))
    }
  }
}
