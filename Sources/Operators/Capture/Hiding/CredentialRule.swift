import ServiceReading
import SimBase

/// Where a spec may hold a credential. Captures and plans both ask this rule. A capture then keeps what its allow lists
/// know to be harmless, and a plan shows a value only if that is all of it.
package enum CredentialRule {
  /// The keys below which any text may be a credential: those that a capture hides, and one that it leaves out.
  private static let sensitiveKeys: Set<String> =
    CaptureSchema.file.sensitiveKeys.subtracting(["Source", "Sysctls"]).union(["ExternalCAs"])

  /// Returns whether the value at a path of a spec, such as `["Mounts", "Source"]`, may be a credential.
  package static func mayBeCredential(_ value: String, at keys: [String]) -> Bool {
    if keys.contains(where: sensitiveKeys.contains) { return true }
    if let index = keys.firstIndex(of: "Sysctls") {
      let parameter = keys[index...].dropFirst().joined(separator: ".")
      return DriverOptionAllowList.keptPart(ofOption: parameter, value: value) != value
    }
    return keys.last == "Source" && mayBeCredential(mountSource: value)
  }

  /// Returns whether a capture would keep all of the value of a variable, a label or a driver's option.
  package static func isPlainlyHarmless(_ value: String, named key: String, isOption: Bool = false) -> Bool {
    if mayBeCredential(key: key) || SettingName(key).suggestsCredential { return false }
    if isOption { return DriverOptionAllowList.keptPart(ofOption: key, value: value) == value }
    let settings = SettingAllowList(addresses: ServiceAddressFinder(serviceSpecs: []))
    return settings.keptPart(ofSetting: key, value: value) == value
  }

  /// Returns whether a capture would keep all of the value of a node's label that no placement rule uses.
  package static func isPlainlyHarmless(_ value: String, asNodeLabel key: String) -> Bool {
    let settings = SettingAllowList(addresses: ServiceAddressFinder(serviceSpecs: []))
    return LabelAllowList(serviceSpecs: [], settings: settings).keptPart(ofNodeLabel: key, value: value) == value
  }

  /// Some volume plugins take their options, keys included, in the volume's name.
  package static func mayBeCredential(mountSource source: String) -> Bool {
    !source.hasPrefix("/") && source.contains(where: "=@".contains)
  }

  /// Returns the name of `NAME=value` or `NAME`; nil if the name itself may hold a credential. That is so for a line of
  /// a key that was pasted into an env file, and for a slip such as `PASSWORD:value`.
  package static func name(ofVariable variable: String) -> String? {
    let name = String(variable.prefix { $0 != "=" })
    let value = variable.dropFirst(name.count + 1)
    guard name.isAlphanumeric(allowing: "_.-:") else { return nil }
    // Base64 ends in up to two equals signs.
    if value.allSatisfy({ $0 == "=" }) { return isConventionalName(name) ? name : nil }
    return isSectionPath(name) ? name : nil
  }

  /// Returns whether the key of a label or an option may hold a credential, after a slip such as `password:value`.
  package static func mayBeCredential(key: String) -> Bool {
    key.contains(where: \.isWhitespace) || !isSectionPath(key)
  }

  private static func isConventionalName(_ name: String) -> Bool {
    guard name.isAlphanumeric(allowing: "_") else { return false }
    let hasDigits = name.contains(where: \.isNumber)
    if name == name.uppercased() { return name.contains("_") || !hasDigits }
    return name == name.lowercased() && name.contains("_") && !hasDigits
  }

  /// Returns whether any colons in a name separate sections, as in .NET's `Logging:LogLevel:Default`.
  private static func isSectionPath(_ name: String) -> Bool {
    let parts = name.split(separator: ":")
    let followsCredential = parts.dropLast().contains { part in
      (part == part.uppercased() || part == part.lowercased()) && SettingName(part).suggestsCredential
    }
    let areWords = parts.dropFirst().allSatisfy { !$0.contains(where: \.isNumber) || UInt8($0) != nil }
    return areWords && !followsCredential
  }
}
