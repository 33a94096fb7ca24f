import Applications
import Causes
import Diagnosis
import EngineAPI
import EngineTypes
import SimBase
import SwarmModel

/// Applies the rules of `swarmlab explain` to the specs that the stacks deploy. That needs no running swarm, so it also
/// explains a stack that never starts, and works with every backend.
extension ExperimentPlan {
  /// Returns what the rules find in names, ports and routes. Those about nodes and tasks have nothing to go on.
  func diagnoseSpecs() -> [Contradiction] {
    Diagnosis(specEvidence).findings.flatMap(\.withEffects).compactMap { finding in
      let cause = finding.cause
      guard services.contains(cause.subject.service), let service = application.facts[cause.subject.service]?.service,
        !service.isCaptured
      else { return nil }
      let hasRoutes = !ProxyRoutes.traefikRoutes(of: service).isEmpty
      let setting: [String]
      switch cause.kind {
      case .proxyRoute: setting = !hasRoutes && !service.container.labels.isEmpty ? ["labels"] : ["deploy", "labels"]
      case .noSharedNetwork where hasRoutes: setting = ["networks"]
      case .wrongPort, .unknownName: setting = ["environment"]
      default: return nil
      }
      let advice = cause.remedies.prefix(1).flatMap { [$0.advice, $0.drawback].compactMap(\.self) }
      return contradiction(
        cause.kind, in: service, at: setting, isCertain: finding.severity >= .degraded, cause.evidence,
        remedy: advice.joined(separator: " "))
    }
  }

  /// Services and networks have their names as IDs. Only a service whose ports are certain has a task, to carry them.
  private var specEvidence: SwarmEvidence {
    let all = application.facts.values
    let hidesContainerLabels = mayReadContainerLabels
    let specs = all.map { facts -> JSON in
      var spec = facts.service.spec
      var container = facts.service.container
      if hidesContainerLabels { container.labels = [:] }
      // The rules see only flags, which Traefik ignores if it has a file.
      if facts.isTraefik {
        container.args = application.routes[spec.name]?.providerFlags ?? []
        container.command = []
        container.env = []
      }
      spec.task.runtime = .container(container)
      let json = SwarmSpecExporter.exportSpec(spec)
      return ["ID": .string(spec.name), "Spec": json, "Endpoint": json["EndpointSpec"]]
    }
    let tasks = all.filter { $0.certainPorts != nil }.map { facts -> JSON in
      ["ServiceID": .string(facts.service.name), "Status": ["State": "running"]]
    }
    let networks = Set(all.flatMap(\.service.networks)).subtracting(["host"]).sorted().map { name -> JSON in
      ["Id": .string(name), "Name": .string(name), "Scope": "swarm", "Driver": "overlay"]
    }
    var evidence = SwarmEvidence(source: .manager, now: Timestamp(unixNanoseconds: 0))
    evidence.addLists(nodes: [], services: specs, tasks: tasks, networks: networks)
    for (index, service) in evidence.services.enumerated() where !service.tasks.isEmpty {
      evidence.services[index].tasks[0].listeningPorts = application.facts[service.name]?.certainPorts
    }
    return evidence
  }
}
