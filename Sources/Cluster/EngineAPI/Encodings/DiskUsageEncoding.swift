import Engine
import EngineTypes
import SimBase

/// Writes the response to `GET /system/df`.
///
/// API 1.52 added totals for each kind of object. The older lists are still sent, unless the client asks for `verbose`.
///
/// Source: moby/moby `daemon/server/router/system/system_routes.go` (`getDiskUsage`), `daemon/disk_usage.go`.
struct DiskUsageEncoding {
  private let engine: Engine
  private let usage: DiskUsage
  private let now: Instant
  private let version: APIVersion

  init(of engine: Engine, at now: Instant, for version: APIVersion) {
    self.engine = engine
    self.now = now
    self.version = version
    usage = engine.diskUsage
  }

  func response(for requested: [DiskUsageKind], isVerbose: Bool) -> SimulatedAPIResponse {
    let sections: [(kind: DiskUsageKind, list: StaticString, totals: StaticString)] = [
      (.image, "Images", "ImageUsage"), (.container, "Containers", "ContainerUsage"),
      (.volume, "Volumes", "VolumeUsage"), (.buildCache, "BuildCache", "BuildCacheUsage"),
    ]
    let chosen = sections.filter { requested.contains($0.kind) }
    let hasTotals = version.isAtLeast(minor: 52)
    return .jsonResponse { writer in
      writer.object { writer in
        for section in chosen where !(hasTotals && isVerbose) {
          if section.kind == .image { writer.field("LayersSize", usage.layers) }
          writer.field(section.list) { writeItems(of: section.kind, to: &$0) }
        }
        for section in chosen where hasTotals {
          writer.object(section.totals) { writeTotals(of: section.kind, to: &$0) }
        }
      }
    }
  }

  private func writeTotals(of kind: DiskUsageKind, to writer: inout JSONWriter) {
    let items = unsharedSizes(of: kind)
    let total: UInt64 = kind == .image ? usage.layers : items.reduce(0) { $0 + $1.bytes }
    let reclaimable: UInt64 = items.filter { !$0.isActive }.reduce(0) { $0 + $1.bytes }
    writer.writeUnlessZero("ActiveCount", Int64(items.count(where: \.isActive)))
    if !items.isEmpty { writer.field("Items") { writeItems(of: kind, to: &$0) } }
    writer.writeUnlessZero("Reclaimable", reclaimable)
    writer.writeUnlessZero("TotalCount", Int64(items.count))
    writer.writeUnlessZero("TotalSize", total)
  }

  private func unsharedSizes(of kind: DiskUsageKind) -> [(bytes: UInt64, isActive: Bool)] {
    switch kind {
    case .image: usage.images.map { ($0.image.size - min($0.shared, $0.image.size), $0.containers > 0) }
    case .container: usage.containers.map { ($0.own, $0.container.state.isRunning) }
    case .volume: usage.volumes.map { ($0.size, $0.users > 0) }
    case .buildCache: engine.buildCache.records.map { ($0.value.size, false) }
    }
  }

  private func writeItems(of kind: DiskUsageKind, to writer: inout JSONWriter) {
    switch kind {
    case .image:
      let newestFirst = usage.images.sorted { a, b in (b.image.created, a.image.id) < (a.image.created, b.image.id) }
      writer.array(newestFirst) { writer, entry in
        writer.writeImageSummary(ImageResponseModel(entry.image, engine), sharedSize: Int64(entry.shared), for: version)
      }
    case .container:
      writer.array(usage.containers) { writer, entry in
        let view = ContainerResponseModel(container: entry.container, engine: engine, now: now)
        writer.writeContainerSummary(view, sizes: (entry.own, entry.own + entry.image), for: version)
      }
    case .volume:
      writer.array(usage.volumes) { writer, entry in
        writer.object { writer in
          writer.writeVolume(entry.volume)
          writer.object("UsageData") { writer in
            writer.field("RefCount", entry.users)
            writer.field("Size", entry.size)
          }
        }
      }
    case .buildCache: writer.writeBuildCache(engine.buildCache)
    }
  }
}
