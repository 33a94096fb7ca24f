import DockerCLI
import EngineTypes
import SimBase

/// `docker compose push`: pushes the images of services that have a `build` section.
///
/// Source: docker/compose `cmd/compose/push.go`, `pkg/compose/push.go`.
enum ComposePushCommand {
  static let command = ComposeCommand(
    use: "push [OPTIONS] [SERVICE...]", short: "Push service images",
    options: [
      CLIOption(
        "ignore-push-failures", nil, .bool, "Push what it can and ignores images with push failures"),
      CLIOption("include-deps", nil, .bool, "Also push images of services declared as dependencies"),
      CLIOption("quiet", "q", .bool, "Push without printing progress information"),
    ], legacy: LegacyComposePushCommand.run,
    run: { (call: ComposeInvocation) throws(CLIError) in
      var project = try call.loadProject(services: call.arguments)
      if !call.flags.boolValue("include-deps") {
        project = try project.selectingServices(call.arguments, including: .none)
      }
      try pushServiceImages(of: project, invocation: call)
    })

  static func pushServiceImages(of project: ComposeProject, invocation: ComposeInvocation) throws(CLIError) {
    let isQuiet = invocation.flags.boolValue("quiet")
    let ignoresFailures = invocation.command == "push" && invocation.flags.boolValue("ignore-push-failures")
    try invocation.withProgress("Pushing") { (progress) throws(CLIError) in
      for (name, service) in project.services {
        guard service.hasBuild, let image = service.image else {
          if !isQuiet { progress.reportProgress(of: name, status: "", state: .done, text: "Skipped") }
          continue
        }
        for tag in [image] + service["build"]["tags"].stringElements {
          do throws(CLIError) { try pushImage(tag, invocation: invocation, progress: isQuiet ? nil : progress) } catch {
            if !ignoresFailures { throw error }
            progress.printMessage("Pushing \(name): \(error.message)")
          }
        }
      }
    }
  }

  private static func pushImage(_ image: String, invocation: ComposeInvocation, progress: ComposeProgressDisplay?)
    throws(CLIError)
  {
    let reference = try ImageReference(argument: image).withDefaultTag
    let login = HTTPHeader(
      "X-Registry-Auth", RegistryCredentialLookup(session: invocation.session).authHeader(for: reference.name))
    var query = URLQueryParameters()
    if let tag = reference.tag { query["tag"] = tag }
    let stream = try invocation.engine.openStream(
      method: "POST", path: "/images/\(pathEscaped(reference.familiarName))/push", query: query, body: .object([]),
      headers: [login])
    try PullOrPushProgressReader(stream).forEachMessage { message throws(CLIError) in
      guard let progress, let id = message["id"].string, !id.isEmpty else { return }
      let status = message["status"].string ?? ""
      let detail = message["progressDetail"]
      let isDone = ["pushed", "layer already exists"].contains(status.lowercased())
      let bar = ProgressPrinter(session: invocation.session, stream: .error)
        .formatProgressBar(.init(current: detail["current"].int ?? 0, total: detail["total"].int ?? 0))
      progress.reportProgress(
        of: "Pushing \(image): \(id)", status: bar, state: isDone ? .done : .working, text: status)
    }
  }
}

/// `docker compose pull`: pulls the images of services.
///
/// Source: docker/compose `cmd/compose/pull.go`, `pkg/compose/pull.go`.
enum ComposePullCommand {
  static let command = ComposeCommand(
    use: "pull [OPTIONS] [SERVICE...]", short: "Pull service images",
    options: [
      CLIOption("ignore-buildable", nil, .bool, "Ignore images that can be built"),
      CLIOption(
        "ignore-pull-failures", nil, .bool, "Pull what it can and ignores images with pull failures"),
      CLIOption("include-deps", nil, .bool, "Also pull services declared as dependencies"),
      CLIOption("policy", nil, "Apply pull policy (\"missing\"|\"always\")"),
      CLIOption("quiet", "q", .bool, "Pull without printing progress information"),
    ], run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let flags = call.flags
    var project = try call.loadProject(services: call.arguments)
    if !flags.boolValue("include-deps") { project = try project.selectingServices(call.arguments, including: .none) }
    try call.withProgress("Pulling") { (progress) throws(CLIError) in
      var supply = ComposeImageProvisioner(call: call, project: project)
      supply.isQuiet = flags.boolValue("quiet")
      try supply.recordLocalImageIDs()
      var pulled: [String: String] = [:]
      var toBuild: [String] = []
      for (name, service) in project.services {
        func reportSkipped(reason: String) {
          progress.reportProgress(
            of: name, status: "", state: .done, text: "Skipped" + (reason.isEmpty ? "" : " - \(reason)"))
        }
        let policy = flags.valueIfGiven("policy") ?? service["pull_policy"].string ?? ""
        guard let image = service.image else {
          reportSkipped(reason: "No image to be pulled")
          continue
        }
        if ["never", "build"].contains(policy) {
          reportSkipped(reason: "")
        } else if policy == "missing", supply.localImageIDs[image] != nil {
          reportSkipped(reason: "Image is already present locally")
        } else if service.hasBuild, flags.boolValue("ignore-buildable") {
          reportSkipped(reason: "Image can be built")
        } else if let other = pulled[image] {
          reportSkipped(reason: "Image is already being pulled by \(other)")
        } else {
          pulled[image] = name
          do throws(CLIError) { try supply.pullImageReturningID(of: service, progress: progress) } catch {
            if service.hasBuild {
              toBuild.append(name)
            } else if !flags.boolValue("ignore-pull-failures") {
              throw error
            }
          }
        }
      }
      if !toBuild.isEmpty {
        progress.printMessage(
          "WARNING: Some service image(s) must be built from source by running:\n    docker compose build "
            + toBuild.joined(separator: " "))
      }
    }
  }
}
