import Engine
import EngineTypes
import SimBase
import SwarmNode

/// The outcome of dispatching an API call: an immediate response, or an operation that responds later.
enum ResponseOrPendingOperation {
  case answer(SimulatedAPIResponse)
  case operation(any PendingAPIOperation)

  static func errorResponse(_ error: APIError) -> ResponseOrPendingOperation { .answer(.errorResponse(error)) }
}

extension EngineAPIServer {
  /// Dispatches a routed call to its handler.
  static func dispatchCall(
    _ routed: DecodedAPIRequest, request: EngineRequest, on node: inout SwarmNode, at now: Instant
  ) -> ResponseOrPendingOperation {
    switch routed.call {
    case .answered(let answer): .answer(answer)
    case .ping:
      .answer(
        .pingResponse(
          swarmHeaderValue: DockerInfoSwarmSection(node).pingHeaderValue, isHEADRequest: request.method == "HEAD"))
    case .version: .answer(.versionResponse(of: node.engine.config.daemon))
    case .info: .operation(DockerInfoOperation(version: routed.version))
    case .control(let request, let shape): .operation(ControlAPIOperation(request, shape))
    case .managerRefusal(let error): .errorResponse(node.swarmStatus.notManagerError ?? error)
    case .swarm(let call): .operation(SwarmMembershipOperation(call))
    case .swarmLogs(let call): .operation(SwarmLogsOperation(call, for: routed.version))
    case .network(let call): call.makeDeferredResponse(for: routed.version)
    case .container(let call):
      .catchingErrorsAsResponse { () throws(APIError) in
        try call.execute(for: routed.version, on: &node, at: now)
      }
    case .exec(let call):
      .catchingErrorsAsResponse { () throws(APIError) in try call.execute(for: routed.version, on: node) }
    case .image(let call):
      .catchingErrorsAsResponse { () throws(APIError) in
        try call.execute(for: routed.version, on: &node, at: now)
      }
    case .volume(let call): .catchingErrorsAsResponse { () throws(APIError) in try call.execute(on: &node, at: now) }
    case .system(let call):
      .catchingErrorsAsResponse { () throws(APIError) in try call.execute(for: routed.version, on: &node, at: now) }
    }
  }
}
