import Capture
import DockerCLI
import EngineAPI
import EngineTypes
import ExperimentPlanning
import SimBase
import SwarmStore

/// A node, service, network, config or secret that a command creates, updates or removes.
package struct ObjectChange: Sendable, Hashable {
  package enum Action: String, Sendable {
    case created, updated, removed
  }

  /// A value of a spec that changes. A value that may be secret is replaced by a placeholder.
  package struct Field: Sendable, Hashable {
    package let path: String
    package let before: String?
    package let after: String?
  }

  package let kind: String
  package let name: String
  package let action: Action
  package var fields: [Field] = []

  package static let imagePath: String = "Spec.TaskTemplate.ContainerSpec.Image"
  package static let imageLabel: String = "com.docker.stack.image"

  /// Compares the specs of two stores, as `swarmlab diff` does.
  package static func changes(from before: Store, to after: Store) -> [ObjectChange] {
    let old = exportedObjects(in: before)
    let new = exportedObjects(in: after)
    let names = old.merging(new) { $1 }.mapValues { $0["name"].string ?? "" }
    let placementRules = Set(new.values.map { $0["fields"]["Spec"]["TaskTemplate"]["Placement"].text })
    var changes: [ObjectChange] = []
    for (id, name) in names where old[id] != new[id] {
      let kind = (old[id] ?? new[id])?["kind"].string ?? ""
      guard let oldSpec = old[id]?["fields"], let newSpec = new[id]?["fields"] else {
        changes.append(ObjectChange(kind: kind, name: name, action: old[id] == nil ? .created : .removed))
        continue
      }
      let fields = differences(from: oldSpec, to: newSpec, names: names).map { difference in
        let label = "labels." + difference.path.trimmingPrefix("Spec.Labels.")
        let isPlacementLabel = kind == "node" && placementRules.contains { $0.includes(label) }
        return Field(difference, isHarmless: isPlacementLabel)
      }
      changes.append(ObjectChange(kind: kind, name: name, action: .updated, fields: fields))
    }
    return changes.sorted { ($0.kind, $0.name) < ($1.kind, $1.name) }
  }

  private static func exportedObjects(in store: Store) -> [String: JSON] {
    Dictionary(SwarmSpecExporter.exportObjectSpecs(in: store).map { ($0["id"].string ?? "", $0) }) { $1 }
  }

  /// Compares two specs. `names` maps the IDs of the objects that they refer to.
  package static func differences(from old: JSON, to new: JSON, names: [String: String] = [:]) -> [SpecDifference] {
    let specs = [old, new].map { readableSpec(SpecDifference.replacingIDs(in: $0, by: names)) }
    let found = SpecDifference.differences(between: specs[0], and: specs[1])
    // Only the order of the variables differs, which also replaces the tasks.
    if found.isEmpty { return SpecDifference.differences(between: old, and: new) }
    if !found.contains(where: { $0.path == imagePath }) { return found }
    // These follow from the image.
    return found.filter { !$0.path.hasSuffix(imageLabel) && !$0.path.hasSuffix("Placement.Platforms") }
  }

  /// Returns a spec whose variables are compared by name, and whose platforms as one value.
  private static func readableSpec(_ value: JSON, key: String = "") -> JSON {
    switch (key, value) {
    case ("Env", .array(let entries)): variablesByName(entries)
    case ("Platforms", .array(let platforms)):
      .array(platforms.map { .string("\($0["OS"].string ?? "")/\($0["Architecture"].string ?? "")") })
    case ("ConfigID", _), ("SecretID", _): .null
    case (_, .array(let elements)): .array(elements.map { readableSpec($0) })
    case (_, .object(let fields)): .object(fields.map { JSON.Field($0.key, readableSpec($0.value, key: $0.key)) })
    default: value
    }
  }

  /// Variables whose names may be credentials are compared together, under the placeholder.
  private static func variablesByName(_ variables: [JSON]) -> JSON {
    var named: [JSON.Field] = []
    var nameless: [JSON] = []
    for variable in variables {
      if let name = CredentialRule.name(ofVariable: variable.string ?? "") {
        named.append(JSON.Field(name, variable))
      } else {
        nameless.append(variable)
      }
    }
    return .object(named + [JSON.Field(SecretMask.placeholder, nameless.isEmpty ? .null : .array(nameless))])
  }

  package var text: String {
    fields.isEmpty ? "\(kind) \(name) is \(action)" : "\(kind) \(name): " + fields.map(\.text).joined(separator: "; ")
  }

  package var json: JSON {
    let rows = fields.map { field -> JSON in
      [
        "field": .string(field.path), "before": field.before.map(JSON.string) ?? .null,
        "after": field.after.map(JSON.string) ?? .null,
      ]
    }
    return ["kind": .string(kind), "name": .string(name), "action": .string(action.rawValue), "fields": .array(rows)]
  }
}

extension ObjectChange.Field {
  private static let durationSuffixes: [String] = ["Delay", "Monitor", "Interval", "Timeout", "Period", "Window"]

  package init(_ difference: SpecDifference, isHarmless: Bool = false) {
    let values = difference.values.map { value -> String? in
      guard let value else { return nil }
      let isHidden = isHarmless ? HiddenValue(value) != nil : SecretMask.isSensitive(value, path: difference.path)
      return isHidden ? SecretMask.placeholder : value
    }
    self.init(path: difference.path, before: values[0], after: values[1])
  }

  package var text: String {
    let name = ["Spec.", "TaskTemplate.", "ContainerSpec.", "Mode.Replicated."].reduce(path[...]) {
      $0.trimmingPrefix($1)
    }
    let isHidden = [before, after].allSatisfy { $0 == nil || $0 == SecretMask.placeholder }
    if !isHidden { return "\(name) \(shortText(of: before)) -> \(shortText(of: after))" }
    if before == nil { return "\(name) is added" }
    return after == nil ? "\(name) is removed" : "\(name) changes"
  }

  private func shortText(of value: String?) -> String {
    guard let value else { return "(none)" }
    if path == ObjectChange.imagePath, let (tag, digest) = value.splitOnce("@") {
      let isSameTag = before?.prefix { $0 != "@" } == after?.prefix { $0 != "@" }
      return isSameTag ? "\(tag)@\(digest.prefix("sha256:".count + 12))" : tag
    }
    guard Self.durationSuffixes.contains(where: path.hasSuffix), let nanoseconds = Int64(value) else { return value }
    return Duration.nanoseconds(nanoseconds).description
  }
}
