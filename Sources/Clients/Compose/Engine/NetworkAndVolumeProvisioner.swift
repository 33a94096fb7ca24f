import Crypto
import DockerCLI
import EngineTypes
import SimBase

/// Finds or creates a project's networks and volumes.
///
/// Source: docker/compose `pkg/compose/create.go` (`ensureNetwork`, `ensureVolume`).
struct NetworkAndVolumeProvisioner {
  let call: ComposeInvocation
  let project: ComposeProject
  let progress: ComposeProgressDisplay
  /// Whether confirmation prompts are answered with yes.
  var assumesYes = false

  private var engine: DaemonClient { call.engine }

  private func makeResourceLabels(_ json: JSON, resourceKind kind: String, key: String, configHash hash: String) -> JSON
  {
    var all = json["labels"].stringMap
    all[kind] = key
    all[ComposeLabel.project] = project.name
    all[ComposeLabel.version] = ComposeCommandLine.version
    all[ComposeLabel.hash] = hash
    return .object(all.map { .init($0.key, .string($0.value)) })
  }

  // MARK: Networks

  /// Creates the project's missing networks, and returns the ID of each network by its key in the Compose file.
  ///
  /// A node cannot see a swarm network until one of its containers uses that network. Until then, the returned ID is
  /// the placeholder `swarm`.
  func ensureNetworksReturningIDs() throws(CLIError) -> SortedMap<String, String> {
    var result = SortedMap<String, String>()
    for (key, network) in project.networks {
      let name = network["name"].string ?? key
      result[key] =
        try network["external"].bool == true
        ? findExternalNetworkID(name) : ensureNetworkReturningID(key: key, name: name, definition: network)
    }
    return result
  }

  private func findExternalNetworkID(_ name: String) throws(CLIError) -> String {
    let listed = try engine.get("/networks", query: APIListFilters(("name", name)).query).array ?? []
    if let found = listed.first(where: { $0["Name"].string == name }) { return found["Id"].string ?? "" }
    if let found = try? engine.get("/networks/\(pathEscaped(name))"), found["Id"].string == name { return name }
    let state = try engine.get("/info")["Swarm"]["LocalNodeState"].string ?? "inactive"
    if !["inactive", "locked", ""].contains(state) { return "swarm" }
    throw CLIError("network \(name) declared as external, but could not be found")
  }

  private func ensureNetworkReturningID(key: String, name: String, definition network: JSON) throws(CLIError) -> String
  {
    let hash = Self.networkHash(network)
    var disconnected: [ComposeContainer] = []
    if let found = try? engine.get("/networks/\(pathEscaped(name))"), found["Name"].string == name {
      let labels = found["Labels"]
      if labels[ComposeLabel.project].string == nil {
        call.notices.warn(
          "a network with name \(name) exists but was not created by compose.\n"
            + "Set `external: true` to use an existing network")
      } else if labels[ComposeLabel.project].string != project.name {
        call.notices.warn(
          "a network with name \(name) exists but was not created for project \(project.name.goQuoted).\n"
            + "Set `external: true` to use an existing network")
      }
      let label = labels[ComposeLabel.network].string ?? ""
      if label != key {
        throw CLIError(
          "network \(name) was found but has incorrect label \(ComposeLabel.network) set to \(label.goQuoted)"
            + " (expected: \(key.goQuoted))")
      }
      let known = labels[ComposeLabel.hash].string ?? ""
      if known.isEmpty || known == hash { return found["Id"].string ?? "" }
      disconnected = try removeNetworkReturningContainers(key: key, name: name)
    }
    let listed = try engine.get("/networks", query: APIListFilters(("name", name)).query).array ?? []
    if let found = listed.first(where: { $0["Name"].string == name }) { return found["Id"].string ?? "" }
    progress.reportProgress(of: "Network \(name)", status: "Creating")
    let answer: JSON
    do throws(CLIError) {
      answer = try engine.post(
        "/networks/create",
        body: makeNetworkCreateBody(
          name: name, definition: network,
          labels: makeResourceLabels(network, resourceKind: ComposeLabel.network, key: key, configHash: hash)))
    } catch {
      progress.reportProgress(of: "Network \(name)", status: "Error", state: .failed)
      throw CLIError("failed to create network \(name): \(error.message)")
    }
    progress.reportProgress(of: "Network \(name)", status: "Created", state: .done)
    for replica in disconnected {
      try engine.post("/networks/\(pathEscaped(name))/connect", body: ["Container": .string(replica.id)])
    }
    return answer["Id"].string ?? ""
  }

  /// Removes a network whose configuration has changed, after stopping and disconnecting its containers. Returns those
  /// containers.
  private func removeNetworkReturningContainers(key: String, name: String) throws(CLIError) -> [ComposeContainer] {
    let users = project.services.filter { $0.value.networks.contains(key) }.map { $0.key }
    let replicas = try engine.listComposeContainers(ComposeContainerQuery(project: project.name)).filter {
      users.contains($0.service)
    }
    try ContainerStopperAndRemover(engine: engine, progress: progress).stop(replicas)
    for replica in replicas {
      try engine.post(
        "/networks/\(pathEscaped(name))/disconnect", body: ["Container": .string(replica.id), "Force": true])
    }
    try engine.delete("/networks/\(pathEscaped(name))")
    progress.reportProgress(of: "Network \(name)", status: "Removed", state: .done)
    return replicas
  }

  private func makeNetworkCreateBody(name: String, definition network: JSON, labels: JSON) -> JSON {
    var body: JSON = [
      "Name": .string(name), "Driver": .string(network["driver"].string ?? ""),
      "Internal": .bool(network["internal"].bool ?? false), "Attachable": .bool(network["attachable"].bool ?? false),
      "Ingress": false, "ConfigOnly": false, "ConfigFrom": .null, "IPAM": .null, "Options": network["driver_opts"],
      "Labels": labels,
    ]
    for (own, theirs) in [("enable_ipv4", "EnableIPv4"), ("enable_ipv6", "EnableIPv6")] {
      if let value = network[field: own] { body[field: theirs] = value }
    }
    let ipam = network["ipam"]
    if ipam["driver"].string == nil, ipam["config"].isNull { return body }
    let pools = (ipam["config"].array ?? []).map { pool in
      var result = JSON.object([])
      for (own, theirs) in [
        ("subnet", "Subnet"), ("ip_range", "IPRange"), ("gateway", "Gateway"), ("aux_addresses", "AuxiliaryAddresses"),
      ] { if let value = pool[field: own] { result[field: theirs] = value } }
      return result
    }
    body[field: "IPAM"] = ["Driver": .string(ipam["driver"].string ?? ""), "Options": .null, "Config": .array(pools)]
    return body
  }

  /// Returns the hash used to detect that a network's configuration has changed.
  static func networkHash(_ network: JSON) -> String { SHA256.hexDigest(network.goText) }

  // MARK: Volumes

  /// Ensures that the volumes exist and returns their names by key.
  func ensureVolumesReturningNames() throws(CLIError) -> SortedMap<String, String> {
    var result = SortedMap<String, String>()
    for (key, volume) in project.volumes {
      let name = volume["name"].string ?? key
      result[key] = name
      let isExternal = volume["external"].bool == true
      let found: JSON
      do throws(CLIError) { found = try engine.get("/volumes/\(pathEscaped(name))") } catch {
        if !error.isNotFound { throw error }
        if isExternal { throw CLIError("external volume \(name.goQuoted) not found") }
        try createVolume(key: key, name: name, definition: volume)
        continue
      }
      if !isExternal { try reconcileExistingVolume(found, key: key, name: name, definition: volume) }
    }
    return result
  }

  private func createVolume(key: String, name: String, definition volume: JSON) throws(CLIError) {
    progress.reportProgress(of: "Volume \(name)", status: "Creating")
    let labels = makeResourceLabels(
      volume, resourceKind: ComposeLabel.volume, key: key, configHash: Self.volumeHash(volume))
    do throws(CLIError) {
      try engine.post(
        "/volumes/create",
        body: [
          "Name": .string(name), "Driver": .string(volume["driver"].string ?? ""), "DriverOpts": volume["driver_opts"],
          "Labels": labels,
        ])
    } catch {
      progress.reportProgress(of: "Volume \(name)", status: "Error", state: .failed)
      throw error
    }
    progress.reportProgress(of: "Volume \(name)", status: "Created", state: .done)
  }

  private func reconcileExistingVolume(_ found: JSON, key: String, name: String, definition volume: JSON)
    throws(CLIError)
  {
    let owner = found["Labels"][ComposeLabel.project].string
    if owner == nil {
      call.notices.warn(
        "volume \(name.goQuoted) already exists but was not created by Docker Compose. Use `external: true` to use an"
          + " existing volume")
    } else if let owner, owner != project.name {
      call.notices.warn(
        "volume \(name.goQuoted) already exists but was created for project \(owner.goQuoted) (expected"
          + " \(project.name.goQuoted)). Use `external: true` to use an existing volume")
    }
    guard let known = found["Labels"][ComposeLabel.hash].string, known != Self.volumeHash(volume) else { return }
    let question =
      "Volume \(name.goQuoted) exists but doesn't match configuration in compose file. Recreate (data will be lost)?"
    if !assumesYes, !call.askForConfirmation(question) { return }
    let users = project.services.filter { $0.value.volumes.contains(key) }.map { $0.key }
    let replicas = try engine.listComposeContainers(ComposeContainerQuery(project: project.name)).filter {
      users.contains($0.service)
    }
    let containers = ContainerStopperAndRemover(engine: engine, progress: progress)
    try containers.stop(replicas)
    try containers.remove(replicas, query: [:])
    try engine.delete("/volumes/\(pathEscaped(name))", query: ["force": "1"])
    try createVolume(key: key, name: name, definition: volume)
  }

  /// Returns the hash used to detect that a volume's configuration has changed.
  static func volumeHash(_ volume: JSON) -> String {
    var volume = volume
    if volume["driver"].string == nil {
      var fields = volume.fields ?? []
      let index = fields.first?.key == "name" ? 1 : 0
      fields.insert(.init("driver", "local"), at: index)
      volume = .object(fields)
    }
    return SHA256.hexDigest(volume.goText)
  }
}
