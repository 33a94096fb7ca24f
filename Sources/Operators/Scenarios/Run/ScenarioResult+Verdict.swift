import Applications
import Causes
import ExperimentPlanning
import Harm
import ImageCatalog
import SimBase
import World

extension ScenarioResult {
  /// What the run has made worse, the worst first.
  package var newLosses: [Loss] {
    harm.worse(than: earlierHarm).filter { changes?.lastingFailures.contains($0.service) != true }
  }

  /// Assesses `newLosses` as the result of a change to the plan's application.
  package func assessment(as change: ChangeAssessment.Change, in plan: ExperimentPlan) -> ChangeAssessment {
    ChangeAssessment(of: newLosses, by: change) { service in
      var standing = ChangeAssessment.Standing()
      standing.isIgnored = plan.application.ignored.contains(service)
      guard let description = plan.application.services[service] else { return standing }
      standing.isCritical = description.isCritical
      standing.mayBeStore = description.role.isStore
      return standing
    }
  }

  /// What was lost before a dry run's command, and no longer is. Without a quorum, that is not known.
  package var endedLosses: [Loss] { harm.contains(.quorumLost, of: "") ? [] : earlierHarm.worse(than: harm) }

  /// Those of `newLosses` that users still feel when the run is over. Each is told once.
  package var lastingLosses: [Loss] {
    let lasting = newLosses.filter { $0.length == nil && !$0.kind.isOfTolerance && $0.premise == nil }
    return lasting.filter { loss in
      !loss.kind.isTimed || lasting.first { $0.service == loss.service } == loss
    }
  }

  /// Returns a line for each loss. A known cause takes the place of a service's losses of tasks.
  package func descriptions(of losses: [Loss]) -> [String] {
    var lines: [String] = []
    for loss in losses {
      let isOfTasks = !loss.kind.isOfData && loss.kind != .callFails
      let cause = isOfTasks ? changes?.problems.first { $0.subject.service == loss.service } : nil
      let line = cause?.evidence ?? loss.text
      if !lines.contains(line) { lines.append(line) }
    }
    return lines
  }

  /// Takes the user's word that the calls with some keys may fail, which makes their losses rest on that premise.
  package mutating func vouchForCalls(where isVouched: (_ key: String) -> Bool) {
    harm = HarmRecord(
      harm.losses.map { loss in
        guard let premise = loss.premiseOfCall, isVouched(premise.key) else { return loss }
        var vouched = loss
        vouched.premise = premise
        return vouched
      })
  }

  /// Returns a line for each threshold that a loss of this run exceeds.
  package func exceededThresholds(by loss: Loss, in scenario: FaultScenario, of plan: ExperimentPlan) -> [String] {
    guard loss.kind == .outage || loss.kind == .requestsLost, plan.concernsUsers(loss) else { return [] }
    let port = ports.first { $0.name == loss.detail }
    let exceeded = plan.spec.thresholds(for: scenario).describeExceededThresholds(
      outage: loss.length ?? window, hasEnded: loss.length != nil, lostRequests: port?.lost ?? 0,
      totalRequests: port?.requests ?? 0)
    return exceeded.map { "\(port?.name ?? loss.service): \($0)" }
  }
}

extension FaultScenario {
  package var kindOfChange: ChangeAssessment.Change { isDryRun ? .command : .fault }
}

extension ExperimentPlan {
  /// Returns whether users depend on the entry point or the service that has a loss.
  package func concernsUsers(_ loss: Loss) -> Bool {
    probesByName[loss.detail].map(isCritical) ?? application[loss.service].isCritical
  }
}
