import SimBase

/// A task's observed or desired state. States only ever advance.
///
/// The raw values define the order that comparisons rely on. Source: moby/swarmkit `api/types.proto`.
public enum TaskState: UInt16, Sendable, Comparable, CaseIterable {
  /// An orchestrator has created the task, which has no addresses yet.
  case new = 0
  /// The task has its addresses, and waits for the scheduler to assign a node.
  case pending = 64
  /// The scheduler has assigned the task to a node.
  case assigned = 192
  /// The agent on the task's node has accepted the task.
  case accepted = 256
  /// The agent pulls the image and makes the container.
  case preparing = 320
  /// The task is prepared, and starts once its desired state becomes RUNNING.
  case ready = 384
  /// The container is being started. If it has a health check, the task stays in this state until it is healthy.
  case starting = 448
  /// The container is running.
  case running = 512
  /// The task's container exited with code 0.
  case complete = 576
  /// The task was stopped because its desired state required it.
  case shutdown = 640
  /// The task ended with an error.
  case failed = 704
  /// The task could not be started on its node.
  case rejected = 768
  /// Used only as a desired state: stop the task, then delete it.
  case remove = 800
  /// The task's node was removed or has been down for too long.
  case orphaned = 832

  /// Orders task states by their position in a task's lifecycle.
  public static func < (a: TaskState, b: TaskState) -> Bool { a.rawValue < b.rawValue }

  /// The state's name in the Engine API.
  public var apiName: String {
    switch self {
    case .new: "new"
    case .pending: "pending"
    case .assigned: "assigned"
    case .accepted: "accepted"
    case .preparing: "preparing"
    case .ready: "ready"
    case .starting: "starting"
    case .running: "running"
    case .complete: "complete"
    case .shutdown: "shutdown"
    case .failed: "failed"
    case .rejected: "rejected"
    case .remove: "remove"
    case .orphaned: "orphaned"
    }
  }

  /// Whether a task in this state has stopped permanently.
  public var isTerminal: Bool { self > .running }
}
