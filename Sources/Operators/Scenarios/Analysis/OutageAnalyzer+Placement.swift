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
    let outages = service.outages.filter { state(of: service, at: $0.start).desired == 1 }
    guard !outages.isEmpty, spec(of: service).mode != .global, !isMeantToEnd(service) else { return nil }
    let evidence = "\(service.name) has one replica, and was down \(lengthText(of: outages))."
    let description = plan.application[service.name]
    if description.isSingleWriter {
      let remedy =
        description.state == .stateless && description.role != .proxy
        ? "Do not add a replica: the work would be done twice."
        : "Do not add a replica: two would split or corrupt its state. Only the program's own replication avoids this."
      return makeFinding(.singleReplica, for: service, evidence: evidence, remedy: remedy).explaining(outages)
    }
    return makeFinding(
      .singleReplica, for: service, evidence: evidence,
      remedyWithSecondTask: "Set `deploy.replicas: 2` or more", change: .replicas(2)
    ).explaining(outages)
  }

  /// Explains each moment at which a service lost all its nodes. Of like findings, the one of the longest outage is kept.
  func detectLossesOfAllReplicas(_ service: Measurement) -> [ExperimentFinding] {
    let losses = history.lossesOfAllReplicas(ofServiceAt: index(of: service), outages: service.outages)
    var findings: [ExperimentFinding] = []
    for loss in losses.sorted(by: { $0.outages.length > $1.outages.length }) {
      guard let finding = explain(loss, of: service) else { continue }
      if let known = findings.firstIndex(where: finding.hasSameCause) {
        findings[known].outages += loss.outages
      } else {
        findings.append(finding.explaining(loss.outages))
      }
    }
    return findings
  }

  private func explain(_ loss: LossOfAllReplicas, of service: Measurement) -> ExperimentFinding? {
    // No placement survives the loss of every node at once.
    if loss.awayNodes.count == plan.cluster.nodes.count { return nil }
    let eligible = eligibleNodes(of: service)
    if !constraints(of: service).isEmpty, !eligible.isEmpty, loss.awayNodes.isSuperset(of: eligible) {
      return loss.outage == nil ? nil : pinnedServiceFinding(for: service, on: loss.nodes)
    }
    // Why the replicas did not come back is the greater question, which another rule answers.
    if loss.outage?.end == history.now || loss.replicaCount < 2 { return nil }
    if loss.outage == nil, loss.disruption.kind != .drain { return nil }
    let subject = loss.wasAtFullStrength ? "All replicas" : "The \(loss.replicaCount) remaining replicas"
    let nodes = loss.nodes.joined(separator: ", ")
    let effect = loss.outage == nil ? "they stopped together" : "it was down \(lengthText(of: loss.outages))"
    if let earlier = loss.earlierLoss, loss.disruption.zone == nil {
      let evidence =
        "\(subject) of \(service.name) had gathered on \(nodes), because Swarm does not rebalance when a node returns. "
        + "So \(effect) when \(nodes) went too."
      return gatheredReplicasFinding(for: service, loss: loss, since: earlier, evidence: evidence)
    }
    let place = loss.disruption.zone.map { "in " + $0 } ?? "on " + nodes
    let evidence = "\(subject) of \(service.name) were \(place), so \(effect)."
    if let key = loss.disruption.zone?.prefix(while: { $0 != "=" }) {
      return makeFinding(
        .replicasTogether, for: service, evidence: evidence,
        remedyWithSecondTask: "Add `deploy.placement.preferences: [{spread: node.labels.\(key)}]`",
        change: .spread(over: "node.labels.\(key)"))
    }
    if loss.nodes.count > 1 {
      return makeFinding(
        .replicasTogether, for: service, evidence: evidence,
        remedyWithSecondTask:
          "To survive the loss of so many nodes at once, run more than \(loss.awayNodes.count) replicas")
    }
    return makeFinding(
      .replicasTogether, for: service, evidence: evidence,
      remedyWithSecondTask: "Set `deploy.placement.max_replicas_per_node`, below the number of replicas",
      change: .maxReplicasPerNode(loss.replicaCount - 1))
  }

  private func gatheredReplicasFinding(
    for service: Measurement, loss: LossOfAllReplicas, since earlier: Disruption, evidence: String
  ) -> ExperimentFinding {
    var share = (loss.replicaCount - 1) / loss.nodes.count
    // A start-first update needs room for one more task, and would never end without it.
    let hasRoom = share * eligibleNodes(of: service).count > loss.replicaCount
    if spec(of: service).update?.order == .startFirst, !hasRoom { share = 0 }
    let byHand = "`docker service update --force` after a node has returned"
    var found = makeFinding(
      .notRebalanced, for: service, evidence: evidence,
      remedyWithSecondTask: share == 0
        ? "Run " + byHand : "Set `deploy.placement.max_replicas_per_node: \(share)`, or run " + byHand,
      change: share == 0 ? ServiceChange() : .maxReplicasPerNode(share))
    let period = Outage(start: earlier.start, end: loss.outage?.end ?? loss.disruption.start)
    found.events = history.events(ofServiceAt: index(of: service), leadingTo: period)
    return found
  }

  /// Reports a service that lacks replicas at the end, because the swarm could not or would not replace them.
  func detectUnreplacedTasks(_ service: Measurement) -> ExperimentFinding? {
    guard let after, service.endsShort, !monitor.isRecovering(service.name) else { return nil }
    if history.awayNodes(at: history.now).count == plan.cluster.nodes.count, !scenario.isDryRun { return nil }
    guard var found = causeOfMissingReplicas(of: service, in: after) else { return nil }
    let last = state(of: service, at: history.now)
    found.lastingShortage = last.serving > 0 ? "\(last.serving) of \(last.desired) replicas" : nil
    return found.explaining(service.outages.filter { $0.end == history.now })
  }

  private func causeOfMissingReplicas(of service: Measurement, in after: SwarmStateSnapshot) -> ExperimentFinding? {
    let pending = after.tasks(of: service.name).last { $0.isWanted && $0.state == .pending }?.error
    if let pending, let remedy = Cause.Kind.all(inTaskError: pending).lazy.compactMap(Self.capacityRemedy).first {
      return noCapacityFinding(for: service, error: pending, remedy: remedy)
    }
    let isGlobalAndGone = spec(of: service).mode == .global && after.runningNodeNames(of: service.name).isEmpty
    if !constraints(of: service).isEmpty, pending != nil || isGlobalAndGone {
      let lastWhole = history.states.last { $0.services[index(of: service)].isAtFullStrength } ?? history.states[0]
      return pinnedServiceFinding(for: service, on: history.servingNodes(of: lastWhole.services[index(of: service)]))
    }
    if let pending { return noCapacityFinding(for: service, error: pending, remedy: "Add a node.") }
    return detectEndedTasks(service, in: after)
  }

  func eligibleNodes(of service: Measurement) -> [String] {
    stackEntry(of: service).map(plan.cluster.eligibleNodeNames(for:)) ?? []
  }

  /// `nodes` are those on which it ran last.
  private func pinnedServiceFinding(for service: Measurement, on nodes: [String]) -> ExperimentFinding {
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
    let evidence =
      eligibleNodes(of: service).count == 1 && eligibleNodes(of: service) == nodes
      ? "\(service.name) is pinned to \(nodes[0]) by `\(rules)`, and could not move."
      : "\(service.name) had no node left that meets `\(rules)`."
    return makeFinding(.pinned, for: service, on: nodes, evidence: evidence, remedy: remedy)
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
    if hasHung(service), after.lastError(of: name) == nil {
      if stackEntry(of: service)?.healthCheckTolerance != nil {
        return makeFinding(
          .hangUnnoticed, for: service,
          evidence: "A task of \(name) hung, and its health check did not notice during the run.",
          remedy: "Let the `healthcheck` ask the server, and lower its `interval`, `timeout` or `retries`.")
      }
      return ExperimentFinding(
        .hangUnnoticed, of: .service(name), evidence: "A task of \(name) hung, and nothing noticed.",
        remedy: addingHealthCheck(to: service).advising("Add a `healthcheck` that asks the server."))
    }
    if let policy = spec(of: service).task.restart, policy.condition != .any || policy.maxAttempts ?? 0 > 0,
      after.tasks(of: name).count(where: \.isWanted) < state(of: service, at: history.now).desired
    {
      return notRestartedFinding(for: service, policy: policy)
    }
    guard let error = after.lastError(of: name) else { return nil }
    let remedy =
      Cause.Kind.all(inTaskError: error).contains(.missingImage)
      ? "Pull the image on every node in advance, or run a registry mirror."
      : "Remove that cause: the swarm keeps trying, also on the same node."
    return makeFinding(.tasksFail, for: service, evidence: "New tasks of \(name) failed: \(error).", remedy: remedy)
  }

  private func notRestartedFinding(for service: Measurement, policy: RestartPolicy) -> ExperimentFinding {
    let evidence = "A task of \(service.name) ended, and its restart policy did not replace it."
    guard isMeantToEnd(service) else {
      return makeFinding(
        .notRestarted, for: service, evidence: evidence,
        remedy: "Remove `deploy.restart_policy.condition` and `max_attempts`.", change: .alwaysRestart)
    }
    guard policy.condition == .onFailure, policy.maxAttempts ?? 0 > 0 else {
      return makeFinding(
        .directEffect, for: service, evidence: evidence + " That is right for work that runs once.", remedy: "")
    }
    return makeFinding(
      .notRestarted, for: service, evidence: evidence,
      remedy: "Remove `deploy.restart_policy.max_attempts`. A task that ends with success still runs only once.",
      change: .unlimitedRestarts)
  }

  /// Findings about nodes that failed and then came back. They report that a service found its data again, or that
  /// tasks that had moved away did not move back.
  var observationsOnReturnedNodes: [ExperimentFinding] {
    guard let after, history.has(.nodeLoss) else { return [] }
    let returned = Set(history.disruptions.flatMap(\.nodes)).subtracting(history.awayNodes(at: history.now))
      .intersection(after.readyNodeNames)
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
      } else if now.count < before.count, !now.contains(node), !description.isSingleWriter {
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
