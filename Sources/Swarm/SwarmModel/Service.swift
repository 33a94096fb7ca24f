import SimBase

/// A service's mode: replicated or global, and long-running or a job.
public enum ServiceMode: Sendable, Equatable, Archivable {
  /// A fixed number of tasks, on any nodes.
  case replicated(replicas: UInt64)
  /// One task on every eligible node.
  case global
  /// A job with a total number of completions and a concurrency limit.
  case replicatedJob(maxConcurrent: UInt64, totalCompletions: UInt64)
  /// Runs to completion once on every eligible node.
  case globalJob

  /// Creates the default mode, which is one replica.
  public init() { self = .replicated(replicas: 1) }

  /// Whether tasks run to completion.
  public var isJob: Bool {
    switch self {
    case .replicated, .global: false
    case .replicatedJob, .globalJob: true
    }
  }

  /// Whether tasks are identified by their node rather than by a slot number.
  public var isGlobal: Bool {
    switch self {
    case .global, .globalJob: true
    case .replicated, .replicatedJob: false
    }
  }

  /// The mode's name in filters and lists.
  public var apiName: String {
    switch self {
    case .replicated: "replicated"
    case .global: "global"
    case .replicatedJob: "replicated-job"
    case .globalJob: "global-job"
    }
  }

  public mutating func archive(_ a: inout Archive) {
    var (kind, first, second): (UInt64, UInt64, UInt64) =
      switch self {
      case .replicated(let replicas): (0, replicas, 0)
      case .global: (1, 0, 0)
      case .replicatedJob(let concurrent, let total): (2, concurrent, total)
      case .globalJob: (3, 0, 0)
      }
    a.field(&kind)
    a.field(&first)
    a.field(&second)
    switch kind {
    case 0: self = .replicated(replicas: first)
    case 1: self = .global
    case 2: self = .replicatedJob(maxConcurrent: first, totalCompletions: second)
    case 3: self = .globalJob
    default: a.markCorrupt()
    }
  }
}

/// The user's specification of a service. Source: moby/swarmkit `api/specs.proto` (`ServiceSpec`).
public struct ServiceSpec: Sendable, Equatable, Archivable {
  /// Name and labels.
  public var annotations = Annotations()
  /// The template for the service's tasks.
  public var task = TaskSpec()
  public var mode = ServiceMode()
  /// How tasks are replaced in an update; nil means the default.
  public var update: UpdateConfig?
  /// How tasks are replaced in a rollback; nil means the default.
  public var rollback: UpdateConfig?
  /// The service's name resolution mode and published ports; nil if absent.
  public var endpoint: EndpointSpec?
  /// The deprecated service-level networks, which apply if the task template has none.
  public var networks: [NetworkAttachmentConfig] = []

  public init() {}

  public var name: String { annotations.name }
  /// The networks that the service's tasks attach to, and on which it has virtual IPs.
  ///
  /// Source: moby/moby `daemon/libnetwork/cnmallocator/networkallocator.go` (`serviceNetworks`).
  public var joinedNetworks: [NetworkAttachmentConfig] { task.networks.isEmpty ? networks : task.networks }
  /// Whether a port is published by the routing mesh, so that the service needs the ingress network.
  ///
  /// Source: moby/swarmkit `manager/allocator/networkallocator/networkallocator.go` (`IsIngressNetworkNeeded`).
  public var publishesByMesh: Bool { endpoint?.ports.contains { $0.mode == .ingress } ?? false }

  public mutating func archive(_ a: inout Archive) {
    a.field(&annotations)
    a.field(&task)
    a.field(&mode)
    a.field(&update)
    a.field(&rollback)
    a.field(&endpoint)
    a.field(&networks)
  }
}

/// The current iteration of a job.
public struct JobStatus: Sendable, Equatable, Archivable {
  /// The iteration number, which every service update increments.
  public var iteration: UInt64 = 0
  /// The time at which the iteration began.
  public var lastExecution = Instant.zero

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&iteration)
    a.field(&lastExecution)
  }
}

/// A swarm service: its current and previous spec, allocated endpoint and update status.
///
/// Source: moby/swarmkit `api/objects.proto` (`Service`).
public struct Service: StoreObject {
  public var id = ServiceID(raw: 0)
  public var meta = ObjectMeta()
  /// The service's spec, which is shared with every task created from it.
  public var spec = Shared(ServiceSpec())
  /// The version of the service's current spec. It is the object version that the last update request carried, or 0 if
  /// the service was never updated.
  public var specVersion: UInt64 = 0
  /// The previous spec, for a rollback.
  public var previousSpec: Shared<ServiceSpec>?
  public var previousSpecVersion: UInt64 = 0
  /// The allocated ports and virtual IPs; nil until allocated.
  public var endpoint: ServiceEndpoint?
  /// The status of the last update; nil if no update has replaced a task.
  public var updateStatus: UpdateStatus?
  /// The current iteration of a job; nil for other services.
  public var jobStatus: JobStatus?

  public init() {}

  public var name: String { spec.value.annotations.name }

  public mutating func archive(_ a: inout Archive) {
    a.field(&id)
    a.field(&meta)
    a.field(&spec)
    a.field(&specVersion)
    a.archiveOptional(&previousSpec, blank: Shared(ServiceSpec())) { $0.field(&$1) }
    a.field(&previousSpecVersion)
    a.field(&endpoint)
    a.field(&updateStatus)
    a.field(&jobStatus)
  }
}
