import Capture
import DockerCLI
import EngineTypes
import ExperimentPlanning
import SimBase

/// One line's worth of a spec, named as in a stack file: a value, a variable, or an entry of a list.
struct SpecSetting: Sendable, Hashable {
  enum Role: Sendable, Hashable {
    case value
    /// A list's entry as a whole. Its fields are settings of their own.
    case entry
    /// A field of an entry that the entry's text shows.
    case partOfEntry
    /// The keys of a list, in their order.
    case order
  }

  /// The same for this setting in every spec, and unique within one.
  var id: String
  /// The name, such as `environment.DEBUG` or `volumes[/data].source`.
  let name: String
  /// The path in the Engine API, without the indices of lists.
  let path: String
  let judgement: SpecField.Judgement
  /// The value in the API's unit. It may be a credential.
  let raw: String
  /// The value as reports show it.
  let text: String
  var role: Role = .value
  /// The key of a map, the name of a variable, or the key of the entry that this is or belongs to.
  var key: String = ""
  /// The `id` of the entry to which the setting belongs.
  var entryID: String?
  /// The text of the value that Docker uses when the setting is absent; nil if there is none to show.
  var defaultText: String?

  static let emptyText: String = "\"\""
}

/// Turns a spec into its settings, and hides the values that may be credentials.
struct SpecSettingReader {
  /// Returns whether the value at a path is harmless, although its place may hold a credential.
  var isHarmless: (_ path: String) -> Bool = { _ in false }
  /// Returns whether to show the value of a variable, a label or an option.
  var showsEntry: (_ key: String, _ value: String, _ isOption: Bool) -> Bool = { _, _, _ in false }

  /// Returns the settings that differ from their defaults. `spec` has names in place of IDs.
  func settings(of spec: JSON, kind: String) -> [SpecSetting] {
    SpecField.all(ofKind: kind).flatMap { settings(of: $0, in: spec, path: "Spec", namePrefix: "") }
  }

  private func settings(of field: SpecField, in object: JSON, path parent: String, namePrefix: String) -> [SpecSetting]
  {
    let value = field.value(in: object)
    if value.isNull { return [] }
    let path = "\(parent).\(field.path)"
    let name = namePrefix + field.name
    func setting(_ raw: String, unit: SpecField.Unit = .plain, key: String? = nil) -> SpecSetting {
      let suffix = key.map { "." + $0 } ?? ""
      let plain = String(raw.trimmingPrefix("\(key ?? "")="))
      let isShown = key.map { !plain.isEmpty && showsEntry($0, plain, path.hasSuffix("Options")) } ?? false
      return SpecSetting(
        id: namePrefix + path + suffix, name: name + suffix, path: path + suffix, judgement: field.judgement, raw: raw,
        text: isShown ? plain : text(of: raw, unit: unit, path: path + suffix), key: key ?? "")
    }
    /// Makes the IDs of a list's elements unique, and adds the list's order.
    func list(_ elements: [SpecSetting]) -> [SpecSetting] {
      var counts: [String: Int] = [:]
      let unique = elements.map { element in
        var copy = element
        counts[element.id, default: 0] += 1
        copy.id += "#\(counts[element.id, default: 0])"
        return copy
      }
      let keys = elements.map { $0.key.isEmpty ? $0.text : $0.key }.joined(separator: ", ")
      let order = SpecSetting(
        id: namePrefix + path, name: name, path: path, judgement: .simulated,
        raw: unique.map(\.id).joined(separator: "\n"), text: keys, role: .order)
      return unique + [order]
    }
    switch field.shape {
    case .value(let unit):
      var single = setting(unit.rawText(of: value), unit: unit)
      single.defaultText = field.defaultValue.map(unit.text)
      let absent = field.defaultValue.map { [$0, ""] } ?? ["", "0", "false", "[]"]
      return absent.contains(single.raw) && !(value == "0" && field.defaultValue == nil) ? [] : [single]
    case .map:
      return value.sortedFields.map { pair in
        var member = setting(pair.value.plainText, key: SecretMask.maskedKey(pair.key))
        member.id += pair.key
        return member
      }
    case .variables:
      return list(
        value.stringElements.map { variable in
          let key = CredentialRule.name(ofVariable: variable)
          return setting(variable, key: key.flatMap { $0.isEmpty ? nil : $0 } ?? SecretMask.placeholder)
        })
    case .set(let unit):
      return list(
        (value.array ?? []).map { element in
          var member = setting(unit.rawText(of: element), unit: unit)
          member.id += "=" + member.raw
          return member
        })
    case .entries(let kind, let fields):
      let entries = (value.array ?? []).map { entry in
        let key = kind.key(of: entry)
        let prefix = "\(name)[\(key)]."
        let parts = fields.flatMap { settings(of: $0, in: entry, path: path, namePrefix: prefix) }
        let texts = Dictionary(parts.map { (String($0.name.dropFirst(prefix.count)), $0.text) }) { first, _ in first }
        let whole = SpecSetting(
          id: "\(path)[\(key)]", name: name, path: path, judgement: field.judgement, raw: entry.text,
          text: kind.shortSyntax(texts), role: .entry, key: key)
        return (whole: whole, parts: parts, shown: kind.namesInShortSyntax.map { prefix + $0 })
      }
      let wholes = list(entries.map(\.whole))
      let all = zip(wholes, entries).flatMap { whole, entry in
        [whole]
          + entry.parts.map { part in
            var copy = part
            copy.id = whole.id + part.id
            copy.key = whole.key
            copy.entryID = whole.id
            if entry.shown.contains(part.name) { copy.role = .partOfEntry }
            return copy
          }
      }
      return all + wholes.suffix(1)
    }
  }

  private func text(of raw: String, unit: SpecField.Unit, path: String) -> String {
    if path.hasSuffix(".Healthcheck.Test"), raw == #"["NONE"]"# { return "NONE" }
    let isEmptyVariable = raw.hasSuffix("=") && path.hasSuffix(".Env." + raw.dropLast())
    if raw.isEmpty || isEmptyVariable { return SpecSetting.emptyText }
    let isHidden = isHarmless(path) ? HiddenValue(raw) != nil : SecretMask.isSensitive(raw, path: path)
    return isHidden ? SecretMask.placeholder : unit.text(of: raw)
  }
}
