import EngineTypes
import SimBase
import SwarmNode

/// The outcome of dispatching an API call: an immediate response, or an operation that responds later.
enum CallOutcome {
  case answer(EngineAnswer)
  case operation(any EngineOperation)

  static func refusal(_ error: APIError) -> CallOutcome { .answer(.refusal(error)) }
}

extension EngineService {
  /// Dispatches a routed call to its handler.
  static func resolve(
    _ routed: RoutedRequest, _ request: EngineRequest, on node: inout SwarmNode, at now: Instant
  ) -> CallOutcome {
    switch routed.call {
    case .answered(let answer): .answer(answer)
    case .ping: .answer(.ping(swarm: EngineSwarmInfo(node).pingHeaderValue, isHead: request.method == "HEAD"))
    case .version: .answer(.version())
    case .info: .operation(InfoOperation(version: routed.version))
    case .control(let request, let shape): .operation(ControlOperation(request, shape))
    case .managerRefusal(let error): .refusal(node.swarmStatus.notManagerError ?? error)
    case .swarm(let call): .operation(SwarmOperation(call))
    case .swarmLogs(let call): .operation(SwarmLogsOperation(call, for: routed.version))
    case .network(let call): call.resolve(for: routed.version)
    case .container(let call):
      .catching { () throws(APIError) in
        try call.resolve(for: routed.version, on: &node, at: now)
      }
    case .exec(let call): .catching { () throws(APIError) in try call.resolve(for: routed.version, on: node) }
    case .image(let call):
      .catching { () throws(APIError) in
        try call.resolve(for: routed.version, on: &node, at: now)
      }
    case .volume(let call): .catching { () throws(APIError) in try call.resolve(on: &node, at: now) }
    case .system(let call):
      .catching { () throws(APIError) in try call.resolve(for: routed.version, on: &node, at: now) }
    }
  }
}
