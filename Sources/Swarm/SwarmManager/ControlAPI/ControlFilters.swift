import SimBase
import SwarmModel
import SwarmStore

// List filters. An object must match every non-empty field, and any one value within a field. A label with an empty
// value only requires that the label exists. Source: moby/swarmkit `manager/controlapi/common.go`.

/// The filters of a request to list nodes.
public struct NodeListFilter: Sendable, Equatable {
  public var idPrefixes: [String] = []
  /// Hostname prefixes.
  public var namePrefixes: [String] = []
  public var engineLabels = Labels()
  public var nodeLabels = Labels()
  /// The nodes' current roles, as opposed to their desired roles.
  public var roles: [NodeRole] = []
  public var memberships: [NodeMembership] = []

  /// Creates a filter that matches all nodes.
  public init() {}

  func includes(_ node: Node) -> Bool {
    matchesAnyPrefix(node.id.description, prefixes: idPrefixes)
      && (namePrefixes.isEmpty || node.description != nil && matchesAnyPrefix(node.hostname, prefixes: namePrefixes))
      && (engineLabels.isEmpty
        || node.description.map { containsLabels($0.engineLabels, required: engineLabels) } ?? false)
      && containsLabels(node.spec.annotations.labels, required: nodeLabels)
      && (roles.isEmpty || roles.contains(node.role))
      && (memberships.isEmpty || memberships.contains(node.spec.membership))
  }
}

/// The filters of a request to list services.
public struct ServiceListFilter: Sendable, Equatable {
  public var idPrefixes: [String] = []
  public var namePrefixes: [String] = []
  /// The labels that the service spec must have.
  public var labels = Labels()
  /// Service modes, such as `replicated` or `global`. An unknown mode matches nothing.
  public var modes: [String] = []
  /// Task runtimes, `container` by default. An unknown runtime matches nothing.
  public var runtimes = ["container"]

  /// Creates a filter that matches all services.
  public init() {}

  func includes(_ service: Service) -> Bool {
    let spec = service.spec.value
    return matchesAnyPrefix(service.id.description, prefixes: idPrefixes)
      && matchesAnyPrefix(spec.name, prefixes: namePrefixes)
      && containsLabels(spec.annotations.labels, required: labels)
      && (modes.isEmpty || modes.contains(spec.mode.apiName))
      && (runtimes.isEmpty || runtimes.contains(spec.task.runtime.filterName))
  }
}

/// The filters of a request to list tasks.
public struct TaskListFilter: Sendable, Equatable {
  public var idPrefixes: [String] = []
  /// Task name prefixes, such as `web.1.`.
  public var namePrefixes: [String] = []
  /// The labels that a task's service must have had when the task was created.
  public var labels = Labels()
  /// Services, by ID, name or ID prefix; each must exist.
  public var services: [String] = []
  /// Nodes, by ID, hostname or ID prefix; each must exist.
  public var nodes: [String] = []
  public var desiredStates: [TaskState] = []
  /// The task runtimes to list; `container` by default. The empty string in the default value matches no task.
  public var runtimes = ["container", ""]
  /// Whether to list only tasks that match their service's current spec.
  public var isUpToDate = false

  /// Creates a filter that matches all service tasks.
  public init() {}

  func includes(_ task: SwarmTask, serviceIDs services: [ServiceID], nodeIDs nodes: [NodeID], in store: Store) -> Bool {
    if !services.isEmpty, !(task.serviceID.map(services.contains) ?? false) { return false }
    if !nodes.isEmpty, !(task.nodeID.map(nodes.contains) ?? false) { return false }
    if !desiredStates.isEmpty && !desiredStates.contains(task.desiredState) { return false }
    if !runtimes.isEmpty && !runtimes.contains(task.spec.runtime.filterName) { return false }
    if !matchesAnyPrefix(task.id.description, prefixes: idPrefixes) { return false }
    if !matchesAnyPrefix(task.name, prefixes: namePrefixes) { return false }
    if !containsLabels(task.serviceSpec.value.annotations.labels, required: labels) { return false }
    return !isUpToDate || matchesCurrentSpec(task, in: store)
  }

  private func matchesCurrentSpec(_ task: SwarmTask, in store: Store) -> Bool {
    guard let service = task.serviceID.flatMap({ store.services[$0] }) else { return false }
    return !isTaskOutdated(task, of: service.value, on: task.nodeID.flatMap { store.nodes[$0]?.value })
  }
}

/// The filters of a request to list networks.
public struct SwarmNetworkListFilter: Sendable, Equatable {
  public var idPrefixes: [String] = []
  /// Exact network names.
  public var names: [String] = []
  /// Whether to list the predefined swarm networks `bridge` and `host`.
  public var includesPredefined = false

  /// Creates a filter that matches all networks except the predefined ones.
  public init() {}

  func includes(_ network: Network) -> Bool {
    (includesPredefined || !network.isPredefined) && matchesAnyPrefix(network.id.description, prefixes: idPrefixes)
      && (names.isEmpty || names.contains(network.spec.annotations.name))
  }
}

/// The filters of a request to list secrets or configs. An object must match any one of the names or IDs, and all of
/// the labels.
///
/// Source: moby/swarmkit `manager/controlapi/secret.go` (`ListSecrets`).
public struct SecretOrConfigListFilter: Sendable, Equatable {
  /// Exact names, compared case-insensitively.
  public var names: [String] = []
  /// Name prefixes, compared case-insensitively.
  public var namePrefixes: [String] = []
  public var idPrefixes: [String] = []
  public var labels = Labels()

  /// Creates a filter that matches all secrets or configs.
  public init() {}

  func includes(id: String, annotations: Annotations) -> Bool {
    if !containsLabels(annotations.labels, required: labels) { return false }
    if names.isEmpty && namePrefixes.isEmpty && idPrefixes.isEmpty { return true }
    let name = annotations.name.lowercased()
    return names.contains { $0.lowercased() == name } || namePrefixes.contains { name.hasPrefix($0.lowercased()) }
      || idPrefixes.contains { id.hasPrefix($0) }
  }
}

extension TaskWorkload {
  /// The runtime's name in a `runtime` filter.
  var filterName: String {
    switch self {
    case .container: "container"
    case .attachment: "attachment"
    }
  }
}

/// Returns whether the text starts with any of the prefixes, or true if there are no prefixes. The text is an
/// autoclosure, so that it is computed only if there is a prefix to check.
private func matchesAnyPrefix(_ text: @autoclosure () -> String, prefixes: [String]) -> Bool {
  if prefixes.isEmpty { return true }
  let text = text()
  return prefixes.contains { text.hasPrefix($0) }
}

private func containsLabels(_ labels: Labels, required requiredLabels: Labels) -> Bool {
  requiredLabels.allSatisfy { key, value in labels[key].map { value.isEmpty || $0 == value } ?? false }
}
