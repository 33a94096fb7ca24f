import DockerCLI
import EngineTypes
import SimBase

/// Options that control how a project's containers are created and recreated.
struct ComposeCreateOptions {
  enum RecreatePolicy { case changed, always, never }

  /// The services named on the command line; empty means all.
  var services: [String] = []
  /// When to recreate the containers of the services that the user named on the command line.
  var recreation = RecreatePolicy.changed
  /// When to recreate the containers of services that the user did not name but that are needed as dependencies.
  var dependencyRecreation = RecreatePolicy.changed
  /// Whether a recreated container inherits the anonymous volumes of the one it replaces.
  var inheritsAnonymousVolumes = true
  var timeout: String?
  var removesOrphans = false
  var ignoresOrphans = false
  var assumesYes = false
  /// Whether missing images are built.
  var builds = true
  var isQuiet = false
}

/// Reconciles a project's containers with its Compose file by creating, recreating and removing them.
///
/// Source: docker/compose `pkg/compose/create.go` (`create`), `pkg/compose/convergence.go`.
final class ComposeProjectReconciler {
  let call: ComposeInvocation
  private(set) var project: ComposeProject
  let progress: ComposeProgressDisplay
  let options: ComposeCreateOptions
  /// The current containers of each service.
  private var replicas = SortedMap<String, [ComposeContainer]>()
  private var images = SortedMap<String, String>()
  private var networks = SortedMap<String, String>()
  private var volumes = SortedMap<String, String>()

  init(
    _ call: ComposeInvocation, _ project: ComposeProject, _ options: ComposeCreateOptions,
    _ progress: ComposeProgressDisplay
  ) {
    self.call = call
    self.project = project
    self.options = options
    self.progress = progress
  }

  private var engine: DaemonClient { call.engine }
  private var containers: ContainerStopperAndRemover {
    ContainerStopperAndRemover(engine: engine, progress: progress, timeout: options.timeout)
  }

  /// Creates missing images, networks, volumes and containers, but starts nothing.
  func createMissingResources() throws(CLIError) {
    try project.rejectDuplicateContainerNames()
    // docker-compose 1.29 created networks before it pulled images.
    if call.form == .standalone { try ensureNetworksAndVolumes() }
    var supply = ComposeImageProvisioner(call: call, project: project)
    supply.builds = options.builds
    supply.isQuiet = options.isQuiet
    images = try supply.ensureImagesReturningIDs(progress: progress)
    if call.form == .plugin { try ensureNetworksAndVolumes() }
    let found = try engine.listComposeContainers(ComposeContainerQuery(project: project.name, oneOffs: .with))
    try removeOrWarnAboutOrphans(found)
    for replica in found where !replica.isOneOff { replicas[replica.service, default: []].append(replica) }
    for wave in project.dependencyLevels { for name in wave { try reconcileService(named: name) } }
  }

  private func ensureNetworksAndVolumes() throws(CLIError) {
    var resources = NetworkAndVolumeProvisioner(call: call, project: project, progress: progress)
    resources.assumesYes = options.assumesYes
    networks = try resources.ensureNetworksReturningIDs()
    volumes = try resources.ensureVolumesReturningNames()
  }

  private func removeOrWarnAboutOrphans(_ found: [ComposeContainer]) throws(CLIError) {
    let orphans = found.filter { project.isOrphan($0) }
    if orphans.isEmpty || options.ignoresOrphans { return }
    if options.removesOrphans {
      try containers.stop(orphans)
      return try containers.remove(orphans, query: ["force": "1"])
    }
    call.notices.warn(
      "Found orphan containers ([\(orphans.map(\.name).joined(separator: " "))]) for this project. If you removed or"
        + " renamed this service in your compose file, you can run this command with the --remove-orphans flag to clean"
        + " it up.")
  }

  // MARK: One service

  private func reconcileService(named name: String) throws(CLIError) {
    guard var service = project.services[name] else { return }
    guard (0...InputLimits.tasks).contains(service.scale) else {
      throw CLIError("service \(name): scale \(service.scale) is not within a lab's limit of 0 to \(InputLimits.tasks)")
    }
    try resolveServiceReferences(&service)
    let isNamed = options.services.isEmpty || options.services.contains(name)
    let policy = isNamed ? options.recreation : options.dependencyRecreation
    let all = (replicas[name] ?? []).map { (replica: $0, isOld: needsRecreation($0, service: service, policy: policy)) }
    // Scaling down removes outdated containers first, then those with the highest numbers.
    let sorted = all.sorted { a, b in
      a.isOld == b.isOld ? a.replica.number < b.replica.number : !a.isOld
    }
    let surplus = sorted.dropFirst(service.scale).map(\.replica)
    var kept: [ComposeContainer] = []
    for (replica, isOld) in sorted.prefix(service.scale) {
      if isOld {
        try stopDependents(ofService: name)
        kept.append(try recreateContainer(replica, of: service))
      } else {
        if replica.state == "running" { progress.reportContainer(named: replica.name, status: "Running", state: .done) }
        kept.append(replica)
      }
    }
    try containers.stop(surplus)
    try containers.remove(surplus, query: ["force": "1"])
    let first = (all.map(\.replica.number).max() ?? 0) + 1
    let missing = service.scale - all.count
    if missing > 0 { kept += try createContainers(service, numbers: Array(first..<first + missing)) }
    replicas[name] = kept
  }

  private func createContainers(_ service: ComposeService, numbers: [Int]) throws(CLIError) -> [ComposeContainer] {
    let names = numbers.map { project.containerName(of: service, containerNumber: $0) }
    progress.reportInitialStatus(ofContainers: names, status: "Creating")
    var result: [ComposeContainer] = []
    for (number, name) in zip(numbers, names) {
      var request = makeCreateRequestBuilder(for: service, containerNumber: number)
      request.links = containerLinks(of: service, containerNumber: number)
      do throws(CLIError) {
        result.append(try createContainer(request, named: name))
      } catch {
        progress.reportContainer(named: name, status: error.message, state: .failed)
        throw error
      }
      progress.reportContainer(named: name, status: "Created", state: .done)
    }
    return result
  }

  private func makeCreateRequestBuilder(for service: ComposeService, containerNumber number: Int?)
    -> ComposeCreateRequestBuilder
  {
    var request = ComposeCreateRequestBuilder(
      project: project, service: service, number: number,
      name: project.containerName(of: service, containerNumber: number ?? 1))
    request.imageID = images[project.imageName(of: service)] ?? ""
    return request
  }

  private func createContainer(_ request: ComposeCreateRequestBuilder, named name: String) throws(CLIError)
    -> ComposeContainer
  {
    try engine.createComposeContainer(request, named: name) {
      progress.reportProgress(of: request.service.name, status: "", state: .warning, text: $0)
    }
  }

  /// Creates a replacement under a temporary name, removes the old container, and renames the replacement.
  private func recreateContainer(_ old: ComposeContainer, of service: ComposeService) throws(CLIError)
    -> ComposeContainer
  {
    progress.reportContainer(named: old.name, status: "Recreate")
    do throws(CLIError) {
      let name = project.containerName(of: service, containerNumber: old.number)
      let passing = "\(old.id.prefix(12))_\(name)"
      var request = makeCreateRequestBuilder(for: service, containerNumber: old.number)
      request.links = containerLinks(of: service, containerNumber: old.number)
      request.labels = [
        (ComposeLabel.replaces, service.containerName ?? "\(service.name)\(project.separator)\(old.number)")
      ]
      if options.inheritsAnonymousVolumes { request.inheritedMounts = try anonymousVolumes(of: old, service: service) }
      let new = try createContainer(request, named: passing)
      try engine.post("/containers/\(old.id)/stop", query: options.timeout.map { ["t": $0] } ?? [:])
      try engine.delete("/containers/\(old.id)")
      try engine.post("/containers/\(new.id)/rename", query: ["name": name])
      progress.reportContainer(named: old.name, status: "Recreated", state: .done)
      var json = new.json
      json[field: "Names"] = [.string("/" + name)]
      return ComposeContainer(json)
    } catch {
      progress.reportContainer(named: old.name, status: error.message, state: .failed)
      throw error
    }
  }

  /// Returns a container's anonymous volumes: the volumes that its image declares, and the service's volumes that have
  /// no source.
  private func anonymousVolumes(of old: ComposeContainer, service: ComposeService) throws(CLIError) -> [JSON] {
    let mounts = (old.json["Mounts"].array ?? []).filter { $0["Type"].string == "volume" }
    if mounts.isEmpty { return [] }
    let image = try engine.get("/images/\(pathEscaped(project.imageName(of: service)))/json")
    let volumes = service["volumes"].array ?? []
    return mounts.compactMap { mount in
      let target = mount["Destination"].string ?? ""
      let own = volumes.first { $0["target"].string == target }
      let isAnonymous = own.map { $0[field: "source"] == nil } ?? (image["Config"]["Volumes"][field: target] != nil)
      if !isAnonymous { return nil }
      return [
        "Type": "volume", "Source": mount["Name"], "Target": .string(target),
        "ReadOnly": .bool(mount["RW"].bool == false),
      ]
    }
  }

  private func stopDependents(ofService name: String) throws(CLIError) {
    for (other, service) in project.services where service.dependencies[name]?.restarts == true {
      try containers.stop((replicas[other] ?? []).filter { $0.state == "running" })
      replicas[other] = replicas[other]?.map { replica in
        var replica = replica
        replica.state = "exited"
        return replica
      }
    }
  }

  // MARK: Comparing

  private func needsRecreation(
    _ replica: ComposeContainer, service: ComposeService, policy: ComposeCreateOptions.RecreatePolicy
  ) -> Bool {
    switch policy {
    case .always: return true
    case .never: return false
    case .changed: break
    }
    if replica.labelValue(ComposeLabel.hash) != service.hash { return true }
    if replica.labelValue(ComposeLabel.image) != images[project.imageName(of: service)] ?? "" { return true }
    let attached = (replica.json["NetworkSettings"]["Networks"].fields ?? []).map { $0.value["NetworkID"].string ?? "" }
    if replica.state == "running" {
      let missing = service.networks.contains { networks[$0] != "swarm" && !attached.contains(networks[$0] ?? "") }
      if missing { return true }
    }
    let mounted = (replica.json["Mounts"].array ?? []).compactMap {
      $0["Type"].string == "volume" ? $0["Name"].string : nil
    }
    return service.volumes.contains { !mounted.contains(volumes[$0] ?? "") }
  }

  /// Replaces service names with container IDs in `network_mode`, `ipc`, `pid` and `volumes_from`.
  private func resolveServiceReferences(_ service: inout ComposeService) throws(CLIError) {
    func firstContainerID(ofService name: String, resourceNameInError sharedResource: String) throws(CLIError) -> String
    {
      guard let found = (replicas[name] ?? []).min(by: { $0.name < $1.name }) else {
        throw CLIError("cannot share \(sharedResource) with service \(name): container missing")
      }
      return found.id
    }
    for (key, what) in [("network_mode", "network namespace"), ("ipc", "IPC namespace"), ("pid", "PID namespace")] {
      guard let text = service[key].string, text.hasPrefix("service:") else { continue }
      service.setField(
        key,
        to: .string(
          "container:" + (try firstContainerID(ofService: String(text.dropFirst(8)), resourceNameInError: what))))
    }
    if !service["volumes_from"].isNull {
      service.setField(
        "volumes_from",
        to: try service["volumes_from"].mapElements { (entry) throws(CLIError) in
          let parts = (entry.string ?? "").splitKeepingEmpty(separatedBy: ":")
          return .string(
            parts[0] == "container" && parts.count > 1
              ? parts[1] : try firstContainerID(ofService: parts[0], resourceNameInError: "volume"))
        })
    }
  }

  private func containerLinks(of service: ComposeService, containerNumber number: Int) -> [String] {
    var result: [String] = []
    for text in service["links"].stringElements {
      let (name, alias) = text.splitOnce(":") ?? (text, text)
      for replica in replicas[name] ?? [] {
        result += [alias, "\(name)-\(number)", "\(project.name)-\(name)-\(number)"].map { "\(replica.name):\($0)" }
      }
    }
    return result + service["external_links"].stringElements.map { $0.contains(":") ? $0 : "\($0):\($0)" }
  }
}

extension ComposeProject {
  /// Returns the name of a service's container. Numbers start at 1.
  func containerName(of service: ComposeService, containerNumber number: Int) -> String {
    service.containerName ?? [name, service.name, String(number)].joined(separator: separator)
  }

  /// Returns whether a container belongs to no service of the file. An exited one-off container is an orphan too.
  func isOrphan(_ replica: ComposeContainer) -> Bool {
    if replica.isOneOff { return ["exited", "dead"].contains(replica.state) }
    return !services.contains(replica.service) && !disabled.contains(replica.service)
  }
}

extension DaemonClient {
  /// Creates a container and returns it as the engine describes it. If the API version is below 1.44, the container is
  /// connected to its additional networks by separate requests.
  func createComposeContainer(
    _ request: ComposeCreateRequestBuilder, named name: String, onWarning warning: (String) -> Void
  ) throws(CLIError) -> ComposeContainer {
    let answer = try post("/containers/create", query: ["name": name], body: try request.makeRequestBody())
    for text in answer["Warnings"].array ?? [] { warning(text.string ?? "") }
    let id = answer["Id"].string ?? ""
    if naturallyPrecedes(version, "1.44") {
      for endpoint in request.endpoints.dropFirst() {
        try post(
          "/networks/\(pathEscaped(endpoint.name))/connect",
          body: ["Container": .string(id), "EndpointConfig": endpoint.settings])
      }
    }
    let made = try get("/containers/\(id)/json")
    var replica = ComposeContainer(["Id": made["Id"], "Names": [made["Name"]], "Labels": made["Config"]["Labels"]])
    replica.state = "created"
    return replica
  }
}
