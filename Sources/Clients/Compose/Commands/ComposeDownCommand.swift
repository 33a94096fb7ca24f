import DockerCLI
import EngineTypes
import SimBase

/// `docker compose down`: removes what `up` created.
///
/// Source: docker/compose `cmd/compose/down.go`, `pkg/compose/down.go`, `pkg/compose/image_pruner.go`.
enum ComposeDownCommand {
  static let command = ComposeCommand(
    use: "down [OPTIONS] [SERVICES]", short: "Stop and remove containers, networks",
    options: [
      CLIOption("remove-orphans", nil, .bool, "Remove containers for services not defined in the Compose file"),
      CLIOption(
        "rmi", nil,
        "Remove images used by services. \"local\" remove only images that don't have a custom tag (\"local\"|\"all\")"),
      CLIOption("timeout", "t", .int, "Specify a shutdown timeout in seconds"),
      CLIOption(
        "volumes", "v", .bool,
        "Remove named volumes declared in the \"volumes\" section of the Compose file and anonymous volumes attached to"
          + " containers"),
    ], run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let images = call.flags.stringValue("rmi")
    if !["", "all", "local"].contains(images) { throw CLIError("invalid value for --rmi: \(images.goQuoted)") }
    let (project, name) = try call.loadProjectOrJustItsName(services: call.arguments)
    try call.withProgress { (progress) throws(CLIError) in
      try ComposeProjectRemover(call: call, progress: progress, file: project, name: name.lowercased())
        .removeProjectResources()
    }
  }
}

/// Runs the steps of `docker compose down`: removes containers, networks, images and volumes.
private struct ComposeProjectRemover {
  let call: ComposeInvocation
  let progress: ComposeProgressDisplay
  /// The project loaded from the Compose files, or nil if only its name is known.
  let file: ComposeProject?
  let name: String

  private var engine: DaemonClient { call.engine }

  func removeProjectResources() throws(CLIError) {
    let removesOrphans = call.flags.boolValue("remove-orphans") || call.isEnvironmentFlagSet("COMPOSE_REMOVE_ORPHANS")
    let replicas = try engine.listComposeContainers(
      ComposeContainerQuery(project: name, oneOffs: removesOrphans ? .with : .without))
    let project: ComposeProject
    if let file { project = file } else { project = try ComposeProject(name: name, from: replicas, with: engine) }
    let known = call.arguments.filter { project.services.contains($0) }
    if known.isEmpty, !call.arguments.isEmpty { return }
    let wanted = try project.serviceNames(startingFrom: known, includingRelated: .dependents)
    let containers = ContainerStopperAndRemover(engine: engine, progress: progress, timeout: call.timeout)
    let hasVolumes = call.flags.boolValue("volumes")
    for wave in project.dependencyLevels.reversed() {
      let own = replicas.filter { wave.contains($0.service) && wanted.contains($0.service) && !$0.isOneOff }
      try containers.stop(own)
      try containers.remove(own, query: hasVolumes ? ["force": "1", "v": "1"] : ["force": "1"])
    }
    if removesOrphans {
      let orphans = replicas.filter { project.isOrphan($0) }
      try containers.stop(orphans)
      try containers.remove(orphans, query: ["force": "1"])
    }
    let networks = project.networks.filter { $0.value["external"].bool != true }
    let volumes = hasVolumes ? project.volumes.filter { $0.value["external"].bool != true } : []
    if replicas.isEmpty, networks.isEmpty, volumes.isEmpty, call.flags.stringValue("rmi").isEmpty {
      call.notices.warn("Warning: No resource found to remove for project \(name.goQuoted).")
    }
    for network in networks {
      try removeNetwork(key: network.key, fullName: network.value["name"].string ?? network.key)
    }
    try removeImages(of: project)
    for volume in volumes { try removeVolume(fullName: volume.value["name"].string ?? volume.key) }
  }

  private func removeNetwork(key: String, fullName: String) throws(CLIError) {
    let filters = APIListFilters(
      ("label", "\(ComposeLabel.project)=\(name)"), ("label", "\(ComposeLabel.network)=\(key)"))
    let found = try engine.get("/networks", query: filters.query).array ?? []
    let title = "Network \(fullName)"
    if found.isEmpty {
      if call.form == .standalone {
        progress.reportProgress(of: title, status: "Removing")
        call.notices.warn("Network \(fullName) not found.")
      }
      return
    }
    progress.reportProgress(of: title, status: "Removing")
    var isFound = false
    for network in found where network["Name"].string == fullName {
      let id = network["Id"].string ?? ""
      isFound = true
      do throws(CLIError) {
        let users = try engine.get("/networks/\(id)")["Containers"].fields ?? []
        if !users.isEmpty {
          progress.reportProgress(of: title, status: "Resource is still in use", state: .warning)
          continue
        }
        try engine.delete("/networks/\(id)")
        progress.reportProgress(of: title, status: "Removed", state: .done)
      } catch {
        if error.isNotFound { continue }
        progress.reportProgress(of: title, status: "Error", state: .failed)
        throw CLIError("failed to remove network \(fullName): \(error.message)")
      }
    }
    if !isFound { progress.reportProgress(of: title, status: "No resource found to remove", state: .warning) }
  }

  private func removeVolume(fullName: String) throws(CLIError) {
    do throws(CLIError) { _ = try engine.get("/volumes/\(pathEscaped(fullName))") } catch {
      if error.isNotFound { return }
      throw error
    }
    try deleteResource(
      progressTitle: "Volume \(fullName)", path: "/volumes/\(pathEscaped(fullName))", query: ["force": "1"])
  }

  /// Removes images as `--rmi` asks: `local` means those that the project built, `all` every image that it uses.
  private func removeImages(of project: ComposeProject) throws(CLIError) {
    let request = call.flags.stringValue("rmi")
    if request.isEmpty { return }
    var names: Set<String> = []
    if request == "all" {
      names = Set(
        project.services.map { service in
          let image = project.imageName(of: service.value)
          guard !isFullImageID(image), let whole = (try? ImageReference(image))?.withDefaultTag else { return image }
          return whole.tag.map { "\(whole.familiarName):\($0)" } ?? image
        })
    } else {
      let filters = APIListFilters(("dangling", "false"), ("label", "\(ComposeLabel.project)=\(name)"))
      let found = try engine.get("/images/json", query: filters.query).array ?? []
      names = Set(found.flatMap { $0["RepoTags"].stringElements })
    }
    for image in names.sorted() {
      try deleteResource(progressTitle: "Image \(image)", path: "/images/\(pathEscaped(image))", query: [:])
    }
  }

  private func deleteResource(progressTitle title: String, path: String, query: URLQueryParameters) throws(CLIError) {
    progress.reportProgress(of: title, status: "Removing")
    do throws(CLIError) {
      try engine.delete(path, query: query)
      progress.reportProgress(of: title, status: "Removed", state: .done)
    } catch {
      switch error.httpStatus {
      case 409: progress.reportProgress(of: title, status: "Resource is still in use", state: .warning)
      case 404: progress.reportProgress(of: title, status: "Warning: No resource found to remove", state: .done)
      default: throw error
      }
    }
  }
}
