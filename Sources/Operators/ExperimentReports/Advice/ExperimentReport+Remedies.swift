import Applications
import Causes
import ExperimentPlanning
import ImageCatalog
import Scenarios
import ServiceReading
import SimBase
import World

/// Tries the remedies of a report.
extension ExperimentReport {
  /// The maximum number of remedies that one experiment tests. Each test deploys the stack again.
  private static let trialLimit: Int = 24
  /// From this many like remedies on, they share a deployment.
  private static let fewestSharingRemedies: Int = 4

  private typealias Candidate = (causeIndex: Int, setup: RemedyTrial.Setup)

  /// Tries each remedy that changes a critical service, worst finding first, and drops those that do not help.
  package mutating func testRemedies(with simulate: PlanSimulator) {
    let candidates = causes.indices.filter { !causes[$0].finding.remedy.change.isEmpty && isCritical(causes[$0]) }
    var batch: [Candidate] = []
    for (rank, index) in candidates.sorted(by: { causes[$1].finding.harm < causes[$0].finding.harm }).enumerated() {
      let finding = causes[index].finding
      let section = sections[causes[index].sectionIndex]
      let description = section.plan.application[finding.service]
      if section.plan.isReal {
        causes[index].trial = .notTried(reason: "remedies are tried only in the simulator.")
      } else if section.plan.application.facts[finding.service]?.service.isCaptured == true {
        causes[index].trial = .notTried(reason: "a remedy changes a stack file; give the service's file with -c.")
      } else if finding.remedy.change.replicaCount != nil, description.state == .data, description.storage != .shared {
        causes[index].trial = .splitsData
      } else if rank >= Self.trialLimit {
        causes[index].trial = .notTried(reason: "only the \(Self.trialLimit) worst findings are.")
      } else {
        let runs = section.runs(showing: finding)
        batch.append((index, RemedyTrial.Setup(of: finding, in: section.plan, scenario: section.scenario, runs: runs)))
      }
    }
    for group in groupsSharingDeployment(among: batch) { tryTogether(group, with: simulate) }
    runTrials(batch, with: simulate)
    testRecoveryCommands(with: simulate)
  }

  private mutating func runTrials(_ batch: [Candidate], with simulate: PlanSimulator) {
    var trials: [(causeIndex: Int, setup: RemedyTrial.Setup, plan: ExperimentPlan)] = []
    for (index, setup) in batch where causes[index].trial == nil {
      if let plan = try? setup.original.applyingRemedies(of: [setup.finding], scenarios: [setup.scenario]) {
        trials.append((index, setup, plan))
      } else {
        causes[index].trial = .notTried(reason: "the stack file's `version` is too old for this setting.")
      }
    }
    let seeded: [SeededPlan] = trials.flatMap { _, setup, plan in setup.runs.map { SeededPlan(plan, seed: $0.seed) } }
    var results = simulate(seeded)[...]
    for (index, setup, plan) in trials {
      let trial = RemedyTrial(setup, changed: plan, results: results.prefix(setup.runs.count).flatMap { $0 })
      results = results.dropFirst(setup.runs.count)
      causes[index].trial = trial
      if trial.hasFailed { causes[index].finding.remedy = Remedy().advising(trial.text) }
    }
  }

  /// Groups the remedies of one kind whose services share no entry point, so that none gets the credit for another. Two are
  /// enough for a rolling reboot, which is long.
  private func groupsSharingDeployment(among candidates: [Candidate]) -> [[Candidate]] {
    var groups: [[Candidate]] = []
    for candidate in candidates {
      let own = candidate.setup
      let fitting = groups.firstIndex { group in
        group.allSatisfy { _, other in
          other.finding.kind == own.finding.kind && other.original.spec.variant == own.original.spec.variant
            && !other.finding.harm.entryPoints.contains(where: own.finding.harm.entryPoints.contains)
        }
      }
      if let fitting { groups[fitting].append(candidate) } else { groups.append([candidate]) }
    }
    return groups.filter { $0.count >= Self.fewestSharingRemedies || $0.count { $0.setup.scenario.isSequence } > 1 }
  }

  /// Applies several remedies to one copy of the stack. One that does not help there is left for a trial of its own.
  private mutating func tryTogether(_ group: [Candidate], with simulate: PlanSimulator) {
    guard var plan = try? group[0].setup.original.applyingRemedies(of: group.map(\.setup.finding), scenarios: []) else {
      return
    }
    let seeded = Set(group.flatMap { $0.setup.runs.map(\.seed) }).sorted().map { seed in
      var names: Set<String> = []
      let needed = group.map(\.setup).filter { $0.runs.contains { $0.seed == seed } }
      plan.scenarios = needed.map(\.scenario).filter { names.insert($0.name).inserted }
      return SeededPlan(plan, seed: seed)
    }
    let results = zip(seeded, simulate(seeded)).flatMap { zip($0.plan.scenarios.map(\.name), $1) }
    for (index, setup) in group {
      let own = results.filter { name, run in name == setup.scenario.name && setup.runs.contains { $0.seed == run.seed }
      }
      let trial = RemedyTrial(setup, changed: plan, results: own.map(\.1))
      if trial.hasHelped { causes[index].trial = trial }
    }
  }

  /// Looks for commands that restore each broken service for which no stack change is suggested. It repeats the
  /// service's worst run, and tests the commands that `swarmlab explain` suggests.
  ///
  /// Services that hold data are skipped, because a command that restores their tasks may lose the data.
  private mutating func testRecoveryCommands(with simulate: PlanSimulator) {
    var repeats: [(causeIndex: Int, plan: SeededPlan)] = []
    for (index, cause) in causes.enumerated().prefix(Self.trialLimit) {
      let section = sections[cause.sectionIndex]
      guard [.tasksFail, .updateFailed, .updateStuck].contains(cause.finding.kind), cause.trial == nil,
        isCritical(cause), !section.plan.isReal, section.plan.application[cause.finding.service].state != .data
      else { continue }
      var scenario = section.scenario
      scenario.serviceToRecover = cause.finding.service
      guard let plan = try? section.plan.applyingRemedies(of: [], scenarios: [scenario]) else { continue }
      repeats.append((index, SeededPlan(plan, seed: cause.seed)))
    }
    for (index, runs) in zip(repeats.map(\.causeIndex), simulate(repeats.map(\.plan))) {
      causes[index].recoveryCommands = runs.first?.recovery ?? []
    }
  }
}
