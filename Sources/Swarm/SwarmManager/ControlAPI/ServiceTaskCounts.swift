import SimBase
import SwarmModel
import SwarmStore

/// The numbers of a service's running, desired and completed tasks: the `2/2` in `docker service ls`.
///
/// Every task that is observed running counts, even if its node is down or it is desired to stop, so a service may show
/// `3/2` for a while. For a job, only the tasks of the current iteration count.
///
/// Source: moby/swarmkit `manager/controlapi/service.go` (`ListServiceStatuses`).
public struct ServiceTaskCounts: Sendable, Equatable {
  /// Tasks observed running.
  public var running: UInt64 = 0
  /// The number of tasks that the service should be running. For a replicated service, this is its replica count. For a
  /// global service, it is the number of tasks that are desired to run. For a replicated job, it is the maximum
  /// concurrency, even after the job has finished.
  public var desired: UInt64 = 0
  /// Tasks of the job's current iteration that are complete.
  public var completed: UInt64 = 0

  public init() {}

  /// Counts a service's tasks.
  public init(of service: Service, in store: Store) {
    switch service.spec.value.mode {
    case .replicated(let replicas): desired = replicas
    case .replicatedJob(let maxConcurrent, _): desired = maxConcurrent
    case .global, .globalJob: break
    }
    let isGlobal = service.spec.value.mode.isGlobal
    for task in store.tasks(of: service.id).lazy.map(\.value) {
      if let job = service.jobStatus {
        if task.jobIteration != job.iteration { continue }
        if task.status.state == .complete { completed += 1 }
      }
      if task.status.state == .running { running += 1 }
      if isGlobal && task.desiredState == .running { desired += 1 }
      if isGlobal && task.desiredState == .complete && task.status.state != .complete { desired += 1 }
    }
  }
}
