import EngineTypes
import SimBase

/// Builds the request that creates a container from the flags of `run` and `create`.
///
/// Source: docker/cli `cli/command/container/opts.go` (`parse`). **Differs from Docker:** block I/O limits per device,
/// `--gpus` and `--use-api-socket` are accepted but have no effect.
struct ContainerCreateRequestBuilder {
  let flags: ParsedFlags
  let host: any CLIHost
  let image: String
  let command: [String]
  /// Whether the CLI attaches to the container's streams.
  let isAttached: Bool

  /// Returns the body of `POST /containers/create`.
  func makeRequestBody() throws(CLIError) -> JSON {
    var config = GoType.structure(containerStructs["container.CreateRequest"]).zero
    let attached = flags.allValues("attach").map { $0.lowercased() }
    try validateFlags()
    let hasInput = flags.boolValue("interactive")
    config["Hostname"] = .string(flags.stringValue("hostname"))
    config["Domainname"] = .string(flags.stringValue("domainname"))
    config["User"] = .string(flags.stringValue("user"))
    config["AttachStdin"] = .bool(isAttached && (attached.contains("stdin") || attached.isEmpty && hasInput))
    config["AttachStdout"] = .bool(isAttached && (attached.isEmpty || attached.contains("stdout")))
    config["AttachStderr"] = .bool(isAttached && (attached.isEmpty || attached.contains("stderr")))
    config["Tty"] = .bool(flags.boolValue("tty"))
    config["OpenStdin"] = .bool(hasInput)
    config["StdinOnce"] = .bool(hasInput && config["AttachStdin"].isTrue)
    let environment = try EnvFileAndFlagReader.collectVariables(
      files: flags.allValues("env-file"), flags: flags.allValues("env"), in: host)
    config["Env"] = goStringSliceOrNil(environment)
    config["Cmd"] = goStringSliceOrNil(command)
    if let health = try ServiceSpecFlagConverter.makeHealthcheck(flags) { config["Healthcheck"] = health }
    config["Image"] = .string(image)
    config["WorkingDir"] = .string(flags.stringValue("workdir"))
    if flags.isSet("entrypoint") {
      let entrypoint = flags.stringValue("entrypoint")
      config["Entrypoint"] = .stringSlice([entrypoint])
    }
    config["MacAddress"] = .string(flags.stringValue("mac-address"))
    config["Labels"] = .goStringMap(parseKeyValuePairs(try readLabelFiles() + flags.allValues("label")))
    config["StopSignal"] = .string(flags.stringValue("stop-signal"))
    if flags.isSet("stop-timeout") { config["StopTimeout"] = .int(flags.intValue("stop-timeout")) }
    let (binds, anonymous) = try parseVolumeFlags()
    config["Volumes"] = makeGoStringSet(anonymous)
    let (exposed, bindings) = try parsePortFlags()
    config["ExposedPorts"] = makeGoStringSet(exposed)
    config["HostConfig"] = try makeHostConfig(binds: binds, bindings: bindings)
    let networks = try parseNetworks()
    config["HostConfig"]["NetworkMode"] = .string(networks.first?.name ?? "default")
    config["NetworkingConfig"] = GoValue(ordered: makeEndpointsConfig(networks))
    return config.json
  }

  private func goStringSliceOrNil(_ texts: [String]) -> GoValue { .stringSlice(texts.isEmpty ? nil : texts) }

  private func makeGoStringSet(_ keys: [String]) -> GoValue {
    .map(.any, SortedMap(keys.map { ($0, GoValue.map(.any, SortedMap())) }))
  }

  /// Splits the `-v` values into binds, which have a source, and anonymous volumes, which have only a target.
  private func parseVolumeFlags() throws(CLIError) -> (binds: [String], anonymous: [String]) {
    var (binds, anonymous): ([String], [String]) = ([], [])
    for text in flags.allValues("volume") {
      if text.isEmpty { throw CLIError("invalid empty volume spec") }
      guard let (source, rest) = text.splitOnce(":") else {
        anonymous.append(text)
        continue
      }
      if source.isEmpty || rest.isEmpty { throw CLIError("invalid spec: \(text): empty section between colons") }
      let isPath = source.hasPrefix(".") || source.hasPrefix("~")
      binds.append((isPath ? cleanPath(host.absolutePath(source)) : source) + ":" + rest)
    }
    return (binds, anonymous)
  }

  private func parsePortFlags() throws(CLIError) -> (exposed: [String], bindings: GoValue) {
    var exposed = Set<String>()
    let type = GoType.structure(containerStructs["container.PortBinding"])
    var bindings = SortedMap<String, GoValue>()
    do throws(FlagError) {
      for text in flags.allValues("publish") {
        let mapping = try PortMapping(text.includes("target=") ? Self.convertToShortPortSyntax(text) : text)
        for target in mapping.targets {
          let key = "\(target)/\(mapping.transport)"
          exposed.insert(key)
          var binding = type.zero
          binding["HostIP"] = .string(mapping.address)
          binding["HostPort"] = .string(mapping.hostPort(forContainerPort: target))
          bindings[key, default: .slice(type, [])].elements.append(binding)
        }
      }
    } catch {
      throw error.failure
    }
    for text in flags.allValues("expose") {
      let (duration, transport) = text.splitOnce("/") ?? (text, "tcp")
      let (low, high) = duration.splitOnce("-") ?? (duration, duration)
      func invalidRangeError(_ reason: String) -> CLIError {
        CLIError("invalid range format for --expose: \(text), error: \(reason)")
      }
      let bounds: (UInt64, UInt64)
      do throws(FlagError) {
        bounds = (try parseGoUint(low, bits: 16), try parseGoUint(high, bits: 16))
      } catch {
        throw invalidRangeError(error.reason)
      }
      if bounds.0 > bounds.1 { throw invalidRangeError("invalid range specified for port: \(duration)") }
      for port in bounds.0...bounds.1 { exposed.insert("\(port)/\(transport)") }
    }
    return (Array(exposed), .map(.slice(type), bindings))
  }

  /// Converts `target=80,published=8080,protocol=udp` to `8080:80/udp`.
  private static func convertToShortPortSyntax(_ text: String) throws(FlagError) -> String {
    guard let port = try PublishFlagParser.parse(text).first else { return text }
    let published = port["PublishedPort"].integer ?? 0
    return (published == 0 ? "" : "\(published):") + "\(port["TargetPort"].printed)/\(port["Protocol"].printed)"
  }

  private func makeHostConfig(binds: [String], bindings: GoValue) throws(CLIError) -> GoValue {
    var config = GoType.structure(containerStructs["container.HostConfig"]).zero
    func setListField(_ field: String, fromFlag flag: String) {
      config[field] = goStringSliceOrNil(flags.allValues(flag))
    }
    func setStringField(_ field: String, fromFlag flag: String) { config[field] = .string(flags.stringValue(flag)) }
    func setSizeField(_ field: String, fromFlag flag: String) {
      config[field] = .int(flags.stringValue(flag) == "-1" ? -1 : flags.byteSizeValue(flag))
    }
    func setIntField(_ field: String, fromFlag flag: String) { config[field] = .int(flags.intValue(flag)) }
    config["Binds"] = goStringSliceOrNil(binds)
    config["PortBindings"] = bindings
    config["LogConfig"]["Type"] = .string(flags.stringValue("log-driver"))
    config["LogConfig"]["Config"] = .goStringMap(flags.keyValueMap("log-opt"))
    if flags.stringValue("log-driver") == "none", !flags.allValues("log-opt").isEmpty {
      throw CLIError("invalid logging opts for driver none")
    }
    config["RestartPolicy"] = try Self.parseRestartPolicy(flags.stringValue("restart"))
    if flags.boolValue("rm"), !["no", ""].contains(config["RestartPolicy"]["Name"].string ?? "") {
      throw CLIError("conflicting options: cannot specify both --restart and --rm")
    }
    config["AutoRemove"] = .bool(flags.boolValue("rm"))
    setStringField("VolumeDriver", fromFlag: "volume-driver")
    setListField("VolumesFrom", fromFlag: "volumes-from")
    config["ConsoleSize"] = .slice(.int, [.int(0), .int(0)])
    config["Annotations"] = .goStringMap(flags.keyValueMap("annotation"))
    config["CapAdd"] = goStringSliceOrNil(normalizedCapabilities(flags.allValues("cap-add")))
    config["CapDrop"] = goStringSliceOrNil(normalizedCapabilities(flags.allValues("cap-drop")))
    setStringField("CgroupnsMode", fromFlag: "cgroupns")
    for (field, flag) in [("DNS", "dns"), ("DNSOptions", "dns-option"), ("DNSSearch", "dns-search")] {
      config[field] = .stringSlice(flags.allValues(flag))
    }
    config["ExtraHosts"] = goStringSliceOrNil(
      flags.allValues("add-host").compactMap(parseHostMapping).map { "\($0.name):\($0.address)" })
    setListField("GroupAdd", fromFlag: "group-add")
    for (field, flag) in [
      ("IpcMode", "ipc"), ("PidMode", "pid"), ("UTSMode", "uts"), ("UsernsMode", "userns"), ("Isolation", "isolation"),
      ("Runtime", "runtime"), ("CgroupParent", "cgroup-parent"), ("CpusetCpus", "cpuset-cpus"),
      ("CpusetMems", "cpuset-mems"),
    ] { setStringField(field, fromFlag: flag) }
    setListField("Links", fromFlag: "link")
    setIntField("OomScoreAdj", fromFlag: "oom-score-adj")
    config["Privileged"] = .bool(flags.boolValue("privileged"))
    config["PublishAllPorts"] = .bool(flags.boolValue("publish-all"))
    config["ReadonlyRootfs"] = .bool(flags.boolValue("read-only"))
    // The CLI translates this option into empty `MaskedPaths` and `ReadonlyPaths`.
    let unconfined = "systempaths=unconfined"
    config["SecurityOpt"] = goStringSliceOrNil(flags.allValues("security-opt").filter { $0 != unconfined })
    if flags.allValues("security-opt").contains(unconfined) {
      for field in ["MaskedPaths", "ReadonlyPaths"] { config[field] = .stringSlice([]) }
    }
    setStringField("ContainerIDFile", fromFlag: "cidfile")
    config["StorageOpt"] = .goStringMap(flags.keyValueMap("storage-opt"))
    config["Tmpfs"] = .goStringMap(
      SortedMap(flags.allValues("tmpfs").map { $0.splitOnce(":").map { ($0.before, $0.after) } ?? ($0, "") }))
    setSizeField("ShmSize", fromFlag: "shm-size")
    config["Sysctls"] = .goStringMap(flags.keyValueMap("sysctl"))
    setIntField("CPUShares", fromFlag: "cpu-shares")
    setSizeField("Memory", fromFlag: "memory")
    config["NanoCPUs"] = .int((try? parseCPUCount(flags.stringValue("cpus"))) ?? 0)
    config["BlkioWeight"] = .uint(flags.uintValue("blkio-weight"))
    for kind in ["WeightDevice", "DeviceReadBps", "DeviceWriteBps", "DeviceReadIOps", "DeviceWriteIOps"] {
      config["Blkio" + kind] = .stringSlice([])
    }
    for (field, flag) in [
      ("CPUPeriod", "cpu-period"), ("CPUQuota", "cpu-quota"), ("CPURealtimePeriod", "cpu-rt-period"),
      ("CPURealtimeRuntime", "cpu-rt-runtime"),
    ] { setIntField(field, fromFlag: flag) }
    config["Devices"] = parseDeviceFlags()
    setListField("DeviceCgroupRules", fromFlag: "device-cgroup-rule")
    setSizeField("KernelMemory", fromFlag: "kernel-memory")
    setSizeField("MemoryReservation", fromFlag: "memory-reservation")
    setSizeField("MemorySwap", fromFlag: "memory-swap")
    config["MemorySwappiness"] = .int(flags.intValue("memory-swappiness"))
    config["OomKillDisable"] = .bool(flags.boolValue("oom-kill-disable"))
    config["PidsLimit"] = .int(flags.intValue("pids-limit"))
    config["Ulimits"] = .slice(.any, flags.allValues("ulimit").compactMap { try? parseUlimit($0) })
    config["Mounts"] = .slice(.any, flags.allValues("mount").compactMap { try? MountFlagParser.parse($0, host: host) })
    if flags.isSet("init") { config["Init"] = .bool(flags.boolValue("init")) }
    return config
  }

  /// Parses a `--restart` value such as `on-failure:3`.
  static func parseRestartPolicy(_ text: String) throws(CLIError) -> GoValue {
    var policy = GoType.structure(containerStructs["container.RestartPolicy"]).zero
    let (name, count) = text.splitOnce(":") ?? (text, "0")
    if text.hasPrefix(":") { throw CLIError("invalid restart policy format: no policy provided before colon") }
    guard let number = count.isEmpty ? 0 : Int64(count) else {
      throw CLIError("invalid restart policy format: maximum retry count must be an integer")
    }
    policy["Name"] = .string(name)
    policy["MaximumRetryCount"] = .int(number)
    return policy
  }

  /// Returns the lines of the `--label-file` files.
  private func readLabelFiles() throws(CLIError) -> [String] {
    var lines: [String] = []
    for path in flags.allValues("label-file") {
      lines += try EnvFileAndFlagReader.readEnvFile(path, in: host, inheritsMissingValues: false)
    }
    return lines
  }

  /// Validates the MAC address, devices, namespace modes, security and storage options, and network aliases.
  private func validateFlags() throws(CLIError) {
    let address = flags.stringValue("mac-address")
    if !address.isEmpty, !Self.isHardwareAddress(address) { throw CLIError("\(address) is not a valid mac address") }
    for text in flags.allValues("device") where !text.hasPrefix("/") {
      let path = text.splitOnce(":")?.before ?? text
      // A Container Device Interface (CDI) device has a vendor, a class and a name: `vendor.com/gpu=0`.
      if !(text.contains("/") && text.contains("=")) { throw CLIError("\(path) is not an absolute path") }
    }
    func validateNamespaceMode(flag: String, displayName name: String, allowedModes known: [String]) throws(CLIError) {
      let text = flags.stringValue(flag)
      if text.isEmpty || known.contains(text) || flag == "pid" && text.hasPrefix("container:") { return }
      throw CLIError("--\(flag): invalid \(name) mode")
    }
    try validateNamespaceMode(flag: "pid", displayName: "PID", allowedModes: ["host"])
    try validateNamespaceMode(flag: "uts", displayName: "UTS", allowedModes: ["host"])
    try validateNamespaceMode(flag: "userns", displayName: "USER", allowedModes: ["host"])
    try validateNamespaceMode(flag: "cgroupns", displayName: "CGROUP", allowedModes: ["host", "private"])
    for text in flags.allValues("security-opt") where !text.contains("=") && !text.contains(":") {
      if text != "no-new-privileges" { throw CLIError("Invalid --security-opt: \(text.goQuoted)") }
    }
    for text in flags.allValues("storage-opt") where !text.contains("=") { throw CLIError("invalid storage option") }
    if !flags.allValues("network-alias").isEmpty {
      let chosen = flags.allValues("network").first ?? "default"
      if ["default", "bridge", "host", "none"].contains(chosen) || chosen.hasPrefix("container:") {
        throw CLIError("network-scoped aliases are only supported for user-defined networks")
      }
    }
  }

  private static func isHardwareAddress(_ text: String) -> Bool {
    let parts = text.split(separator: text.contains("-") ? "-" : ":", omittingEmptySubsequences: false)
    return parts.count == 6 && parts.allSatisfy { $0.utf8.count == 2 && UInt8($0, radix: 16) != nil }
  }

  private func parseDeviceFlags() -> GoValue {
    let type = GoType.structure(containerStructs["container.DeviceMapping"])
    return .slice(
      type,
      flags.allValues("device").map { text in
        let parts = text.split(separator: ":").map(String.init)
        var device = type.zero
        device["PathOnHost"] = .string(parts.first ?? "")
        let isMode = parts.count == 2 && parts[1].allSatisfy { "rwm".contains($0) }
        device["PathInContainer"] = .string(parts.count > 1 && !isMode ? parts[1] : parts.first ?? "")
        let permissions = isMode ? parts[1] : "rwm"
        device["CgroupPermissions"] = .string(parts.count > 2 ? parts[2] : permissions)
        return device
      })
  }

  /// Parses the `--network` values. Address flags such as `--ip` apply to the first network.
  private func parseNetworks() throws(CLIError) -> [NetworkFlagValue] {
    var networks: [NetworkFlagValue] = []
    for text in flags.allValues("network") {
      do throws(FlagError) { networks.append(try NetworkFlagValue(text)) } catch { throw error.failure }
    }
    if networks.count > 1, let bad = networks.first(where: { ["host", "none", "bridge", "default"].contains($0.name) })
    {
      throw CLIError(
        "conflicting options: cannot attach both user-defined and non-user-defined network-modes: \(bad.name)")
    }
    return networks
  }

  private func makeEndpointsConfig(_ networks: [NetworkFlagValue]) -> JSON {
    let all = networks.isEmpty ? [nil] : networks.map(Optional.init)
    var fields: [JSON.Field] = []
    for (index, network) in all.enumerated() {
      var endpoint = GoValue.zero(ofStruct: "network.EndpointSettings")
      let aliases = (network?.aliases ?? []) + (index == 0 ? flags.allValues("network-alias") : [])
      endpoint["Aliases"] = goStringSliceOrNil(aliases)
      if let options = network?.driverOptions, !options.isEmpty { endpoint["DriverOpts"] = .goStringMap(options) }
      if index == 0 {
        let links = flags.allValues("link")
        if networks.first != nil, !links.isEmpty { endpoint["Links"] = .stringSlice(links) }
        let ip = flags.stringValue("ip")
        let ip6 = flags.stringValue("ip6")
        let local = flags.allValues("link-local-ip")
        if !ip.isEmpty || !ip6.isEmpty || !local.isEmpty {
          endpoint["IPAMConfig"]["IPv4Address"] = .string(ip)
          endpoint["IPAMConfig"]["IPv6Address"] = .string(ip6)
          endpoint["IPAMConfig"]["LinkLocalIPs"] = .stringSlice(local)
        }
        endpoint["MacAddress"] = .string(flags.stringValue("mac-address"))
      }
      fields.append(.init(network?.name ?? "default", endpoint.json))
    }
    return ["EndpointsConfig": .object(fields.sorted { $0.key < $1.key })]
  }
}

extension PortMapping {
  /// Returns the host port for a container port: a number, a range for the engine to choose from, or an empty string.
  func hostPort(forContainerPort target: Int) -> String {
    guard let published else { return "" }
    if targets.count == 1, published.count > 1 { return "\(published.lowerBound)-\(published.upperBound)" }
    return String(published.lowerBound + target - targets.lowerBound)
  }
}

extension GoValue {
  /// Converts JSON to a Go value whose objects keep their field order.
  init(ordered json: JSON) {
    switch json {
    case .array(let elements): self = .slice(.any, elements.map { GoValue(ordered: $0) })
    case .object(let fields):
      let type = GoStruct(
        name: "map[string]interface {}",
        fields: fields.map { .init($0.key, .any) })
      self = .record(type, fields.map { GoValue(ordered: $0.value) })
    default: self.init(untyped: json)
    }
  }
}
