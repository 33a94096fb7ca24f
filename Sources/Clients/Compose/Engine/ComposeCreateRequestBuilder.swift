import DockerCLI
import EngineTypes
import SimBase

/// Builds the body of `POST /containers/create` for a service's container. Unset fields are omitted.
///
/// Source: docker/compose `pkg/compose/create.go` (`getCreateConfigs`).
struct ComposeCreateRequestBuilder {
  let project: ComposeProject
  let service: ComposeService
  /// The container's number within its service; nil for a one-off container of `run`.
  let number: Int?
  /// The container's final name. A replacement container is created under a temporary name first.
  let name: String
  /// The ID of the container's image, stored in a label so that a newer image can be detected later.
  var imageID = ""
  /// The labels that this container gets in addition to the labels of its service.
  var labels: [(String, String)] = []
  /// Mounts inherited from the container that this one replaces.
  var inheritedMounts: [JSON] = []
  /// The container's legacy links, each as `container:alias`.
  var links: [String] = []
  /// Whether the container gets the service's name and aliases as network aliases.
  var hasAliases = true
  /// Whether standard input is attached to the container.
  var takesInput = false
  var removesItself = false

  func makeRequestBody() throws(CLIError) -> JSON {
    var body = JSON.object([])
    func copyFields(renaming keys: [(String, String)], to json: inout JSON) {
      for (own, theirs) in keys { if let value = service.json[field: own] { json[field: theirs] = value } }
    }
    copyFields(
      renaming: [
        ("hostname", "Hostname"), ("domainname", "Domainname"), ("user", "User"), ("tty", "Tty"),
        ("stdin_open", "OpenStdin"), ("working_dir", "WorkingDir"), ("stop_signal", "StopSignal"),
      ], to: &body)
    body[field: "AttachStdout"] = true
    body[field: "AttachStderr"] = true
    if takesInput {
      body[field: "AttachStdin"] = true
      body[field: "StdinOnce"] = .bool(service["stdin_open"].bool == true)
    }
    let exposed = Set(service["expose"].stringElements + ports.map(\.key)).sorted()
    if !exposed.isEmpty { body[field: "ExposedPorts"] = .object(exposed.map { .init($0, .object([])) }) }
    body[field: "Env"] = .array(
      (service["environment"].fields ?? []).map {
        .string($0.value.string.map { [key = $0.key] in "\(key)=\($0)" } ?? $0.key)
      })
    body[field: "Cmd"] = service["command"]
    body[field: "Entrypoint"] = service["entrypoint"]
    body[field: "Image"] = .string(project.imageName(of: service))
    body[field: "Labels"] = .object(allLabels.map { .init($0.key, .string($0.value)) })
    if let health = service.json[field: "healthcheck"] { body[field: "Healthcheck"] = encodeHealthcheck(health) }
    if let grace = parseNanoseconds(service["stop_grace_period"]) {
      body[field: "StopTimeout"] = .int(grace / 1_000_000_000)
    }
    body[field: "HostConfig"] = try makeHostConfig()
    let endpoints = endpoints
    if !endpoints.isEmpty {
      body[field: "NetworkingConfig"] = ["EndpointsConfig": .object(endpoints.map { .init($0.name, $0.settings) })]
    }
    return body
  }

  private var allLabels: SortedMap<String, String> {
    var all = service["labels"].stringMap
    all[ComposeLabel.project] = project.name
    all[ComposeLabel.service] = service.name
    all[ComposeLabel.version] = ComposeCommandLine.version
    all[ComposeLabel.folder] = project.folder
    all[ComposeLabel.files] = project.files.joined(separator: ",")
    all[ComposeLabel.oneOff] = "False"
    all[ComposeLabel.hash] = service.hash
    if !imageID.isEmpty { all[ComposeLabel.image] = imageID }
    if let number { all[ComposeLabel.number] = String(number) }
    if !project.environmentFiles.isEmpty {
      all[ComposeLabel.environmentFiles] = project.environmentFiles.joined(separator: ",")
    }
    all[ComposeLabel.dependencies] = service.dependencies.map { "\($0.key):\($0.value.condition):\($0.value.restarts)" }
      .joined(separator: ",")
    for (key, value) in labels { all[key] = value }
    return all
  }

  private func parseNanoseconds(_ json: JSON) -> Int64? { json.string.flatMap { Duration(go: $0) }?.nanoseconds }

  private func encodeHealthcheck(_ json: JSON) -> JSON {
    var result: JSON = ["Test": json["disable"].bool == true ? ["NONE"] : json["test"]]
    for (own, theirs) in [
      ("interval", "Interval"), ("timeout", "Timeout"), ("start_period", "StartPeriod"),
      ("start_interval", "StartInterval"),
    ] {
      if let nanoseconds = parseNanoseconds(json[own]) { result[field: theirs] = .int(nanoseconds) }
    }
    if let retries = json[field: "retries"] { result[field: "Retries"] = retries }
    return result
  }

  // MARK: Ports

  /// The published ports. Each pairs a container port, such as `80/tcp`, with its host address and port.
  private var ports: [(key: String, binding: JSON)] {
    (service["ports"].array ?? []).map { port in
      let binding: JSON = [
        "HostIp": .string(port["host_ip"].string ?? ""), "HostPort": .string(port["published"].string ?? ""),
      ]
      return ("\(port["target"].int ?? 0)/\(port["protocol"].string ?? "tcp")", binding)
    }
  }

  // MARK: Host configuration

  private func makeHostConfig() throws(CLIError) -> JSON {
    var host = ContainerResourceLimitsEncoder(service: service).json
    let (binds, mounts) = try ServiceMountConverter(project: project, service: service, inherited: inheritedMounts)
      .bindsAndMounts()
    if !binds.isEmpty { host[field: "Binds"] = .array(binds.map { .string($0) }) }
    if !mounts.isEmpty { host[field: "Mounts"] = .array(mounts) }
    host[field: "NetworkMode"] = .string(networkMode)
    var bindings = SortedMap<String, [JSON]>()
    for port in ports { bindings[port.key, default: []].append(port.binding) }
    host[field: "PortBindings"] = .object(bindings.map { .init($0.key, .array($0.value)) })
    host[field: "RestartPolicy"] = restartPolicy
    if removesItself { host[field: "AutoRemove"] = true }
    if !links.isEmpty { host[field: "Links"] = .array(links.map { .string($0) }) }
    return host
  }

  private var restartPolicy: JSON {
    func encodeRestartPolicy(condition: String, maxAttempts attempts: Int64) -> JSON {
      let names = ["none": "no", "any": "always"]
      return ["Name": .string(names[condition] ?? condition), "MaximumRetryCount": .int(attempts)]
    }
    if let deployed = service["deploy"][field: "restart_policy"] {
      return encodeRestartPolicy(
        condition: deployed["condition"].string ?? "", maxAttempts: deployed["max_attempts"].int ?? 0)
    }
    let text = service["restart"].string ?? ""
    let (condition, attempts) = text.splitOnce(":") ?? (text, "0")
    return encodeRestartPolicy(condition: condition, maxAttempts: Int64(attempts) ?? 0)
  }

  // MARK: Networks

  private var networkMode: String {
    if let mode = service["network_mode"].string { return mode }
    if project.networks.isEmpty { return "none" }
    return endpoints.first?.name ?? "none"
  }

  /// The endpoint settings for each network, by full network name, with the primary network first.
  var endpoints: [(name: String, settings: JSON)] {
    if service["network_mode"].string != nil { return [] }
    return service.networks.compactMap { key in
      guard let network = project.networks[key] else { return nil }
      return (
        network["name"].string ?? key,
        makeEndpointSettings(service["networks"][key], isPrimaryNetwork: key == service.networks.first)
      )
    }
  }

  private func makeEndpointSettings(_ json: JSON, isPrimaryNetwork isFirst: Bool) -> JSON {
    let aliases = [name] + (hasAliases ? [service.name] + json["aliases"].stringElements : [])
    var settings: JSON = ["IPAMConfig": .null, "Links": .null, "Aliases": .array(aliases.map { .string($0) })]
    if !links.isEmpty { settings[field: "Links"] = .array(links.map { .string($0) }) }
    if !json.isNull {
      var addresses = JSON.object([])
      for (own, theirs) in [
        ("ipv4_address", "IPv4Address"), ("ipv6_address", "IPv6Address"), ("link_local_ips", "LinkLocalIPs"),
      ] { if let value = json[field: own] { addresses[field: theirs] = value } }
      settings[field: "IPAMConfig"] = addresses
      for (own, theirs) in [
        ("mac_address", "MacAddress"), ("driver_opts", "DriverOpts"), ("gw_priority", "GwPriority"),
      ] { if let value = json[field: own] { settings[field: theirs] = value } }
    }
    if isFirst, settings[field: "MacAddress"] == nil, let address = service.json[field: "mac_address"] {
      settings[field: "MacAddress"] = address
    }
    return settings
  }
}
