import SimBase
import SwarmModel

/// Creates a NEW task from the service's current spec, with the desired state RUNNING (COMPLETE for a job).
///
/// Only tasks of global services and global jobs get a node here; the scheduler assigns a node to all other tasks.
///
/// Source: moby/swarmkit `manager/orchestrator/task.go` (`NewTask`), `manager/orchestrator/jobs`.
func newTask(
  for service: Service, slot: UInt64, node: NodeID? = nil, cluster: Cluster?, at now: Instant, rng: inout SeededRNG
) -> SwarmTask {
  let spec = service.spec.value
  var endpoint = ServiceEndpoint()
  endpoint.spec = spec.endpoint
  var task = SwarmTask()
  task.id = TaskID(drawnFrom: &rng)
  task.serviceID = service.id
  task.serviceSpec = service.spec
  task.specVersion = service.specVersion
  task.slot = slot
  task.nodeID = node
  task.status = TaskStatus(state: .new, message: "created", at: now)
  task.endpoint = endpoint
  task.logDriver = spec.task.logDriver ?? cluster?.spec.taskLogDriver
  task.desiredState = .running
  if spec.mode.isJob {
    task.desiredState = .complete
    task.jobIteration = service.jobStatus?.iteration ?? 0
  }
  return task
}
