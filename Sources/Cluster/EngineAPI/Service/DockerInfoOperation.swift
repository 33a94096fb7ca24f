import EngineTypes
import SimBase
import SwarmManager
import SwarmNode

/// Handles `docker info`: reports the node's own state and, on a manager, the leader's cluster summary.
///
/// Without a leader, a manager still responds and reports the reason as its error. Source: moby/moby `daemon/info.go`,
/// `daemon/cluster/swarm.go` (`Info`).
struct DockerInfoOperation: PendingAPIOperation {
  /// The client's API version.
  let version: APIVersion

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    if node.swarmStatus == .manager {
      node.sendControlRequest(.summarize, for: context.id, at: context.now)
    } else {
      context.respond(.infoResponse(DockerInfoResponse(node, summary: nil, at: context.now), for: version))
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard case .completion(let completion) = operationEvent else { return }
    switch completion.controlResult {
    case .success(.summary(let summary)):
      context.respond(
        .infoResponse(DockerInfoResponse(node, summary: .success(summary), at: context.now), for: version))
    case .success: preconditionFailure("a summary was asked for")
    case .failure(let error):
      context.respond(.infoResponse(DockerInfoResponse(node, summary: .failure(error), at: context.now), for: version))
    }
  }
}
