import DockerCLI
import EngineTypes
import SimBase

extension Redactor {
  /// Ends a string of a stack file of which a part is left out. Unlike a capture's marker, it has no digest.
  package static let omission: String = "[hidden]"

  /// Returns a stack file in long syntax with only what a capture would keep of its values.
  package func hide(stackFile document: JSON) -> JSON {
    let sections = (document.fields ?? []).filter { !$0.key.hasPrefix("x-") }.map { section in
      guard let entries = section.value.fields else { return section }
      return JSON.Field(section.key, .object(entries.map { JSON.Field($0.key, hide(setting: "", $0.value)) }))
    }
    return JSON.object(sections).mapStrings { text in
      HiddenValue(text).map { $0.kept + Self.omission } ?? text
    }
  }

  private func hide(setting key: String, _ value: JSON) -> JSON {
    switch key {
    case "environment": return hide(variables: value)
    case "command", "entrypoint", "test": return hide(.command, in: value)
    case "labels": return withoutHiddenKeys(hide(.labels, in: value))
    case "options", "driver_opts", "sysctls": return withoutHiddenKeys(hide(.driverOptions, in: value))
    case "source", "name": return hide(.mountSource, in: value)
    default: break
    }
    if let elements = value.array { return .array(elements.map { hide(setting: "", $0) }) }
    guard let fields = value.fields else { return value }
    // The user chooses the keys below `networks`.
    if key == "networks" { return .object(fields.map { JSON.Field($0.key, hide(setting: "", $0.value)) }) }
    let kept = fields.filter { !$0.key.hasPrefix("x-") && !["env_file", "build", "credential_spec"].contains($0.key) }
    return .object(kept.map { JSON.Field($0.key, hide(setting: $0.key, $0.value)) })
  }

  private func hide(variables: JSON) -> JSON {
    let fields = (variables.fields ?? []).compactMap { field -> JSON.Field? in
      let variable = "\(field.key)=\(field.value.string ?? "")"
      let hidden = hide(.variables, in: [.string(variable)])[0].string ?? ""
      return hidden.hasPrefix(field.key + "=")
        ? JSON.Field(field.key, .string(String(hidden.dropFirst(field.key.count + 1)))) : nil
    }
    return .object(fields)
  }

  private func withoutHiddenKeys(_ map: JSON) -> JSON {
    .object((map.fields ?? []).filter { HiddenValue($0.key) == nil })
  }
}

extension JSON {
  /// Changes each string value, at any depth.
  package func mapStrings(_ change: (String) -> String) -> JSON {
    if let fields { return .object(fields.map { Field($0.key, $0.value.mapStrings(change)) }) }
    if let array { return .array(array.map { $0.mapStrings(change) }) }
    return string.map { .string(change($0)) } ?? self
  }
}
