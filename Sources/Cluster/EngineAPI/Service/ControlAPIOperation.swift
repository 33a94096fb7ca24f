import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode
import Workloads

/// A control API request in progress, which the node passes to the leader.
struct ControlAPIOperation: PendingAPIOperation {
  private let request: ControlAPIRequest
  private let shape: ControlReplyHTTPFormat

  init(_ request: ControlAPIRequest, _ shape: ControlReplyHTTPFormat) {
    self.request = request
    self.shape = shape
  }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    if let refusal = node.swarmStatus.notManagerError {
      context.respond(.errorResponse(refusal))
    } else if case .createService(let submission) = request, submission.restored != nil,
      node.engine.config.captured == nil
    {
      let reason = "\(RestoredServiceState.key) is accepted only in a lab of a captured swarm"
      context.respond(.errorResponse(APIError(.invalidParameter, reason)))
    } else {
      let networks = node.engine.networks.filter { !$0.isSwarm }.map { record in
        ServiceSpecWithLocalNetworks.EngineLocalNetwork(
          id: record.id.description, name: record.name, isPredefined: record.isPredefined)
      }
      node.sendControlRequest(request.withLocalNetworks(networks), for: context.id, at: context.now)
    }
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard case .completion(let completion) = operationEvent else { return }
    let result = completion.controlResult.map { addingWarnings(to: $0, on: node.engine) }
    context.respond(SimulatedAPIResponse(result, as: shape))
  }

  /// Warns if a service gets an image that the nodes of a real swarm would lack.
  private func addingWarnings(to reply: ControlAPIReply, on engine: Engine) -> ControlAPIReply {
    switch (request, reply) {
    case (.createService(let submission), .created(let id, let warnings)):
      .created(id: id, warnings: warnings + engine.warnings(about: submission.spec))
    case (.updateService(_, let update), .serviceUpdated(let warnings)):
      .serviceUpdated(warnings: warnings + engine.warnings(about: update.submission.spec))
    default: reply
    }
  }
}

extension Engine {
  fileprivate func warnings(about spec: ServiceSpec) -> [String] {
    guard let image = spec.task.container?.image, let reference = try? ImageReference(image),
      config.library.value.refusesName(of: reference)
    else { return [] }
    return noticeOfRefusal(ofImage: image).map { [$0] } ?? []
  }
}

extension SwarmNode.SwarmRequestResult {
  /// The control API's reply, or the error that prevented the request from being sent.
  var controlResult: Result<ControlAPIReply, APIError> {
    switch self {
    case .control(let result): result
    case .refused(let error): .failure(APIError(error))
    case .swarm(.failure(let error)): .failure(error)
    case .swarm(.success), .logs: preconditionFailure("a control request was answered as another: \(self)")
    }
  }
}
