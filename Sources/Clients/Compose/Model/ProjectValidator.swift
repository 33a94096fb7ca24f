import DockerCLI
import EngineTypes
import SimBase

/// Checks a project for consistency: images, references, scale, mount targets and dependency cycles.
///
/// Source: compose-spec/compose-go `loader/validate.go`, `graph/cycle.go`.
struct ProjectValidator {
  let project: ComposeProject

  func validate() throws(CLIError) {
    for (_, service) in project.services {
      try checkImage(service)
      try validateReferencedObjectsExist(service)
      try validateReplicaCount(service)
      try rejectDuplicateMountTargets(service)
    }
    var cleared: Set<String> = []
    for name in project.services.keys { try throwIfDependencyCycle(path: [name], knownAcyclicServices: &cleared) }
  }

  private func invalidProjectError(_ text: String) -> CLIError { CLIError(text + ": invalid compose project") }

  private func checkImage(_ service: ComposeService) throws(CLIError) {
    let name = service.name
    if !service.hasBuild, service.image == nil, service.json[field: "provider"] == nil {
      throw invalidProjectError("service \(name.goQuoted) has neither an image nor a build context specified")
    }
    if service["build"]["dockerfile_inline"].string != nil, service["build"]["dockerfile"].string != nil {
      throw invalidProjectError("service \(name.goQuoted) declares mutualy exclusive dockerfile and dockerfile_inline")
    }
    let platforms = service["build"]["platforms"].stringElements
    if let platform = service["platform"].string, !platforms.isEmpty, !platforms.contains(platform) {
      throw invalidProjectError("service.build.platforms MUST include service.platform \(platform.goQuoted)")
    }
    let test = service["healthcheck"]["test"].stringElements
    if let first = test.first, !["CMD", "CMD-SHELL", "NONE"].contains(first) {
      throw CLIError("healthcheck.test must start either by \"CMD\", \"CMD-SHELL\" or \"NONE\"")
    }
  }

  private func validateReferencedObjectsExist(_ service: ComposeService) throws(CLIError) {
    let name = service.name.goQuoted
    if service["network_mode"].string != nil, !service.networks.isEmpty {
      throw invalidProjectError("service \(service.name) declares mutually exclusive `network_mode` and `networks`")
    }
    for network in service.networks.sorted() where !project.networks.contains(network) {
      throw invalidProjectError("service \(name) refers to undefined network \(network)")
    }
    for (other, dependency) in service.dependencies where !project.services.contains(other) {
      if project.disabled.contains(other), !dependency.isRequired { continue }
      throw invalidProjectError("service \(name) depends on undefined service \(other.goQuoted)")
    }
    for volume in service.volumes where !project.volumes.contains(volume) {
      throw invalidProjectError("service \(name) refers to undefined volume \(volume)")
    }
    for (key, known) in [("config", project.configs), ("secret", project.secrets)] {
      for entry in service[key + "s"].array ?? [] {
        let source = entry["source"].string ?? ""
        if !known.contains(source) { throw invalidProjectError("service \(name) refers to undefined \(key) \(source)") }
      }
    }
  }

  private func validateReplicaCount(_ service: ComposeService) throws(CLIError) {
    let name = service.name
    let scale = service["scale"].int
    let replicas = service["deploy"]["replicas"].int
    if let scale, let replicas, scale != replicas {
      throw invalidProjectError("services.\(name): can't set distinct values on 'scale' and 'deploy.replicas'")
    }
    if let scale, scale < 0 { throw CLIError("services.\(name).scale: must be greater than or equal to 0") }
    if let replicas, replicas < 0 {
      throw CLIError("services.\(name).deploy.replicas: must be greater than or equal to 0")
    }
    if service.scale > 1, service.containerName != nil {
      let attribute = scale == nil ? "deploy.replicas" : "scale"
      throw invalidProjectError(
        "services.\(attribute): can't set container_name and \(name) as container name must be unique")
    }
  }

  private func rejectDuplicateMountTargets(_ service: ComposeService) throws(CLIError) {
    var mounts: [String: String] = [:]
    func recordUniqueMountTarget(target: String, declaredAt keyPath: String) throws(CLIError) {
      if let other = mounts[target] { throw CLIError("\(keyPath): target \(target) already mounted as \(other)") }
      mounts[target] = keyPath
    }
    for (index, text) in service["tmpfs"].stringElements.enumerated() {
      try recordUniqueMountTarget(
        target: text.splitOnce(":")?.before ?? text, declaredAt: "services.\(service.name).tmpfs[\(index)]")
    }
    for (index, volume) in (service["volumes"].array ?? []).enumerated() {
      try recordUniqueMountTarget(
        target: volume["target"].string ?? "", declaredAt: "services.\(service.name).volumes[\(index)]")
    }
  }

  private func throwIfDependencyCycle(path: [String], knownAcyclicServices cleared: inout Set<String>) throws(CLIError)
  {
    guard let last = path.last, !cleared.contains(last), let service = project.services[last] else { return }
    if path.count > InputLimits.nesting { throw CLIError("depends_on of \(path[0]) is \(InputLimits.tooDeep)") }
    for name in service.dependencies.keys {
      if let index = path.firstIndex(of: name) {
        throw CLIError("dependency cycle detected: \(path[index...].joined(separator: " -> ")) -> \(name)")
      }
      try throwIfDependencyCycle(path: path + [name], knownAcyclicServices: &cleared)
    }
    cleared.insert(last)
  }
}

extension ComposeProject {
  /// Rejects two services with the same `container_name`. The message copies Compose's, including its typos.
  func rejectDuplicateContainerNames() throws(CLIError) {
    var names: Set<String> = []
    for (name, service) in services {
      guard let own = service.containerName, !names.insert(own).inserted else { continue }
      throw CLIError("services.\(name): container name \(own.goQuoted) is already in use by service {}\"")
    }
  }
}
