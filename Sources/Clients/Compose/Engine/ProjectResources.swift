import Crypto
import DockerCLI
import EngineTypes
import SimBase

/// Finds or creates a project's networks and volumes.
///
/// Source: docker/compose `pkg/compose/create.go` (`ensureNetwork`, `ensureVolume`).
struct ProjectResources {
  let call: ComposeCall
  let project: Project
  let progress: Progress
  /// Whether confirmation prompts are answered with yes.
  var assumesYes = false

  private var engine: DaemonClient { call.engine }

  private func labels(_ json: JSON, _ kind: String, _ key: String, _ hash: String) -> JSON {
    var all = json["labels"].textTable
    all[kind] = key
    all[Label.project] = project.name
    all[Label.version] = ComposeCommandLine.version
    all[Label.hash] = hash
    return .object(all.map { .init($0.key, .string($0.value)) })
  }

  // MARK: Networks

  /// Ensures that the networks exist and returns their IDs by key. The ID is `swarm` for a swarm network that this
  /// node cannot see until it uses it.
  func networks() throws(Failure) -> Table<String, String> {
    var result = Table<String, String>()
    for (key, network) in project.networks {
      let name = network["name"].string ?? key
      result[key] = try network["external"].bool == true ? external(name) : own(key, name, network)
    }
    return result
  }

  private func external(_ name: String) throws(Failure) -> String {
    let listed = try engine.get("/networks", Filters(("name", name)).query).array ?? []
    if let found = listed.first(where: { $0["Name"].string == name }) { return found["Id"].string ?? "" }
    if let found = try? engine.get("/networks/\(pathEscaped(name))"), found["Id"].string == name { return name }
    let state = try engine.get("/info")["Swarm"]["LocalNodeState"].string ?? "inactive"
    if !["inactive", "locked", ""].contains(state) { return "swarm" }
    throw Failure("network \(name) declared as external, but could not be found")
  }

  private func own(_ key: String, _ name: String, _ network: JSON) throws(Failure) -> String {
    let hash = Self.networkHash(network)
    var disconnected: [Replica] = []
    if let found = try? engine.get("/networks/\(pathEscaped(name))"), found["Name"].string == name {
      let labels = found["Labels"]
      if labels[Label.project].string == nil {
        call.notices.warn(
          "a network with name \(name) exists but was not created by compose.\n"
            + "Set `external: true` to use an existing network")
      } else if labels[Label.project].string != project.name {
        call.notices.warn(
          "a network with name \(name) exists but was not created for project \(project.name.goQuoted).\n"
            + "Set `external: true` to use an existing network")
      }
      let label = labels[Label.network].string ?? ""
      if label != key {
        throw Failure(
          "network \(name) was found but has incorrect label \(Label.network) set to \(label.goQuoted)"
            + " (expected: \(key.goQuoted))")
      }
      let known = labels[Label.hash].string ?? ""
      if known.isEmpty || known == hash { return found["Id"].string ?? "" }
      disconnected = try removeChanged(key, name)
    }
    let listed = try engine.get("/networks", Filters(("name", name)).query).array ?? []
    if let found = listed.first(where: { $0["Name"].string == name }) { return found["Id"].string ?? "" }
    progress.event("Network \(name)", "Creating")
    let answer: JSON
    do throws(Failure) {
      answer = try engine.post(
        "/networks/create", body: request(name, network, labels(network, Label.network, key, hash)))
    } catch {
      progress.event("Network \(name)", "Error", .failed)
      throw Failure("failed to create network \(name): \(error.message)")
    }
    progress.event("Network \(name)", "Created", .done)
    for replica in disconnected {
      try engine.post("/networks/\(pathEscaped(name))/connect", body: ["Container": .string(replica.id)])
    }
    return answer["Id"].string ?? ""
  }

  /// Stops and disconnects the containers of a network whose configuration changed, removes it, and returns them.
  private func removeChanged(_ key: String, _ name: String) throws(Failure) -> [Replica] {
    let users = project.services.filter { $0.value.networks.contains(key) }.map { $0.key }
    let replicas = try engine.replicas(ReplicaQuery(project: project.name)).filter { users.contains($0.service) }
    try StoppingContainers(engine: engine, progress: progress).stop(replicas)
    for replica in replicas {
      try engine.post(
        "/networks/\(pathEscaped(name))/disconnect", body: ["Container": .string(replica.id), "Force": true])
    }
    try engine.delete("/networks/\(pathEscaped(name))")
    progress.event("Network \(name)", "Removed", .done)
    return replicas
  }

  private func request(_ name: String, _ network: JSON, _ labels: JSON) -> JSON {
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
  static func networkHash(_ network: JSON) -> String { SHA256.hex(network.goText) }

  // MARK: Volumes

  /// Ensures that the volumes exist and returns their names by key.
  func volumes() throws(Failure) -> Table<String, String> {
    var result = Table<String, String>()
    for (key, volume) in project.volumes {
      let name = volume["name"].string ?? key
      result[key] = name
      let isExternal = volume["external"].bool == true
      let found: JSON
      do throws(Failure) { found = try engine.get("/volumes/\(pathEscaped(name))") } catch {
        if !error.isNotFound { throw error }
        if isExternal { throw Failure("external volume \(name.goQuoted) not found") }
        try create(key, name, volume)
        continue
      }
      if !isExternal { try check(found, key, name, volume) }
    }
    return result
  }

  private func create(_ key: String, _ name: String, _ volume: JSON) throws(Failure) {
    progress.event("Volume \(name)", "Creating")
    let labels = labels(volume, Label.volume, key, Self.volumeHash(volume))
    do throws(Failure) {
      try engine.post(
        "/volumes/create",
        body: [
          "Name": .string(name), "Driver": .string(volume["driver"].string ?? ""), "DriverOpts": volume["driver_opts"],
          "Labels": labels,
        ])
    } catch {
      progress.event("Volume \(name)", "Error", .failed)
      throw error
    }
    progress.event("Volume \(name)", "Created", .done)
  }

  private func check(_ found: JSON, _ key: String, _ name: String, _ volume: JSON) throws(Failure) {
    let owner = found["Labels"][Label.project].string
    if owner == nil {
      call.notices.warn(
        "volume \(name.goQuoted) already exists but was not created by Docker Compose. Use `external: true` to use an"
          + " existing volume")
    } else if let owner, owner != project.name {
      call.notices.warn(
        "volume \(name.goQuoted) already exists but was created for project \(owner.goQuoted) (expected"
          + " \(project.name.goQuoted)). Use `external: true` to use an existing volume")
    }
    guard let known = found["Labels"][Label.hash].string, known != Self.volumeHash(volume) else { return }
    let question =
      "Volume \(name.goQuoted) exists but doesn't match configuration in compose file. Recreate (data will be lost)?"
    if !assumesYes, !call.confirms(question) { return }
    let users = project.services.filter { $0.value.volumes.contains(key) }.map { $0.key }
    let replicas = try engine.replicas(ReplicaQuery(project: project.name)).filter { users.contains($0.service) }
    let containers = StoppingContainers(engine: engine, progress: progress)
    try containers.stop(replicas)
    try containers.remove(replicas, query: [:])
    try engine.delete("/volumes/\(pathEscaped(name))", ["force": "1"])
    try create(key, name, volume)
  }

  /// Returns the hash used to detect that a volume's configuration has changed.
  static func volumeHash(_ volume: JSON) -> String {
    var volume = volume
    if volume["driver"].string == nil {
      var fields = volume.fields ?? []
      let place = fields.first?.key == "name" ? 1 : 0
      fields.insert(.init("driver", "local"), at: place)
      volume = .object(fields)
    }
    return SHA256.hex(volume.goText)
  }
}
