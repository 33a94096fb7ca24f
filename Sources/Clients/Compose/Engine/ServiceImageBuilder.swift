import DockerCLI
import EngineTypes
import SimBase

/// Builds the images of services with the engine's classic builder.
///
/// Source: docker/compose `pkg/compose/build_classic.go`.
struct ServiceImageBuilder {
  let call: ComposeInvocation
  let project: ComposeProject
  var arguments: [String] = []
  var memory: String?
  var hasNoCache = false
  var pulls = false
  var isQuiet = false

  init(call: ComposeInvocation, project: ComposeProject) {
    self.call = call
    self.project = project
  }

  /// Builds the services' images in dependency order and returns the new image IDs by image name.
  func build(_ services: [String], _ progress: ComposeProgressDisplay) throws(CLIError) -> SortedMap<String, String> {
    if !services.contains(where: { project.services[$0]?.hasBuild == true }) { return SortedMap() }
    if call.session.host.environmentVariable("DOCKER_BUILDKIT") == "0", call.form == .plugin {
      call.notices.warn("Docker Compose is configured to build using Bake, but buildkit isn't enabled")
    }
    var result = SortedMap<String, String>()
    var built: [String] = []
    for name in project.dependencyLevels.flatMap({ $0 }) where services.contains(name) {
      guard let service = project.services[name], service.hasBuild else { continue }
      progress.report("Service \(name)", "Building")
      let isLegacy = call.form == .standalone
      try build(service, labelled: !isLegacy)
      progress.report("Service \(name)", "Built", .done)
      if isLegacy, !(["up", "create", "run"].contains(call.command) && call.flags.isOn("build")) {
        call.notices.warn(
          "Image for service \(name) was built because it did not already exist. To rebuild this image you must use"
            + " `docker-compose build` or `docker-compose up --build`.")
      }
      built.append(name)
      let image = project.imageName(of: service)
      result[image] = try call.engine.get("/images/\(pathEscaped(image))/json")["Id"].string
    }
    for name in built { progress.report(name, "Built", .done) }
    return result
  }

  /// Builds one image by running `docker build`, which prints its usual output.
  func build(_ service: ComposeProjectService, labelled: Bool = true) throws(CLIError) {
    let build = service["build"]
    for (key, what) in [
      ("privileged", "privileged mode"), ("additional_contexts", "additional contexts"), ("ssh", "SSH keys"),
      ("secrets", "secrets"),
    ] where build[field: key] != nil {
      throw CLIError("the classic builder doesn't support \(what), set DOCKER_BUILDKIT=1 to use BuildKit")
    }
    if (build["platforms"].array ?? []).count > 1 {
      throw CLIError("the classic builder doesn't support multi-arch build, set DOCKER_BUILDKIT=1 to use BuildKit")
    }
    let context = build["context"].string ?? project.folder
    let file = build["dockerfile"].string ?? "Dockerfile"
    var words = ["--file", file.hasPrefix("/") ? file : context + "/" + file]
    func appendFlag(_ flag: String, _ values: [String]) { for value in values { words += [flag, value] } }
    var given = build["args"].textTable
    for text in arguments {
      let (name, value) = text.splitOnce("=") ?? (text, call.session.host.environmentVariable(text) ?? "")
      given[name] = value
    }
    appendFlag("--build-arg", given.map { "\($0.key)=\($0.value)" })
    appendFlag("--label", build["labels"].textTable.map { "\($0.key)=\($0.value)" })
    if labelled { appendFlag("--label", ["com.docker.compose.image.builder=classic"]) }
    appendFlag("--add-host", build["extra_hosts"].texts.map { $0.replacing("=", with: ":") })
    appendFlag("--tag", build["tags"].texts + [project.imageName(of: service)])
    if let target = build["target"].string { appendFlag("--target", [target]) }
    if let network = build["network"].string { appendFlag("--network", [network]) }
    if let memory { appendFlag("--memory", [memory]) }
    if hasNoCache || build["no_cache"].bool == true { words.append("--no-cache") }
    if pulls || build["pull"].bool == true { words.append("--pull") }
    if isQuiet { words.append("--quiet") }
    try call.session.runCommand(ImageBuildCommand.command, path: "docker build", words + [context])
  }
}
