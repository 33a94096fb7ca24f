import EngineTypes
import SimBase

/// Converts the engine's JSON for a container or image into a Go value for `--format` templates, keeping the field
/// order.
///
/// The engine already writes fields in the order that Go prints them, so the output matches that of the real Go struct.
/// JSON does not distinguish Go maps from structs, so the converter decides this by the field's name.
enum InspectJSONToGoValueConverter {
  /// The names of the response fields that hold Go maps rather than structs.
  private static let maps: Set<String> = [
    "Labels", "Networks", "Ports", "PortBindings", "ExposedPorts", "Volumes", "Sysctls", "Annotations", "StorageOpt",
    "Tmpfs", "DriverOpts", "Options", "Data", "Details",
  ]
  /// The names of the response fields whose Go type is `[]string`. They are converted to that type even when they are
  /// empty or `null`.
  private static let textLists: Set<String> = [
    "Args", "Cmd", "Entrypoint", "Env", "OnBuild", "Shell", "Test", "ExecIDs", "Binds", "VolumesFrom", "CapAdd",
    "CapDrop",
    "Dns", "DnsOptions", "DnsSearch", "ExtraHosts", "GroupAdd", "Links", "SecurityOpt", "DeviceCgroupRules",
    "MaskedPaths", "ReadonlyPaths", "Aliases", "DNSNames", "RepoTags", "RepoDigests", "Layers", "Warnings", "Mirrors",
    "SecurityOptions", "Authorization", "CDISpecDirs",
  ]
  /// The names of the response fields that hold lists of something other than strings. A `null` in one of them is
  /// converted to a nil Go slice.
  private static let otherLists: Set<String> = [
    "Ulimits", "Devices", "DeviceRequests", "Mounts", "Log", "RemoteManagers", "GenericResources",
    "SecondaryIPAddresses",
  ]
  /// For each Go struct, the fields that the engine omits when they are empty. Each field is paired with the zero value
  /// that a `--format` template gets when the field is missing.
  private static let optional: [String: [(key: String, zero: GoValue)]] = [
    "State": [("Health", nothing)],
    "Config": [
      ("ExposedPorts", .map(.any, nil)), ("Healthcheck", nothing), ("StopSignal", .string("")),
      ("StopTimeout", nothing),
      ("Shell", .slice(.string, nil)), ("ArgsEscaped", .bool(false)), ("NetworkDisabled", .bool(false)),
      ("Cmd", .slice(.string, nil)), ("Entrypoint", .slice(.string, nil)), ("Env", .slice(.string, nil)),
      ("OnBuild", .slice(.string, nil)), ("Labels", .map(.string, nil)), ("Volumes", .map(.any, nil)),
      ("User", .string("")), ("WorkingDir", .string("")),
    ],
    "HostConfig": [
      ("Init", nothing), ("Mounts", .slice(.any, nil)), ("Tmpfs", .map(.string, nil)), ("Sysctls", .map(.string, nil)),
      ("StorageOpt", .map(.string, nil)), ("Annotations", .map(.string, nil)),
    ],
    "Swarm": [
      ("Nodes", .int(0)), ("Managers", .int(0)), ("Warnings", .stringSlice([String]?.none)),
      ("Cluster", .pointer(.structure(GoStruct(name: "swarm.ClusterInfo", fields: [])), nil)),
    ],
    "image.InspectResponse": [("Author", .string("")), ("Comment", .string(""))],
    "system.dockerInfo": [("ProductLicense", .string("")), ("ServerErrors", .stringSlice([String]?.none))],
  ]
  private static let nothing = GoValue.pointer(.any, nil)
  /// The Go type names that template errors show, keyed by field name. A field is listed only if its type's name
  /// differs from its own.
  private static let types = ["Client": "system.clientVersion", "Server": "*types.Version"]
  /// Go field names that differ from their JSON keys.
  private static let names = [
    "Id": "ID", "ApiVersion": "APIVersion", "NanoCpus": "NanoCPUs", "CpuShares": "CPUShares", "CpuPeriod": "CPUPeriod",
    "CpuQuota": "CPUQuota", "CpuRealtimePeriod": "CPURealtimePeriod", "CpuRealtimeRuntime": "CPURealtimeRuntime",
    "CpuCount": "CPUCount", "CpuPercent": "CPUPercent", "Dns": "DNS", "DnsOptions": "DNSOptions",
    "DnsSearch": "DNSSearch",
  ]

  /// Returns the JSON as a Go struct called `name`.
  static func makeGoValue(_ json: JSON, fieldName name: String) -> GoValue {
    switch json {
    case .null where textLists.contains(name): return .slice(.string, nil)
    case .null where maps.contains(name): return .map(name == "Labels" ? .string : .any, nil)
    case .null: return otherLists.contains(name) ? .slice(.any, nil) : nothing
    case .array(let elements):
      // In `docker info`, `Labels` is a list rather than a map.
      let holdsTexts = elements.first?.string != nil || textLists.contains(name) || name == "Labels"
      return .slice(holdsTexts ? .string : .any, elements.map { makeGoValue($0, fieldName: "") })
    case .object(let members):
      var fields: [GoStruct.Field] = []
      var values: [GoValue] = []
      func appendField(key: String, value: GoValue) {
        fields.append(.init(names[key] ?? key, key: key, .any))
        values.append(value)
      }
      for member in members {
        let isMap = maps.contains(member.key) || member.key == "Config" && name == "LogConfig"
        if isMap, !member.value.isNull, let entries = member.value.fields {
          let holdsTexts = member.key == "Labels" || entries.first?.value.string != nil
          appendField(
            key: member.key,
            value: .map(
              holdsTexts ? .string : .any, SortedMap(entries.map { ($0.key, makeGoValue($0.value, fieldName: "")) })))
        } else {
          appendField(key: member.key, value: makeGoValue(member.value, fieldName: member.key))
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
