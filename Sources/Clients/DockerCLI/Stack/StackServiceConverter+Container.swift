import EngineTypes
import SimBase

/// Builds the Engine API container spec of a stack's service.
extension StackServiceConverter {
  /// Returns a service's container spec, without its mounts, health check and privileges.
  func makeContainerSpec(_ service: JSON) throws(CLIError) -> GoValue {
    var spec = GoValue.zero(ofStruct: "swarm.ContainerSpec")
    func copyStringField(fromKey key: String, toField field: String) {
      spec[field] = .string(service[key].string ?? "")
    }
    func copyBoolField(fromKey key: String, toField field: String) { spec[field] = .bool(service[key].bool ?? false) }
    func goStringSliceOrNil(_ texts: [String]) -> GoValue { .stringSlice(texts.isEmpty ? nil : texts) }
    copyStringField(fromKey: "image", toField: "Image")
    spec["Labels"] = .goStringMap(namespace.addingStackLabel(toLabels: service["labels"]))
    spec["Command"] = goStringSliceOrNil(service["entrypoint"].stringElements)
    spec["Args"] = goStringSliceOrNil(service["command"].stringElements)
    copyStringField(fromKey: "hostname", toField: "Hostname")
    spec["Env"] = goStringSliceOrNil(formatEnvironment(service["environment"]))
    copyStringField(fromKey: "working_dir", toField: "Dir")
    copyStringField(fromKey: "user", toField: "User")
    if let isInit = service["init"].bool { spec["Init"] = .bool(isInit) }
    copyStringField(fromKey: "stop_signal", toField: "StopSignal")
    copyBoolField(fromKey: "tty", toField: "TTY")
    copyBoolField(fromKey: "stdin_open", toField: "OpenStdin")
    copyBoolField(fromKey: "read_only", toField: "ReadOnly")
    if let grace = decodeDuration(service["stop_grace_period"]) { spec["StopGracePeriod"] = .duration(grace) }
    spec["Hosts"] = goStringSliceOrNil(convertExtraHosts(service["extra_hosts"]))
    let dns = service["dns"].stringElements
    let search = service["dns_search"].stringElements
    if !service["dns"].isNull || !service["dns_search"].isNull {
      spec["DNSConfig"]["Nameservers"] = goStringSliceOrNil(dns)
      spec["DNSConfig"]["Search"] = goStringSliceOrNil(search)
    }
    copyStringField(fromKey: "isolation", toField: "Isolation")
    spec["Sysctls"] = .goStringMap(service["sysctls"].stringMap)
    let capabilities = effectiveCapabilities(
      add: service["cap_add"].stringElements, drop: service["cap_drop"].stringElements)
    spec["CapabilityAdd"] = goStringSliceOrNil(capabilities.add)
    spec["CapabilityDrop"] = goStringSliceOrNil(capabilities.drop)
    spec["Ulimits"].elements = convertUlimits(service["ulimits"])
    spec["Secrets"] = makeSortedReferenceSlice(
      try resolveSecretOrConfigReferences(service["secrets"], kind: "secret", definitions: file.secrets), kind: "secret"
    )
    var configs = try resolveSecretOrConfigReferences(service["configs"], kind: "config", definitions: file.configs)
    if let key = service["credential_spec"]["config"].string {
      configs.append(
        try ServiceSpecFlagConverter.makeRuntimeConfigReference(
          try fullSecretOrConfigName(ofKey: key, kind: "config", definitions: file.configs), in: session))
    }
    spec["Configs"] = makeSortedReferenceSlice(configs, kind: "config")
    return spec
  }

  private func formatEnvironment(_ json: JSON) -> [String] {
    (json.fields ?? []).map { field in field.value.string.map { "\(field.key)=\($0)" } ?? field.key }.sorted()
  }

  /// Converts a `credential_spec` into `swarm.Privileges`. A config is referred to by its ID.
  func convertPrivileges(_ json: JSON, configs: [GoValue]) throws(CLIError) -> GoValue {
    var privileges = GoValue.zero(ofStruct: "swarm.Privileges")
    let given = ["Config", "File", "Registry"].filter { !json.field($0).isNull }
    guard let last = given.last, var value = json.field(last).string else { return privileges }
    if given.count > 1 {
      let others = given.dropLast().map(\.goQuoted).joined(separator: ", ") + (given.count > 2 ? "," : "")
      throw CLIError("invalid credential spec: cannot specify both \(others) and \(last.goQuoted)")
    }
    if last == "Config" {
      guard
        let config = configs.first(where: { [value, namespace.prefixedName(value)].contains($0["ConfigName"].string) })
      else {
        throw CLIError("invalid credential spec: spec specifies config \(value), but no such config can be found")
      }
      value = config["ConfigID"].string ?? ""
    }
    privileges["CredentialSpec"][last] = .string(value)
    return privileges
  }

  func convertHealthcheck(_ json: JSON) throws(CLIError) -> GoValue? {
    if json.isNull { return nil }
    var health = GoValue.zero(ofStruct: "container.HealthConfig")
    if json["disable"].bool == true {
      if !json["test"].isZero { throw CLIError("test and disable can't be set at the same time") }
      health["Test"] = .stringSlice(["NONE"])
      return health
    }
    health["Test"] = .stringSlice(json["test"].stringElements)
    for (key, field) in [
      ("interval", "Interval"), ("timeout", "Timeout"), ("start_period", "StartPeriod"),
      ("start_interval", "StartInterval"),
    ] { health[field] = .duration(decodeDuration(json[key]) ?? .zero) }
    health["Retries"] = .int(json["retries"].int ?? 0)
    return health
  }

  private func convertExtraHosts(_ json: JSON) -> [String] {
    json.stringElements.compactMap { $0.splitOnce(":") }.map { name, address in "\(address) \(name)" }
  }

  private func convertUlimits(_ json: JSON) -> [GoValue] {
    let type = GoType.structure(engineStructs["units.Ulimit"])
    return (json.fields ?? []).sorted { $0.key < $1.key }.map { field in
      var limit = type.zero
      limit["Name"] = .string(field.key)
      limit["Soft"] = .int(field.value.int ?? field.value["soft"].int ?? 0)
      limit["Hard"] = .int(field.value.int ?? field.value["hard"].int ?? 0)
      return .pointer(type, limit)
    }
  }

  /// Returns references to a service's secrets or configs, looking up their IDs on the engine.
  private func resolveSecretOrConfigReferences(
    _ json: JSON, kind: String, definitions declared: SortedMap<String, JSON>
  )
    throws(CLIError)
    -> [GoValue]
  {
    var values: [SecretOrConfigFlagValue] = []
    for entry in json.array ?? [] {
      let source = entry["source"].string ?? ""
      var value = SecretOrConfigFlagValue(
        source: try fullSecretOrConfigName(ofKey: source, kind: kind, definitions: declared))
      value.target = entry["target"].string ?? source
      value.uid = entry["uid"].string ?? "0"
      value.gid = entry["gid"].string ?? "0"
      value.mode = entry["mode"].int.map { UInt64(clamping: $0) } ?? 0o444
      values.append(value)
    }
    return try ServiceSpecFlagConverter.resolveSecretOrConfigReferences(values, kind: kind, in: session)
  }

  private func fullSecretOrConfigName(ofKey key: String, kind: String, definitions declared: SortedMap<String, JSON>)
    throws(CLIError)
    -> String
  {
    guard let object = declared[key] else { throw CLIError("undefined \(kind) \(key.goQuoted)") }
    return namespace.fullName(ofDefinition: object, key: key)
  }

  private func makeSortedReferenceSlice(_ references: [GoValue], kind: String) -> GoValue {
    let name = capitalizedWord(kind) + "Name"
    return ServiceSpecFlagConverter.makeReferenceSlice(
      references.sorted { ($0[name].string ?? "") < ($1[name].string ?? "") }, kind: kind)
  }
}
