import Engine
import SimBase
import SwarmModel

/// The agent's state for one task: its assignment, its status and the step in progress.
///
/// The next step depends only on the observed and desired state. A step that takes time sets `work`, and ends with an
/// engine notification or a deadline. A new desired state cancels the step in progress.
///
/// Source: moby/swarmkit `agent/exec/controller.go` (`Do`), `agent/task.go`.
struct TaskRunner: Sendable {
  /// The lifecycle operation that the agent is currently performing or waiting on for a task.
  enum InProgressOperation: Sendable, Equatable {
    /// No step is in progress, so the next step may start.
    case idle
    /// The node has no address yet on a network that the task joins.
    case awaitingNetworks(since: Instant)
    /// The image is being pulled.
    case pulling(ImagePullID)
    /// The container is starting, or is running but not healthy yet.
    case starting
    /// The container is running, and the agent waits for it to exit.
    case running
    /// The container is taken out of service discovery before it stops.
    case leavingNetworks(until: Instant, isUnhealthy: Bool)
    /// The container was asked to stop; `isUnhealthy` is true if a failed health check was the reason.
    case stopping(isUnhealthy: Bool)
    /// The last step was interrupted, and the next step starts after `Agent.retryDelay`.
    case retrying
  }

  /// The next lifecycle step that the agent must perform for a task.
  enum LifecycleStep: Sendable, Equatable {
    case none
    case shutdown
    case prepare
    case start
    case wait
    case move(to: TaskState, message: String)
  }

  var task: Shared<SwarmTask>
  var status: TaskStatus
  var work = InProgressOperation.idle
  var container: ContainerID?
  /// Whether the task is no longer assigned, so that its container must be removed and no more statuses are reported.
  var isRemoved = false

  init(_ task: Shared<SwarmTask>, status: TaskStatus) {
    self.task = task
    self.status = status
  }

  var desired: TaskState { isRemoved ? .remove : task.value.desiredState }

  /// The task's next lifecycle step, derived from its observed state and its desired state.
  ///
  /// Source: moby/swarmkit `agent/exec/controller.go` (`Do`).
  var nextStep: LifecycleStep {
    let state = status.state
    let desired = desired
    if desired >= .shutdown { return state >= .complete ? .none : .shutdown }
    if state > desired { return .none }
    switch state {
    case .preparing: return .prepare
    case .starting: return .start
    case .running: return .wait
    default: break
    }
    if state >= desired { return .none }
    switch state {
    case ...TaskState.assigned: return .move(to: .accepted, message: "accepted")
    case .accepted: return .move(to: .preparing, message: "preparing")
    case .ready: return .move(to: .starting, message: "starting")
    default: return .none
    }
  }
}

/// A record in the agent's persisted task file.
struct PersistedTaskState: Sendable, Archivable {
  var id = TaskID(raw: 0)
  var task: Shared<SwarmTask>?
  var status: TaskStatus?
  var isRemoved = false

  init() {}

  mutating func archive(_ a: inout Archive) {
    a.field(&id)
    a.archiveOptional(&task, blank: Shared(SwarmTask())) { $0.field(&$1) }
    a.field(&status)
    a.field(&isRemoved)
  }
}
