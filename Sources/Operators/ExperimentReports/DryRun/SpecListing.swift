import Causes
import EngineTypes
import Scenarios
import SimBase

/// The "Specs" of a plan: each changed object, with a line for each setting.
struct SpecListing {
  struct Row {
    /// `+`, `~` or `-`.
    let sign: String
    let text: String
    /// What follows from the change; empty if nothing does.
    let note: String
    let isObject: Bool
    /// Why a change that looks like none replaces tasks; empty for any other.
    var reason: String = ""
  }

  /// The objects, each with the words that mark it as chance.
  let objects: [(change: ObjectChange, chanceNote: String)]
  /// The services that lose a task other than by scaling down.
  let replacedServices: Set<String>
  let doubts: [SettingDoubt]

  static let title: String = "Specs"

  var rows: [Row] {
    objects.flatMap { object, chanceNote in
      let (sign, verb): (String, String) =
        switch object.action {
        case .created: ("+", " is created")
        case .updated: ("~", "")
        case .removed: ("-", " is removed")
        }
      let heading = Row(sign: sign, text: object.title + verb + chanceNote, note: "", isObject: true)
      var rows = object.settings.map { row(for: $0, of: object) }
      for index in rows.indices.dropLast() where rows[index].reason == rows[index + 1].reason {
        rows[index].reason = ""
      }
      return [heading] + rows
    }
  }

  private func row(for change: SettingChange, of object: ObjectChange) -> Row {
    var notes: [String] = []
    let isForcing = forcesReplacement(change, of: object)
    if isForcing { notes.append("forces replacement") }
    if doubt(about: change, of: object)?.question != nil { notes.append("effect not known") }
    let sign = change.kind == .added ? "+" : change.kind == .removed ? "-" : "~"
    let oneLine = change.text.split(whereSeparator: \.isNewline).joined(separator: " ")
    let reason = isForcing ? Self.replacementReason(change.kind) : ""
    return Row(sign: sign, text: oneLine, note: notes.joined(separator: "; "), isObject: false, reason: reason)
  }

  private static func replacementReason(_ kind: SettingChange.Kind) -> String {
    switch kind {
    case .reordered:
      "`service update` and `stack deploy` each sort such a list their own way, and Swarm minds the order"
    case .respelled: "`service update` and `stack deploy` write defaults differently, and Swarm takes that for a change"
    case .added, .changed, .removed: ""
    }
  }

  private func forcesReplacement(_ change: SettingChange, of object: ObjectChange) -> Bool {
    guard object.kind == "service", replacedServices.contains(object.name) else { return false }
    return change.replacement == .all
      || change.replacement == .misplaced && !object.settings.contains { $0.replacement == .all }
  }

  private func doubt(about change: SettingChange, of object: ObjectChange) -> SettingDoubt? {
    doubts.first { $0.change == change && [object.name, object.title].contains($0.objectName) }
  }

  // MARK: Formats

  /// The lines for a terminal, which are not wrapped.
  var lines: [String] {
    rows.flatMap { [($0.isObject ? "" : "    ") + "\($0.sign) \($0.text)\($0.comment)"] + $0.reasonLines }
  }

  /// A code block whose signs stand in the first column, where a forge colours them.
  var markdown: String {
    if objects.isEmpty { return "" }
    let body = rows.flatMap { ["\($0.sign)\($0.isObject ? " " : "     ")\($0.text)\($0.comment)"] + $0.reasonLines }
    return (["### " + Self.title, "", "```diff"] + body + ["```"]).joined(separator: "\n")
  }

  var html: String {
    if objects.isEmpty { return "" }
    let body = rows.map { row in
      let style = ["+": "added", "-": "removed"][row.sign] ?? "changed"
      let text = "<b class=\"\(style)\">\(row.sign)</b> \(row.text.markupEscaped)"
      let note = row.reason.isEmpty ? row.note : "\(row.note): \(row.reason)"
      return row.isObject
        ? "<tr><th colspan=\"2\" scope=\"colgroup\">\(text)</th></tr>"
        : "<tr><td>\(text)</td><td>\(note.markupEscaped)</td></tr>"
    }
    return "<h2>\(Self.title)</h2><div class=\"card specs\" tabindex=\"0\"><table>\(body.joined())</table></div>"
  }

  var json: JSON {
    .array(
      objects.map { object, _ in
        let settings = object.settings.map { change -> JSON in
          let doubt = doubt(about: change, of: object)
          return [
            "name": .string(change.label), "change": .string(change.kind.rawValue),
            "before": change.before.map(JSON.string) ?? .null, "after": change.after.map(JSON.string) ?? .null,
            "forcesReplacement": .bool(forcesReplacement(change, of: object)),
            "effect": .string(doubt == nil ? "judged" : doubt?.question == nil ? "notKnown" : "deciding"),
          ]
        }
        return object.json.merging(["settings": .array(settings)])
      })
  }
}

extension SpecListing.Row {
  fileprivate var comment: String { note.isEmpty ? "" : "  # " + note }
  fileprivate var reasonLines: [String] { reason.isEmpty ? [] : ["      # " + reason] }
}
