import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode

/// Handles `docker network prune`: removes unused networks. A manager first removes the unused swarm networks, one at a
/// time, and then the local ones.
///
/// Source: moby/moby `daemon/prune.go` (`clusterNetworksPrune`, `localNetworksPrune`).
struct NetworkPruneOperation: PendingAPIOperation {
  private let filters: FilterArguments
  private var until: Instant?
  private var isListed = false
  /// The swarm networks still to remove; the last is being removed now.
  private var candidates: [Shared<Network>] = []
  private var removed: [String] = []

  init(_ filters: FilterArguments) { self.filters = filters }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    do throws(APIError) {
      try filters.validateNames("label", "label!", "until")
      until = try filters.parseUntilFilter(at: context.now)
    } catch {
      return context.respond(.errorResponse(error))
    }
    if !node.requestSwarmNetworksIfManager(SwarmNetworkListFilter(), for: context.id, at: context.now) {
      pruneLocalNetworksAndRespond(&context, on: &node)
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard case .completion(let completion) = operationEvent else { return }
    if !isListed {
      isListed = true
      candidates = completion.networks.reversed().filter { candidate in
        let spec = candidate.value.spec
        return !spec.isIngress && matchesUntilFilter(createdAt: candidate.value.meta.createdAt)
          && matchesLabelFilters(spec.annotations.labels)
      }
    } else if let tried = candidates.popLast(), case .success = completion.controlResult {
      // The swarm refuses to remove a network that is in use.
      removed.append(tried.value.spec.annotations.name)
    }
    if let next = candidates.last {
      node.sendControlRequest(.removeNetwork(next.value.id.description), for: context.id, at: context.now)
    } else {
      pruneLocalNetworksAndRespond(&context, on: &node)
    }
  }

  private func matchesUntilFilter(createdAt created: Instant) -> Bool { until.map { created < $0 } ?? true }
  private func matchesLabelFilters(_ labels: Labels) -> Bool {
    filters.matchesLabels(filter: "label", labels: labels) && filters.passesNegatedLabelFilter(labels)
  }

  private mutating func pruneLocalNetworksAndRespond(
    _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    let now = context.now
    for record in node.networksByAge
    where !record.isSwarm && !record.isPredefined && !record.isConfigOnly
      && matchesUntilFilter(createdAt: record.created)
      && matchesLabelFilters(record.labels) && node.routingMeshEndpoint(ifGatewayBridgeID: record.id.description) == nil
    {
      let isGone: Void? = try? node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.removeNetwork(record.id.description, at: now, into: &out)
      }
      if isGone != nil { removed.append(record.name) }
    }
    let removed = removed
    context.respond(
      .jsonResponse { writer in writer.object { $0.writeNonEmptyArrayOrNull("NetworksDeleted", strings: removed) } })
  }
}
