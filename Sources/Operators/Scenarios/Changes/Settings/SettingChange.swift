import EngineTypes
import ExperimentPlanning
import SimBase

/// A setting that a command adds, changes or removes.
package struct SettingChange: Sendable, Hashable {
  package enum Kind: String, Sendable {
    case added, changed, removed
    /// A list keeps its entries in another order.
    case reordered
    /// A default is now written out, or no longer is.
    case respelled
  }

  /// Which tasks Swarm replaces because of a change.
  package enum Replacement: Sendable {
    case none, all
    /// Those on nodes that the new constraints rule out.
    case misplaced
  }

  package let kind: Kind
  let old: SpecSetting?
  let new: SpecSetting?
  /// The new setting, or else the old one.
  let setting: SpecSetting

  package var name: String { setting.name }
  /// The name, with the key of a list's entry.
  package var label: String { setting.role == .entry ? "\(name)[\(setting.key)]" : name }
  /// The path in the Engine API, without the indices of lists.
  package var path: String { setting.path }
  package var before: String? { kind == .added ? nil : text(of: old) }
  package var after: String? { kind == .removed ? nil : text(of: new) }

  /// Source: moby/swarmkit `manager/orchestrator/task.go` (`IsTaskDirty`).
  package var replacement: Replacement {
    if path.hasPrefix("Spec.TaskTemplate.Placement") { return .misplaced }
    return path.hasPrefix("Spec.TaskTemplate") || path.hasPrefix("Spec.EndpointSpec") ? .all : .none
  }

  private init(_ kind: Kind, old: SpecSetting?, new: SpecSetting?, setting: SpecSetting) {
    self.kind = kind
    self.old = old
    self.new = new
    self.setting = setting
  }

  private func text(of side: SpecSetting?) -> String? {
    guard let side else { return setting.defaultText }
    // A digest says something only beside the same tag.
    let tags = [old, new].map { $0?.raw.prefix { $0 != "@" } }
    let hidesDigest =
      path == ObjectChange.imagePath && tags[0] != tags[1] && side.raw.prefix { $0 != "@" }.contains(":")
    return hidesDigest ? String(side.text.prefix { $0 != "@" }) : side.text
  }

  /// The change on one line, without its sign.
  package var text: String {
    switch kind {
    case .added: "\(name): \(after ?? "")"
    case .removed: "\(name): \(before ?? "")"
    case .changed: "\(name): \(before ?? "") -> \(after ?? "")"
    case .reordered: "\(name): the order changes to \(after ?? "")"
    case .respelled: "\(name): the same, but written another way"
    }
  }
}

extension SettingChange {
  /// Compares two specs that have names in place of IDs. `oldSpec` is null for a new object.
  static func changes(from oldSpec: JSON, to newSpec: JSON, kind: String, reader: SpecSettingReader) -> [SettingChange]
  {
    let old = reader.settings(of: oldSpec, kind: kind)
    let new = reader.settings(of: newSpec, kind: kind)
    let oldByID = Dictionary(old.map { ($0.id, $0) }) { first, _ in first }
    let newByID = Dictionary(new.map { ($0.id, $0) }) { first, _ in first }
    let all = old.filter { newByID[$0.id] == nil } + new
    var changes = all.compactMap { setting -> SettingChange? in
      let hadEntry = setting.entryID.map { oldByID[$0] != nil } ?? !oldSpec.isNull
      if let entry = setting.entryID, newByID[entry] == nil || !hadEntry && setting.role == .partOfEntry { return nil }
      let kind = Self.kind(from: oldByID[setting.id], to: newByID[setting.id], showsDefault: hadEntry)
      return kind.map { SettingChange($0, old: oldByID[setting.id], new: newByID[setting.id], setting: setting) }
    }
    if changes.contains(where: { $0.path == ObjectChange.imagePath }) {
      changes.removeAll { ObjectChange.followsFromImage($0.path) }
    }
    changes.removeAll { change in
      let isImplied = change.path == "Spec.Name" || change.path.hasSuffix(".Labels.com.docker.stack.namespace")
      return isImplied && change.kind == .added && (oldSpec.isNull || change.setting.entryID != nil)
    }
    let fields = SpecField.all(ofKind: kind)
    if !oldSpec.isNull { changes += respellings(from: oldSpec, to: newSpec, fields: fields, beside: changes) }
    // The sort is stable, so the entries of a list keep their order.
    let paths = fields.map { "Spec.\($0.path)." }
    let ranks = changes.map { change in paths.lastIndex { (change.path + ".").hasPrefix($0) } ?? paths.count }
    return zip(ranks, changes).sorted { $0.0 < $1.0 }.map(\.1)
  }

  private static func kind(from old: SpecSetting?, to new: SpecSetting?, showsDefault: Bool) -> Kind? {
    guard let setting = new ?? old, old?.raw != new?.raw else { return nil }
    if setting.role == .order {
      let members = [old, new].map { Set(($0?.raw ?? "").split(separator: "\n")) }
      return members[0] == members[1] && !members[0].isEmpty ? .reordered : nil
    }
    if old != nil, new != nil { return setting.role == .entry ? nil : .changed }
    if showsDefault, setting.defaultText != nil { return .changed }
    return old == nil ? .added : .removed
  }

  /// Returns the differences that no setting shows, such as an empty object in place of none. Swarm replaces tasks for
  /// them all the same. They are left out where `changes` explain the effect.
  private static func respellings(from old: JSON, to new: JSON, fields: [SpecField], beside changes: [SettingChange])
    -> [SettingChange]
  {
    if changes.contains(where: { $0.replacement != .none }) { return [] }
    var found: [SettingChange] = []
    for keys in differingPaths(between: old, and: new) {
      let related = fields.filter { $0.keys.starts(with: keys) || keys.starts(with: $0.keys) }
      let names = related.map { $0.name.split(separator: ".") }
      let shared = (names.first ?? []).enumerated().prefix { index, word in
        names.allSatisfy { $0.dropFirst(index).first == word }
      }
      let path = (["Spec"] + keys).joined(separator: ".")
      let name = shared.isEmpty ? related.first?.name ?? path : shared.map(\.1).joined(separator: ".")
      let setting = SpecSetting(id: path, name: name, path: path, judgement: .simulated, raw: "", text: "")
      let change = SettingChange(.respelled, old: nil, new: nil, setting: setting)
      if found.contains(where: { $0.name == name }) || !changes.isEmpty && change.replacement != .all { continue }
      found.append(change)
    }
    return found
  }

  /// Returns the keys that lead to each value that differs. An object that only one side has counts as one value.
  private static func differingPaths(between old: JSON, and new: JSON) -> [[String]] {
    if old == new { return [] }
    guard let oldFields = old.fields, let newFields = new.fields else { return [[]] }
    return Set((oldFields + newFields).map(\.key)).sorted().flatMap { key in
      differingPaths(between: old[key], and: new[key]).map { [key] + $0 }
    }
  }
}
