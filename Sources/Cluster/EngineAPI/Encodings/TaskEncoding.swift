import EngineTypes
import SimBase
import SwarmModel

extension JSONWriter {
  /// Writes a task as `GET /tasks/{id}` returns it. Source: moby/moby `daemon/cluster/convert/task.go`.
  mutating func writeTask(_ task: SwarmTask) {
    object { writer in
      writer.writeIDVersionAndTimestamps(task.id, task.meta)
      writer.field("Labels", Labels())
      writer.object("Spec") { $0.writeTaskSpec(task.spec, includesRuntimeField: false) }
      if let service = task.serviceID { writer.field("ServiceID", service.description) }
      writer.writeUnlessZero("Slot", task.slot)
      if let node = task.nodeID { writer.field("NodeID", node.description) }
      writer.object("Status") { $0.writeTaskStatus(task.status) }
      writer.field("DesiredState", task.desiredState.apiName)
      writer.writeUnlessEmpty("NetworksAttachments", task.networks) { writer, attachment in
        writer.object("Network") { $0.writeSwarmNetwork(attachment.network.value) }
        writer.writeUnlessEmpty("Addresses", attachment.addresses)
      }
      writer.writeGenericResources(task.assignedGenericResources)
      if let iteration = task.jobIteration { writer.writeObjectVersion("JobIteration", iteration) }
      writer.writeNullField("Volumes")
    }
  }

  private mutating func writeTaskStatus(_ status: TaskStatus) {
    field("Timestamp", status.timestamp)
    field("State", status.state.apiName)
    writeUnlessEmpty("Message", status.message)
    writeUnlessEmpty("Err", status.error)
    writeIfPresent("ContainerStatus", status.container) { writer, container in
      writer.field("ContainerID", container.containerID)
      writer.field("PID", container.pid)
      writer.field("ExitCode", container.exitCode)
    }
    object("PortStatus") { $0.writeUnlessEmpty("Ports", status.hostPorts) { $0.writePort($1) } }
  }

  /// Writes the fields of a task spec. Docker includes the `Runtime` field in a service's task template, but omits it
  /// from the spec of a container task.
  mutating func writeTaskSpec(_ spec: TaskSpec, includesRuntimeField withRuntime: Bool) {
    switch spec.runtime {
    case .container(let container): object("ContainerSpec") { $0.writeContainerSpec(container) }
    case .attachment(let container): object("NetworkAttachmentSpec") { $0.field("ContainerID", container) }
    }
    writeIfPresent("Resources", spec.resources) { writer, resources in
      writer.writeIfPresent("Limits", resources.limits) { $0.writeResources($1) }
      writer.writeIfPresent("Reservations", resources.reservations) { $0.writeResources($1) }
      if let bytes = resources.swapBytes { writer.field("SwapBytes", bytes) }
      if let swappiness = resources.memorySwappiness { writer.field("MemorySwappiness", swappiness) }
    }
    writeIfPresent("RestartPolicy", spec.restart) { writer, policy in
      writer.field("Condition", policy.condition.apiName)
      writer.writeIfPresent("Delay", policy.delay)
      writer.field("MaxAttempts", policy.maxAttempts ?? 0)
      writer.writeIfPresent("Window", policy.window)
    }
    writeIfPresent("Placement", spec.placement) { $0.writePlacement($1) }
    writeNetworkAttachmentConfigs(spec.networks)
    writeIfPresent("LogDriver", spec.logDriver) { $0.writeDriver($1) }
    field("ForceUpdate", spec.forceUpdate)
    switch spec.runtime {
    case .container: if withRuntime { field("Runtime", "container") }
    case .attachment: field("Runtime", "attachment")
    }
  }

  /// Writes the requested network attachments.
  mutating func writeNetworkAttachmentConfigs(_ networks: [NetworkAttachmentConfig]) {
    writeUnlessEmpty("Networks", networks) { writer, network in
      writer.writeUnlessEmpty("Target", network.target)
      writer.writeUnlessEmpty("Aliases", network.aliases)
      writer.writeUnlessEmpty("DriverOpts", network.driverOptions)
    }
  }

  private mutating func writePlacement(_ placement: Placement) {
    writeUnlessEmpty("Constraints", placement.constraints)
    writeUnlessEmpty("Preferences", placement.preferences) { writer, descriptor in
      writer.object("Spread") { $0.field("SpreadDescriptor", descriptor) }
    }
    writeUnlessZero("MaxReplicas", placement.maxReplicas)
    writeUnlessEmpty("Platforms", placement.platforms) { writer, platform in
      writer.writeUnlessEmpty("Architecture", platform.architecture)
      writer.writeUnlessEmpty("OS", platform.os)
    }
  }
}
