import EngineTypes
import SimBase

/// Builds the parts of a service spec that `service create` and `service update` set with the same flags.
///
/// Source: docker/cli `cli/command/service/opts.go`, `parse.go`.
enum ServiceSpecFlagConverter {
  /// Sets the swap options of a task spec from the flags that are given.
  static func applySwapFlags(_ flags: ParsedFlags, to task: inout GoValue) {
    if let text = flags.valueIfGiven("memory-swap") {
      task["Resources"]["SwapBytes"] = .int(text == "-1" ? -1 : flags.byteSizeValue("memory-swap"))
    }
    if flags.isSet("memory-swappiness") {
      task["Resources"]["MemorySwappiness"] = .int(flags.intValue("memory-swappiness"))
    }
  }

  /// Returns `current` with the `--restart-*` flags applied, or nil if none of them is set.
  static func makeRestartPolicy(_ flags: ParsedFlags, startingFrom current: GoValue?) -> GoValue? {
    guard flags.isAnySet("restart-condition", "restart-delay", "restart-max-attempts", "restart-window") else {
      return nil
    }
    var policy = current ?? .zero(ofStruct: "swarm.RestartPolicy")
    if current == nil {
      policy["Condition"] = "any"
      policy["Delay"] = .duration(.seconds(5))
      policy["MaxAttempts"] = .uint(0)
    }
    if flags.isSet("restart-condition") { policy["Condition"] = .string(flags.stringValue("restart-condition")) }
    if flags.isSet("restart-delay") { policy["Delay"] = .duration(flags.durationValue("restart-delay")) }
    if flags.isSet("restart-max-attempts") { policy["MaxAttempts"] = .uint(flags.uintValue("restart-max-attempts")) }
    if flags.isSet("restart-window") { policy["Window"] = .duration(flags.durationValue("restart-window")) }
    return policy
  }

  /// Returns `current` with the `--update-*` or `--rollback-*` flags applied, or nil if none of them is set.
  static func makeUpdateConfig(_ flags: ParsedFlags, flagPrefix prefix: String, startingFrom current: GoValue?)
    -> GoValue?
  {
    let names = ["parallelism", "delay", "monitor", "failure-action", "max-failure-ratio", "order"]
    guard names.contains(where: { flags.isSet("\(prefix)-\($0)") }) else { return nil }
    var config = current ?? .zero(ofStruct: "swarm.UpdateConfig")
    if current == nil {
      config["Parallelism"] = .uint(1)
      config["FailureAction"] = "pause"
      config["Monitor"] = .duration(.seconds(5))
      config["Order"] = "stop-first"
    }
    func setFieldIfGiven(flagSuffix name: String, field: String, parseFlag value: (String) -> GoValue) {
      if flags.isSet("\(prefix)-\(name)") { config[field] = value("\(prefix)-\(name)") }
    }
    setFieldIfGiven(flagSuffix: "parallelism", field: "Parallelism") { .uint(flags.uintValue($0)) }
    setFieldIfGiven(flagSuffix: "delay", field: "Delay") { .duration(flags.durationValue($0)) }
    setFieldIfGiven(flagSuffix: "monitor", field: "Monitor") { .duration(flags.durationValue($0)) }
    setFieldIfGiven(flagSuffix: "failure-action", field: "FailureAction") { .string(flags.stringValue($0)) }
    setFieldIfGiven(flagSuffix: "max-failure-ratio", field: "MaxFailureRatio") { .float(flags.doubleValue($0)) }
    setFieldIfGiven(flagSuffix: "order", field: "Order") { .string(flags.stringValue($0)) }
    return config
  }

  private static let healthFlags = [
    "health-cmd", "health-interval", "health-timeout", "health-retries", "health-start-period",
    "health-start-interval",
  ]

  /// Returns the health check that the flags specify, or nil if they specify none.
  static func makeHealthcheck(_ flags: ParsedFlags) throws(CLIError) -> GoValue? {
    let isGiven = healthFlags.contains { flags.isSet($0) && !["", "0"].contains(flags.stringValue($0)) }
    var health = GoValue.zero(ofStruct: "container.HealthConfig")
    if flags.boolValue("no-healthcheck") {
      if isGiven { throw CLIError("--no-healthcheck conflicts with --health-* options") }
      health["Test"] = .stringSlice(["NONE"])
      return health
    }
    guard isGiven else { return nil }
    let command = flags.stringValue("health-cmd")
    if !command.isEmpty { health["Test"] = .stringSlice(["CMD-SHELL", command]) }
    applyHealthTimingFlags(flags, to: &health)
    if flags.isSet("health-start-interval") {
      health["StartInterval"] = .duration(flags.durationValue("health-start-interval"))
    }
    return health
  }

  /// Copies the durations and retry count from the `--health-*` flags into a health check. `--health-start-interval` is
  /// not copied here, because `service update` ignores it.
  static func applyHealthTimingFlags(_ flags: ParsedFlags, to health: inout GoValue) {
    for (flag, field) in [
      ("health-interval", "Interval"), ("health-timeout", "Timeout"), ("health-start-period", "StartPeriod"),
    ] where flags.isSet(flag) { health[field] = .duration(flags.durationValue(flag)) }
    if flags.isSet("health-retries") { health["Retries"] = .int(flags.intValue("health-retries")) }
  }

  /// Returns whether any health check flag that `service update` applies was given.
  static func hasHealthFlags(_ flags: ParsedFlags) -> Bool {
    flags.isSet("no-healthcheck") || healthFlags.contains { $0 != "health-start-interval" && flags.isSet($0) }
  }

  static func parsePlacementPreferences(_ texts: [String]) -> GoValue {
    let type = GoType.structure(engineStructs["swarm.PlacementPreference"])
    return .slice(
      type,
      texts.isEmpty
        ? nil
        : texts.compactMap { $0.splitOnce("=")?.after }.map { descriptor in
          var preference = type.zero
          preference["Spread"]["SpreadDescriptor"] = .string(descriptor)
          return preference
        })
  }

  static func parseCredentialSpec(_ flags: ParsedFlags) -> GoValue? {
    guard let text = flags.valueIfGiven("credential-spec"), !text.isEmpty else { return nil }
    var spec = GoValue.zero(ofStruct: "swarm.CredentialSpec")
    for (prefix, field) in [("config://", "Config"), ("file://", "File"), ("registry://", "Registry")]
    where text.hasPrefix(prefix) { spec[field] = .string(String(text.dropFirst(prefix.count))) }
    return spec
  }

  /// Resolves a `config://` credential spec to the config's ID, and adds that config to the container's configs.
  static func resolveCredentialSpec(
    flags: ParsedFlags, containerSpec container: inout GoValue, in session: CLISession
  ) throws(CLIError) {
    let name = container["Privileges"]["CredentialSpec"]["Config"].string ?? ""
    guard flags.isSet("credential-spec"), !name.isEmpty else { return }
    let reference = try makeRuntimeConfigReference(name, in: session)
    container["Privileges"]["CredentialSpec"]["Config"] = reference["ConfigID"]
    let kept = container["Configs"].elements.filter { !($0["Runtime"].isTrue && $0["ConfigName"].string == name) }
    container["Configs"] = makeReferenceSlice(kept + [reference], kind: "config")
  }

  /// Looks up a config on the engine and returns a reference to it. The reference has the `Runtime` target, so the
  /// config is passed to the container runtime instead of being mounted as a file.
  static func makeRuntimeConfigReference(_ name: String, in session: CLISession?) throws(CLIError) -> GoValue {
    guard let id = try lookUpIDs(of: [name], kind: "config", in: session)[name] else {
      throw CLIError("config not found: \(name)")
    }
    var reference = GoValue.zero(ofStruct: "swarm.ConfigReference")
    reference["Runtime"] = .pointer(
      .structure(engineStructs["swarm.ConfigReferenceRuntimeTarget"]),
      .zero(ofStruct: "swarm.ConfigReferenceRuntimeTarget"))
    reference["ConfigID"] = .string(id)
    reference["ConfigName"] = .string(name)
    return reference
  }

  /// Parses `kind=amount` pairs, such as `gpu=2`, into the generic resources that a service reserves.
  static func parseGenericResources(_ texts: [String]) throws(CLIError) -> GoValue {
    let type = GoType.structure(engineStructs["swarm.GenericResource"])
    var resources: [GoValue] = []
    for text in texts {
      guard let (kind, amount) = text.splitOnce("=") else { continue }
      let failure = "invalid generic resource specification: could not parse GenericResource: "
      if amount.contains("=") {
        throw CLIError(failure + "incorrect term \(text), missing '=' or malformed expression")
      }
      if let number = Int64(amount), number < 0 { throw CLIError(failure + "cannot ask for negative resource \(kind)") }
      guard let number = Int64(amount) else {
        throw CLIError(
          "invalid generic-resource request `\(kind)=\(amount)`, Named Generic Resources is not supported for service"
            + " create or update"
        )
      }
      if number < 0 {
        throw CLIError(
          "invalid generic resource specification: could not parse GenericResource: cannot ask for negative resource "
            + kind)
      }
      var resource = type.zero
      resource["DiscreteResourceSpec"]["Kind"] = .string(kind)
      resource["DiscreteResourceSpec"]["Value"] = .int(number)
      resources.append(resource)
    }
    return .slice(type, resources.isEmpty ? nil : resources)
  }

  /// Parses a `--network` value into an attachment, looking up the network's ID on the engine.
  static func makeNetworkAttachment(_ text: String, in session: CLISession) throws(CLIError) -> GoValue {
    let value: NetworkFlagValue
    do throws(FlagError) { value = try NetworkFlagValue(text) } catch { throw error.failure }
    var attachment = GoValue.zero(ofStruct: "swarm.NetworkAttachmentConfig")
    attachment["Target"] = .string(try fetchNetworkID(value.name, in: session))
    attachment["Aliases"] = .stringSlice(value.aliases.isEmpty ? nil : value.aliases)
    attachment["DriverOpts"] = .goStringMap(value.driverOptions)
    return attachment
  }

  static func fetchNetworkID(_ name: String, in session: CLISession) throws(CLIError) -> String {
    try session.daemonClient().get("/networks/\(pathEscaped(name))", query: ["scope": "swarm"])["Id"].string ?? ""
  }

  /// Parses the values of `--secret` or `--config` into references, looking up their IDs on the engine. `kind` is
  /// `secret` or `config`.
  static func parseSecretOrConfigReferences(_ texts: [String], kind: String, in session: CLISession) throws(CLIError)
    -> [GoValue]
  {
    var values: [SecretOrConfigFlagValue] = []
    for text in texts {
      do throws(FlagError) { values.append(try SecretOrConfigFlagValue(text, kind: kind)) } catch {
        throw error.failure
      }
    }
    return try resolveSecretOrConfigReferences(values, kind: kind, in: session)
  }

  /// Looks up the IDs of secrets or configs and returns references to them.
  static func resolveSecretOrConfigReferences(
    _ values: [SecretOrConfigFlagValue], kind: String, in session: CLISession?
  ) throws(CLIError) -> [GoValue] {
    if values.isEmpty { return [] }
    for (index, value) in values.enumerated() where values[..<index].contains(where: { $0.target == value.target }) {
      throw CLIError("duplicate \(kind) target for \(value.source) not allowed")
    }
    let isSecret = kind == "secret"
    let ids = try lookUpIDs(of: values.map(\.source), kind: kind, in: session)
    var references: [GoValue] = []
    for value in values {
      guard let id = ids[value.source] else { throw CLIError("\(kind) not found: \(value.source)") }
      var reference = GoValue.zero(ofStruct: isSecret ? "swarm.SecretReference" : "swarm.ConfigReference")
      reference["File"]["Name"] = .string(value.target)
      reference["File"]["UID"] = .string(value.uid)
      reference["File"]["GID"] = .string(value.gid)
      reference["File"]["Mode"] = .uint(value.mode)
      reference[isSecret ? "SecretID" : "ConfigID"] = .string(id)
      reference[isSecret ? "SecretName" : "ConfigName"] = .string(value.source)
      references.append(reference)
    }
    return references
  }

  /// Returns the IDs of secrets or configs by their names. Without a session, each has its name as its ID.
  static func lookUpIDs(of names: [String], kind: String, in session: CLISession?) throws(CLIError) -> [String: String]
  {
    guard let session else { return Dictionary(names.map { ($0, $0) }) { first, _ in first } }
    var filters = APIListFilters()
    for name in names { filters.add(key: "name", value: name) }
    let found = try session.daemonClient().get("/\(kind)s", query: filters.query).array ?? []
    return Dictionary(found.map { ($0["Spec"]["Name"].string ?? "", $0["ID"].string ?? "") }) { first, _ in first }
  }

  /// Returns secret or config references as a Go slice of pointers, which is their type in a container spec.
  static func makeReferenceSlice(_ references: [GoValue], kind: String) -> GoValue {
    let type = GoType.structure(engineStructs[kind == "secret" ? "swarm.SecretReference" : "swarm.ConfigReference"])
    return .slice(.pointer(type), references.isEmpty ? nil : references.map { .pointer(type, $0.target ?? $0) })
  }
}
