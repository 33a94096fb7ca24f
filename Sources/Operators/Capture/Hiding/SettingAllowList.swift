import DockerCLI
import ImageCatalog
import ServiceReading
import SimBase

/// Decides what a capture keeps of the value of a variable, flag or label.
struct SettingAllowList {
  let addresses: ServiceAddressFinder

  private static let plainValues: Set<String> = [
    "true", "false", "yes", "no", "on", "off", "0", "1", "master", "slave", "primary", "secondary", "replica", "trust",
    "single-node", "production", "staging", "development", "debug", "info", "warn", "error",
  ]
  /// The last words of names whose value is kept if it is a small number.
  private static let numberWords: Set<Substring> = [
    "port", "pgport", "listen", "expect", "replicas", "workers", "timeout", "interval", "sleep", "exit",
  ]
  /// Text by which the catalogue of images recognises a clustered store, wherever it stands in a value.
  private static let clusterFragments: [String] = {
    let patterns = ImageCatalog.profiles.compactMap(\.application).flatMap {
      $0.clusterSettings + $0.durableSettings + $0.conditionSettings
    }
    let fragments = patterns.compactMap { $0.wholeMatch(of: /\*([\w-][^*]*)\*?/).map { String($0.1) } }
    return Set(fragments).sorted()
  }()
  private static let systemFolders: [String] = ["/run/", "/etc/", "/bin/", "/usr/", "/var/", "/dev/", "/data/"]

  func keptPart(ofVariable variable: String) -> String {
    guard let name = CredentialRule.name(ofVariable: variable) else { return "" }
    let value = String(variable.dropFirst(name.count + 1))
    return name == variable ? name : "\(name)=\(keptPart(ofSetting: name, value: value))"
  }

  func keptPart(ofSetting key: String, value: String) -> String {
    if let kept = RoutingAllowList.keptPart(ofSetting: key, value: value) { return kept }
    let name = SettingName(key)
    if value.hasPrefix("/run/secrets/"), Self.isSystemPath(value) { return value }
    if name.suggestsCredential {
      // `AUTH_SERVICE=http://auth` names a dependency all the same.
      return value.includes("://") ? addresses.addresses(in: value, acceptsBareNames: false).joined(separator: " ") : ""
    }
    if Self.plainValues.contains(value.lowercased()) || Self.isSystemPath(value) { return value }
    let mayBeNumber = value.hasPrefix(":") || name.ends(withOneOf: Self.numberWords)
    if mayBeNumber, UInt16(value.trimmingPrefix(":")) != nil { return value }
    let found = addresses.addresses(in: value, acceptsBareNames: name.suggestsHost)
    if found.joined(separator: ",") == value { return value }
    return (found + Self.clusterFragments.filter(value.includes)).joined(separator: ", ")
  }

  private static func isSystemPath(_ text: String) -> Bool {
    systemFolders.contains(where: (text + "/").hasPrefix) && text.isAlphanumeric(allowing: "/._-")
  }
}
