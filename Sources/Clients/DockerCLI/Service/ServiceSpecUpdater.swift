import EngineTypes
import SimBase

/// Applies the flags of `service update` to a service spec.
///
/// Source: docker/cli `cli/command/service/update.go` (`updateService`). **Differs from Docker:** environment variables
/// keep their order, which the real CLI loses by storing them in a map.
struct ServiceSpecUpdater {
  let flags: ParsedFlags
  let session: CLISession

  /// Applies each `service update` flag that was given to the service spec.
  mutating func applyUpdateFlags(to spec: inout GoValue) throws(CLIError) {
    updateMapField(flagPrefix: "label", field: &spec["Labels"])
    try updateContainerSpec(&spec["TaskTemplate"]["ContainerSpec"])
    try updateTaskSpec(&spec["TaskTemplate"])
    if flags.isAnySet("network-add", "network-rm") { try updateNetworks(&spec) }
    if flags.isSet("replicas") {
      guard spec["Mode"]["Replicated"].isTrue else {
        throw CLIError("replicas can only be used with replicated mode")
      }
      spec["Mode"]["Replicated"]["Replicas"] = .uint(flags.uintValue("replicas"))
    }
    for (prefix, field) in [("update", "UpdateConfig"), ("rollback", "RollbackConfig")] {
      if let config = ServiceSpecFlagConverter.makeUpdateConfig(
        flags, flagPrefix: prefix, startingFrom: dereferencedIfNonEmpty(spec[field]))
      {
        spec[field] = config
      }
    }
    if flags.isSet("endpoint-mode") { spec["EndpointSpec"]["Mode"] = .string(flags.stringValue("endpoint-mode")) }
    if flags.isAnySet("publish-add", "publish-rm") { updatePublishedPorts(&spec["EndpointSpec"]) }
    for (kind, field) in [("secret", "Secrets"), ("config", "Configs")] {
      let current = spec["TaskTemplate"]["ContainerSpec"][field]
      spec["TaskTemplate"]["ContainerSpec"][field] = try updatedSecretOrConfigReferences(current, kind: kind)
    }
    try ServiceSpecFlagConverter.resolveCredentialSpec(
      flags: flags, containerSpec: &spec["TaskTemplate"]["ContainerSpec"], in: session)
  }

  /// Dereferences a Go pointer. Returns nil for a nil pointer or an empty value.
  private func dereferencedIfNonEmpty(_ value: GoValue) -> GoValue? {
    if case .pointer(_, let target) = value { target } else { value.isTrue ? value : nil }
  }

  private func updateContainerSpec(_ spec: inout GoValue) throws(CLIError) {
    updateMapField(flagPrefix: "container-label", field: &spec["Labels"])
    for (flag, field) in [
      ("image", "Image"), ("workdir", "Dir"), ("user", "User"), ("hostname", "Hostname"), ("isolation", "Isolation"),
      ("stop-signal", "StopSignal"),
    ] where flags.isSet(flag) { spec[field] = .string(flags.stringValue(flag)) }
    for (flag, field) in [("args", "Args"), ("entrypoint", "Command")] where flags.isSet(flag) {
      spec[field] = .stringSlice((try? splitShellWords(flags.stringValue(flag))) ?? [])
    }
    for (flag, field) in [("tty", "TTY"), ("read-only", "ReadOnly"), ("init", "Init")] where flags.isSet(flag) {
      spec[field] = .bool(flags.boolValue(flag))
    }
    try updateEnvironment(&spec)
    try updateMounts(&spec)
    updateMapField(flagPrefix: "sysctl", field: &spec["Sysctls"])
    if flags.isAnySet("ulimit-add", "ulimit-rm") { updateUlimits(&spec) }
    if flags.isSet("oom-score-adj") { spec["OomScoreAdj"] = .int(flags.intValue("oom-score-adj")) }
    if flags.isSet("stop-grace-period") {
      spec["StopGracePeriod"] = .duration(flags.durationValue("stop-grace-period"))
    }
    updateListField(flagPrefix: "group", field: &spec["Groups"])
    for (flag, field) in [("dns", "Nameservers"), ("dns-option", "Options"), ("dns-search", "Search")]
    where flags.isAnySet(flag + "-add", flag + "-rm") {
      updateListField(flagPrefix: flag, field: &spec["DNSConfig"][field], removingDuplicates: true)
    }
    if flags.isAnySet("host-add", "host-rm") { updateExtraHosts(&spec) }
    if ServiceSpecFlagConverter.hasHealthFlags(flags) { try updateHealthcheck(&spec) }
    if flags.isAnySet("cap-add", "cap-drop") { updateCapabilities(&spec) }
    if let credential = ServiceSpecFlagConverter.parseCredentialSpec(flags) {
      spec["Privileges"]["CredentialSpec"] = credential
    }
  }

  private func updateTaskSpec(_ task: inout GoValue) throws(CLIError) {
    if flags.isSet("limit-cpu") { task["Resources"]["Limits"]["NanoCPUs"] = parseNanoCPUs(fromFlag: "limit-cpu") }
    if flags.isSet("limit-memory") {
      task["Resources"]["Limits"]["MemoryBytes"] = .int(flags.byteSizeValue("limit-memory"))
    }
    if flags.isSet("limit-pids") { task["Resources"]["Limits"]["Pids"] = .int(flags.intValue("limit-pids")) }
    ServiceSpecFlagConverter.applySwapFlags(flags, to: &task)
    if flags.isSet("reserve-cpu") {
      task["Resources"]["Reservations"]["NanoCPUs"] = parseNanoCPUs(fromFlag: "reserve-cpu")
    }
    if flags.isSet("reserve-memory") {
      task["Resources"]["Reservations"]["MemoryBytes"] = .int(flags.byteSizeValue("reserve-memory"))
    }
    if flags.isAnySet("generic-resource-add", "generic-resource-rm") { try updateGenericResources(&task) }
    if let policy = ServiceSpecFlagConverter.makeRestartPolicy(
      flags, startingFrom: dereferencedIfNonEmpty(task["RestartPolicy"]))
    {
      task["RestartPolicy"] = policy
    }
    if flags.isAnySet("constraint-add", "constraint-rm") {
      updateListField(flagPrefix: "constraint", field: &task["Placement"]["Constraints"])
    }
    if flags.isAnySet("placement-pref-add", "placement-pref-rm") { updatePlacementPreferences(&task) }
    if flags.isSet("replicas-max-per-node") {
      task["Placement"]["MaxReplicas"] = .uint(flags.uintValue("replicas-max-per-node"))
    }
    if flags.isSet("log-driver"), !flags.stringValue("log-driver").isEmpty {
      var driver = GoValue.zero(ofStruct: "swarm.Driver")
      driver["Name"] = .string(flags.stringValue("log-driver"))
      driver["Options"] = .goStringMap(flags.keyValueMap("log-opt"))
      task["LogDriver"] = driver
    }
    if flags.boolValue("force") { task["ForceUpdate"] = .uint(UInt64(task["ForceUpdate"].integer ?? 0) + 1) }
  }

  private func parseNanoCPUs(fromFlag flag: String) -> GoValue {
    .int((try? parseCPUCount(flags.stringValue(flag))) ?? 0)
  }

  /// Updates a map such as labels: removes the `-rm` keys, then sets the `-add` pairs.
  private func updateMapField(flagPrefix flag: String, field: inout GoValue) {
    guard flags.isAnySet(flag + "-add", flag + "-rm") else { return }
    var entries = field.textMap
    for key in flags.allValues(flag + "-rm") { entries.removeValue(key) }
    for (key, value) in flags.keyValueMap(flag + "-add") { entries[key] = value }
    field = .goStringMap(entries)
  }

  /// Updates a string list from its `-add` and `-rm` flags, then sorts it. Duplicates are kept, as in Docker, unless
  /// `removingDuplicates` is true.
  private func updateListField(flagPrefix flag: String, field: inout GoValue, removingDuplicates eachOnce: Bool = false)
  {
    guard flags.isAnySet(flag + "-add", flag + "-rm") else { return }
    let removed = flags.allValues(flag + "-rm")
    let texts = (field.texts + flags.allValues(flag + "-add")).filter { !removed.contains($0) }
    field = .stringSlice(eachOnce ? Set(texts).sorted() : texts.sorted())
  }

  private func updateEnvironment(_ spec: inout GoValue) throws(CLIError) {
    guard flags.isAnySet("env-add", "env-rm") else { return }
    func variableName(inAssignment variable: String) -> String { variable.splitOnce("=")?.before ?? variable }
    let removed = flags.allValues("env-rm")
    var variables = spec["Env"].texts.filter { !removed.contains(variableName(inAssignment: $0)) }
    for variable in try EnvFileAndFlagReader.collectVariables(
      files: [], flags: flags.allValues("env-add"), in: session.host)
    {
      if let index = variables.firstIndex(where: {
        variableName(inAssignment: $0) == variableName(inAssignment: variable)
      }) {
        variables[index] = variable
      } else {
        variables.append(variable)
      }
    }
    spec["Env"] = .stringSlice(variables)
  }

  private func updateMounts(_ spec: inout GoValue) throws(CLIError) {
    guard flags.isAnySet("mount-add", "mount-rm") || !spec["Mounts"].elements.isEmpty else { return }
    var mounts: [GoValue] = []
    for text in flags.allValues("mount-add") {
      guard let mount = try? MountFlagParser.parse(text, host: session.host) else { continue }
      if mounts.contains(where: { $0["Target"].string == mount["Target"].string }) {
        throw CLIError("duplicate mount target")
      }
      mounts.append(mount)
    }
    let replaced = mounts.map { $0["Target"].string }
    mounts += spec["Mounts"].elements.filter { !replaced.contains($0["Target"].string) }
    let removed = flags.allValues("mount-rm")
    mounts.removeAll { removed.contains($0["Target"].string ?? "") }
    spec["Mounts"].elements = mounts.sorted { a, b in
      let x = a["Source"].string ?? ""
      let y = b["Source"].string ?? ""
      return x == y ? (a["Target"].string ?? "") < (b["Target"].string ?? "") : x < y
    }
  }

  private func updateUlimits(_ spec: inout GoValue) {
    let removed = flags.allValues("ulimit-rm")
    var limits = SortedMap<String, GoValue>()
    for limit in spec["Ulimits"].elements where !removed.contains(limit["Name"].string ?? "") {
      limits[limit["Name"].string ?? ""] = limit
    }
    for limit in flags.allValues("ulimit-add").compactMap({ try? parseUlimit($0) }) {
      limits[limit["Name"].string ?? ""] = limit
    }
    spec["Ulimits"].elements = limits.values
  }

  /// Applies `--host-rm` (`name` or `name:ip`) and `--host-add`. If an entry maps several host names to one address,
  /// removing one of the names keeps the others.
  private func updateExtraHosts(_ spec: inout GoValue) {
    let removed = flags.allValues("host-rm").map { $0.splitOnce(":") ?? (before: $0, after: "") }
    var hosts: [String] = []
    for entry in spec["Hosts"].texts {
      let fields = entry.split(separator: " ").map(String.init)
      guard let address = fields.first else { continue }
      let names = fields.dropFirst().filter { name in
        !removed.contains { $0.before == name && ["", address].contains($0.after) }
      }
      if !names.isEmpty { hosts.append(([address] + names).joined(separator: " ")) }
    }
    hosts += flags.allValues("host-add").compactMap(parseHostMapping).map { "\($0.address) \($0.name)" }
    var distinct: [String] = []
    for entry in hosts where !distinct.contains(entry) { distinct.append(entry) }
    spec["Hosts"] = .stringSlice(distinct)
  }

  private func updateHealthcheck(_ spec: inout GoValue) throws(CLIError) {
    if flags.boolValue("no-healthcheck") {
      if let none = try ServiceSpecFlagConverter.makeHealthcheck(flags) { spec["Healthcheck"] = none }
      return
    }
    var health = dereferencedIfNonEmpty(spec["Healthcheck"]) ?? .zero(ofStruct: "container.HealthConfig")
    if health["Test"].texts.first == "NONE" { health["Test"] = .slice(.string, nil) }
    ServiceSpecFlagConverter.applyHealthTimingFlags(flags, to: &health)
    if flags.isSet("health-cmd") {
      let command = flags.stringValue("health-cmd")
      health["Test"] = .stringSlice(command.isEmpty ? nil : ["CMD-SHELL", command])
    }
    spec["Healthcheck"] = health
  }

  /// Applies `--cap-add` and `--cap-drop`. A capability given to both flags is added. The value `RESET` first empties
  /// that flag's list.
  ///
  /// Dropping a capability that is in the service's added list only removes it from that list. It takes a second update
  /// to put it in the dropped list. Likewise, adding a dropped capability only removes it from the dropped list.
  private func updateCapabilities(_ spec: inout GoValue) {
    var adds = Set(spec["CapabilityAdd"].texts)
    var drops = Set(spec["CapabilityDrop"].texts)
    var toAdd = normalizedCapabilities(flags.allValues("cap-add"))
    var toDrop = normalizedCapabilities(flags.allValues("cap-drop"))
    if toAdd.contains("RESET") { adds = [] }
    if toDrop.contains("RESET") { drops = [] }
    toAdd.removeAll { $0 == "RESET" }
    toDrop.removeAll { $0 == "RESET" || toAdd.contains($0) }
    for name in toDrop where adds.remove(name) == nil { drops.insert(name) }
    for name in toAdd where drops.remove(name) == nil { adds.insert(name) }
    let settled = effectiveCapabilities(add: adds.sorted(), drop: drops.sorted())
    spec["CapabilityAdd"] = .stringSlice(settled.add)
    spec["CapabilityDrop"] = .stringSlice(settled.drop)
  }

  private func updateGenericResources(_ task: inout GoValue) throws(CLIError) {
    var resources = task["Resources"]["Reservations"]["GenericResources"].elements
    func genericResourceKind(_ resource: GoValue) -> String { resource["DiscreteResourceSpec"]["Kind"].string ?? "" }
    let added = try ServiceSpecFlagConverter.parseGenericResources(flags.allValues("generic-resource-add")).elements
    resources.removeAll { added.map(genericResourceKind).contains(genericResourceKind($0)) }
    resources += added
    for name in flags.allValues("generic-resource-rm") {
      guard let index = resources.firstIndex(where: { genericResourceKind($0) == name }) else {
        throw CLIError("could not find generic-resource `\(name)` to remove it")
      }
      resources.remove(at: index)
    }
    task["Resources"]["Reservations"]["GenericResources"].elements = resources
  }

  private func updatePlacementPreferences(_ task: inout GoValue) {
    let removed = flags.allValues("placement-pref-rm").compactMap { $0.splitOnce("=")?.after }
    let kept = task["Placement"]["Preferences"].elements.filter { preference in
      !removed.contains(preference["Spread"]["SpreadDescriptor"].string ?? "")
    }
    let added = ServiceSpecFlagConverter.parsePlacementPreferences(flags.allValues("placement-pref-add")).elements
    task["Placement"]["Preferences"].elements = kept + added
  }

  private func updateNetworks(_ spec: inout GoValue) throws(CLIError) {
    var networks = spec["TaskTemplate"]["Networks"].elements
    if networks.isEmpty { networks = spec["Networks"].elements }
    spec["Networks"] = .slice(.structure(engineStructs["swarm.NetworkAttachmentConfig"]), nil)
    for name in flags.allValues("network-rm") {
      let id = try ServiceSpecFlagConverter.fetchNetworkID(name, in: session)
      networks.removeAll { $0["Target"].string == id }
    }
    for text in flags.allValues("network-add") {
      let attachment = try ServiceSpecFlagConverter.makeNetworkAttachment(text, in: session)
      if networks.contains(where: { $0["Target"].string == attachment["Target"].string }) {
        throw CLIError("service is already attached to network \((try? NetworkFlagValue(text))?.name ?? text)")
      }
      networks.append(attachment)
    }
    spec["TaskTemplate"]["Networks"].elements = networks.sorted {
      ($0["Target"].string ?? "") < ($1["Target"].string ?? "")
    }
  }

  private func updatePublishedPorts(_ endpoint: inout GoValue) {
    func portFields(_ port: GoValue) -> (published: String, target: String, transport: String, mode: String) {
      let transport = port["Protocol"].string ?? ""
      let mode = port["PublishMode"].string ?? ""
      return (
        port["PublishedPort"].printed, port["TargetPort"].printed, transport.isEmpty ? "tcp" : transport,
        mode.isEmpty ? "ingress" : mode
      )
    }
    func portComparisonKey(_ port: GoValue) -> String {
      let w = portFields(port)
      return "\(w.published):\(w.target)/\(w.transport)/\(w.mode)"
    }
    let removed = flags.allValues("publish-rm").flatMap { (try? PublishFlagParser.parse($0)) ?? [] }.map(portFields)
    let current = endpoint["Ports"].elements
    var ports = current.filter { port in
      let mine = portFields(port)
      return !removed.contains { $0.target == mine.target && $0.transport == mine.transport && $0.mode == mine.mode }
    }
    let known = Set(current.map(portComparisonKey))
    ports += flags.allValues("publish-add").flatMap { (try? PublishFlagParser.parse($0)) ?? [] }.filter {
      !known.contains(portComparisonKey($0))
    }
    endpoint["Ports"].elements = ports.sorted { portComparisonKey($0) < portComparisonKey($1) }
  }

  private func updatedSecretOrConfigReferences(_ current: GoValue, kind: String) throws(CLIError) -> GoValue {
    let removed = flags.allValues("\(kind)-rm")
    let name = kind == "secret" ? "SecretName" : "ConfigName"
    let kept = current.elements.filter { !removed.contains($0[name].string ?? "") }
    let added = try ServiceSpecFlagConverter.parseSecretOrConfigReferences(
      flags.allValues("\(kind)-add"), kind: kind, in: session)
    return ServiceSpecFlagConverter.makeReferenceSlice(kept + added, kind: kind)
  }
}
