import DockerCLI
import EngineTypes
import SimBase

/// Replaces the strings that users write freely with `HiddenValue`s, unless all of a string is known to be harmless.
/// Lists keep their length and maps their size, so that a lab can compare them with a stack file, string by string.
package struct Redactor {
  private let salt: UInt32
  private let keepsConfigs: Bool
  /// Whether only the names of volumes are hidden, which reports print as they are.
  private let keepsValues: Bool
  private let settings: SettingAllowList
  private let labels: LabelAllowList

  /// Creates a redactor for a swarm with these services, whose names and constraints decide what is needed.
  package init(serviceSpecs specs: [JSON], salt: UInt32, keepsConfigs: Bool = false, keepsValues: Bool = false) {
    self.salt = salt
    self.keepsConfigs = keepsConfigs
    self.keepsValues = keepsValues
    settings = SettingAllowList(addresses: ServiceAddressFinder(serviceSpecs: specs))
    labels = LabelAllowList(serviceSpecs: specs, settings: settings)
  }

  /// Returns a service's spec as a capture would hold it; null if it is not a spec.
  package func hide(serviceSpec spec: JSON) -> JSON {
    (try? CaptureSchema.serviceSpec.filter(spec, hidingWith: self)) ?? .null
  }

  /// Returns a command line or a health check as a capture would hold it.
  package func hide(command words: [String]) -> [String] {
    hide(.command, in: .array(words.map(JSON.string))).stringElements
  }

  func hide(_ content: CaptureSchema.SensitiveContent, in value: JSON) -> JSON {
    if keepsValues, content != .mountSource { return value }
    switch content {
    case .variables:
      return .array(value.stringElements.map { hide($0, keeping: settings.keptPart(ofVariable: readablePart(of: $0))) })
    case .command:
      let kept = CommandAllowList(settings: settings).keptParts(of: value.stringElements.map(readablePart))
      return .array(zip(value.stringElements, kept).map(hide))
    case .labels: return hideKeys(of: hideValues(of: value, keeping: labels.keptPart(ofLabel:value:)))
    case .nodeLabels: return hideValues(of: value, keeping: labels.keptPart(ofNodeLabel:value:))
    case .driverOptions: return hideKeys(of: hideValues(of: value, keeping: DriverOptionAllowList.keptPart))
    case .mountSource:
      let source = value.string ?? ""
      return CredentialRule.mayBeCredential(mountSource: source) ? hide(source, keeping: "") : value
    case .configData:
      if keepsConfigs { return value }
      return .string(Base64.encode(HiddenValue(hiding: Base64.decode(value.string ?? "") ?? [], salt: salt).text.utf8))
    }
  }

  /// Removes the marker that a string has in a lab that was itself made from a capture.
  private func readablePart(of text: String) -> String { HiddenValue(text)?.kept ?? text }

  private func hideValues(of map: JSON, keeping keptPart: (String, String) -> String) -> JSON {
    .object(
      map.stringMap.map { JSON.Field($0.key, hide($0.value, keeping: keptPart($0.key, readablePart(of: $0.value)))) })
  }

  private func hideKeys(of map: JSON) -> JSON {
    let fields = (map.fields ?? []).map { field in
      guard CredentialRule.mayBeCredential(key: field.key) else { return field }
      return JSON.Field(HiddenValue(hiding: field.key.utf8, salt: salt).text, field.value)
    }
    return .object(fields)
  }

  private func hide(_ text: String, keeping kept: String) -> JSON {
    .string(kept == text ? text : HiddenValue(hiding: text.utf8, keeping: kept, salt: salt).text)
  }
}
