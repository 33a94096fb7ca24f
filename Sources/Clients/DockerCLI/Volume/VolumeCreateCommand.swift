import EngineTypes
import SimBase

/// `docker volume create`: creates a local volume, or a cluster volume if a cluster volume flag is set.
///
/// Source: docker/cli `cli/command/volume/create.go`.
enum VolumeCreateCommand {
  static let command = CLICommand(
    use: "create [OPTIONS] [VOLUME]", short: "Create a volume", arity: .atMost(1),
    options: [
      CLIOption("driver", "d", default: "local", "Specify volume driver name"),
      CLIOption("opt", "o", .map, shows: "map[]", "Set driver specific options"),
      CLIOption("label", nil, .labels, "Set metadata for a volume"),
      CLIOption("name", nil, hidden: true, "Specify volume name"),
    ] + clusterOptions.map { $0.requiringRole(.manager) }, run: run)

  /// The flags of cluster volumes.
  private static let clusterOptions = [
    CLIOption("group", nil, "Cluster Volume group (cluster volumes)"),
    CLIOption("scope", nil, default: "single", "Cluster Volume access scope (\"single\", \"multi\")"),
    CLIOption(
      "sharing", nil, default: "none",
      "Cluster Volume access sharing (\"none\", \"readonly\", \"onewriter\", \"all\")"),
    CLIOption(
      "availability", nil, default: "active", "Cluster Volume availability (\"active\", \"pause\", \"drain\")"),
    CLIOption("type", nil, default: "block", "Cluster Volume access type (\"mount\", \"block\")"),
    CLIOption("secret", nil, .map, shows: "map[]", "Cluster Volume secrets"),
    CLIOption("limit-bytes", nil, .bytes, "Minimum size of the Cluster Volume in bytes"),
    CLIOption("required-bytes", nil, .bytes, "Maximum size of the Cluster Volume in bytes"),
    CLIOption("topology-required", nil, .list, "A topology that the Cluster Volume must be accessible from"),
    CLIOption("topology-preferred", nil, .list, "A topology that the Cluster Volume would be preferred in"),
  ]

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let flags = call.flags
    if flags.isSet("name"), !call.arguments.isEmpty {
      throw CLIError("conflicting options: cannot specify a volume-name through both --name and as a positional arg")
    }
    var request: [JSON.Field] = [.init("Driver", .string(flags.stringValue("driver")))]
    func appendMapField(key: String, map: SortedMap<String, String>) {
      if !map.isEmpty { request.append(.init(key, GoValue.goStringMap(map).json)) }
    }
    appendMapField(key: "DriverOpts", map: flags.keyValueMap("opt"))
    appendMapField(key: "Labels", map: flags.keyValueMap("label"))
    let name = call.arguments.first ?? flags.stringValue("name")
    if !name.isEmpty { request.append(.init("Name", .string(name))) }
    // `--secret` and the topology flags alone do not make it a cluster volume.
    let clusterFlags = ["group", "scope", "sharing", "availability", "type", "limit-bytes", "required-bytes"]
    if clusterFlags.contains(where: flags.isSet) {
      request.append(.init("ClusterVolumeSpec", makeClusterVolumeSpec(flags)))
    }
    let answer = try call.session.daemonClient().post("/volumes/create", body: .object(request))
    call.session.print(answer["Name"].string ?? "")
  }

  private static func makeClusterVolumeSpec(_ flags: ParsedFlags) -> JSON {
    var mode: [JSON.Field] = [
      .init("Scope", .string(flags.stringValue("scope"))), .init("Sharing", .string(flags.stringValue("sharing"))),
    ]
    switch flags.stringValue("type") {
    case "mount": mode.append(.init("MountVolume", .object([])))
    case "block": mode.append(.init("BlockVolume", .object([])))
    default: break
    }
    var spec: [JSON.Field] = []
    if !flags.stringValue("group").isEmpty { spec.append(.init("Group", .string(flags.stringValue("group")))) }
    spec.append(.init("AccessMode", .object(mode)))
    spec.append(
      .init(
        "AccessibilityRequirements",
        .object(
          makeTopologyField(key: "Requisite", topologies: flags.allValues("topology-required"))
            + makeTopologyField(key: "Preferred", topologies: flags.allValues("topology-preferred")))))
    let least = flags.byteSizeValue("required-bytes")
    let most = flags.byteSizeValue("limit-bytes")
    spec.append(.init("CapacityRange", ["RequiredBytes": .int(least), "LimitBytes": .int(most)]))
    let secrets = flags.keyValueMap("secret").map { key, secret in
      JSON.object([.init("Key", .string(key)), .init("Secret", .string(secret))])
    }
    if !secrets.isEmpty { spec.append(.init("Secrets", .array(secrets))) }
    spec.append(.init("Availability", .string(flags.stringValue("availability"))))
    return .object(spec)
  }

  /// Converts topologies of the form `region=R1,zone=Z1` into a field of the request.
  private static func makeTopologyField(key: String, topologies topologyTexts: [String]) -> [JSON.Field] {
    if topologyTexts.isEmpty { return [] }
    let topologies = topologyTexts.map { topologyText in
      var segments = SortedMap<String, String>()
      for segment in topologyText.split(separator: ",", omittingEmptySubsequences: false) {
        let parts = segment.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        segments[String(parts[0])] = parts.count > 1 ? String(parts[1]) : ""
      }
      return JSON.object([.init("Segments", GoValue.goStringMap(segments).json)])
    }
    return [.init(key, .array(topologies))]
  }
}
