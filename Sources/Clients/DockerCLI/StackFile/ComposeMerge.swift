import EngineTypes
import SimBase

/// How a later file's service changes an earlier one's, in a stack. Both are in their long forms.
///
/// What says nothing changes nothing, plain lists grow, and lists of things with a name have each once, sorted by it.
/// `docker compose` merges otherwise: it has its own rules.
/// Source: docker/cli `cli/compose/loader/merge.go`; darccio/mergo `merge.go`.
enum ComposeMerge {
  /// The two services as one.
  static func services(_ old: JSON, _ new: JSON) -> JSON {
    var service = records(old, new, ComposeSchema.service)
    if let earlier = old[field: "logging"], let later = new[field: "logging"] {
      service[field: "logging"] = logging(earlier, later)
    }
    return service
  }

  private static func records(_ old: JSON, _ new: JSON, _ record: ComposeRecord) -> JSON {
    var result = extended(old, .object(record.extensions(of: new)))
    for field in record.fields {
      result[field: field.key] =
        old[field: field.key].map { merged($0, new[field.key], field.shape) } ?? new[field: field.key]
    }
    return result
  }

  private static func merged(_ old: JSON, _ new: JSON, _ shape: ComposeShape) -> JSON {
    let both = (old.array ?? []) + (new.array ?? [])
    switch shape {
    case .text, .truth, .signed, .fraction, .duration, .size, .command, .external: return new.isZero ? old : new
    case .unsigned: return new.isNull ? old : new
    case .test, .textOrTexts, .exposed, .hosts, .list: return .array(both)
    case .labels, .options, .ulimits: return joined(old, new) { $1 }
    case .variables: return joined(old, new) { $1.isZero && !$0.isZero ? $0 : $1 }
    case .ports: return .array(Table(both.map { ($0["published"].int ?? 0, $0) }).values)
    case .mounts: return .array(Table(both.map { ($0["target"].string ?? "", $0) }).values)
    case .references: return .array(Table(both.map { ($0["source"].string ?? "", $0) }).values)
    case .attachments: return joined(old, new, attachments)
    case .build: return records(old, new, ComposeSchema.build)
    case .record(let record): return records(old, new, record)
    }
  }

  /// Aliases are always those of the later file, a driver's options those of the earlier one.
  private static func attachments(_ old: JSON, _ new: JSON) -> JSON {
    if old.isNull || new.isNull { return old.isNull ? new : old }
    var result = joined(old, new) { $1 }
    result[field: "aliases"] = new[field: "aliases"]
    result[field: "driver_opts"] = old[field: "driver_opts"]
    return result
  }

  /// Options belong to their driver. Docker loses later ones where there were none to add them to.
  private static func logging(_ old: JSON, _ new: JSON) -> JSON {
    if let driver = old["driver"].string, let other = new["driver"].string, driver != other { return new }
    var result = joined(old, new) { $1 }
    result[field: "options"] = old[field: "options"].map { merged($0, new["options"], .options) }
    return result
  }

  /// Values of no known shape.
  private static func extended(_ old: JSON, _ new: JSON) -> JSON {
    if old.fields != nil, new.fields != nil { return joined(old, new, extended) }
    if let elements = old.array, let others = new.array { return .array(elements + others) }
    return new
  }

  private static func joined(_ old: JSON, _ new: JSON, _ join: (JSON, JSON) -> JSON) -> JSON {
    var result = old
    for field in new.fields ?? [] {
      result[field: field.key] = old[field: field.key].map { join($0, field.value) } ?? field.value
    }
    return result
  }
}
