import Engine
import EngineTypes
import SimBase
import SimKernel
import World

/// A weakness of the stack or cluster that an experiment run has revealed.
struct ExperimentFinding: Sendable, Archivable {
  /// The type of weakness. The raw values appear in JSON reports, and docs/reference/experiments.md lists them.
  enum Kind: String, Sendable {
    case lostQuorum = "lost-quorum"
    case singleReplica = "single-replica"
    case replicasTogether = "replicas-together"
    case noCapacity = "no-capacity"
    case pinned
    case hangUnnoticed = "hang-unnoticed"
    case notRestarted = "not-restarted"
    case tasksFail = "tasks-fail"
    case slowHealthCheck = "slow-health-check"
    case emptyVolume = "empty-volume"
    case earlyTraffic = "early-traffic"
    case hostPortMoved = "host-port-moved"
    case updateFailed = "update-failed"
    case updateStopsFirst = "update-stops-first"
  }

  var kind: Kind = .lostQuorum
  /// The affected service's name; empty if the finding concerns the whole swarm.
  var service: String = ""
  /// A description of what was observed.
  var evidence: String = ""
  var remedy: String = ""

  mutating func archive(_ a: inout Archive) {
    var kindName = kind.rawValue
    a.field(&kindName)
    if let known = Kind(rawValue: kindName) { kind = known } else { a.markCorrupt() }
    a.field(&service)
    a.field(&evidence)
    a.field(&remedy)
  }
}

/// What a scenario did to the cluster: which nodes were lost, which services hung, and whether a service update ran.
struct ScenarioImpact {
  var lostNodes: Set<String> = []
  /// The node label, such as `zone=a`, by which a fault selected its nodes; nil if no fault used a label.
  var zone: String?
  var hungServices: Set<String> = []
  var isUpdate: Bool = false

  mutating func recordFault(_ fault: Fault, selectors: [String], in cluster: any FaultTargetCluster) {
    switch fault {
    case .kill, .powerCut, .stop, .wipe, .cut, .freeze:
      lostNodes.formUnion(fault.hosts.map(cluster.hostname))
      zone = selectors.first { $0.hasPrefix("label:") }.map { String($0.dropFirst(6)) } ?? zone
    case .task(.hang, _, _, let name): hungServices.insert(String(name[..<(name.lastIndex(of: ".") ?? name.endIndex)]))
    default: break
    }
  }
}

/// Derives an experiment run's findings from its measured outages, never from inspecting the stack file alone.
struct OutageAnalysis {
  let plan: ExperimentPlan
  let steady: SteadyState
  /// The swarm's state at the end of the run; nil if it had no leader.
  let after: SwarmStateSnapshot?
  let result: ScenarioResult
  let observation: ScenarioMonitor
  let causes: ScenarioImpact
  /// Returns the reasons why a service lacks replicas at the end, as `swarmlab explain` reports them.
  let explain: (_ service: String) -> [String]

  var findings: [ExperimentFinding] {
    let rules = [
      detectSingleReplica, detectColocatedReplicas, detectUnreplacedTasks, detectSlowHealthCheck, detectEmptyVolume,
      detectTrafficBeforeListening, detectMovedHostPort, detectUpdateProblem,
    ]
    return (after == nil ? [lostQuorum] : []) + result.services.flatMap { service in rules.compactMap { $0(service) } }
  }

  private func serviceSpec(of service: ScenarioResult.AvailabilityMeasurement) -> JSON {
    (after ?? steady.view).services[service.name]?["Spec"] ?? .null
  }

  private func downtimeText(of service: ScenarioResult.AvailabilityMeasurement) -> String {
    service.endsInOutage ? "for good" : "for \(service.outages.length.tenths) s"
  }

  private var lostQuorum: ExperimentFinding {
    let count = plan.cluster.managers
    let lost = plan.cluster.nodes.filter { $0.isManager && causes.lostNodes.contains($0.name) }
    let remedy =
      if count < 3 {
        "Run 3 managers (--managers 3), so that one may fail."
      } else if causes.zone != nil {
        "Place the managers in three zones, so that no zone has half of them."
      } else {
        "Run \(max(count + 2 - (1 - count % 2), lost.count * 2 + 1)) managers, or keep so many from failing together."
      }
    let cause = lost.isEmpty ? "" : " with \(lost.count) of \(count) managers"
    return ExperimentFinding(
      kind: .lostQuorum, evidence: "The swarm lost its quorum\(cause): no task could be replaced or updated.",
      remedy: remedy)
  }

  private func detectSingleReplica(_ service: ScenarioResult.AvailabilityMeasurement) -> ExperimentFinding? {
    guard steady.replicas[service.name] == 1, !service.outages.isEmpty,
      serviceSpec(of: service)["Mode"]["Global"].isNull
    else { return nil }
    return ExperimentFinding(
      kind: .singleReplica, service: service.name,
      evidence: "\(service.name) has one replica, and was down \(downtimeText(of: service)).",
      remedy: "Set `deploy.replicas: 2` or more, if the program can run twice.")
  }

  /// Reports a service whose replicas were all on the failed nodes.
  private func detectColocatedReplicas(_ service: ScenarioResult.AvailabilityMeasurement) -> ExperimentFinding? {
    let nodes = steady.view.runningNodeNames(of: service.name)
    guard steady.replicas[service.name] ?? 0 > 1, !service.outages.isEmpty, !service.endsInOutage,
      causes.lostNodes.isSuperset(of: nodes)
    else { return nil }
    let key = causes.zone?.prefix { $0 != "=" }
    return ExperimentFinding(
      kind: .replicasTogether, service: service.name,
      evidence:
        "All replicas of \(service.name) were \(causes.zone.map { "in " + $0 } ?? "on " + nodes.joined(separator: ", ")), so it was down \(downtimeText(of: service)).",
      remedy: key.map { "Add `deploy.placement.preferences: [{spread: node.labels.\($0)}]`." }
        ?? (nodes.count == 1
          ? "Set `deploy.placement.max_replicas_per_node`, below the number of replicas."
          : "Run more than \(causes.lostNodes.count) replicas, if it must survive the loss of so many nodes at once."))
  }

  /// Reports a service that still lacked replicas at the end, although the swarm had a leader.
  private func detectUnreplacedTasks(_ service: ScenarioResult.AvailabilityMeasurement) -> ExperimentFinding? {
    guard let after, service.endsShort, !observation.isProgressing else { return nil }
    let name = service.name
    let spec = serviceSpec(of: service)
    func makeFinding(_ kind: ExperimentFinding.Kind, evidence: String, remedy: String) -> ExperimentFinding {
      ExperimentFinding(kind: kind, service: name, evidence: evidence, remedy: remedy)
    }
    let pending = after.tasks(of: name).last { $0.isWanted && $0.state == "pending" }?.error
    func makeNoCapacityFinding(error: String, remedy: String) -> ExperimentFinding {
      let messages = ["There was no capacity to reschedule \(name): \(error)."] + explain(name)
      return makeFinding(.noCapacity, evidence: messages.joined(separator: " "), remedy: remedy)
    }
    if let pending, let remedy = TaskErrorCause.parseAll(in: pending).compactMap(capacityAdvice).first {
      return makeNoCapacityFinding(error: pending, remedy: remedy)
    }
    let constraints = spec["TaskTemplate"]["Placement"]["Constraints"].array?.compactMap(\.string) ?? []
    if !constraints.isEmpty,
      pending != nil || !spec["Mode"]["Global"].isNull && after.runningNodeNames(of: name).isEmpty
    {
      return makeFinding(
        .pinned,
        evidence:
          "\(name) is pinned to \(steady.view.runningNodeNames(of: name).joined(separator: ", ")) by `\(constraints.joined(separator: "`, `"))`, and could not move.",
        remedy:
          "Remove the constraint, or let more nodes meet it (--label). If it is there for a volume, move that to shared storage."
      )
    }
    if let pending { return makeNoCapacityFinding(error: pending, remedy: "Add a node.") }
    if causes.hungServices.contains(name), after.lastError(of: name) == nil {
      return makeFinding(
        .hangUnnoticed, evidence: "A task of \(name) hung, and nothing noticed.",
        remedy: "Add a `healthcheck` that asks the server.")
    }
    let policy = spec["TaskTemplate"]["RestartPolicy"]
    if policy["Condition"].string ?? "any" != "any" || policy["MaxAttempts"].int ?? 0 > 0,
      after.tasks(of: name).count(where: \.isWanted) < steady.replicas[name] ?? 0
    {
      return makeFinding(
        .notRestarted, evidence: "A task of \(name) ended, and its restart policy did not replace it.",
        remedy: "Remove `deploy.restart_policy.condition` and `max_attempts`.")
    }
    guard let error = after.lastError(of: name) else { return nil }
    let remedy =
      TaskErrorCause.parseAll(in: error).contains(.missingImage)
      ? "Pull the image on every node in advance, or run a registry mirror."
      : "Remove that cause: the swarm keeps trying, also on the same node."
    return makeFinding(.tasksFail, evidence: "New tasks of \(name) failed: \(error).", remedy: remedy)
  }

  private func capacityAdvice(for cause: TaskErrorCause) -> String? {
    switch cause {
    case .insufficientResources: "Add a node, or lower `deploy.resources.reservations`, so that the rest can take over."
    case .maxReplicasPerNode: "Add a node, or raise `deploy.placement.max_replicas_per_node`."
    case .hostPortInUse: "Add a node, or publish the port through the routing mesh (`mode: ingress`)."
    default: nil
    }
  }

  private func detectSlowHealthCheck(_ service: ScenarioResult.AvailabilityMeasurement) -> ExperimentFinding? {
    guard causes.hungServices.contains(service.name), service.shortages.length > .minutes(1),
      let error = after?.lastError(of: service.name), TaskErrorCause.parseAll(in: error).contains(.unhealthy)
    else { return nil }
    return ExperimentFinding(
      kind: .slowHealthCheck, service: service.name,
      evidence: "A task of \(service.name) hung, and it took \(service.shortages.length.tenths) s to replace it.",
      remedy: "Lower `healthcheck.interval` and `timeout`, which are 30 s each unless set, or `retries`.")
  }

  private func localVolumeNames(in object: JSON?) -> [String] {
    (object?["Spec"]["TaskTemplate"]["ContainerSpec"]["Mounts"].array ?? []).filter { mount in
      let driver = mount["VolumeOptions"]["DriverConfig"]
      let isShared =
        !["", "local"].contains(driver["Name"].string ?? "")
        || ["nfs", "nfs4", "cifs"].contains(driver["Options"]["type"].string)
      return mount["Type"] == "volume" && mount["ReadOnly"].bool != true && !isShared
    }.compactMap { $0["Source"].string }
  }

  private func detectEmptyVolume(_ service: ScenarioResult.AvailabilityMeasurement) -> ExperimentFinding? {
    for volume in localVolumeNames(in: steady.view.services[service.name]) {
      let holders = steady.view.services.filter { localVolumeNames(in: $0.value).contains(volume) }.flatMap {
        steady.view.runningNodeNames(of: $0.key)
      }
      guard let node = after?.runningNodeNames(of: service.name).first(where: { !holders.contains($0) }) else {
        continue
      }
      return ExperimentFinding(
        kind: .emptyVolume, service: service.name,
        evidence:
          "\(service.name) came back on \(node) with an empty volume \(volume); its data stayed on \(steady.view.runningNodeNames(of: service.name).joined(separator: ", ")).",
        remedy:
          "Put the volume on shared storage (`driver_opts: {type: nfs, o: addr=SERVER, device: \":/path\"}`), or pin the service to its node and accept the outage."
      )
    }
    return nil
  }

  private func requestsLostBeforeListening(at service: ScenarioResult.AvailabilityMeasurement) -> Int {
    let times = result.services.firstIndex { $0.name == service.name }.map { observation.notListeningTimes[$0] } ?? []
    return zip(steady.probes, observation.losses).reduce(0) { count, pair in
      count
        + pair.1.count { loss in
          // Behind a proxy, a refused connection shows as the proxy's error.
          (pair.0.service == service.name ? loss.outcome.isPortClosed : loss.outcome.isServerError)
            && times.contains { $0.start < loss.time && loss.time <= $0.end }
        }
    }
  }

  private func detectTrafficBeforeListening(_ service: ScenarioResult.AvailabilityMeasurement) -> ExperimentFinding? {
    let count = requestsLostBeforeListening(at: service)
    if count == 0 { return nil }
    return ExperimentFinding(
      kind: .earlyTraffic, service: service.name,
      evidence: "\(count) requests were sent to a new task of \(service.name) before its server listened.",
      remedy: "Add a `healthcheck` that asks the server: a task gets no traffic until it has passed.")
  }

  private func detectMovedHostPort(_ service: ScenarioResult.AvailabilityMeasurement) -> ExperimentFinding? {
    let isLost = zip(steady.probes, result.ports).contains {
      $0.isHostMode && $0.service == service.name && $1.endsInOutage
    }
    guard isLost, !service.endsShort else { return nil }
    return ExperimentFinding(
      kind: .hostPortMoved, service: service.name,
      evidence: "\(service.name) publishes a port in host mode, and moved to a node that its clients do not ask.",
      remedy: "Publish the port with `mode: ingress`, or run the service with `deploy.mode: global`.")
  }

  private func detectUpdateProblem(_ service: ScenarioResult.AvailabilityMeasurement) -> ExperimentFinding? {
    guard causes.isUpdate else { return nil }
    let status = after?.services[service.name]?["UpdateStatus"] ?? .null
    if let state = status["State"].string, state == "paused" || state.hasPrefix("rollback") {
      return ExperimentFinding(
        kind: .updateFailed, service: service.name,
        evidence:
          "The update of \(service.name) failed (\(state)): \(after?.lastError(of: service.name) ?? status["Message"].string ?? "").",
        remedy: "Correct the new version"
          + (state == "paused" ? ", and set `deploy.update_config.failure_action: rollback`." : "."))
    }
    // Two tasks at once must not write to one volume, so stop-first is right for such a service.
    guard !service.outages.isEmpty, causes.lostNodes.isEmpty,
      localVolumeNames(in: steady.view.services[service.name]).isEmpty,
      serviceSpec(of: service)["UpdateConfig"]["Order"] != "start-first"
    else { return nil }
    return ExperimentFinding(
      kind: .updateStopsFirst, service: service.name,
      evidence:
        "The update stopped every task of \(service.name) before a new one ran, for \(service.outages.length.tenths) s.",
      remedy: "Set `deploy.update_config.order: start-first`, or update fewer replicas at a time than there are.")
  }
}
