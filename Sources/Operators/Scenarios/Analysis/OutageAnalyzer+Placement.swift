import Applications
import Causes
import ExperimentPlanning
import Harm
import ImageCatalog
import ServiceReading
import SimBase
import SwarmModel
import World

/// Detects problems with a service's replica count and placement, and tasks that were not replaced.
extension OutageAnalyzer {
  func detectSingleReplica(_ service: Measurement) -> ExperimentFinding? {
    guard steady.replicas[service.name] == 1, !service.outages.isEmpty, spec(of: service).mode != .global else {
      return nil
    }
    let evidence = "\(service.name) has one replica, and was down \(downtimeText(of: service))."
    let description = plan.application[service.name]
    if description.isSingleWriter {
      let remedy =
        description.state == .stateless && description.role != .proxy
        ? "Do not add a replica: the work would be done twice."
        : "Do not add a replica: two would split or corrupt its state. Only the program's own replication avoids this."
      return makeFinding(.singleReplica, for: service, evidence: evidence, remedy: remedy)
    }
    return makeFinding(
      .singleReplica, for: service, evidence: evidence,
      remedyWithSecondTask: "Set `deploy.replicas: 2` or more",
      change: .replicas(2))
  }

  /// Reports a service whose replicas were all on the failed nodes.
  func detectColocatedReplicas(_ service: Measurement) -> ExperimentFinding? {
    let drained = impact.drainedWithAllReplicas[service.name]
    let wasHit =
      impact.events.contains(.maintenance)
      ? drained != nil && detectPinnedServiceOutage(service) == nil : !service.outages.isEmpty
    guard wasHit, !service.endsInOutage else { return nil }
    let nodes = drained.map { [$0] } ?? steady.view.runningNodeNames(of: service.name)
    let replicas = steady.replicas[service.name] ?? 0
    // No placement survives the loss of every node at once.
    guard replicas > 1, impact.lostNodes.isSuperset(of: nodes),
      drained != nil || impact.lostNodes.count < plan.cluster.nodes.count
    else { return nil }
    let location = impact.zone.map { "in " + $0 } ?? "on " + nodes.joined(separator: ", ")
    let effect = service.outages.isEmpty ? "they stopped together" : "it was down \(downtimeText(of: service))"
    let evidence = "All replicas of \(service.name) were \(location), so \(effect)."
    if let key = impact.zone?.prefix(while: { $0 != "=" }) {
      return makeFinding(
        .replicasTogether, for: service, evidence: evidence,
        remedyWithSecondTask: "Add `deploy.placement.preferences: [{spread: node.labels.\(key)}]`",
        change: .spread(over: "node.labels.\(key)"))
    }
    if nodes.count > 1 {
      return makeFinding(
        .replicasTogether, for: service, evidence: evidence,
        remedyWithSecondTask:
          "To survive the loss of so many nodes at once, run more than \(impact.lostNodes.count) replicas")
    }
    return makeFinding(
      .replicasTogether, for: service, evidence: evidence,
      remedyWithSecondTask: "Set `deploy.placement.max_replicas_per_node`, below the number of replicas",
      change: .maxReplicasPerNode(replicas - 1))
  }

  /// Reports a service that lacked replicas because the swarm could not or would not replace them.
  func detectUnreplacedTasks(_ service: Measurement) -> ExperimentFinding? {
    guard let after else { return nil }
    if !service.endsShort { return detectPinnedServiceOutage(service) }
    if monitor.isRecovering(service.name) { return nil }
    let pending = after.tasks(of: service.name).last { $0.isWanted && $0.state == "pending" }?.error
    if let pending, let remedy = Cause.Kind.all(inTaskError: pending).lazy.compactMap(Self.capacityRemedy).first {
      return noCapacityFinding(for: service, error: pending, remedy: remedy)
    }
    let isGlobalAndGone = spec(of: service).mode == .global && after.runningNodeNames(of: service.name).isEmpty
    if !constraints(of: service).isEmpty, pending != nil || isGlobalAndGone {
      return pinnedServiceFinding(for: service)
    }
    if let pending { return noCapacityFinding(for: service, error: pending, remedy: "Add a node.") }
    return detectEndedTasks(service, in: after)
  }

  /// Reports a service that stayed down because its placement constraints allowed only the nodes that had failed.
  private func detectPinnedServiceOutage(_ service: Measurement) -> ExperimentFinding? {
    guard !service.outages.isEmpty, !constraints(of: service).isEmpty, let entry = stackEntry(of: service)
    else {
      return nil
    }
    // In a blackout, no constraint is to blame.
    if !impact.events.contains(.maintenance), impact.lostNodes.count == plan.cluster.nodes.count { return nil }
    let eligible = plan.cluster.eligibleNodeNames(for: entry)
    let wereAllLost =
      impact.events.contains(.maintenance) ? eligible.count == 1 : impact.lostNodes.isSuperset(of: eligible)
    return wereAllLost && !eligible.isEmpty ? pinnedServiceFinding(for: service) : nil
  }

  private func pinnedServiceFinding(for service: Measurement) -> ExperimentFinding {
    let nodes = steady.view.runningNodeNames(of: service.name)
    let rules = constraints(of: service).joined(separator: "`, `")
    let description = plan.application[service.name]
    let flag = scenario.isDryRun ? "" : " (--label)"
    let hasLocalState = description.storage == .node || description.isSingleWriter && description.role == .proxy
    let remedy =
      if hasLocalState {
        "Keep the constraint while its files are on that node. It can move only if they are on shared storage."
      } else if plan.application.facts[service.name]?.needsManager == true {
        "Let more managers meet the constraint\(flag). It needs a manager's Docker socket."
      } else {
        "Remove the constraint, or let more nodes meet it\(flag)."
      }
    return makeFinding(
      .pinned, for: service, on: nodes,
      evidence: "\(service.name) is pinned to \(nodes.joined(separator: ", ")) by `\(rules)`, and could not move.",
      remedy: remedy)
  }

  private static func capacityRemedy(for cause: Cause.Kind) -> String? {
    switch cause {
    case .insufficientResources: "Add a node, or lower `deploy.resources.reservations`, so that the rest can take over."
    case .maxReplicasPerNode: "Add a node, or raise `deploy.placement.max_replicas_per_node`."
    case .hostPortInUse: "Add a node, or publish the port through the routing mesh (`mode: ingress`)."
    default: nil
    }
  }

  private func noCapacityFinding(for service: Measurement, error: String, remedy: String) -> ExperimentFinding {
    let messages =
      ["There was no capacity to reschedule \(service.name): \(error)."] + explain(service.name).map(\.evidence)
    return makeFinding(.noCapacity, for: service, evidence: messages.joined(separator: " "), remedy: remedy)
  }

  private func detectEndedTasks(_ service: Measurement, in after: SwarmStateSnapshot) -> ExperimentFinding? {
    let name = service.name
    if impact.hungServices.contains(name), after.lastError(of: name) == nil {
      return ExperimentFinding(
        .hangUnnoticed, of: .service(name), evidence: "A task of \(name) hung, and nothing noticed.",
        remedy: addingHealthCheck(to: service).advising("Add a `healthcheck` that asks the server."))
    }
    if let policy = spec(of: service).task.restart, policy.condition != .any || policy.maxAttempts ?? 0 > 0,
      after.tasks(of: name).count(where: \.isWanted) < steady.replicas[name] ?? 0
    {
      return makeFinding(
        .notRestarted, for: service, evidence: "A task of \(name) ended, and its restart policy did not replace it.",
        remedy: "Remove `deploy.restart_policy.condition` and `max_attempts`.",
        change: .alwaysRestart)
    }
    guard let error = after.lastError(of: name) else { return nil }
    let remedy =
      Cause.Kind.all(inTaskError: error).contains(.missingImage)
      ? "Pull the image on every node in advance, or run a registry mirror."
      : "Remove that cause: the swarm keeps trying, also on the same node."
    return makeFinding(.tasksFail, for: service, evidence: "New tasks of \(name) failed: \(error).", remedy: remedy)
  }

  /// Findings about nodes that failed and then came back. They report that a service found its data again, or that
  /// tasks that had moved away did not move back.
  var observationsOnReturnedNodes: [ExperimentFinding] {
    guard let after, !impact.events.isDisjoint(with: [.nodeLoss, .maintenance]) else { return [] }
    let returned = impact.lostNodes.intersection(after.readyNodeNames)
    var observations: [ExperimentFinding] = []
    for service in result.services where !service.shortages.isEmpty && !service.endsShort {
      let before = steady.view.runningNodeNames(of: service.name)
      let now = after.runningNodeNames(of: service.name)
      guard let node = before.first(where: returned.contains) else { continue }
      let description = plan.application[service.name]
      if description.state == .data, description.storage == .node, now == before {
        observations.append(
          makeFinding(
            .dataFound, for: service, on: [node], evidence: "\(service.name) found its data again on \(node).",
            remedy: ""))
      } else if now.count < before.count, !description.isSingleWriter {
        let evidence =
          "\(service.name) stays on \(now.joined(separator: ", ")), and had \(before.count) nodes before. Swarm moves no "
          + "task to a node that comes back."
        observations.append(
          ExperimentFinding(
            .unbalanced, of: .service(service.name, on: now), evidence: evidence,
            remedy: .forceUpdate(service.name).advising("`docker service update --force SERVICE` spreads it again.")))
      }
    }
    return observations
  }
}
