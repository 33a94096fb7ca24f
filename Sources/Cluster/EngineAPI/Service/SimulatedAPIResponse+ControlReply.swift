import EngineTypes
import SimBase
import SwarmManager
import SwarmModel

extension SimulatedAPIResponse {
  /// Converts a control API reply or error to an HTTP response.
  ///
  /// Traps if `encoding` cannot encode this kind of reply. That would be a programming error, because the router
  /// chooses the request and its encoding together.
  public init(_ result: Result<ControlAPIReply, APIError>, as encoding: ControlReplyHTTPFormat) {
    switch result {
    case .failure(let error): self = .errorResponse(error)
    case .success(let reply): self = SimulatedAPIResponse.encodeControlReply(reply, as: encoding)
    }
  }

  private static func encodeControlReply(_ reply: ControlAPIReply, as encoding: ControlReplyHTTPFormat)
    -> SimulatedAPIResponse
  {
    switch (encoding, reply) {
    case (.empty, _): return .emptyResponse()
    case (.noContent, _): return .emptyResponse(204)
    case (.created, .created(let id, _)): return .jsonResponse(201) { $0.object { $0.field("ID", id) } }
    case (.networkCreated, .created(let id, let warnings)):
      return .jsonResponse(201) { writer in
        writer.object { writer in
          writer.field("Id", id)
          writer.field("Warning", warnings.joined(separator: "\n"))
        }
      }
    case (.serviceCreated, .created(let id, let warnings)):
      return .jsonResponse(201) { writer in
        writer.object { writer in
          writer.field("ID", id)
          writer.writeWarnings(warnings)
        }
      }
    case (.serviceUpdated, .serviceUpdated(let warnings)):
      return .jsonResponse { writer in writer.object { $0.writeWarnings(warnings) } }
    case (.object, _): return .jsonResponse { $0.writeControlReply(reply) }
    case (.created, _), (.networkCreated, _), (.serviceCreated, _), (.serviceUpdated, _):
      preconditionFailure("\(reply) cannot be encoded as \(encoding)")
    }
  }
}

extension JSONWriter {
  fileprivate mutating func writeWarnings(_ warnings: [String]) {
    if warnings.isEmpty { writeNullField("Warnings") } else { field("Warnings", warnings) }
  }

  /// Writes the objects of a control API reply. An empty list is written as `[]`, not `null`.
  fileprivate mutating func writeControlReply(_ reply: ControlAPIReply) {
    switch reply {
    case .node(let report): writeNode(report)
    case .nodes(let reports): array(reports) { $0.writeNode($1) }
    case .service(let service): self.writeService(ServiceWithTaskCounts(service))
    case .services(let reports): array(reports) { $0.writeService($1) }
    case .task(let task): self.writeTask(task.value)
    case .tasks(let tasks): array(tasks) { $0.writeTask($1.value) }
    case .network(let network): self.writeNetwork(NetworkResponseModel(network.value))
    case .networks(let networks): array(networks) { $0.writeNetwork(NetworkResponseModel($1.value)) }
    case .secret(let secret): self.writeSecret(secret.value)
    case .secrets(let secrets): array(secrets) { $0.writeSecret($1.value) }
    case .config(let config): self.writeConfig(config.value)
    case .configs(let configs): array(configs) { $0.writeConfig($1.value) }
    case .volume(let volume): object { $0.writeVolume(volume.value) }
    case .volumes(let volumes): array(volumes) { writer, volume in writer.object { $0.writeVolume(volume.value) } }
    case .cluster(let cluster): writeSwarm(cluster.value)
    case .unlockKey(let key): object { $0.field("UnlockKey", key) }
    case .summary(let summary): object { $0.writeClusterInfo(summary.cluster.value) }
    case .done, .created, .serviceUpdated, .attached: preconditionFailure("\(reply) shows no object")
    }
  }
}
