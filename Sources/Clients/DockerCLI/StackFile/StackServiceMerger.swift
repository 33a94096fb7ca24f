import EngineTypes
import SimBase

/// Merges a service's definition from a later stack file over its earlier definition. Both are in long syntax.
///
/// An empty value changes nothing. Ports, mounts, secrets and configs are deduplicated and sorted by their key. Other
/// lists are appended. `docker compose` has different merge rules. Source: docker/cli `cli/compose/loader/merge.go`;
/// darccio/mergo `merge.go`.
enum StackServiceMerger {
  /// Returns the service definition `override` merged over `base`.
  static func mergeServices(base old: JSON, override new: JSON) -> JSON {
    var service = mergeMappingsBySchema(base: old, override: new, schema: StackFileSchema.service)
    if let earlier = old[field: "logging"], let later = new[field: "logging"] {
      service[field: "logging"] = mergeLogging(base: earlier, override: later)
    }
    return service
  }

  private static func mergeMappingsBySchema(base old: JSON, override new: JSON, schema record: StackFileMappingSchema)
    -> JSON
  {
    var result = mergeExtensionValues(base: old, override: .object(record.extensionFields(of: new)))
    for field in record.fields {
      result[field: field.key] =
        old[field: field.key].map { mergeValues(base: $0, override: new[field.key], type: field.shape) }
        ?? new[field: field.key]
    }
    return result
  }

  private static func mergeValues(base old: JSON, override new: JSON, type valueType: StackFileValueType) -> JSON {
    let both = (old.array ?? []) + (new.array ?? [])
    switch valueType {
    case .text, .truth, .signed, .fraction, .duration, .size, .command, .external: return new.isZero ? old : new
    case .unsigned: return new.isNull ? old : new
    case .test, .textOrTexts, .exposed, .hosts, .list: return .array(both)
    case .labels, .options, .ulimits: return mergeMappings(base: old, override: new) { $1 }
    case .variables: return mergeMappings(base: old, override: new) { $1.isZero && !$0.isZero ? $0 : $1 }
    case .ports: return .array(SortedMap(both.map { ($0["published"].int ?? 0, $0) }).values)
    case .mounts: return .array(SortedMap(both.map { ($0["target"].string ?? "", $0) }).values)
    case .references: return .array(SortedMap(both.map { ($0["source"].string ?? "", $0) }).values)
    case .attachments: return mergeMappings(base: old, override: new, combine: mergeNetworkAttachments)
    case .build: return mergeMappingsBySchema(base: old, override: new, schema: StackFileSchema.build)
    case .record(let record): return mergeMappingsBySchema(base: old, override: new, schema: record)
    }
  }

  /// Merges two definitions of a service's attachment to one network. The result always takes `aliases` from the later
  /// file and `driver_opts` from the earlier file.
  private static func mergeNetworkAttachments(base old: JSON, override new: JSON) -> JSON {
    if old.isNull || new.isNull { return old.isNull ? new : old }
    var result = mergeMappings(base: old, override: new) { $1 }
    result[field: "aliases"] = new[field: "aliases"]
    result[field: "driver_opts"] = old[field: "driver_opts"]
    return result
  }

  /// Merges the `logging` sections of two stack files. If their drivers differ, the later section replaces the earlier
  /// one. If the earlier section has no `options`, the later section's `options` are dropped, as in Docker.
  private static func mergeLogging(base old: JSON, override new: JSON) -> JSON {
    if let driver = old["driver"].string, let other = new["driver"].string, driver != other { return new }
    var result = mergeMappings(base: old, override: new) { $1 }
    result[field: "options"] = old[field: "options"].map {
      mergeValues(base: $0, override: new["options"], type: .options)
    }
    return result
  }

  /// Merges `x-` extension values, which have no schema: mappings recursively, lists by appending.
  private static func mergeExtensionValues(base old: JSON, override new: JSON) -> JSON {
    if old.fields != nil, new.fields != nil {
      return mergeMappings(base: old, override: new, combine: mergeExtensionValues)
    }
    if let elements = old.array, let others = new.array { return .array(elements + others) }
    return new
  }

  private static func mergeMappings(base old: JSON, override new: JSON, combine join: (JSON, JSON) -> JSON) -> JSON {
    var result = old
    for field in new.fields ?? [] {
      result[field: field.key] = old[field: field.key].map { join($0, field.value) } ?? field.value
    }
    return result
  }
}
