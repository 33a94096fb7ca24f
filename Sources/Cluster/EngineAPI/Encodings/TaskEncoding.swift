import EngineTypes
import SimBase
import SwarmModel

extension JSONWriter {
  /// Writes a task as `GET /tasks/{id}` returns it. Source: moby/moby `daemon/cluster/convert/task.go`.
  mutating func writeTask(_ task: SwarmTask) {
    object { writer in
      writer.writeIDAndMeta(task.id, task.meta)
      writer.field("Labels", Labels())
      writer.object("Spec") { $0.writeTaskSpec(task.spec, withRuntime: false) }
      if let service = task.serviceID { writer.field("ServiceID", service.description) }
      writer.fieldUnlessZero("Slot", task.slot)
      if let node = task.nodeID { writer.field("NodeID", node.description) }
      writer.object("Status") { $0.writeTaskStatus(task.status) }
      writer.field("DesiredState", task.desiredState.word)
      writer.fieldUnlessEmpty("NetworksAttachments", task.networks) { writer, attachment in
        writer.object("Network") { $0.writeSwarmNetwork(attachment.network.value) }
        writer.fieldUnlessEmpty("Addresses", attachment.addresses)
      }
      writer.writeGenericResources(task.assignedGenericResources)
      if let iteration = task.jobIteration { writer.writeVersion("JobIteration", iteration) }
      writer.null("Volumes")
    }
  }

  private mutating func writeTaskStatus(_ status: TaskStatus) {
    field("Timestamp", status.timestamp)
    field("State", status.state.word)
    fieldUnlessEmpty("Message", status.message)
    fieldUnlessEmpty("Err", status.error)
    fieldIfPresent("ContainerStatus", status.container) { writer, container in
      writer.field("ContainerID", container.containerID)
      writer.field("PID", container.pid)
      writer.field("ExitCode", container.exitCode)
    }
    object("PortStatus") { $0.fieldUnlessEmpty("Ports", status.hostPorts) { $0.writePort($1) } }
  }

  /// Writes the fields of a task spec. `Runtime` appears in a service's template, but not in a container task.
  mutating func writeTaskSpec(_ spec: TaskSpec, withRuntime: Bool) {
    switch spec.runtime {
    case .container(let container): object("ContainerSpec") { $0.writeContainerSpec(container) }
    case .attachment(let container): object("NetworkAttachmentSpec") { $0.field("ContainerID", container) }
    }
    fieldIfPresent("Resources", spec.resources) { writer, resources in
      writer.fieldIfPresent("Limits", resources.limits) { $0.writeResources($1) }
      writer.fieldIfPresent("Reservations", resources.reservations) { $0.writeResources($1) }
    }
    fieldIfPresent("RestartPolicy", spec.restart) { writer, policy in
      writer.field("Condition", policy.condition.word)
      writer.fieldIfPresent("Delay", policy.delay)
      writer.field("MaxAttempts", policy.maxAttempts ?? 0)
      writer.fieldIfPresent("Window", policy.window)
    }
    fieldIfPresent("Placement", spec.placement) { $0.writePlacement($1) }
    writeNetworks(spec.networks)
    fieldIfPresent("LogDriver", spec.logDriver) { $0.writeDriver($1) }
    field("ForceUpdate", spec.forceUpdate)
    switch spec.runtime {
    case .container: if withRuntime { field("Runtime", "container") }
    case .attachment: field("Runtime", "attachment")
    }
  }

  /// Writes the requested network attachments.
  mutating func writeNetworks(_ networks: [NetworkAttachmentConfig]) {
    fieldUnlessEmpty("Networks", networks) { writer, network in
      writer.fieldUnlessEmpty("Target", network.target)
      writer.fieldUnlessEmpty("Aliases", network.aliases)
      writer.fieldUnlessEmpty("DriverOpts", network.driverOptions)
    }
  }

  private mutating func writePlacement(_ placement: Placement) {
    fieldUnlessEmpty("Constraints", placement.constraints)
    fieldUnlessEmpty("Preferences", placement.preferences) { writer, descriptor in
      writer.object("Spread") { $0.field("SpreadDescriptor", descriptor) }
    }
    fieldUnlessZero("MaxReplicas", placement.maxReplicas)
    fieldUnlessEmpty("Platforms", placement.platforms) { writer, platform in
      writer.fieldUnlessEmpty("Architecture", platform.architecture)
      writer.fieldUnlessEmpty("OS", platform.os)
    }
  }
}
