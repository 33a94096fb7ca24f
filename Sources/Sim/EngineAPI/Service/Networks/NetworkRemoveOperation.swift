import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode

/// Handles `docker network rm`, for a local network or, on a manager, a swarm network.
///
/// Source: moby/moby `daemon/server/router/network/network_routes.go` (`deleteNetwork`).
struct NetworkRemoveOperation: EngineOperation {
  private let term: String
  private var isBeingRemoved = false

  init(_ term: String) { self.term = term }

  mutating func begin(_ turn: inout OperationTurn, on node: inout SwarmNode) {
    if !node.requestSwarmNetworks(.everything, for: turn.id, at: turn.now) {
      remove(among: [], &turn, on: &node)
    }
  }

  mutating func handle(
    _ news: OperationNews, _ turn: inout OperationTurn, on node: inout SwarmNode
  ) {
    guard case .completion(let completion) = news else { return }
    if isBeingRemoved {
      turn.respond(EngineAnswer(completion.controlResult, as: .noContent))
    } else {
      remove(among: completion.networks, &turn, on: &node)
    }
  }

  private mutating func remove(
    among swarm: [Shared<Network>], _ turn: inout OperationTurn, on node: inout SwarmNode
  ) {
    do throws(APIError) {
      let found = try NetworkLookup(local: node.networksByAge.map { NetworkView($0) }, swarm: swarm).unique(term)
      let now = turn.now
      if found.scope == "swarm" {
        // A worker reports the ingress network as not found.
        if let refusal = node.swarmStatus.notManagerError {
          throw found.isIngress ? APIError(.noSuchNetwork(term)) : refusal
        }
        isBeingRemoved = true
        node.sendControlRequest(.removeNetwork(found.id), for: turn.id, at: now)
        return
      }
      if let sandbox = node.gatewaySandbox(on: found.id) {
        let endpoint = "name:\"\(sandbox.name)\" id:\"\(sandbox.id.prefix(12))\""
        throw APIError(.network(.activeEndpoints(found.name, endpoints: [endpoint])))
      }
      try node.callEngine(at: now) { engine, out throws(EngineError) in
        try engine.removeNetwork(found.id, at: now, into: &out)
      }
      turn.respond(.empty(204))
    } catch {
      turn.respond(.refusal(error))
    }
  }
}
