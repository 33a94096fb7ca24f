import EngineTypes
import SimBase

/// Builds the service spec that `service create` sends.
///
/// Source: docker/cli `cli/command/service/opts.go` (`ToService`).
struct ServiceSpecBuilder {
  let flags: ParsedFlags
  let session: CLISession
  let image: String
  let arguments: [String]

  /// Returns the service spec, looking up network IDs on the engine.
  func makeServiceSpec() throws(CLIError) -> GoValue {
    var spec = GoValue.zero(ofStruct: "swarm.ServiceSpec")
    spec["Name"] = .string(flags.stringValue("name"))
    spec["Labels"] = .goStringMap(flags.keyValueMap("label"))
    spec["Mode"] = try makeServiceMode()
    var task = GoValue.zero(ofStruct: "swarm.TaskSpec")
    task["ContainerSpec"] = try makeContainerSpec()
    task["Resources"]["Limits"] = makeResourceLimits()
    task["Resources"]["Reservations"] = try makeResourceReservations()
    ServiceSpecFlagConverter.applySwapFlags(flags, to: &task)
    if let policy = ServiceSpecFlagConverter.makeRestartPolicy(flags, startingFrom: nil) {
      task["RestartPolicy"] = policy
    }
    task["Placement"] = makePlacement()
    task["Networks"] = try makeNetworkAttachments()
    if flags.isSet("log-driver"), !flags.stringValue("log-driver").isEmpty {
      task["LogDriver"]["Name"] = .string(flags.stringValue("log-driver"))
      task["LogDriver"]["Options"] = .goStringMap(flags.keyValueMap("log-opt"))
    }
    spec["TaskTemplate"] = task
    let changes = ["update", "rollback"].map {
      ServiceSpecFlagConverter.makeUpdateConfig(flags, flagPrefix: $0, startingFrom: nil)
    }
    if flags.stringValue("mode").hasSuffix("-job"), changes.contains(where: { $0 != nil }) {
      throw CLIError("update and rollback configuration is not supported for jobs")
    }
    if let config = changes[0] { spec["UpdateConfig"] = config }
    if let config = changes[1] { spec["RollbackConfig"] = config }
    spec["EndpointSpec"]["Mode"] = .string(
      flags.isSet("endpoint-mode") ? flags.stringValue("endpoint-mode").lowercased() : "vip")
    let ports = flags.allValues("publish").flatMap { (try? PublishFlagParser.parse($0)) ?? [] }
    spec["EndpointSpec"]["Ports"] = .slice(.structure(engineStructs["swarm.PortConfig"]), ports.isEmpty ? nil : ports)
    return spec
  }

  private func makeServiceMode() throws(CLIError) -> GoValue {
    var mode = GoValue.zero(ofStruct: "swarm.ServiceMode")
    let replicas: GoValue? = flags.isSet("replicas") ? .uint(flags.uintValue("replicas")) : nil
    let concurrent: GoValue? = flags.isSet("max-concurrent") ? .uint(flags.uintValue("max-concurrent")) : nil
    let word = flags.stringValue("mode")
    func throwIfModeSpecificFlagIsGiven(_ isGiven: Bool, flag: String, allowedModes modes: String) throws(CLIError) {
      if isGiven { throw CLIError("\(flag) can only be used with \(modes) mode") }
    }
    switch word {
    case "global", "global-job":
      try throwIfModeSpecificFlagIsGiven(
        replicas != nil, flag: "replicas", allowedModes: "replicated or replicated-job")
      try throwIfModeSpecificFlagIsGiven(
        flags.uintValue("replicas-max-per-node") > 0, flag: "replicas-max-per-node",
        allowedModes: "replicated or replicated-job")
      try throwIfModeSpecificFlagIsGiven(concurrent != nil, flag: "max-concurrent", allowedModes: "replicated-job")
      mode[word == "global" ? "Global" : "GlobalJob"] = .zero(
        ofStruct: word == "global" ? "swarm.GlobalService" : "swarm.GlobalJob")
    case "replicated":
      try throwIfModeSpecificFlagIsGiven(concurrent != nil, flag: "max-concurrent", allowedModes: "replicated-job")
      mode["Replicated"] = .zero(ofStruct: "swarm.ReplicatedService")
      if let replicas { mode["Replicated"]["Replicas"] = replicas }
    case "replicated-job":
      mode["ReplicatedJob"] = .zero(ofStruct: "swarm.ReplicatedJob")
      if let count = concurrent ?? replicas { mode["ReplicatedJob"]["MaxConcurrent"] = count }
      if let replicas { mode["ReplicatedJob"]["TotalCompletions"] = replicas }
    default: throw CLIError("Unknown mode: \(word), only replicated and global supported")
    }
    return mode
  }

  private func makeContainerSpec() throws(CLIError) -> GoValue {
    var spec = GoValue.zero(ofStruct: "swarm.ContainerSpec")
    func setListField(_ field: String, to texts: [String]) { spec[field] = .stringSlice(texts.isEmpty ? nil : texts) }
    spec["Image"] = .string(image)
    setListField("Args", to: arguments)
    setListField("Command", to: (try? splitShellWords(flags.stringValue("entrypoint"))) ?? [])
    setListField("Env", to: try environmentVariables())
    spec["Hostname"] = .string(flags.stringValue("hostname"))
    spec["Labels"] = .goStringMap(flags.keyValueMap("container-label"))
    spec["Dir"] = .string(flags.stringValue("workdir"))
    spec["User"] = .string(flags.stringValue("user"))
    setListField("Groups", to: flags.allValues("group"))
    spec["StopSignal"] = .string(flags.stringValue("stop-signal"))
    spec["TTY"] = .bool(flags.boolValue("tty"))
    spec["ReadOnly"] = .bool(flags.boolValue("read-only"))
    spec["Mounts"] = .slice(
      .structure(engineStructs["mount.Mount"]),
      flags.allValues("mount").compactMap { try? MountFlagParser.parse($0, host: session.host) })
    spec["DNSConfig"] = .zero(ofStruct: "swarm.DNSConfig")
    spec["DNSConfig"]["Nameservers"] = .stringSlice(flags.allValues("dns"))
    spec["DNSConfig"]["Search"] = .stringSlice(flags.allValues("dns-search"))
    spec["DNSConfig"]["Options"] = .stringSlice(flags.allValues("dns-option"))
    setListField("Hosts", to: flags.allValues("host").compactMap(parseHostMapping).map { "\($0.address) \($0.name)" })
    if flags.isSet("stop-grace-period") {
      spec["StopGracePeriod"] = .duration(flags.durationValue("stop-grace-period"))
    }
    if let health = try ServiceSpecFlagConverter.makeHealthcheck(flags) { spec["Healthcheck"] = health }
    spec["Isolation"] = .string(flags.stringValue("isolation"))
    spec["Sysctls"] = .goStringMap(flags.keyValueMap("sysctl"))
    let capabilities = effectiveCapabilities(add: flags.allValues("cap-add"), drop: flags.allValues("cap-drop"))
    setListField("CapabilityAdd", to: capabilities.add)
    setListField("CapabilityDrop", to: capabilities.drop)
    let limits = flags.allValues("ulimit").compactMap { try? parseUlimit($0) }
    spec["Ulimits"] = .slice(
      .pointer(.structure(engineStructs["units.Ulimit"])),
      limits.sorted { ($0["Name"].string ?? "") < ($1["Name"].string ?? "") })
    spec["OomScoreAdj"] = .int(flags.intValue("oom-score-adj"))
    spec["Init"] = .bool(flags.boolValue("init"))
    if let credential = ServiceSpecFlagConverter.parseCredentialSpec(flags) {
      spec["Privileges"]["CredentialSpec"] = credential
    }
    return spec
  }

  /// Returns the service's environment variables in the order given. If a variable is given more than once, only its
  /// last occurrence is kept.
  private func environmentVariables() throws(CLIError) -> [String] {
    let given = try EnvFileAndFlagReader.collectVariables(
      files: flags.allValues("env-file"), flags: flags.allValues("env"), in: session.host)
    var result: [String] = []
    for variable in given {
      let name = variable.splitOnce("=")?.before ?? variable
      result.removeAll { $0 != variable && $0.hasPrefix(name + "=") }
      result.append(variable)
    }
    return result
  }

  private func makeResourceLimits() -> GoValue {
    var limits = GoValue.zero(ofStruct: "swarm.Limit")
    limits["NanoCPUs"] = .int((try? parseCPUCount(flags.stringValue("limit-cpu"))) ?? 0)
    limits["MemoryBytes"] = .int(flags.byteSizeValue("limit-memory"))
    limits["Pids"] = .int(flags.intValue("limit-pids"))
    return limits
  }

  private func makeResourceReservations() throws(CLIError) -> GoValue {
    var reservations = GoValue.zero(ofStruct: "swarm.Resources")
    reservations["NanoCPUs"] = .int((try? parseCPUCount(flags.stringValue("reserve-cpu"))) ?? 0)
    reservations["MemoryBytes"] = .int(flags.byteSizeValue("reserve-memory"))
    reservations["GenericResources"] = try ServiceSpecFlagConverter.parseGenericResources(
      flags.allValues("generic-resource"))
    return reservations
  }

  private func makePlacement() -> GoValue {
    var placement = GoValue.zero(ofStruct: "swarm.Placement")
    placement["Constraints"] = .stringSlice(flags.allValues("constraint"))
    placement["Preferences"] = ServiceSpecFlagConverter.parsePlacementPreferences(flags.allValues("placement-pref"))
    placement["MaxReplicas"] = .uint(flags.uintValue("replicas-max-per-node"))
    return placement
  }

  private func makeNetworkAttachments() throws(CLIError) -> GoValue {
    var attachments: [GoValue] = []
    for text in flags.allValues("network") {
      attachments.append(try ServiceSpecFlagConverter.makeNetworkAttachment(text, in: session))
    }
    attachments.sort { ($0["Target"].string ?? "") < ($1["Target"].string ?? "") }
    return .slice(.structure(engineStructs["swarm.NetworkAttachmentConfig"]), attachments)
  }
}
