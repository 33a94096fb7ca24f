import Crypto
import Engine
import EngineTypes
import SimBase
import SwarmNode

// Source: moby/moby `builder/builder-next/builder.go` (`DiskUsage`, `Prune`).

extension JSONWriter {
  /// Writes the build cache records as `GET /system/df` lists them.
  mutating func writeBuildCache(_ cache: BuildCache) {
    array(cache.records) { writer, entry in
      let record = entry.value
      writer.object { writer in
        writer.field("ID", BuildCache.recordID(forCacheKey: entry.key))
        writer.field("Type", record.type)
        writer.field("Description", record.description)
        writer.field("InUse", false)
        writer.field("Shared", false)
        writer.field("Size", record.size)
        writer.field("CreatedAt", record.created)
        writer.field("LastUsedAt", record.lastUsed)
        writer.field("UsageCount", record.useCount)
      }
    }
  }
}

extension SimulatedAPIResponse {
  /// Prunes the build cache for `POST /build/prune`.
  static func pruneBuildCache(
    _ filters: FilterArguments, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    let until =
      try filters.parseUntilFilter(at: now) ?? now - (filters["unused-for"].first.flatMap { Duration(go: $0) } ?? .zero)
    let expired = node.engine.buildCache.records.filter { key, record in
      let facts = [
        ("id", BuildCache.recordID(forCacheKey: key)), ("type", record.type), ("description", record.description),
      ]
      return record.lastUsed <= until && facts.allSatisfy { name, value in filters[name].allSatisfy(value.includes) }
    }
    node.mutateEngine(at: now) { engine, _ in for entry in expired { engine.buildCache.removeEntry(forKey: entry.key) }
    }
    let ids = expired.map { BuildCache.recordID(forCacheKey: $0.key) }
    return .jsonResponse { writer in
      writer.object { writer in
        if ids.isEmpty { writer.writeNullField("CachesDeleted") } else { writer.field("CachesDeleted", ids) }
        writer.field("SpaceReclaimed", expired.reduce(UInt64(0)) { $0 + $1.value.size })
      }
    }
  }
}

extension BuildCache {
  fileprivate static func recordID(forCacheKey key: String) -> String {
    base36Text(Array(SHA256.digest(key.utf8).prefix(16)), width: 25)
  }
}

extension BuildCache.Entry {
  fileprivate var type: String { if case .folder = content { "exec.cachemount" } else { "regular" } }
}
