import DockerCLI
import EngineTypes
import SimBase

/// Ensures that the engine has a project's images, pulling or building those that are missing.
///
/// Source: docker/compose `pkg/compose/build.go` (`ensureImagesExists`), `pkg/compose/pull.go`.
struct ComposeImageProvisioner {
  let call: ComposeInvocation
  let project: ComposeProject
  var isQuiet = false
  /// Whether missing images are built; false with `--no-build`.
  var builds = true
  /// The IDs of the images that the engine has, by name.
  private(set) var localImageIDs = SortedMap<String, String>()

  init(call: ComposeInvocation, project: ComposeProject) {
    self.call = call
    self.project = project
  }

  /// Pulls and builds images as needed, and returns the ID of each image by its name. Build progress is reported to
  /// `progress`.
  mutating func ensureImagesReturningIDs(progress: ComposeProgressDisplay) throws(CLIError) -> SortedMap<String, String>
  {
    try recordLocalImageIDs()
    let missing = project.services.map { $0.value }.filter(mustPull)
    if !missing.isEmpty { try pullImages(missing) }
    if builds {
      let wanted = project.services.map { $0.value }.filter { service in
        service.hasBuild
          && (localImageIDs[project.imageName(of: service)] == nil || service["pull_policy"].string == "build")
      }
      if !wanted.isEmpty {
        let built = try ServiceImageBuilder(call: call, project: project).buildImagesReturningIDs(
          ofServices: wanted.map(\.name), progress: progress)
        for (name, id) in built { localImageIDs[name] = id }
      }
      warnOfInventedImages(among: missing.compactMap(\.image))
    }
    return localImageIDs
  }

  /// Inspects the project's images and records those that the engine already has.
  mutating func recordLocalImageIDs() throws(CLIError) {
    for (_, service) in project.services {
      let image = project.imageName(of: service)
      if localImageIDs[image] != nil { continue }
      do throws(CLIError) {
        localImageIDs[image] = try call.engine.get("/images/\(pathEscaped(image))/json")["Id"].string
      } catch {
        if !error.isNotFound { throw CLIError("unable to get image '\(image)': \(error.message)") }
      }
    }
  }

  private func mustPull(_ service: ComposeService) -> Bool {
    guard let image = service.image else { return false }
    // docker-compose 1.29 did not pull an image that it could build.
    if call.form == .standalone, service.hasBuild { return false }
    switch service["pull_policy"].string ?? "missing" {
    case "always": return true
    case "never", "build": return false
    default: return localImageIDs[image] == nil
    }
  }

  private mutating func pullImages(_ services: [ComposeService]) throws(CLIError) {
    let images = localImageIDs
    localImageIDs = try call.withProgress { (progress) throws(CLIError) in
      var images = images
      for service in services {
        do throws(CLIError) {
          if let id = try pullImageReturningID(of: service, progress: progress) { images[service.image ?? ""] = id }
        } catch {
          // A failed pull is not an error if the image can be built.
          let isBuilt = project.services.contains { $0.value.hasBuild && $0.value.image == service.image }
          if !isBuilt { throw error }
        }
      }
      return images
    }
  }

  /// Pulls a service's image and returns its ID.
  @discardableResult
  func pullImageReturningID(of service: ComposeService, progress: ComposeProgressDisplay) throws(CLIError)
    -> String?
  {
    if call.form == .standalone { return try pullLikeComposeV1ReturningImageID(service) }
    let name = service.image ?? ""
    progress.reportProgress(of: service.name, status: "", text: "Pulling")
    do throws(CLIError) {
      let reference = try ImageReference(argument: name).withDefaultTag
      var query: URLQueryParameters = ["fromImage": reference.name]
      if let tag = reference.digest ?? reference.tag { query["tag"] = tag }
      if let platform = service["platform"].string { query["platform"] = platform }
      let login = HTTPHeader(
        "X-Registry-Auth", RegistryCredentialLookup(session: call.session).authHeader(for: reference.name))
      let stream = try call.engine.openStream(method: "POST", path: "/images/create", query: query, headers: [login])
      try PullOrPushProgressReader(stream).forEachMessage { message throws(CLIError) in
        if !isQuiet { progress.showLayerProgress(message, underRow: service.name, in: call.session) }
      }
    } catch {
      let reason =
        error.message.hasPrefix("Error response from daemon: ") ? String(error.message.dropFirst(28)) : error.message
      let isBuilt = service.hasBuild
      progress.reportProgress(
        of: service.name, status: reason, state: isBuilt ? .warning : .failed, text: isBuilt ? "Warning" : "Error")
      throw error
    }
    progress.reportProgress(of: service.name, status: "", state: .done, text: "Pulled")
    return try call.engine.get("/images/\(pathEscaped(name))/json")["Id"].string
  }
}

/// Reads the progress messages of an image pull or push, which the engine sends as one JSON object per line.
struct PullOrPushProgressReader {
  private let stream: any EngineStream
  init(_ stream: any EngineStream) { self.stream = stream }

  /// Calls `body` with each message. Throws if the engine sends an error message.
  func forEachMessage(_ body: (JSON) throws(CLIError) -> Void) throws(CLIError) {
    defer { stream.close() }
    var pending: [UInt8] = []
    func decodeMessageLine(_ line: [UInt8]) throws(CLIError) {
      guard let message = try? JSON.parse(line) else { return }
      if let error = message["error"].string { throw CLIError(error) }
      try body(message)
    }
    while let more = stream.read() {
      pending += more
      while let end = pending.firstIndex(of: UInt8(ascii: "\n")) {
        let line = Array(pending[..<end])
        pending.removeSubrange(...end)
        try decodeMessageLine(line)
      }
    }
    try decodeMessageLine(pending)
  }
}

extension ComposeProgressDisplay {
  /// Shows a layer's progress message beneath the row `parent`.
  func showLayerProgress(_ message: JSON, underRow parent: String, in session: CLISession) {
    guard let id = message["id"].string, !id.isEmpty, message["progressDetail"].fields != nil else { return }
    let detail = message["progressDetail"]
    let current = detail["current"].int ?? 0
    let total = detail["total"].int ?? 0
    let status = message["status"].string ?? ""
    let isDone = ["Download complete", "Already exists", "Pull complete"].contains(status)
    let bar = ProgressPrinter(session: session, stream: .error).formatProgressBar(.init(current: current, total: total))
    reportProgress(of: id, status: bar, state: isDone ? .done : .working, text: status, parent: parent)
  }
}
