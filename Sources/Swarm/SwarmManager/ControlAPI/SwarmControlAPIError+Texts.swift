import EngineTypes
import SimBase
import SwarmModel

// The error messages of the control API. Source: moby/swarmkit `manager/controlapi`, `manager/resourceapi`,
// `api/validation`.

extension SwarmControlAPIError {
  private static func invalidArgumentError(_ text: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.invalidArgument, text)
  }
  private static func failedPreconditionError(_ text: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.failedPrecondition, text)
  }
  private static func unimplementedError(_ text: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.unimplemented, text)
  }

  // MARK: Names

  static let nameMissing = invalidArgumentError("meta: name must be provided")
  static let nameNotDNS = invalidArgumentError("name must be valid as a DNS name component")
  static let nameTooLong = invalidArgumentError("name must be 63 characters or fewer")
  static let secretNameMissing = invalidArgumentError("name must be provided")
  static let secretNameInvalid = invalidArgumentError(
    "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, and the start and end character must be [a-zA-Z0-9]")

  // MARK: Not found

  static func nodeNotFound(_ id: NodeID) -> SwarmControlAPIError {
    SwarmControlAPIError(.notFound, "node \(id) not found")
  }
  static func serviceNotFound(_ nameOrID: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.notFound, "service \(nameOrID) not found")
  }
  static func taskNotFound(_ nameOrID: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.notFound, "task \(nameOrID) not found")
  }
  static func networkNotFound(_ nameOrID: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.notFound, "network \(nameOrID) not found")
  }
  /// Returns the "not found" error for a volume, or for a secret or config that a client tries to update. Removing a
  /// missing secret or config gives a different message.
  static func notFound(objectKind kind: String, id: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.notFound, "\(kind) \(id) not found")
  }
  static func notFoundForRemoval(objectKind kind: String, id: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.notFound, "could not find \(kind) \(id)")
  }
  static func pluginMissing(_ name: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.unknown, "plugin \(name.goQuoted) not found")
  }
  static func clusterNotFound(_ id: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.notFound, "cluster \(id) not found")
  }

  // MARK: Nodes

  static let lastManager = failedPreconditionError("attempting to demote the last manager of the swarm")
  static let notInMemberlist = SwarmControlAPIError(.notFound, "can't find manager in raft memberlist")
  static let quorumWouldBeLost = failedPreconditionError(
    "can't remove member from the raft: this would result in a loss of quorum")
  static func nodeIsManager(_ id: NodeID) -> SwarmControlAPIError {
    failedPreconditionError(
      "node \(id) is a cluster manager and is a member of the raft cluster. It must be demoted to worker before removal"
    )
  }
  static func nodeNotDown(_ id: NodeID) -> SwarmControlAPIError {
    failedPreconditionError("node \(id) is not down and can't be removed")
  }
  static let noClusterObject = SwarmControlAPIError(.internal, "could not fetch cluster object")

  // MARK: Services

  static func cpuTooSmall(nanoCPUs nano: Int64) -> SwarmControlAPIError {
    invalidArgumentError("invalid cpu value \(formatShortestLikeGo(Double(nano) / 1e9)): Must be at least 0.001")
  }
  static func memoryTooSmall(_ bytes: Int64) -> SwarmControlAPIError {
    invalidArgumentError("invalid memory value \(bytes): Must be at least 4MiB")
  }
  static let restartDelayNegative = invalidArgumentError("TaskSpec: restart-delay cannot be negative")
  static let restartWindowNegative = invalidArgumentError("TaskSpec: restart-window cannot be negative")
  static func malformedReference(objectKind kind: String) -> SwarmControlAPIError {
    invalidArgumentError("malformed \(kind) reference")
  }
  static func referenceWithoutTarget(objectKind kind: String) -> SwarmControlAPIError {
    invalidArgumentError("malformed \(kind) reference, no target provided")
  }
  static func referenceWithoutFileName(objectKind kind: String) -> SwarmControlAPIError {
    invalidArgumentError("malformed file \(kind) reference, invalid target file name provided")
  }
  static func conflictingReferencesError(
    objectKind kind: String, firstName first: String, secondName second: String, target: String
  )
    -> SwarmControlAPIError
  {
    invalidArgumentError("\(kind) references '\(first)' and '\(second)' have a conflicting target: '\(target)'")
  }
  static func credentialSpecConfigMissing(_ config: String) -> SwarmControlAPIError {
    invalidArgumentError(
      "CredentialSpec references config '\(config)', but that config isn't in config references with RuntimeTarget")
  }
  static let runtimeUnimplemented = unimplementedError("RuntimeSpec: unimplemented runtime in service spec")
  static func invalidTemplate(message text: String) -> SwarmControlAPIError { invalidArgumentError(text) }
  static let imageMissing = invalidArgumentError("ContainerSpec: image reference must be provided")
  static func imageInvalid(_ image: String) -> SwarmControlAPIError {
    invalidArgumentError("ContainerSpec: \(image.goQuoted) is not a valid repository/tag")
  }
  static func duplicateMountPoint(_ target: String) -> SwarmControlAPIError {
    invalidArgumentError("ContainerSpec: duplicate mount point: \(target)")
  }
  static func healthCheckDurationTooShort(field: String) -> SwarmControlAPIError {
    invalidArgumentError("ContainerSpec: \(field) in HealthConfig cannot be less than 1ms")
  }
  static let healthRetriesNegative = invalidArgumentError("ContainerSpec: Retries in HealthConfig cannot be negative")
  static let replicasNegative = invalidArgumentError("Number of replicas must be non-negative")
  static let maxConcurrentNegative = invalidArgumentError("Maximum concurrent jobs must not be negative")
  static let totalCompletionsNegative = invalidArgumentError("Total completed jobs must not be negative")
  static let jobWithUpdateConfig = invalidArgumentError("Jobs may not have an update config")
  static let updateDelayNegative = invalidArgumentError("TaskSpec: update-delay cannot be negative")
  static let updateMonitorNegative = invalidArgumentError("TaskSpec: update-monitor cannot be negative")
  static let updateRatioOutOfRange = invalidArgumentError(
    "TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1")
  static let ingressPortWithDNSRR = invalidArgumentError(
    "EndpointSpec: port published with ingress mode can't be used with dnsrr mode")
  static let publishedPortTwice = invalidArgumentError("EndpointSpec: duplicate published ports provided")
  static func cannotAttachToIngress(network: String) -> SwarmControlAPIError {
    invalidArgumentError("Service cannot be explicitly attached to the ingress network \(network.goQuoted)")
  }
  static func portInUse(_ port: PortConfig, by service: Service) -> SwarmControlAPIError {
    let kind = port.mode == .host ? "a host-published" : "an ingress"
    return invalidArgumentError(
      "port '\(port.publishedPort)' is already in use by service '\(service.name)' (\(service.id)) as \(kind) port")
  }
  static let ingressNetworkMissing = failedPreconditionError(
    "service needs ingress network, but no ingress network is present")
  static func referencesNotFound(objectKind kind: String, names: [String]) -> SwarmControlAPIError {
    invalidArgumentError("\(names.count == 1 ? kind : kind + "s") not found: \(names.joined(separator: ", "))")
  }
  static func serviceNameTaken(_ name: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.alreadyExists, "name conflicts with an existing object: service \(name) already exists")
  }
  static let modeChange = unimplementedError("service mode change is not allowed")
  static let networksNotMigrated = unimplementedError("networks must be migrated to TaskSpec before being changed")
  static let renaming = unimplementedError("renaming services is not supported")
  static func noPreviousSpec(_ id: ServiceID) -> SwarmControlAPIError {
    failedPreconditionError("service \(id) does not have a previous spec")
  }

  // MARK: Networks

  static let ingressAttachable = invalidArgumentError("ingress network cannot be attachable")
  static let predefinedLabelReserved = SwarmControlAPIError(
    .permissionDenied,
    "label \(Network.predefinedLabel) is for internally created predefined networks and cannot be applied by users")
  static let ingressDriver = unimplementedError("only overlay driver is currently supported for ingress network")
  static let driverWithoutName = invalidArgumentError("driver name: if driver is specified name is required")
  static func pluginLookupFailed(_ name: String) -> SwarmControlAPIError {
    invalidArgumentError("error during lookup of plugin \(name)")
  }
  static func invalidIPAMConfig(reason text: String) -> SwarmControlAPIError {
    invalidArgumentError("ipam configuration: \(text)")
  }
  static func ingressNetworkAlreadyExists(_ id: NetworkID) -> SwarmControlAPIError {
    SwarmControlAPIError(.alreadyExists, "ingress network (\(id)) is already present")
  }
  static let nameConflict = SwarmControlAPIError.unknownCodeError("name conflicts with an existing object")
  static func cannotRemovePredefinedNetwork(_ network: Network) -> SwarmControlAPIError {
    failedPreconditionError(
      "network \(network.id) (\(network.spec.annotations.name)) is a swarm predefined network and cannot be removed")
  }
  static func networkInUse(_ id: NetworkID, byService service: ServiceID) -> SwarmControlAPIError {
    failedPreconditionError("network \(id) is in use by service \(service)")
  }
  static func networkInUse(_ id: NetworkID, byTask task: TaskID) -> SwarmControlAPIError {
    failedPreconditionError("network \(id) is in use by task \(task)")
  }
  static func ingressNetworkInUse(byService service: ServiceID) -> SwarmControlAPIError {
    failedPreconditionError("ingress network cannot be removed because service \(service) depends on it")
  }
  static func networkNotAttachable(_ network: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.permissionDenied, "network \(network) not manually attachable")
  }
  static func attachmentNotFound(_ id: TaskID) -> SwarmControlAPIError {
    SwarmControlAPIError(.notFound, "attachment \(id) not found")
  }
  static func attachmentOnOtherNode(_ id: TaskID) -> SwarmControlAPIError {
    SwarmControlAPIError(.permissionDenied, "attachment \(id) doesn't belong to this node")
  }

  // MARK: Secrets and configs

  static let secretSize = invalidArgumentError("secret data must be larger than 0 and less than 512000 bytes")
  static let configSize = invalidArgumentError("config data must be larger than 0 and less than 1024000 bytes")
  static let secretDriverWithoutName = invalidArgumentError("secret driver must have a name")
  static let onlyLabels = invalidArgumentError("only updates to Labels are allowed")
  static func alreadyExists(objectKind kind: String, name: String) -> SwarmControlAPIError {
    SwarmControlAPIError(.alreadyExists, "\(kind) \(name) already exists")
  }
  static func inUse(objectKind kind: String, name: String, byServices services: [String]) -> SwarmControlAPIError {
    let noun = services.count == 1 ? "service" : "services"
    return invalidArgumentError(
      "\(kind) '\(name)' is in use by the following \(noun): \(services.joined(separator: ", "))")
  }

  // MARK: Cluster

  static let certExpiryTooShort = invalidArgumentError("minimum certificate expiry time is: 1h0m0s")
  static let heartbeatNegative = invalidArgumentError("heartbeat time period cannot be a negative duration")
}

/// Formats a number like Go's `%g`: `1e-07`, `0.0005`.
private func formatShortestLikeGo(_ value: Double) -> String {
  let text = value.description
  guard let mark = text.firstIndex(of: "e") else { return text.hasSuffix(".0") ? String(text.dropLast(2)) : text }
  var mantissa = text[..<mark]
  if mantissa.hasSuffix(".0") { mantissa = mantissa.dropLast(2) }
  var exponent = text[text.index(after: mark)...]
  let sign = exponent.first == "-" ? "-" : "+"
  if exponent.first == "-" || exponent.first == "+" { exponent.removeFirst() }
  return "\(mantissa)e\(sign)\(exponent.count < 2 ? "0" : "")\(exponent)"
}
