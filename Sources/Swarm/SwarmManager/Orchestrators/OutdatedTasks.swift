import SimBase
import SwarmModel

/// Returns whether a task is out of date with its service's spec and must be replaced.
///
/// A task is up to date in three cases. It was created from the service's current spec version. Or only its placement
/// differs, and its node meets the new constraints. Or its task spec and endpoint spec equal the service's. Registry
/// credentials are ignored once the image is on the node.
///
/// Changing a service's labels, replicas or update settings therefore replaces no task. Changing `forceUpdate` replaces
/// all tasks.
///
/// Source: moby/swarmkit `manager/orchestrator/task.go` (`IsTaskDirty`).
func isTaskOutdated(_ task: SwarmTask, of service: Service, on node: Node?) -> Bool {
  if task.specVersion == service.specVersion { return false }
  let wanted = service.spec.value
  // Tasks share the spec they were made from, so that most comparisons end here.
  let isSameSpec = task.attachmentSpec == nil && task.serviceSpec === service.spec
  if !isSameSpec && differsOnlyInPlacement(task.spec, wanted.task) && nodeMeetsConstraints(node, of: wanted.task) {
    return false
  }
  if let endpoint = task.endpoint, endpoint.spec != wanted.endpoint { return true }
  return !isSameSpec && taskSpecDiffers(of: task, from: wanted.task)
}

private func nodeMeetsConstraints(_ node: Node?, of spec: TaskSpec) -> Bool {
  node.map { PlacementConstraint.parseIgnoringErrors(spec.placement).areAllSatisfied(by: $0) } ?? false
}

private func differsOnlyInPlacement(_ old: TaskSpec, _ new: TaskSpec) -> Bool {
  if old.placement == new.placement { return false }
  var moved = new
  moved.placement = old.placement
  return moved == old
}

private func taskSpecDiffers(of task: SwarmTask, from spec: TaskSpec) -> Bool {
  let hasItsImage = task.desiredState <= .running && task.status.state >= .ready && task.status.state <= .running
  guard hasItsImage, let own = task.spec.container, case .container(var container) = spec.runtime else {
    return task.spec != spec
  }
  container.registryAuth = own.registryAuth
  var same = spec
  same.runtime = .container(container)
  return task.spec != same
}
