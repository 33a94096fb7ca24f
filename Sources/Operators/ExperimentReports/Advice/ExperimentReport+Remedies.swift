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
  /// The number of remedies that are simulated together. Each has its own copy of the plan in memory meanwhile.
  private static let trialBatchSize: Int = 8

  /// Tries each remedy that changes a critical service, worst finding first, and drops those that do not help.
  package mutating func testRemedies(with simulate: PlanSimulator) {
    let candidates = causes.indices.filter { !causes[$0].finding.remedy.change.isEmpty && isCritical(causes[$0]) }
    var batch: [(causeIndex: Int, setup: RemedyTrial.Setup)] = []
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
      } else if let setup = try? RemedyTrial.Setup(
        of: finding, in: section.plan, scenario: section.scenario, runs: section.runs(showing: finding))
      {
        batch.append((index, setup))
      } else {
        causes[index].trial = .notTried(reason: "the stack file's `version` is too old for this setting.")
      }
      if batch.count == Self.trialBatchSize { runTrials(exchange(&batch, with: []), with: simulate) }
    }
    runTrials(batch, with: simulate)
    testRecoveryCommands(with: simulate)
  }

  private mutating func runTrials(_ batch: [(causeIndex: Int, setup: RemedyTrial.Setup)], with simulate: PlanSimulator)
  {
    tryTogether(batch.filter { $0.setup.changed.scenarios.first?.event == .reboot }, with: simulate)
    let batch = batch.filter { causes[$0.causeIndex].trial == nil }
    var results = simulate(batch.flatMap(\.setup.seededPlans))[...]
    for (index, setup) in batch {
      let trial = RemedyTrial(setup, results: results.prefix(setup.runs.count).flatMap { $0 })
      results = results.dropFirst(setup.runs.count)
      causes[index].trial = trial
      if trial.hasFailed { causes[index].finding.remedy = Remedy().advising(trial.text) }
    }
  }

  /// Tries one kind of remedy on several services in one run, since a rolling reboot is long and meets them all. A remedy
  /// that does not help there is left for a trial of its own.
  private mutating func tryTogether(
    _ batch: [(causeIndex: Int, setup: RemedyTrial.Setup)], with simulate: PlanSimulator
  ) {
    guard let (firstIndex, first) = batch.first else { return }
    let seeds = first.runs.map(\.seed)
    let alike = batch.filter { index, setup in
      causes[index].sectionIndex == causes[firstIndex].sectionIndex && setup.finding.kind == first.finding.kind
        && Set(setup.runs.map(\.seed)) == Set(seeds)
    }
    guard alike.count > 1,
      let plan = try? first.original.applyingRemedies(
        of: alike.map(\.setup.finding), scenarios: first.changed.scenarios)
    else { return }
    let results = simulate(seeds.map { SeededPlan(plan, seed: $0) }).flatMap(\.self)
    for (index, setup) in alike {
      let trial = RemedyTrial(setup, results: results)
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
