import DockerCLI
import EngineTypes
import ServiceReading
import SimBase

/// Decides what a capture keeps of the values of labels.
struct LabelAllowList {
  private let settings: SettingAllowList
  /// The labels of nodes and engines that a constraint or a preference names, in lower case.
  private var placementKeys: Set<String> = []
  /// The labels that Docker reads, and those by which a Traefik selects its services.
  private var selectorKeys: Set<String> = ["com.docker.stack.namespace", "com.docker.stack.image"]

  /// The last words of node labels that describe a machine, and that a later constraint or scenario may use.
  private static let placementWords: Set<Substring> = [
    "zone", "az", "region", "dc", "datacenter", "site", "location", "rack", "room", "disk", "storage", "gpu", "cpu",
    "arch", "os", "type", "role", "tier", "class", "size", "env", "environment", "pool", "group", "provider",
  ]

  init(serviceSpecs specs: [JSON], settings: SettingAllowList) {
    self.settings = settings
    for template in specs.map({ $0["TaskTemplate"] }) {
      let placement = template["Placement"]
      let spreads = (placement["Preferences"].array ?? []).compactMap { $0["Spread"]["SpreadDescriptor"].string }
      for expression in placement["Constraints"].stringElements + spreads {
        let subject = expression.prefix { !"=!".contains($0) }.trimmed().lowercased()
        let parts = subject.split(separator: ".", maxSplits: 2)
        if parts.count == 3, parts[1] == "labels" { placementKeys.insert(String(parts[2])) }
      }
      for setting in ["Command", "Args", "Env"].flatMap({ template["ContainerSpec"][$0].stringElements })
      where setting.includes("Label(") {
        selectorKeys.formUnion(setting.matches(of: /Label\(`([^`]*)`/).map { String($0.1) })
      }
    }
  }

  func keptPart(ofLabel key: String, value: String) -> String {
    selectorKeys.contains(key) ? value : settings.keptPart(ofSetting: key, value: value)
  }

  func keptPart(ofNodeLabel key: String, value: String) -> String {
    if placementKeys.contains(key.lowercased()) { return value }
    let name = SettingName(key)
    let describesMachine = name.ends(withOneOf: Self.placementWords) && !name.suggestsCredential
    if describesMachine, value.isAlphanumeric(allowing: "._-") { return value }
    return settings.keptPart(ofSetting: key, value: value)
  }
}
