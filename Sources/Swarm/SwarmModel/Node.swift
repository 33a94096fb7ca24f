import SimBase

/// A node's role in the swarm.
public enum NodeRole: UInt8, Sendable {
  /// Runs tasks.
  case worker = 0
  /// Runs tasks and also stores the swarm's state.
  case manager = 1

  /// The role's name in the Engine API.
  public var apiName: String { self == .manager ? "manager" : "worker" }
}

/// A node's availability for scheduling: active, paused or drained.
public enum Availability: UInt8, Sendable {
  /// The node can be assigned new tasks.
  case active = 0
  /// The node keeps its existing tasks but gets no new ones.
  case pause = 1
  /// The node gets no new tasks, and its existing tasks are shut down.
  case drain = 2

  /// The availability's name in the Engine API.
  public var apiName: String {
    switch self {
    case .active: "active"
    case .pause: "pause"
    case .drain: "drain"
    }
  }
}

/// Whether a node has been accepted into the swarm. The value matters only for the `membership` filter of node lists
/// and for pending certificate requests.
public enum NodeMembership: UInt8, Sendable {
  /// The node has not been accepted into the swarm yet. Any node update through the Engine API also resets a node's
  /// membership to this value.
  case pending = 0
  /// The node has been accepted.
  case accepted = 1
}

/// A node's state, as the dispatcher determines it.
public enum NodeState: UInt8, Sendable {
  /// The node has not registered yet, or not since the leader changed.
  case unknown = 0
  /// The node's heartbeats have stopped.
  case down = 1
  /// The node has a live session.
  case ready = 2
  /// The node is looking for another manager.
  case disconnected = 3

  /// The state's name in the Engine API.
  public var apiName: String {
    switch self {
    case .unknown: "unknown"
    case .down: "down"
    case .ready: "ready"
    case .disconnected: "disconnected"
    }
  }
}

/// The user's settings for a node.
public struct NodeSpec: Sendable, Equatable, Archivable {
  /// The node's name, which is usually empty, and its labels.
  public var annotations = Annotations()
  public var desiredRole = NodeRole.worker
  /// Whether the node has been accepted into the swarm.
  public var membership = NodeMembership.pending
  /// Whether the node accepts tasks.
  public var availability = Availability.active

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&annotations)
    a.field(&desiredRole)
    a.field(&membership)
    a.field(&availability)
  }
}

/// A plugin that an engine offers.
public struct EnginePlugin: Sendable, Equatable, Archivable {
  /// The plugin type: `Log`, `Network` or `Volume`.
  public var type = ""
  /// The plugin's name, with a tag for managed plugins.
  public var name = ""

  public init() {}
  public init(type: String, name: String) {
    self.type = type
    self.name = name
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&type)
    a.field(&name)
  }
}

/// The information that a node reports about itself when it registers.
public struct NodeDescription: Sendable, Equatable, Archivable {
  /// The node's hostname, which need not be unique.
  public var hostname = ""
  /// The CPU architecture, such as `x86_64` or `aarch64`.
  public var architecture = ""
  /// The operating system, such as `linux`.
  public var os = ""
  /// The node's total resources.
  public var resources = Resources()
  /// The Docker Engine version, such as `28.5.2`.
  public var engineVersion = ""
  /// The engine's own labels, as opposed to the node's.
  public var engineLabels = Labels()
  /// The engine's plugins, sorted by type and name.
  public var plugins: [EnginePlugin] = []
  /// The root certificate that the node trusts, and the issuer of the node's own certificate.
  public var trust = NodeTLSInfo()

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&hostname)
    a.field(&architecture)
    a.field(&os)
    a.field(&resources)
    a.field(&engineVersion)
    a.field(&engineLabels)
    a.field(&plugins)
    a.field(&trust)
  }
}

/// A node's status, as the dispatcher observes it.
public struct NodeStatus: Sendable, Equatable, Archivable {
  public var state = NodeState.unknown
  /// The reason for the state, if there is one.
  public var message = ""
  /// The address from which the node's sessions connect.
  public var addr = ""

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&state)
    a.field(&message)
    a.field(&addr)
  }
}

/// A node of the swarm.
///
/// Source: moby/swarmkit `api/objects.proto` (`Node`). `ManagerStatus` is not stored: it is computed when asked.
public struct Node: StoreObject {
  public var id = NodeID(raw: 0)
  public var meta = ObjectMeta()
  public var spec = NodeSpec()
  /// The node's self-reported description; nil until it first registers.
  public var description: NodeDescription?
  /// The node's status, as the dispatcher determines it.
  public var status = NodeStatus()
  public var certificate = NodeCertificate()
  /// The node's current role. After a promotion or demotion, the role manager changes it to the desired role in the
  /// node's spec.
  public var role = NodeRole.worker
  /// The address of the node's load balancer on each overlay network.
  public var attachments: [NetworkAttachment] = []

  public init() {}

  /// The node's hostname; empty until it first registers.
  public var hostname: String { description?.hostname ?? "" }

  /// Whether the node is down or drained, so that its tasks must move elsewhere. False for an unknown or paused node.
  ///
  /// Source: moby/swarmkit `manager/orchestrator/task.go` (`InvalidNode`).
  public var isDownOrDrained: Bool { status.state == .down || spec.availability == .drain }

  public mutating func archive(_ a: inout Archive) {
    a.field(&id)
    a.field(&meta)
    a.field(&spec)
    a.field(&description)
    a.field(&status)
    a.field(&certificate)
    a.field(&role)
    a.field(&attachments)
  }
}
