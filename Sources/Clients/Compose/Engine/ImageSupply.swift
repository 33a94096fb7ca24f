import DockerCLI
import EngineTypes
import SimBase

/// Ensures that the engine has a project's images, pulling or building those that are missing.
///
/// Source: docker/compose `pkg/compose/build.go` (`ensureImagesExists`), `pkg/compose/pull.go`.
struct ImageSupply {
  let call: ComposeCall
  let project: Project
  var isQuiet = false
  /// Whether missing images are built; false with `--no-build`.
  var builds = true
  /// The IDs of the images that the engine has, by name.
  private(set) var known = Table<String, String>()

  init(call: ComposeCall, project: Project) { (self.call, self.project) = (call, project) }

  /// Pulls and builds images as needed and returns the IDs of all images by name. `progress` shows the builds.
  mutating func ensure(_ progress: Progress) throws(Failure) -> Table<String, String> {
    try look()
    let missing = project.services.map { $0.value }.filter(mustPull)
    if !missing.isEmpty { try pull(missing) }
    if builds {
      let wanted = project.services.map { $0.value }.filter { service in
        service.hasBuild && (known[project.image(of: service)] == nil || service["pull_policy"].string == "build")
      }
      if !wanted.isEmpty {
        let built = try ImageBuilding(call: call, project: project).build(wanted.map(\.name), progress)
        for (name, id) in built { known[name] = id }
      }
    }
    return known
  }

  /// Inspects the project's images and records those that the engine already has.
  mutating func look() throws(Failure) {
    for (_, service) in project.services {
      let image = project.image(of: service)
      if known[image] != nil { continue }
      do throws(Failure) {
        known[image] = try call.engine.get("/images/\(pathEscaped(image))/json")["Id"].string
      } catch {
        if !error.isNotFound { throw Failure("unable to get image '\(image)': \(error.message)") }
      }
    }
  }

  private func mustPull(_ service: Service) -> Bool {
    guard let image = service.image else { return false }
    // docker-compose 1.29 did not pull an image that it could build.
    if call.form == .standalone, service.hasBuild { return false }
    switch service["pull_policy"].string ?? "missing" {
    case "always": return true
    case "never", "build": return false
    default: return known[image] == nil
    }
  }

  private mutating func pull(_ services: [Service]) throws(Failure) {
    let images = known
    known = try call.showing { (progress) throws(Failure) in
      var images = images
      for service in services {
        do throws(Failure) {
          if let id = try pull(service, progress) { images[service.image ?? ""] = id }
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
  func pull(_ service: Service, _ progress: Progress) throws(Failure) -> String? {
    if call.form == .standalone { return try pullAloud(service) }
    let name = service.image ?? ""
    progress.event(service.name, "", text: "Pulling")
    do throws(Failure) {
      let reference = try ImageReference(argument: name).withDefaultTag
      var query: Query = ["fromImage": reference.name]
      if let tag = reference.digest ?? reference.tag { query["tag"] = tag }
      if let platform = service["platform"].string { query["platform"] = platform }
      let login = HTTPHeader("X-Registry-Auth", RegistryLogin(session: call.session).header(for: reference.name))
      let stream = try call.engine.open("POST", "/images/create", query, headers: [login])
      try MessageStream(stream).forEach { message throws(Failure) in
        if !isQuiet { progress.layer(message, of: service.name, call.session) }
      }
    } catch {
      let reason =
        error.message.hasPrefix("Error response from daemon: ") ? String(error.message.dropFirst(28)) : error.message
      let isBuilt = service.hasBuild
      progress.event(service.name, reason, isBuilt ? .warning : .failed, text: isBuilt ? "Warning" : "Error")
      throw error
    }
    progress.event(service.name, "", .done, text: "Pulled")
    return try call.engine.get("/images/\(pathEscaped(name))/json")["Id"].string
  }
}

/// The progress messages of a pull or push, one JSON object per line.
struct MessageStream {
  private let stream: any EngineStream
  init(_ stream: any EngineStream) { self.stream = stream }

  /// Calls `body` with each message. Throws if the engine sends an error message.
  func forEach(_ body: (JSON) throws(Failure) -> Void) throws(Failure) {
    defer { stream.close() }
    var pending: [UInt8] = []
    func handleLine(_ line: [UInt8]) throws(Failure) {
      guard let message = try? JSON.parse(line) else { return }
      if let error = message["error"].string { throw Failure(error) }
      try body(message)
    }
    while let more = stream.read() {
      pending += more
      while let end = pending.firstIndex(of: UInt8(ascii: "\n")) {
        let line = Array(pending[..<end])
        pending.removeSubrange(...end)
        try handleLine(line)
      }
    }
    try handleLine(pending)
  }
}

extension Progress {
  /// Shows a layer's progress message beneath the row `parent`.
  func layer(_ message: JSON, of parent: String, _ session: Session) {
    guard let id = message["id"].string, !id.isEmpty, message["progressDetail"].fields != nil else { return }
    let detail = message["progressDetail"]
    let (current, total) = (detail["current"].int ?? 0, detail["total"].int ?? 0)
    let status = message["status"].string ?? ""
    let isDone = ["Download complete", "Already exists", "Pull complete"].contains(status)
    let bar = ProgressPrinter(session: session, stream: .error).bar(.init(current: current, total: total))
    event(id, bar, isDone ? .done : .working, text: status, parent: parent)
  }
}
