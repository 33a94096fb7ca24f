import EngineTypes
import SimBase

/// Conversion of a service's container spec.
extension StackConverter {
  /// Returns a service's container spec, without its mounts, health check and privileges.
  func container(_ service: JSON) throws(CLIError) -> GoValue {
    var spec = GoValue.zero("swarm.ContainerSpec")
    func text(_ key: String, _ field: String) { spec[field] = .string(service[key].string ?? "") }
    func truth(_ key: String, _ field: String) { spec[field] = .bool(service[key].bool ?? false) }
    func optional(_ texts: [String]) -> GoValue { .strings(texts.isEmpty ? nil : texts) }
    text("image", "Image")
    spec["Labels"] = .strings(namespace.labels(service["labels"]))
    spec["Command"] = optional(service["entrypoint"].texts)
    spec["Args"] = optional(service["command"].texts)
    text("hostname", "Hostname")
    spec["Env"] = optional(environment(service["environment"]))
    text("working_dir", "Dir")
    text("user", "User")
    if let isInit = service["init"].bool { spec["Init"] = .bool(isInit) }
    text("stop_signal", "StopSignal")
    truth("tty", "TTY")
    truth("stdin_open", "OpenStdin")
    truth("read_only", "ReadOnly")
    if let grace = duration(service["stop_grace_period"]) { spec["StopGracePeriod"] = .duration(grace) }
    spec["Hosts"] = optional(hosts(service["extra_hosts"]))
    let dns = service["dns"].texts
    let search = service["dns_search"].texts
    if !service["dns"].isNull || !service["dns_search"].isNull {
      spec["DNSConfig"]["Nameservers"] = optional(dns)
      spec["DNSConfig"]["Search"] = optional(search)
    }
    text("isolation", "Isolation")
    spec["Sysctls"] = .strings(service["sysctls"].textTable)
    let capabilities = effectiveCapabilities(
      add: service["cap_add"].texts, drop: service["cap_drop"].texts)
    spec["CapabilityAdd"] = optional(capabilities.add)
    spec["CapabilityDrop"] = optional(capabilities.drop)
    spec["Ulimits"].elements = ulimits(service["ulimits"])
    spec["Secrets"] = list(try references(service["secrets"], kind: "secret", file.secrets), kind: "secret")
    var configs = try references(service["configs"], kind: "config", file.configs)
    if let key = service["credential_spec"]["config"].string {
      configs.append(try ServiceSpecParts.runtimeConfig(try name(of: key, kind: "config", file.configs), in: session))
    }
    spec["Configs"] = list(configs, kind: "config")
    return spec
  }

  private func environment(_ json: JSON) -> [String] {
    (json.fields ?? []).map { field in field.value.string.map { "\(field.key)=\($0)" } ?? field.key }.sorted()
  }

  /// Converts a `credential_spec` into `swarm.Privileges`. A config is referred to by its ID.
  func privileges(_ json: JSON, configs: [GoValue]) throws(CLIError) -> GoValue {
    var privileges = GoValue.zero("swarm.Privileges")
    let given = ["Config", "File", "Registry"].filter { !json.field($0).isNull }
    guard let last = given.last, var value = json.field(last).string else { return privileges }
    if given.count > 1 {
      let others = given.dropLast().map(\.goQuoted).joined(separator: ", ") + (given.count > 2 ? "," : "")
      throw CLIError("invalid credential spec: cannot specify both \(others) and \(last.goQuoted)")
    }
    if last == "Config" {
      guard let config = configs.first(where: { [value, namespace.scoped(value)].contains($0["ConfigName"].string) })
      else {
        throw CLIError("invalid credential spec: spec specifies config \(value), but no such config can be found")
      }
      value = config["ConfigID"].string ?? ""
    }
    privileges["CredentialSpec"][last] = .string(value)
    return privileges
  }

  func healthcheck(_ json: JSON) throws(CLIError) -> GoValue? {
    if json.isNull { return nil }
    var health = GoValue.zero("container.HealthConfig")
    if json["disable"].bool == true {
      if !json["test"].isZero { throw CLIError("test and disable can't be set at the same time") }
      health["Test"] = .strings(["NONE"])
      return health
    }
    health["Test"] = .strings(json["test"].texts)
    for (key, field) in [
      ("interval", "Interval"), ("timeout", "Timeout"), ("start_period", "StartPeriod"),
      ("start_interval", "StartInterval"),
    ] { health[field] = .duration(duration(json[key]) ?? .zero) }
    health["Retries"] = .int(json["retries"].int ?? 0)
    return health
  }

  private func hosts(_ json: JSON) -> [String] {
    json.texts.compactMap { $0.cut(":") }.map { name, address in "\(address) \(name)" }
  }

  private func ulimits(_ json: JSON) -> [GoValue] {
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
  private func references(_ json: JSON, kind: String, _ declared: SortedMap<String, JSON>) throws(CLIError) -> [GoValue]
  {
    var values: [FileReferenceValue] = []
    for entry in json.array ?? [] {
      let source = entry["source"].string ?? ""
      var value = FileReferenceValue(source: try name(of: source, kind: kind, declared))
      value.target = entry["target"].string ?? source
      value.uid = entry["uid"].string ?? "0"
      value.gid = entry["gid"].string ?? "0"
      value.mode = entry["mode"].int.map { UInt64(clamping: $0) } ?? 0o444
      values.append(value)
    }
    return try ServiceSpecParts.resolve(values, kind: kind, in: session)
  }

  private func name(of key: String, kind: String, _ declared: SortedMap<String, JSON>) throws(CLIError) -> String {
    guard let object = declared[key] else { throw CLIError("undefined \(kind) \(key.goQuoted)") }
    return namespace.name(of: object, key)
  }

  private func list(_ references: [GoValue], kind: String) -> GoValue {
    let name = capitalizedWord(kind) + "Name"
    return ServiceSpecParts.referenceList(
      references.sorted { ($0[name].string ?? "") < ($1[name].string ?? "") }, kind: kind)
  }
}
