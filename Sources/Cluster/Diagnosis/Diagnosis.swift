import Causes
import ServiceReading
import SimBase

/// The root causes of what is wrong with a swarm, worst first.
///
/// The rules in `Rules/` run from the machines up to the requests. A later rule files its finding under an earlier one
/// that explains it, so each root cause is listed once. This module cannot import `World`, and so cannot know which
/// faults were injected.
package struct Diagnosis {
  package let evidence: SwarmEvidence
  package internal(set) var findings: [Finding] = []
  let directory: ServiceDirectory

  package init(_ evidence: SwarmEvidence) {
    self.evidence = evidence
    let hostNetworks = evidence.networks.filter { $0.driver == "host" }.map(\.id)
    directory = ServiceDirectory(evidence.services.map(\.spec), hostNetworks: hostNetworks)
    examineMachines()
    examineLinks()
    examineQuorum()
    examineNodes()
    examineGossip()
    examineSubnets()
    for link in evidence.poorServiceLinks { examineQuality(of: link) }
    for service in evidence.services { examineReferences(of: service) }
    examineProxies()
    // A service that names one without tasks comes later, so that it finds the other's cause.
    let dependents = Set(evidence.services.filter { !missingDependencies(of: $0).isEmpty }.map(\.name))
    for isDependent in [false, true] {
      for service in evidence.services where dependents.contains(service.name) == isDependent { examine(service) }
    }
    examineTraffic()
    examineFlapping()
    for service in evidence.services { examineData(of: service) }
    findings = Finding.Severity.allCases.reversed().flatMap { severity in
      findings.filter { $0.severity == severity }.sorted { $0.services.count > $1.services.count }
    }
  }

  private mutating func examine(_ service: ObservedService) {
    examineFailures(of: service)
    examinePlacement(of: service)
    examineAddresses(of: service)
    examineWaitingTasks(of: service)
    examineUpdate(of: service)
    examineReplicaCount(of: service)
    examineUnpushedImage(of: service)
    examineGatheredTasks(of: service)
    examineLastReplacement(in: service)
    offerRollbacksOfSlips(in: service)
  }

  mutating func add(_ finding: Finding) { findings.append(finding) }

  /// Files a finding under each root cause that explains it. If there is none, it is a root cause itself.
  mutating func add(_ finding: Finding, under explains: (Finding) -> Bool) {
    if !addEffect(finding, under: explains) { add(finding) }
  }

  /// Files a finding under each root cause that explains it, and returns whether there is one.
  @discardableResult
  mutating func addEffect(_ finding: Finding, under explains: (Finding) -> Bool) -> Bool {
    var effect = finding
    effect.effects = []
    let roots = findings.indices.filter { explains(findings[$0]) }
    for index in roots { findings[index].effects += [effect] + finding.effects }
    return !roots.isEmpty
  }

  /// Files an effect under a cause that several services may share, such as a missing image.
  mutating func add(_ effect: Finding, underShared root: Finding) {
    let isSame: (Finding) -> Bool = { $0.cause.kind == root.cause.kind && $0.cause.evidence == root.cause.evidence }
    if !findings.contains(where: isSame) { add(root) }
    addEffect(effect, under: isSame)
  }

  /// Returns the time since an event, such as `3 minutes ago`.
  func ago(_ time: Timestamp) -> String { "\(max(.zero, evidence.now - time).inWords) ago" }
}

extension Finding {
  /// Returns whether it is of one of these kinds, and affects one of these nodes.
  func isOne(of kinds: [Cause.Kind], affecting names: [String]) -> Bool {
    kinds.contains(cause.kind) && nodes.overlaps(names)
  }

  /// Returns whether it, or one of its effects, says why a service lacks tasks.
  func keepsTasksFromRunning(of service: String) -> Bool {
    withEffects.contains { $0.cause.subject.service == service && $0.isAboutTasks }
  }

  /// Whether it is about the link between two services, and not that between nodes.
  package var isAboutServiceLink: Bool { cause.kind == .poorLink && cause.subject.nodes.isEmpty }

  /// Whether it keeps tasks from running, and not only requests from being answered.
  package var isAboutTasks: Bool {
    let traffic: [Cause.Kind] = [
      .wrongPort, .noSharedNetwork, .unknownName, .proxyRoute, .idleConnections, .requestsFail, .hangUnnoticed,
      .portClosed, .gossipBroken, .smallMTU, .updateRolledBack, .emptyVolume,
    ]
    if isAboutServiceLink { return false }
    return ownSeverity >= .risk && !traffic.contains(cause.kind)
  }
}

extension ObservedService {
  /// How bad it is that the service lacks tasks.
  var shortageSeverity: Finding.Severity { runningTasks.isEmpty && !isJob ? .outage : .degraded }

  /// `docker service ps`, with a task's error.
  func quoteTasks(_ error: String = "") -> Finding.Quote {
    .docker("service", "ps", "--no-trunc", name, prints: [CredentialMask(self).masking(error)])
  }

  func quoteLog(_ lines: [String], of task: ObservedTask) -> Finding.Quote {
    let mask = CredentialMask(self)
    let tail = "\(EvidenceReader.logLineCount)"
    return .docker("service", "logs", "--raw", "--tail", tail, task.id, prints: lines.map(mask.masking))
  }

  func remedy(_ change: ServiceChange, _ advice: String, cost: Remedy.Cost = .changesSettings) -> Remedy {
    Remedy.update(name, change, cost: cost).advising(advice)
  }
}
