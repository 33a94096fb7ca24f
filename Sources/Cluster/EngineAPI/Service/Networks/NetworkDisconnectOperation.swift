import Engine
import EngineTypes
import SimBase
import SwarmNode

/// Handles `docker network disconnect`, which completes immediately.
///
/// Source: moby/moby `daemon/network.go` (`DisconnectContainerFromNetwork`).
struct NetworkDisconnectOperation: PendingAPIOperation {
  private let term: String
  private let container: String
  private let force: Bool

  init(_ term: String, container: String, force: Bool) {
    self.term = term
    self.container = container
    self.force = force
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    let term = term
    let container = container
    let now = context.now
    do throws(APIError) {
      if container.isEmpty { throw APIError(.emptyIdentifier) }
      let record = try? node.engine.findNetwork(term)
      if force && (try? node.engine.container(.typed(container))) == nil {
        let record = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.findNetwork(term) }
        // With force, an endpoint without a container can be removed too: the routing mesh's or a load balancer's.
        guard node.ingressOrLoadBalancerEndpoint(on: record.id)?.name == container else {
          throw APIError(.notFound, "endpoint \(container) not found")
        }
        try node.mutateEngineThrowingAPIError(at: now) { engine, _ throws(EngineError) in
          engine.removeSandboxEndpoint(from: record.id)
        }
        return context.respond(.emptyResponse())
      }
      try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.disconnectContainer(.typed(container), from: term, isForced: force, at: now, into: &out)
      }
      if let record, let known = try? node.engine.container(.typed(container)) {
        node.releaseNetworkAttachments(of: known.id, on: record.id, at: now)
      }
      context.respond(.emptyResponse())
    } catch {
      context.respond(.errorResponse(error))
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {}
}
