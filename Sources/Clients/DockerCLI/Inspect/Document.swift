import EngineTypes
import SimBase

/// A container or an image as templates see it: the engine's document with its fields in their order.
///
/// The engine writes a struct's fields as declared and a map's by key, so a document in its own order prints as the
/// decoded struct would. What is a map rather than a struct goes by the field's name.
enum Document {
  /// Fields that hold maps.
  private static let maps: Set<String> = [
    "Labels", "Networks", "Ports", "PortBindings", "ExposedPorts", "Volumes", "Sysctls", "Annotations", "StorageOpt",
    "Tmpfs", "DriverOpts", "Options", "Data", "Details",
  ]
  /// Fields that hold lists of texts, which they are also while they have none.
  private static let textLists: Set<String> = [
    "Args", "Cmd", "Entrypoint", "Env", "OnBuild", "Shell", "Test", "ExecIDs", "Binds", "VolumesFrom", "CapAdd",
    "CapDrop",
    "Dns", "DnsOptions", "DnsSearch", "ExtraHosts", "GroupAdd", "Links", "SecurityOpt", "DeviceCgroupRules",
    "MaskedPaths", "ReadonlyPaths", "Aliases", "DNSNames", "RepoTags", "RepoDigests", "Layers", "Warnings", "Mirrors",
    "SecurityOptions", "Authorization", "CDISpecDirs",
  ]
  /// Other lists that may be `null`.
  private static let otherLists: Set<String> = [
    "Ulimits", "Devices", "DeviceRequests", "Mounts", "Log", "RemoteManagers", "GenericResources",
    "SecondaryIPAddresses",
  ]
  /// Fields that are left out where they are empty, which a template may ask about all the same, and what it is told.
  private static let optional: [String: [(key: String, zero: GoValue)]] = [
    "State": [("Health", nothing)],
    "Config": [
      ("ExposedPorts", .map(.any, nil)), ("Healthcheck", nothing), ("StopSignal", .string("")),
      ("StopTimeout", nothing),
      ("Shell", .slice(.string, nil)), ("ArgsEscaped", .bool(false)), ("NetworkDisabled", .bool(false)),
    ],
    "HostConfig": [
      ("Init", nothing), ("Mounts", .slice(.any, nil)), ("Tmpfs", .map(.string, nil)), ("Sysctls", .map(.string, nil)),
      ("StorageOpt", .map(.string, nil)), ("Annotations", .map(.string, nil)),
    ],
    "Swarm": [
      ("Nodes", .int(0)), ("Managers", .int(0)), ("Warnings", .strings([String]?.none)),
      ("Cluster", .pointer(.structure(GoStruct(name: "swarm.ClusterInfo", fields: [])), nil)),
    ],
    "system.dockerInfo": [("ProductLicense", .string("")), ("ServerErrors", .strings([String]?.none))],
  ]
  private static let nothing = GoValue.pointer(.any, nil)
  /// Structs that are not called after their field, as errors state them.
  private static let types = ["Client": "system.clientVersion", "Server": "*types.Version"]
  /// Fields whose name is spelled otherwise than their key.
  private static let names = [
    "Id": "ID", "ApiVersion": "APIVersion", "NanoCpus": "NanoCPUs", "CpuShares": "CPUShares", "CpuPeriod": "CPUPeriod",
    "CpuQuota": "CPUQuota", "CpuRealtimePeriod": "CPURealtimePeriod", "CpuRealtimeRuntime": "CPURealtimeRuntime",
    "CpuCount": "CPUCount", "CpuPercent": "CPUPercent", "Dns": "DNS", "DnsOptions": "DNSOptions",
    "DnsSearch": "DNSSearch",
  ]

  /// The document as a struct of this name.
  static func value(_ json: JSON, named name: String) -> GoValue {
    switch json {
    case .null where textLists.contains(name): return .slice(.string, nil)
    case .null where maps.contains(name): return .map(name == "Labels" ? .string : .any, nil)
    case .null: return otherLists.contains(name) ? .slice(.any, nil) : nothing
    case .array(let elements):
      // An engine's labels are a list.
      let holdsTexts = elements.first?.string != nil || textLists.contains(name) || name == "Labels"
      return .slice(holdsTexts ? .string : .any, elements.map { value($0, named: "") })
    case .object(let members):
      var fields: [GoStruct.Field] = []
      var values: [GoValue] = []
      func add(_ key: String, _ value: GoValue) {
        fields.append(.init(names[key] ?? key, key: key, .any))
        values.append(value)
      }
      for member in members {
        let isMap = maps.contains(member.key) || member.key == "Config" && name == "LogConfig"
        if isMap, !member.value.isNull, let entries = member.value.fields {
          let holdsTexts = member.key == "Labels" || entries.first?.value.string != nil
          add(
            member.key, .map(holdsTexts ? .string : .any, Table(entries.map { ($0.key, value($0.value, named: "")) })))
        } else {
          add(member.key, value(member.value, named: member.key))
        }
      }
      for (key, zero) in optional[name] ?? [] where !fields.contains(where: { $0.key == key }) {
        fields.append(.init(key, .any, omitsEmpty: true))
        values.append(zero)
      }
      return .record(GoStruct(name: types[name] ?? name, fields: fields), values)
    default: return GoValue(untyped: json)
    }
  }
}
