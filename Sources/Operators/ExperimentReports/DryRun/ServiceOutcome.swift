import Causes
import Scenarios
import SimBase
import Timeline
import World

/// What a planned command does to some services, short enough to stand beside what it would do in another case.
package struct ServiceOutcome {
  package enum State {
    case runs
    /// The services fail as they did before the command.
    case keepsFailing
    case fails
  }

  package let state: State
  /// A clause, such as `wiki is down for 2.4 s`.
  package let text: String
}

extension ExperimentReport {
  /// The specs of the tasks that the runs of a dry run gave to nodes.
  package var placements: [SpecPlacement] { (dryRun?.runs ?? []).flatMap(\.placements) }

  /// Returns the worst that any run of a dry run does to some services.
  package func outcome(for services: [String]) -> ServiceOutcome {
    let runs = dryRun?.runs ?? []
    let rows = (sections[0].services + sections[0].ports).filter { services.contains($0.service) }
    let problems = runs.map { run in run.problems.filter { services.contains($0.subject.service) } }
    if let problem = problems.joined().first {
      let staysDown = rows.contains { $0.service == problem.subject.service && $0.unrecoveredRunCount > 0 }
      let what = problem.kind == .updateFailed ? "the update of \(problem.subject.service) fails" : problem.clause
      let chance = DryRunSummary.chanceNote(problems.count { !$0.isEmpty }, of: runs.count)
      return ServiceOutcome(state: .fails, text: what + (staysDown ? ", and it stays down" : "") + chance)
    }
    if let service = services.first(where: { name in runs.contains { $0.lastingFailures.contains(name) } }) {
      return ServiceOutcome(state: .keepsFailing, text: "\(service) keeps failing")
    }
    if let worst = rows.max(by: { $0.outage.max < $1.outage.max }), worst.outage.max > 0 {
      let length = worst.unrecoveredRunCount > 0 ? "for good" : "for up to \(worst.outage.max.tenths) s"
      return ServiceOutcome(
        state: .runs, text: "\(worst.name) \(worst.isPort ? "loses requests" : "is down") \(length)")
    }
    return ServiceOutcome(state: .runs, text: "the new tasks of \(services.englishList) run")
  }
}

extension Cause {
  fileprivate var clause: String { evidence.prefix(1).lowercased() + evidence.dropFirst() }
}
