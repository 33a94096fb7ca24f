import Applications
import Causes
import ExperimentPlanning
import Harm
import SimBase
import SwarmModel
import World

/// Derives the findings of one run from its measurements and the application's description.
///
/// This file applies the rules. They are grouped by topic: `+Placement`, `+State`, `+Traffic` and `+Updates`.
struct OutageAnalyzer {
  typealias Measurement = ScenarioResult.AvailabilityMeasurement

  let plan: ExperimentPlan
  let scenario: FaultScenario
  let steady: SteadyState
  /// The swarm's state at the end of the run; nil if it had no leader.
  let after: SwarmStateSnapshot?
  let result: ScenarioResult
  let monitor: ScenarioMonitor
  let impact: ScenarioDisruptions
  let ledger: DataLedger
  /// Returns the reasons why a service lacks replicas at the end, as `swarmlab explain` reports them.
  let explain: (_ service: String) -> [Cause]

  /// The report must give a cause for every outage that is longer than this.
  static let noticeableOutage: Duration = .seconds(1)

  var findings: [ExperimentFinding] {
    var findings = after == nil ? [lostQuorum] : []
    let closed = zip(steady.probes, result.ports).filter { $0.isHostMode && $1.endsInOutage }.map(\.0.service)
    for service in result.services { findings += self.findings(for: service, servicesWithClosedHostPort: closed) }
    findings += findingsForUnexplainedOutages(given: findings) + observationsOnReturnedNodes
    let losses = result.intolerableLosses(in: plan, isDryRun: scenario.isDryRun)
    for index in findings.indices { findings[index].breach = losses.first(where: findings[index].cause.explains)?.text }
    return findings.map(addingTriggerAndHarm)
  }

  private func findings(for service: Measurement, servicesWithClosedHostPort: [String]) -> [ExperimentFinding] {
    let ofReplicas: [ExperimentFinding?] =
      plan.application[service.name].members.isEmpty
      ? [
        detectSingleReplica(service), detectColocatedReplicas(service), detectUnreplacedTasks(service),
        detectConcurrentWriters(service),
      ] : [detectLostStoreQuorum(service), detectSingleEntryMemberOutage(service)]
    let common: [ExperimentFinding?] = [
      detectSlowHealthCheck(service), detectLostData(service), detectTrafficBeforeListening(service),
      detectStaleRoute(service), detectMovedHostPort(service, servicesWithClosedHostPort: servicesWithClosedHostPort),
      detectUpdateProblem(service),
    ]
    let found = (ofReplicas + common).compactMap { $0 }
    // A second replica would be pinned too, and a single writer cannot have one.
    let isSingleWriter = plan.application[service.name].isSingleWriter
    let hasOtherCause = found.contains { $0.kind == .pinned || $0.kind == .emptyVolume && isSingleWriter }
    return hasOtherCause ? found.filter { $0.kind != .singleReplica } : found
  }

  private func addingTriggerAndHarm(_ finding: ExperimentFinding) -> ExperimentFinding {
    var finding = finding
    let name = finding.service.isEmpty ? nil : finding.service
    finding.trigger = FindingTrigger(
      impact, service: name, hasOneTask: steady.replicas[finding.service] == 1, scenario: scenario.name)
    switch finding.kind {
    case .unbalanced, .dataFound, .severalWriters, .lostQuorum, .updateStuck, .earlyTraffic, .staleRoute: break
    case .emptyVolume: finding.harm = plan.harm(causedBy: finding.service, in: result)
    default:
      if finding.harm.outage == .zero { finding.harm = plan.harm(causedBy: finding.service, in: result) }
      finding.harm.losesData = false
      if finding.kind == .deadTaskTraffic { finding.harm.isPartial = true }
    }
    return finding
  }

  // MARK: What the rules share

  /// Returns a service's spec at the end of the run, which an update may have changed.
  func spec(of service: Measurement) -> ServiceSpec {
    (after ?? steady.view).specs[service.name]?.value ?? ServiceSpec()
  }

  func constraints(of service: Measurement) -> [String] { spec(of: service).task.placement?.constraints ?? [] }

  func stackEntry(of service: Measurement) -> StackService? { plan.application.facts[service.name]?.service }

  func downtimeText(of service: Measurement) -> String {
    service.endsInOutage ? "for good" : "for \(service.outages.length.tenths) s"
  }

  func makeFinding(
    _ kind: Cause.Kind, for service: Measurement, on nodes: [String] = [], evidence: String, remedy advice: String,
    change: ServiceChange = ServiceChange(), manualStep: String? = nil
  ) -> ExperimentFinding {
    let remedy = Remedy.update(service.name, change).advising(advice, after: manualStep)
    return ExperimentFinding(kind, of: .service(service.name, on: nodes), evidence: evidence, remedy: remedy)
  }

  /// Returns a finding whose remedy runs one more task at a time, or puts tasks on more nodes. Unless that is known to
  /// be safe, the remedy states its condition, and the change is left to the user. `remedy` has no full stop.
  func makeFinding(
    _ kind: Cause.Kind, for service: Measurement, evidence: String, remedyWithSecondTask remedy: String,
    change: ServiceChange = ServiceChange()
  ) -> ExperimentFinding {
    var found = makeFinding(kind, for: service, evidence: evidence, remedy: remedy + ".", change: change)
    guard let risk = plan.application.riskOfSecondTask(of: service.name) else { return found }
    found.remedy = found.remedy.advising("\(remedy), if \(risk.condition).", after: risk.manualStep(for: service.name))
    if case .localMount = risk { found.remedy.advice += " " + risk.explanation }
    return found
  }

  private var lostQuorum: ExperimentFinding {
    let count = plan.cluster.managers
    let lost = plan.cluster.nodes.filter { $0.isManager && ($0.isDown || impact.lostNodes.contains($0.name)) }
    let nextOddCount: Int = count.isMultiple(of: 2) ? count + 1 : count + 2
    let needed: Int = max(nextOddCount, lost.count * 2 + 1)
    let remedy: String =
      if count < 3 {
        "Run 3 managers\(plan.spec.captured == nil ? " (--managers 3)" : ""), so that one may fail."
      } else if impact.zone != nil {
        "Place the managers in three zones, so that no zone has half of them."
      } else {
        "Run \(needed) managers, or keep so many from failing together."
      }
    let cause = lost.isEmpty ? "" : " with \(lost.count) of \(count) managers"
    return ExperimentFinding(
      .lostQuorum, of: .nodes(lost.map(\.name)),
      evidence: "The swarm lost its quorum\(cause): no task could be replaced or updated.",
      remedy: Remedy().advising(remedy))
  }
}
