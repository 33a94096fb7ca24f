import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode

/// Handles a volume request that a manager forwards to the swarm's control API. A manager forwards all list requests.
/// It forwards other requests only if its local engine does not have the volume.
///
/// Most operations send one control API request. Creating a volume sends a second one to fetch the new volume.
///
/// Source: moby/moby `daemon/server/router/volume/volume_routes.go`, `daemon/cluster/volumes.go`.
struct ClusterVolumeOperation: PendingAPIOperation {
  /// The requested cluster volume operation.
  enum VolumeAction: Sendable {
    /// Lists volumes: the given local volumes first, followed by the cluster volumes.
    case list([Volume])
    case inspect(String)
    case create(ClusterVolumeSpec)
    case update(String, version: UInt64, Availability?)
    case remove(String, force: Bool)
  }

  private let action: VolumeAction
  private var isCreated = false

  init(_ request: VolumeAction) { self.action = request }

  mutating func begin(_ context: inout APIResponseWriter, on node: inout SwarmNode) {
    if let refusal = node.swarmStatus.notManagerError { return context.respond(.errorResponse(refusal)) }
    node.sendControlRequest(action.request, for: context.id, at: context.now)
  }

  mutating func handleEvent(
    _ operationEvent: APIOperationEvent, _ context: inout APIResponseWriter, on node: inout SwarmNode
  ) {
    guard case .completion(let completion) = operationEvent else { return }
    switch (action, completion.controlResult) {
    case (.list(let volumes), .success(.volumes(let cluster))):
      context.respond(.volumeListResponse(localVolumes: volumes, clusterVolumes: cluster.map(\.value), warnings: []))
    case (.list(let volumes), .failure(let error)):
      context.respond(.volumeListResponse(localVolumes: volumes, clusterVolumes: [], warnings: [error.message]))
    case (.create, .success(.created(let id, _))):
      isCreated = true
      node.sendControlRequest(.getVolume(id), for: context.id, at: context.now)
    case (_, .success(.volume(let volume))):
      context.respond(.jsonResponse(isCreated ? 201 : 200) { writer in writer.object { $0.writeVolume(volume.value) } })
    case (.remove(_, force: true), .failure(let error)) where error.status == 404: context.respond(.emptyResponse(204))
    case (.remove, .success): context.respond(.emptyResponse(204))
    case (.update, .success): context.respond(.emptyResponse(200))
    case (_, .failure(let error)): context.respond(.errorResponse(error))
    case (_, .success(let reply)): preconditionFailure("\(reply) answers nothing about volumes")
    }
  }
}

extension ClusterVolumeOperation.VolumeAction {
  fileprivate var request: ControlAPIRequest {
    switch self {
    case .list: .listVolumes
    case .inspect(let term): .getVolume(term)
    case .create(let spec): .createVolume(spec)
    case .update(let term, let version, let availability): .updateVolume(term, version: version, availability)
    case .remove(let term, let force): .removeVolume(term, force: force)
    }
  }
}

extension SimulatedAPIResponse {
  /// Returns a response that lists the local volumes, then the cluster volumes.
  static func volumeListResponse(
    localVolumes own: [Volume], clusterVolumes cluster: [ClusterVolume], warnings: [String]
  ) -> SimulatedAPIResponse {
    .jsonResponse { writer in
      writer.object { writer in
        writer.field("Volumes") { writer in
          writer.array { writer in
            for volume in own { writer.object { $0.writeVolume(volume) } }
            for volume in cluster { writer.object { $0.writeVolume(volume) } }
          }
        }
        if warnings.isEmpty { writer.writeNullField("Warnings") } else { writer.field("Warnings", warnings) }
      }
    }
  }
}
