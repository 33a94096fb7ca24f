import Applications
import ImageCatalog
import SimBase
import SwarmModel
import Workloads

/// Which services may meet a fault differently in the two versions. For all others, a different result is due to chance.
extension StackPair {
  /// Whether the versions differ at most in their images' tags, and nothing is known to differ between those.
  package var differsOnlyInTags: Bool {
    guard old.services == new.services, new.spec.laterStacks.isEmpty else { return false }
    return new.services.allSatisfy { name in
      guard let (before, after) = versions(of: name) else { return false }
      return before.specWithoutTag == after.specWithoutTag && !mayRecoverDifferently(name) && hasSameFiles(name)
    }
  }

  /// Returns whether something has changed by which Swarm places, replaces or updates a service's tasks. More replicas
  /// of a program that can run twice do not count.
  package func mayRecoverDifferently(_ name: String) -> Bool {
    guard let (before, after) = versions(of: name) else { return true }
    let counts = [before, after].map(new.cluster.taskCount)
    let descriptions = [old.application[before.name], new.application[name]]
    let checks = [old.application.facts[before.name], new.application.facts[name]].map {
      $0?.imageFacts?.config.healthCheck
    }
    return before.recoverySettings != after.recoverySettings || checks[0] != checks[1] || counts[1] < counts[0]
      || counts[1] > counts[0] && descriptions[1].isSingleWriter || descriptions[0].storage != descriptions[1].storage
  }

  /// Returns whether a probe's requests may find their tasks in another way.
  package func mayRouteDifferently(_ probe: AvailabilityProbe) -> Bool {
    [probe.service, probe.routedTo ?? probe.service].contains { name in
      guard let (before, after) = versions(of: name) else { return true }
      return mayRecoverDifferently(name) || before.specWithoutTag.annotations != after.specWithoutTag.annotations
        || name == probe.service && before.arguments != after.arguments
    }
  }

  /// Returns whether the labels by which Traefik routes to a service have changed.
  package func hasOtherRouters(_ name: String) -> Bool {
    guard let (before, after) = versions(of: name) else { return false }
    let routing = [before, after].map { service in
      (service.labels + service.containerLabels).filter { $0.key.hasPrefix("traefik.") }.map { "\($0.key)=\($0.value)" }
    }
    return routing[0] != routing[1]
  }

  /// Returns whether a proxy reads the same configuration in both versions. True for any other service.
  package func hasSameFiles(_ name: String) -> Bool {
    old.application.routes[oldName(of: name) ?? name]?.files == new.application.routes[name]?.files
  }

  /// Returns the old version with the new one's scenarios, in which services have their old names.
  package func oldPlan(running scenarios: [FaultScenario]) -> ExperimentPlan {
    var plan = old
    plan.scenarios = scenarios.map { scenario in
      var renamed = scenario
      for (index, step) in scenario.steps.enumerated() {
        if case .update = step.action, step.origin == nil { renamed.steps[index].action = .update(nil) }
        guard case .fault(let words) = step.action else { continue }
        renamed.steps[index].action = .fault(
          words.map { $0.replacing(/[\w-]+/) { oldName(of: String($0.0)) ?? String($0.0) } })
      }
      return renamed
    }
    return plan
  }
}

extension StackService {
  fileprivate var specWithoutTag: ServiceSpec {
    var result = spec
    var program = container
    program.image = repository
    result.task.runtime = .container(program)
    result.annotations.labels["com.docker.stack.image"] = nil
    return result
  }

  /// A spec with only the settings by which Swarm places, replaces and updates tasks.
  fileprivate var recoverySettings: ServiceSpec {
    var program = SwarmModel.ContainerSpec()
    program.mounts = mounts.filter { !$0.readOnly }
    program.healthcheck = container.healthcheck
    program.stopGracePeriod = container.stopGracePeriod
    var result = ServiceSpec()
    result.task.runtime = .container(program)
    result.task.placement = spec.task.placement
    result.task.restart = spec.task.restart
    result.update = spec.update
    result.endpoint = spec.endpoint
    return result
  }
}
