import SimBase

/// The condition under which an ended task is replaced.
public enum RestartCondition: UInt8, Sendable {
  /// A task is never restarted.
  case none = 0
  /// A task is restarted only if it failed.
  case onFailure = 1
  /// A task is restarted whenever it ends.
  case any = 2

  /// The condition's name in the Engine API.
  public var apiName: String {
    switch self {
    case .none: "none"
    case .onFailure: "on-failure"
    case .any: "any"
    }
  }
}

/// The policy for replacing tasks when they end. Without a policy, tasks are always replaced after 5 s, without limit.
public struct RestartPolicy: Sendable, Equatable, Archivable {
  public var condition = RestartCondition.any
  /// The delay before a replacement starts; nil means 5 s.
  public var delay: Duration?
  /// The maximum number of restarts; 0 or nil means no limit.
  public var maxAttempts: UInt64?
  /// The period within which attempts are counted; nil or zero counts all attempts.
  public var window: Duration?

  /// Creates Docker's default restart policy: always restart, after 5 s, without an attempt limit.
  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&condition)
    a.field(&delay)
    a.field(&maxAttempts)
    a.field(&window)
  }
}

/// A platform that an image runs on; empty fields match all.
public struct Platform: Sendable, Equatable, Archivable {
  /// The CPU architecture, such as `amd64`, `x86_64` or `arm64`.
  public var architecture = ""
  /// The operating system, such as `linux`.
  public var os = ""

  public init() {}
  public init(architecture: String, os: String) {
    self.architecture = architecture
    self.os = os
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&architecture)
    a.field(&os)
  }
}

/// A service's placement rules: constraints, spread preferences, a per-node replica limit and platforms.
public struct Placement: Sendable, Equatable, Archivable {
  /// Constraint expressions such as `node.labels.disk==ssd`, all of which must match.
  public var constraints: [String] = []
  /// The labels over whose values tasks are spread, such as `node.labels.zone`, in order of precedence.
  public var preferences: [String] = []
  /// The maximum number of the service's tasks per node; 0 means no limit.
  public var maxReplicas: UInt64 = 0
  /// The platforms on which the service's image can run.
  public var platforms: [Platform] = []

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&constraints)
    a.field(&preferences)
    a.field(&maxReplicas)
    a.field(&platforms)
  }
}

/// A task's resource limits and reservations.
public struct ResourceRequirements: Sendable, Equatable, Archivable {
  /// Upper limits; nil if absent.
  public var limits: Resources?
  /// The resources that the scheduler reserves for the task on its node; nil if absent.
  public var reservations: Resources?
  /// The swap on top of the memory limit, in bytes, or -1 for unlimited; nil if absent.
  public var swapBytes: Int64?
  /// How eagerly memory is swapped out; nil if absent.
  public var memorySwappiness: Int64?

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&limits)
    a.field(&reservations)
    a.field(&swapBytes)
    a.field(&memorySwappiness)
  }
}

/// A network that a service's tasks join.
public struct NetworkAttachmentConfig: Sendable, Equatable, Archivable {
  /// The network's ID as text.
  public var target = ""
  /// Additional DNS names on this network.
  public var aliases: [String] = []
  /// Requested addresses.
  public var addresses: [String] = []
  /// Options for the driver.
  public var driverOptions = Labels()

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&target)
    a.field(&aliases)
    a.field(&addresses)
    a.field(&driverOptions)
  }
}

/// The kind of workload that a task represents: a container or a network attachment.
public enum TaskWorkload: Sendable, Equatable, Archivable {
  /// A container.
  case container(ContainerSpec)
  /// A standalone container's attachment to an attachable network, with the container's ID.
  case attachment(String)

  public init() { self = .container(ContainerSpec()) }

  public mutating func archive(_ a: inout Archive) {
    var kind: UInt64 = if case .container = self { 0 } else { 1 }
    a.field(&kind)
    if kind == 0 {
      var spec = if case .container(let spec) = self { spec } else { ContainerSpec() }
      a.field(&spec)
      self = .container(spec)
    } else {
      var text = if case .attachment(let id) = self { id } else { "" }
      a.field(&text)
      self = .attachment(text)
    }
  }
}

/// The user's specification of a service's tasks. Each task keeps the spec that it was created with.
///
/// Source: moby/swarmkit `api/specs.proto` (`TaskSpec`).
public struct TaskSpec: Sendable, Equatable, Archivable {
  public var runtime = TaskWorkload()
  /// Limits and reservations; nil if absent.
  public var resources: ResourceRequirements?
  /// The restart policy; nil means always restarting after 5 s.
  public var restart: RestartPolicy?
  /// The rules for choosing the task's node; nil allows any node.
  public var placement: Placement?
  /// The task's log driver; nil means the cluster's default, or else the engine's default.
  public var logDriver: DriverSpec?
  /// Networks to join.
  public var networks: [NetworkAttachmentConfig] = []
  /// A counter whose change forces all tasks to be replaced (`--force`).
  public var forceUpdate: UInt64 = 0

  public init() {}

  /// The container spec, or nil if the task is a network attachment.
  public var container: ContainerSpec? { if case .container(let spec) = runtime { spec } else { nil } }

  /// The delay before a replacement task starts; 5 s if the restart policy sets none.
  public var restartDelay: Duration { restart?.delay ?? .seconds(5) }

  public mutating func archive(_ a: inout Archive) {
    a.field(&runtime)
    a.field(&resources)
    a.field(&restart)
    a.field(&placement)
    a.field(&logDriver)
    a.field(&networks)
    a.field(&forceUpdate)
  }
}
