/// The conditions that a node must meet to run a task, in the order in which they are checked.
///
/// Source: moby/swarmkit `manager/scheduler/filter.go`.
public enum SchedulingFilter: Int, Sendable, CaseIterable {
  /// The node is ready and active.
  case ready
  /// The node has the resources that the task reserves.
  case resource
  /// The node has the plugins for the task's networks, volumes and logs.
  case plugin
  /// The node satisfies the placement constraints.
  case constraint
  /// The node's platform can run the image.
  case platform
  /// The node has all of the task's host-mode ports free.
  case hostPort
  /// The node has fewer tasks of the service than the per-node limit.
  case maxReplicas
  /// The node can reach the cluster volumes that the task mounts.
  case volumes

  /// Returns Docker's message for `count` nodes that failed this filter.
  public func explanation(failedNodeCount count: Int) -> String {
    let nodes = count == 1 ? "1 node" : "\(count) nodes"
    return switch self {
    case .ready: "\(nodes) not available for new tasks"
    case .resource: "insufficient resources on \(nodes)"
    case .plugin: "missing plugin on \(nodes)"
    case .constraint: "scheduling constraints not satisfied on \(nodes)"
    case .platform: "unsupported platform on \(nodes)"
    case .hostPort: "host-mode port already in use on \(nodes)"
    case .maxReplicas: "max replicas per node limit exceed"
    case .volumes: "cannot fulfill requested CSI volume mounts on \(nodes)"
    }
  }
}
