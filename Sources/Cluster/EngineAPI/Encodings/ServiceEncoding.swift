import EngineTypes
import SimBase
import SwarmManager
import SwarmModel

extension JSONWriter {
  /// Writes a service as `GET /services/{id}` returns it. Source: moby/moby `daemon/cluster/convert/service.go`.
  mutating func writeService(_ report: ServiceWithTaskCounts) {
    let service = report.service.value
    object { writer in
      writer.writeIDVersionAndTimestamps(service.id, service.meta)
      writer.object("Spec") { $0.writeServiceSpec(service.spec.value) }
      writer.writeIfPresent("PreviousSpec", service.previousSpec) { $0.writeServiceSpec($1.value) }
      writer.object("Endpoint") { $0.writeServiceEndpoint(service.endpoint) }
      writer.writeIfPresent("UpdateStatus", service.updateStatus) { $0.writeUpdateStatus($1) }
      writer.writeIfPresent("ServiceStatus", report.status) { writer, status in
        writer.field("RunningTasks", status.running)
        writer.field("DesiredTasks", status.desired)
        writer.field("CompletedTasks", status.completed)
      }
      writer.writeIfPresent("JobStatus", service.jobStatus) { writer, status in
        writer.writeObjectVersion("JobIteration", status.iteration)
        writer.field("LastExecution", status.lastExecution)
      }
    }
  }

  private mutating func writeUpdateStatus(_ status: UpdateStatus) {
    if status.state != .unknown { field("State", status.state.apiName) }
    writeIfPresent("StartedAt", status.startedAt)
    writeIfPresent("CompletedAt", status.completedAt)
    writeUnlessEmpty("Message", status.message)
  }

  /// Writes the fields of a service spec.
  mutating func writeServiceSpec(_ spec: ServiceSpec) {
    writeAnnotations(spec.annotations)
    object("TaskTemplate") { $0.writeTaskSpec(spec.task, includesRuntimeField: true) }
    object("Mode") { $0.writeServiceMode(spec.mode) }
    writeIfPresent("UpdateConfig", spec.update) { $0.writeUpdateConfig($1) }
    writeIfPresent("RollbackConfig", spec.rollback) { $0.writeUpdateConfig($1) }
    writeNetworkAttachmentConfigs(spec.networks)
    writeIfPresent("EndpointSpec", spec.endpoint) { $0.writeEndpointSpec($1) }
  }

  private mutating func writeServiceMode(_ mode: ServiceMode) {
    switch mode {
    case .replicated(let replicas): object("Replicated") { $0.field("Replicas", replicas) }
    case .global: object("Global") { _ in }
    case .replicatedJob(let maxConcurrent, let totalCompletions):
      object("ReplicatedJob") { writer in
        writer.field("MaxConcurrent", maxConcurrent)
        writer.field("TotalCompletions", totalCompletions)
      }
    case .globalJob: object("GlobalJob") { _ in }
    }
  }

  private mutating func writeUpdateConfig(_ config: UpdateConfig) {
    field("Parallelism", config.parallelism)
    writeUnlessZero("Delay", config.delay)
    field("FailureAction", config.failureAction.apiName)
    writeIfPresent("Monitor", config.monitor)
    field("MaxFailureRatio", config.maxFailureRatio)
    field("Order", config.order.apiName)
  }

  private mutating func writeEndpointSpec(_ spec: EndpointSpec) {
    field("Mode", spec.mode.apiName)
    writeUnlessEmpty("Ports", spec.ports) { $0.writePort($1) }
  }

  /// Writes a service's `Endpoint` object. If `endpoint` is nil, because the service needs no addresses,
  /// `Endpoint.Spec` is written as an empty object.
  private mutating func writeServiceEndpoint(_ endpoint: ServiceEndpoint?) {
    object("Spec") { writer in
      if let spec = endpoint?.spec { writer.writeEndpointSpec(spec) }
    }
    writeUnlessEmpty("Ports", endpoint?.ports ?? []) { $0.writePort($1) }
    writeUnlessEmpty("VirtualIPs", endpoint?.virtualIPs ?? []) { writer, address in
      writer.field("NetworkID", address.network.description)
      writer.writeUnlessEmpty("Addr", address.addr)
    }
  }

  /// Writes the fields of a published port.
  mutating func writePort(_ port: PortConfig) {
    writeUnlessEmpty("Name", port.name)
    field("Protocol", port.protocol.apiName)
    writeUnlessZero("TargetPort", UInt64(port.targetPort))
    writeUnlessZero("PublishedPort", UInt64(port.publishedPort))
    field("PublishMode", port.mode.apiName)
  }
}
