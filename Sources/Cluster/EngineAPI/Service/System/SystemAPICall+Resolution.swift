import Archives
import Engine
import EngineTypes
import SimBase
import SwarmNode

extension SystemAPICall {
  /// Executes an engine-wide API call and returns its response, or returns the operation that will complete it.
  ///
  /// Source: moby/moby `daemon/server/router/system/system_routes.go`.
  func execute(for version: APIVersion, on node: inout SwarmNode, at now: Instant) throws(APIError)
    -> ResponseOrPendingOperation
  {
    switch self {
    case .events(let query): return .operation(EventStreamOperation(query))
    case .diskUsage(let kinds): return .answer(.diskUsageResponse(kinds, on: node.engine, at: now, for: version))
    case .login(let user, let password, let server):
      return .operation(RegistryLoginOperation(user, password, at: server))
    case .uploadHostFiles(let path, let archive):
      guard node.engine.config.hostsMachines, let archive = TarArchive(archive) else {
        throw APIError(.notFound, "page not found")
      }
      node.mutateEngineAndDeliverEvents(at: now) { engine, _ in
        engine.replaceHostFiles(with: archive, under: path, at: now)
      }
      return .answer(.emptyResponse())
    case .pruneBuilds(let filters): return .answer(try .pruneBuildCache(filters, on: &node, at: now))
    }
  }
}

extension SimulatedAPIResponse {
  /// Returns the `docker system df` response for the given object types.
  static func diskUsageResponse(
    _ kinds: [DiskUsageKind], on engine: Engine, at now: Instant, for version: APIVersion
  ) -> SimulatedAPIResponse {
    let usage = engine.diskUsage
    return .jsonResponse { writer in
      writer.object { writer in
        if kinds.contains(.image) { writer.writeImageUsage(usage, on: engine, for: version) }
        if kinds.contains(.container) {
          writer.field("Containers") { writer in
            writer.array(usage.containers) { writer, entry in
              let view = ContainerResponseModel(container: entry.container, engine: engine, now: now)
              writer.writeContainerSummary(view, sizes: (entry.own, entry.own + entry.image))
            }
          }
        }
        if kinds.contains(.volume) {
          writer.writeObjectArray("Volumes", usage.volumes) { writer, entry in
            writer.writeVolume(entry.volume)
            writer.object("UsageData") { writer in
              writer.field("RefCount", entry.users)
              writer.field("Size", entry.size)
            }
          }
        }
        if kinds.contains(.buildCache) { writer.field("BuildCache") { $0.writeBuildCache(engine.buildCache) } }
      }
    }
  }
}

extension JSONWriter {
  fileprivate mutating func writeImageUsage(_ usage: DiskUsage, on engine: Engine, for version: APIVersion) {
    field("LayersSize", usage.layers)
    let newestFirst = usage.images.sorted { a, b in
      (b.image.created, a.image.id) < (a.image.created, b.image.id)
    }
    field("Images") { writer in
      writer.array(newestFirst) { writer, entry in
        writer.writeImageSummary(ImageResponseModel(entry.image, engine), sharedSize: Int64(entry.shared), for: version)
      }
    }
  }
}
