import EngineTypes
import GoTemplate
import SimBase
import SwarmModel

/// Validates a service spec without consulting the store. The checks run in swarmkit's order, because the user sees
/// only the first failure.
///
/// Source: moby/swarmkit `manager/controlapi/service.go` (`validateServiceSpec`).
enum ServiceSpecValidator {
  private static let leastNanoCPUs: Int64 = 1_000_000
  private static let leastMemory: Int64 = 4 << 20
  private static let leastHealthDuration = Duration.milliseconds(1)

  static func validate(_ spec: ServiceSpec) throws(SwarmControlAPIError) {
    try SwarmObjectNameValidator.validateDNSName(spec.annotations.name)
    try validateTaskSpec(spec.task)
    try validateMode(spec.mode)
    if spec.mode.isJob {
      if spec.update != nil { throw .jobWithUpdateConfig }
    } else if let update = spec.update {
      try validateUpdateConfig(update)
    }
    if let endpoint = spec.endpoint { try validateEndpointSpec(endpoint) }
  }

  private static func validateTaskSpec(_ task: TaskSpec) throws(SwarmControlAPIError) {
    try validateResources(task.resources?.limits)
    try validateResources(task.resources?.reservations)
    if let delay = task.restart?.delay, delay < .zero { throw .restartDelayNegative }
    if let window = task.restart?.window, window < .zero { throw .restartWindowNegative }
    do { _ = try PlacementConstraint.parse(task.placement?.constraints ?? []) } catch {
      throw .unknownCodeError(error.description)
    }
    guard case .container(let container) = task.runtime else { throw .runtimeUnimplemented }
    try validateSecretReferences(in: container)
    try validateConfigReferences(in: container)
    do throws(TemplateError) {
      _ = try TaskTemplateVariables.placeholder.expand(container)
    } catch {
      throw .invalidTemplate(message: error.message)
    }
    try validateContainerSpec(container)
  }

  private static func validateResources(_ resources: Resources?) throws(SwarmControlAPIError) {
    guard let resources else { return }
    if resources.nanoCPUs != 0 && resources.nanoCPUs < leastNanoCPUs {
      throw .cpuTooSmall(nanoCPUs: resources.nanoCPUs)
    }
    if resources.memoryBytes != 0 && resources.memoryBytes < leastMemory {
      throw .memoryTooSmall(resources.memoryBytes)
    }
  }

  private static func validateSecretReferences(in container: ContainerSpec) throws(SwarmControlAPIError) {
    var targets = SortedMap<String, String>()
    for reference in container.secrets {
      if reference.secretID.isEmpty || reference.secretName.isEmpty { throw .malformedReference(objectKind: "secret") }
      guard let file = reference.file else { throw .referenceWithoutTarget(objectKind: "secret") }
      try recordTargetPathOrThrowIfTaken(
        file.name, forObjectNamed: reference.secretName, objectKind: "secret", usedTargets: &targets)
    }
  }

  private static func validateConfigReferences(in container: ContainerSpec) throws(SwarmControlAPIError) {
    var targets = SortedMap<String, String>()
    for reference in container.configs {
      if reference.configID.isEmpty || reference.configName.isEmpty { throw .malformedReference(objectKind: "config") }
      if let file = reference.file {
        try recordTargetPathOrThrowIfTaken(
          file.name, forObjectNamed: reference.configName, objectKind: "config", usedTargets: &targets)
      } else if !reference.isRuntime {
        throw .referenceWithoutTarget(objectKind: "config")
      }
    }
    if let config = container.credentialSpecConfig,
      !container.configs.contains(where: { $0.isRuntime && $0.configID == config })
    {
      throw .credentialSpecConfigMissing(config)
    }
  }

  private static func recordTargetPathOrThrowIfTaken(
    _ file: String, forObjectNamed name: String, objectKind kind: String,
    usedTargets targets: inout SortedMap<String, String>
  ) throws(SwarmControlAPIError) {
    if file.isEmpty { throw .referenceWithoutFileName(objectKind: kind) }
    if let first = targets[file] {
      throw .conflictingReferencesError(objectKind: kind, firstName: first, secondName: name, target: file)
    }
    targets[file] = name
  }

  private static func validateContainerSpec(_ container: ContainerSpec) throws(SwarmControlAPIError) {
    if container.image.isEmpty { throw .imageMissing }
    if (try? ImageReference(container.image)) == nil { throw .imageInvalid(container.image) }
    var mountPoints = SortedMap<String, Bool>()
    for mount in container.mounts {
      if mountPoints.contains(mount.target) { throw .duplicateMountPoint(mount.target) }
      mountPoints[mount.target] = true
    }
    if let health = container.healthcheck { try validateHealthConfig(health) }
  }

  private static func validateHealthConfig(_ health: HealthConfig) throws(SwarmControlAPIError) {
    let durations = [
      ("Interval", health.interval), ("Timeout", health.timeout), ("StartPeriod", health.startPeriod),
      ("StartInterval", health.startInterval),
    ]
    for (field, duration) in durations where duration != .zero && duration < leastHealthDuration {
      throw .healthCheckDurationTooShort(field: field)
    }
    if health.retries < 0 { throw .healthRetriesNegative }
  }

  /// Rejects a service mode whose replica, concurrency or completion count is negative when read as a signed integer. A
  /// client sends such a count when a negative number wraps around.
  private static func validateMode(_ mode: ServiceMode) throws(SwarmControlAPIError) {
    switch mode {
    case .replicated(let replicas): if Int64(bitPattern: replicas) < 0 { throw .replicasNegative }
    case .replicatedJob(let maxConcurrent, let totalCompletions):
      if Int64(bitPattern: maxConcurrent) < 0 { throw .maxConcurrentNegative }
      if Int64(bitPattern: totalCompletions) < 0 { throw .totalCompletionsNegative }
    case .global, .globalJob: break
    }
  }

  private static func validateUpdateConfig(_ update: UpdateConfig) throws(SwarmControlAPIError) {
    if update.delay < .zero { throw .updateDelayNegative }
    if let monitor = update.monitor, monitor < .zero { throw .updateMonitorNegative }
    if update.maxFailureRatio < 0 || update.maxFailureRatio > 1 { throw .updateRatioOutOfRange }
  }

  private static func validateEndpointSpec(_ endpoint: EndpointSpec) throws(SwarmControlAPIError) {
    var seen: Set<[UInt32]> = []
    for port in endpoint.ports {
      if endpoint.mode == .dnsrr && port.mode == .ingress { throw .ingressPortWithDNSRR }
      let isTaken = !seen.insert([port.publishedPort, UInt32(port.protocol.rawValue)]).inserted
      if port.publishedPort != 0 && isTaken { throw .publishedPortTwice }
    }
  }
}

extension ContainerSpec {
  /// The ID of the config that holds the container's Windows credential spec, or nil if there is none. It is read from
  /// the `CredentialSpec` field at the start of the `privileges` JSON.
  fileprivate var credentialSpecConfig: String? {
    let opening = "{\"CredentialSpec\":{\"Config\":\""
    guard privileges.hasPrefix(opening) else { return nil }
    let config = privileges.dropFirst(opening.count).prefix { $0 != "\"" }
    return config.isEmpty ? nil : String(config)
  }
}
