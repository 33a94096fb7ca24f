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

  /// A value that changes, in the Engine API's names and units. One that may be secret is replaced by a placeholder.
  package struct Field: Sendable, Hashable {
    package let path: String
    package let before: String?
    package let after: String?
  }

  package let kind: String
  package let name: String
  package let action: Action
  package var fields: [Field] = []
  /// The same changes in a stack file's names and units. A new object has all of its settings here.
  package var settings: [SettingChange] = []

  package static let imagePath: String = "Spec.TaskTemplate.ContainerSpec.Image"
  package static let imageLabel: String = "com.docker.stack.image"

  /// Compares the specs of two stores, as `swarmlab diff` does.
  package static func changes(from before: Store, to after: Store, showsHarmlessValues: Bool = false) -> [ObjectChange]
  {
    let old = exportedObjects(in: before)
    let new = exportedObjects(in: after)
    let names = old.merging(new) { $1 }.mapValues { $0["name"].string ?? "" }
    let placementRules = Set(new.values.map { $0["fields"]["Spec"]["TaskTemplate"]["Placement"].text })
    var changes: [ObjectChange] = []
    for (id, name) in names where old[id] != new[id] {
      let kind = (old[id] ?? new[id])?["kind"].string ?? ""
      guard let newFields = new[id]?["fields"] else {
        changes.append(ObjectChange(kind: kind, name: name, action: .removed))
        continue
      }
      let reader = SpecSettingReader { path in
        let label = "labels." + path.trimmingPrefix("Spec.Labels.")
        return kind == "node" && placementRules.contains { $0.includes(label) }
      } showsEntry: { key, value, isOption in
        guard showsHarmlessValues else { return false }
        if kind == "node" { return CredentialRule.isPlainlyHarmless(value, asNodeLabel: key) }
        return CredentialRule.isPlainlyHarmless(value, named: key, isOption: isOption)
      }
      let specs = [old[id]?["fields"] ?? .null, newFields].map {
        SpecDifference.replacingIDs(in: $0["Spec"], by: names)
      }
      var change = ObjectChange(kind: kind, name: name, action: old[id] == nil ? .created : .updated)
      change.settings = SettingChange.changes(from: specs[0], to: specs[1], kind: kind, reader: reader)
      if let oldFields = old[id]?["fields"] {
        change.fields = differences(from: oldFields, to: newFields, names: names).map {
          Field($0, isHarmless: reader.isHarmless($0.path))
        }
      }
      changes.append(change)
    }
    return changes.sorted { ($0.kind, $0.name) < ($1.kind, $1.name) }
  }

  private static func exportedObjects(in store: Store) -> [String: JSON] {
    Dictionary(SwarmSpecExporter.exportObjectSpecs(in: store).map { ($0["id"].string ?? "", $0) }) { $1 }
  }

  /// Compares two specs. `names` maps the IDs of the objects that they refer to.
  package static func differences(from old: JSON, to new: JSON, names: [String: String] = [:]) -> [SpecDifference] {
    let specs = [old, new].map { SpecDifference.replacingIDs(in: $0, by: names) }
    let aligned = aligningEntries(of: specs[1], with: specs[0])
    let found = SpecDifference.differences(between: readableSpec(specs[0]), and: readableSpec(aligned))
    if found.isEmpty { return orderDifferences(between: specs[0], and: specs[1]) }
    return found.contains { $0.path == imagePath } ? found.filter { !followsFromImage($0.path) } : found
  }

  /// Returns whether docker derives the field at a path from the image.
  static func followsFromImage(_ path: String) -> Bool {
    path.hasSuffix(imageLabel) || path.hasSuffix("Placement.Platforms")
  }

  private static let entryKinds: [String: SpecField.EntryKind] = [
    "Mounts": .mount, "Ports": .port, "Networks": .network, "Secrets": .secret, "Configs": .config, "Ulimits": .ulimit,
  ]

  /// Moves each entry of a list to the place that it has in the earlier spec. A removed one leaves a null there.
  private static func aligningEntries(of new: JSON, with old: JSON, key: String = "") -> JSON {
    if let fields = new.fields {
      return .object(fields.map { JSON.Field($0.key, aligningEntries(of: $0.value, with: old[$0.key], key: $0.key)) })
    }
    guard let kind = entryKinds[key], var rest = new.array else { return new }
    let kept = (old.array ?? []).map { earlier in
      rest.firstIndex { kind.key(of: $0) == kind.key(of: earlier) }.map { rest.remove(at: $0) } ?? .null
    }
    return .array(kept + rest)
  }

  /// Returns a difference for each list whose order changes, which also replaces tasks.
  private static func orderDifferences(between old: JSON, and new: JSON) -> [SpecDifference] {
    func keysOnly(_ value: JSON, key: String) -> JSON {
      if let fields = value.fields {
        return .object(fields.map { .init(SecretMask.maskedKey($0.key), keysOnly($0.value, key: $0.key)) })
      }
      guard let kind = entryKinds[key], let entries = value.array else { return value }
      return .array(entries.map { .string(kind.key(of: $0)) })
    }
    return SpecDifference.differences(between: keysOnly(old, key: ""), and: keysOnly(new, key: ""))
  }

  /// Returns a spec whose variables are compared by name, and whose platforms as one value.
  private static func readableSpec(_ value: JSON, key: String = "") -> JSON {
    switch (key, value) {
    case ("Env", .array(let entries)): variablesByName(entries)
    case ("Platforms", .array(let platforms)):
      .array(platforms.map { .string("\($0["OS"].string ?? "")/\($0["Architecture"].string ?? "")") })
    case ("ConfigID", _), ("SecretID", _): .null
    case (_, .array(let elements)): .array(elements.map { readableSpec($0) })
    case (_, .object(let fields)):
      .object(fields.map { JSON.Field(SecretMask.maskedKey($0.key), readableSpec($0.value, key: $0.key)) })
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

  /// The object in reports, such as `service shop_web`.
  package var title: String { kind == "swarm" ? kind : "\(kind) \(name)" }

  /// A line for each volume whose definition changes. An engine uses a volume that it has as it is.
  package var ignoredVolumeSettings: [String] {
    let replaced = settings.filter { $0.setting.role == .entry || $0.path.hasSuffix(".Mounts.Source") }
    let ignored = settings.filter { change in
      let isDefinition = ["VolumeOptions.DriverConfig", "VolumeOptions.Labels"].contains(where: change.path.includes)
      return isDefinition && !replaced.contains { $0.setting.key == change.setting.key }
    }
    return Set(ignored.map(\.setting.key)).sorted().map {
      "the new definition of the volume at \($0) of \(name), on each node that has the volume already; a volume of "
        + "another name takes it, but may start empty"
    }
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
  package init(_ difference: SpecDifference, isHarmless: Bool = false) {
    let values = difference.values.map { value -> String? in
      guard let value else { return nil }
      let isHidden = isHarmless ? HiddenValue(value) != nil : SecretMask.isSensitive(value, path: difference.path)
      return isHidden ? SecretMask.placeholder : value
    }
    self.init(path: difference.path, before: values[0], after: values[1])
  }
}
