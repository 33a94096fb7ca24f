import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode

/// Handles `docker network inspect`: reports a network's local endpoints and, for a swarm network, its peer nodes. With
/// `verbose`, it also reports the network's services and tasks on all nodes.
///
/// A real node learns about peers and services by gossip. The simulated node queries the control API instead, and falls
/// back to local state if no reply comes.
///
/// The operation first requests the network. It then requests the nodes if the network is in use on this node, and the
/// tasks if `verbose` is set.
///
/// Source: moby/moby `daemon/server/router/network/network_routes.go` (`getNetwork`), `daemon/libnetwork/agent.go`
/// (`Services`).
struct NetworkInspectOperation: PendingAPIOperation {
  private let term: String
  private let scope: String
  private let isVerbose: Bool
  private var view: NetworkResponseModel?
  private var nodes: [NodeWithManagerStatus]?
  private(set) var nextDeadline: Instant?

  /// How long to wait for the swarm's reply.
  private static let timeout = Duration.seconds(1)

  init(_ term: String, scope: String, isVerbose: Bool) {
    self.term = term
    self.scope = scope
    self.isVerbose = isVerbose
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    if !node.requestSwarmNetworksIfManager(.everything, for: context.id, at: context.now) {
      findNetworkAndRespondOrListNodes(swarmNetworks: [], &context, on: &node)
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    switch operationEvent {
    case .due: respondWithNetwork(&context, on: node, tasks: [])
    case .completion(let completion):
      if view == nil {
        return findNetworkAndRespondOrListNodes(swarmNetworks: completion.networks, &context, on: &node)
      }
      switch completion.controlResult {
      case .success(.nodes(let reports)):
        nodes = reports
        if !isVerbose { return respondWithNetwork(&context, on: node, tasks: []) }
        var filter = TaskListFilter()
        filter.runtimes = []
        node.sendControlRequestFromAnyRole(.listTasks(filter), for: context.id, at: context.now)
      case .success(.tasks(let tasks)): respondWithNetwork(&context, on: node, tasks: tasks)
      case .success, .failure: respondWithNetwork(&context, on: node, tasks: [])
      }
    case .notice, .input, .inputEnded: break
    }
  }

  private mutating func findNetworkAndRespondOrListNodes(
    swarmNetworks swarm: [Shared<Network>], _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    let local = node.networksByAge.map { NetworkResponseModel($0, inUseOn: node) }
    do throws(APIError) {
      let found = try NetworkNameResolver(local: local, swarm: swarm).findNetworkToInspect(term, scope: scope)
      guard found.scope == "swarm" && found.containers != nil && found.driver == "overlay" else {
        return context.respond(.networkResponse(found))
      }
      view = found
      nextDeadline = context.now + NetworkInspectOperation.timeout
      node.sendControlRequestFromAnyRole(.listNodes(NodeListFilter()), for: context.id, at: context.now)
    } catch {
      context.respond(.errorResponse(error))
    }
  }

  private mutating func respondWithNetwork(
    _ context: inout APIResponseWriter, on node: SwarmNode, tasks: [Shared<SwarmTask>]
  ) {
    guard var view else { return }
    view.addPeers(nodes ?? [], on: node)
    if isVerbose { view.addServices(fromTasks: tasks, nodes: nodes ?? [], on: node) }
    context.respond(.networkResponse(view))
  }
}
