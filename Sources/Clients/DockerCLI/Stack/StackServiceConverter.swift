import EngineTypes
import SimBase

/// Converts the services of a stack's Compose file into Engine API specs. This file converts the service-level fields.
/// Extensions in other files convert the container spec and the mounts.
///
/// Source: docker/cli `cli/compose/convert` (`service.go`, `compose.go`, `volume.go`).
struct StackServiceConverter {
  let namespace: StackNamespace
  let file: MergedStackFile
  /// Looks up the IDs of secrets and configs. Without a session, each has its name as its ID.
  let session: CLISession?

  /// Returns the `swarm.ServiceSpec` for a service.
  func makeServiceSpec(name: String, definition service: JSON) throws(CLIError) -> GoValue {
    let deploy = service["deploy"]
    var spec = GoValue.zero(ofStruct: "swarm.ServiceSpec")
    var labels = namespace.addingStackLabel(toLabels: deploy["labels"])
    labels[StackNamespace.imageLabel] = service["image"].string ?? ""
    spec["Name"] = .string(namespace.prefixedName(name))
    spec["Labels"] = .goStringMap(labels)
    // The steps that can fail run in Docker's order, so that the same error is reported first.
    var container = try makeContainerSpec(service)
    spec["Mode"] = try convertServiceMode(deploy)
    container["Mounts"].elements = try (service["volumes"].array ?? []).map(convertMount)
    var task = GoValue.zero(ofStruct: "swarm.TaskSpec")
    task["Resources"] = try convertResources(deploy["resources"])
    if let policy = try convertRestartPolicy(service) { task["RestartPolicy"] = policy }
    if let health = try convertHealthcheck(service["healthcheck"]) { container["Healthcheck"] = health }
    task["Placement"] = convertPlacement(deploy["placement"])
    task["Networks"] = try convertNetworkAttachments(serviceName: name, networks: service["networks"])
    container["Privileges"] = try convertPrivileges(service["credential_spec"], configs: container["Configs"].elements)
    task["ContainerSpec"] = container
    let logging = service["logging"]
    if !logging.isNull {
      task["LogDriver"]["Name"] = .string(logging["driver"].string ?? "")
      task["LogDriver"]["Options"] = .goStringMap(logging["options"].stringMap)
    }
    spec["TaskTemplate"] = task
    if let config = convertUpdateConfig(deploy["update_config"]) { spec["UpdateConfig"] = config }
    if let config = convertUpdateConfig(deploy["rollback_config"]) { spec["RollbackConfig"] = config }
    spec["EndpointSpec"] = .zero(ofStruct: "swarm.EndpointSpec")
    spec["EndpointSpec"]["Mode"] = .string(deploy["endpoint_mode"].string?.lowercased() ?? "")
    spec["EndpointSpec"]["Ports"].elements = convertPorts(service["ports"])
    return spec
  }

  private func convertServiceMode(_ deploy: JSON) throws(CLIError) -> GoValue {
    var mode = GoValue.zero(ofStruct: "swarm.ServiceMode")
    let replicas = deploy["replicas"].int.map { GoValue.uint(UInt64(clamping: $0)) }
    let word = deploy["mode"].string ?? ""
    switch word {
    case "global", "global-job":
      if replicas != nil { throw CLIError("replicas can only be used with replicated or replicated-job mode") }
      mode[word == "global" ? "Global" : "GlobalJob"] = .zero(
        ofStruct: word == "global" ? "swarm.GlobalService" : "swarm.GlobalJob")
    case "replicated-job":
      mode["ReplicatedJob"] = .zero(ofStruct: "swarm.ReplicatedJob")
      if let replicas {
        mode["ReplicatedJob"]["MaxConcurrent"] = replicas
        mode["ReplicatedJob"]["TotalCompletions"] = replicas
      }
    case "", "replicated":
      mode["Replicated"] = .zero(ofStruct: "swarm.ReplicatedService")
      if let replicas { mode["Replicated"]["Replicas"] = replicas }
    default: throw CLIError("Unknown mode: \(word)")
    }
    return mode
  }

  func decodeDuration(_ json: JSON) -> Duration? { json.int.map { .nanoseconds($0) } }

  private func convertResources(_ json: JSON) throws(CLIError) -> GoValue {
    var resources = GoValue.zero(ofStruct: "swarm.ResourceRequirements")
    func convertCPUAndMemory(_ json: JSON, goTypeName type: String) throws(CLIError) -> GoValue {
      var value = GoValue.zero(ofStruct: type)
      do throws(FlagError) {
        if let cpus = json["cpus"].string { value["NanoCPUs"] = .int(try parseCPUCount(cpus)) }
      } catch {
        throw error.failure
      }
      value["MemoryBytes"] = .int(json["memory"].int ?? 0)
      return value
    }
    if !json["limits"].isNull {
      resources["Limits"] = try convertCPUAndMemory(json["limits"], goTypeName: "swarm.Limit")
      resources["Limits"]["Pids"] = .int(json["limits"]["pids"].int ?? 0)
    }
    if !json["reservations"].isNull {
      var reserved = try convertCPUAndMemory(json["reservations"], goTypeName: "swarm.Resources")
      reserved["GenericResources"].elements = (json["reservations"]["generic_resources"].array ?? []).map { entry in
        // Go's decoder matches keys case-insensitively.
        GoValue(["DiscreteResourceSpec": entry["discrete_resource_spec"]], as: "swarm.GenericResource")
      }
      resources["Reservations"] = reserved
    }
    return resources
  }

  private func convertRestartPolicy(_ service: JSON) throws(CLIError) -> GoValue? {
    let json = service["deploy"]["restart_policy"]
    var policy = GoValue.zero(ofStruct: "swarm.RestartPolicy")
    if !json.isNull {
      policy["Condition"] = .string(json["condition"].string ?? "")
      if let delay = decodeDuration(json["delay"]) { policy["Delay"] = .duration(delay) }
      if let attempts = json["max_attempts"].int { policy["MaxAttempts"] = .uint(UInt64(clamping: attempts)) }
      if let window = decodeDuration(json["window"]) { policy["Window"] = .duration(window) }
      return policy
    }
    let restart = service["restart"].string ?? ""
    let plain = try ContainerCreateRequestBuilder.parseRestartPolicy(restart)
    switch plain["Name"].string ?? "" {
    case "", "no": return nil
    case "always", "unless-stopped": policy["Condition"] = "any"
    case "on-failure":
      policy["Condition"] = "on-failure"
      policy["MaxAttempts"] = .uint(UInt64(clamping: plain["MaximumRetryCount"].integer ?? 0))
    default: throw CLIError("unknown restart policy: \(restart)")
    }
    return policy
  }

  private func convertPlacement(_ json: JSON) -> GoValue {
    var placement = GoValue.zero(ofStruct: "swarm.Placement")
    placement["Constraints"] = .stringSlice(json["constraints"].stringElements)
    placement["Preferences"] = ServiceSpecFlagConverter.parsePlacementPreferences(
      (json["preferences"].array ?? []).map { "spread=" + ($0["spread"].string ?? "") })
    placement["MaxReplicas"] = .uint(UInt64(clamping: json["max_replicas_per_node"].int ?? 0))
    return placement
  }

  private func convertUpdateConfig(_ json: JSON) -> GoValue? {
    if json.isNull { return nil }
    var config = GoValue.zero(ofStruct: "swarm.UpdateConfig")
    config["Parallelism"] = .uint(UInt64(clamping: json["parallelism"].int ?? 1))
    config["Delay"] = .duration(decodeDuration(json["delay"]) ?? .zero)
    config["FailureAction"] = .string(json["failure_action"].string ?? "")
    config["Monitor"] = .duration(decodeDuration(json["monitor"]) ?? .zero)
    config["MaxFailureRatio"] = .float(json["max_failure_ratio"].double ?? 0)
    config["Order"] = .string(json["order"].string ?? "")
    return config
  }

  private func convertNetworkAttachments(serviceName service: String, networks json: JSON) throws(CLIError) -> GoValue {
    var wanted = json.fields ?? []
    if wanted.isEmpty { wanted = [.init("default", .null)] }
    let type = GoType.structure(engineStructs["swarm.NetworkAttachmentConfig"])
    var attachments: [GoValue] = []
    for network in wanted {
      let declared = file.networks[network.key]
      if declared == nil, network.key != "default" { throw CLIError("undefined network \(network.key.goQuoted)") }
      let target = namespace.fullName(ofDefinition: declared, key: network.key)
      var aliases = network.value["aliases"].stringElements
      if Self.isUserDefined(network: target) { aliases.append(service) }
      var attachment = type.zero
      attachment["Target"] = .string(target)
      attachment["Aliases"] = .stringSlice(aliases.isEmpty ? nil : aliases)
      attachment["DriverOpts"] = .goStringMap(network.value["driver_opts"].stringMap)
      attachments.append(attachment)
    }
    return .slice(type, attachments.sorted { ($0["Target"].string ?? "") < ($1["Target"].string ?? "") })
  }

  /// Returns whether a network is not one of the engine's predefined networks.
  static func isUserDefined(network name: String) -> Bool { !["host", "none", "bridge", "default"].contains(name) }

  private func convertPorts(_ json: JSON) -> [GoValue] {
    (json.array ?? []).sorted { $0["published"].int ?? 0 < $1["published"].int ?? 0 }.map { port in
      PublishFlagParser.makePortConfig(
        target: UInt64(clamping: port["target"].int ?? 0), published: UInt64(clamping: port["published"].int ?? 0),
        transport: port["protocol"].string ?? "", mode: port["mode"].string ?? "")
    }
  }
}
