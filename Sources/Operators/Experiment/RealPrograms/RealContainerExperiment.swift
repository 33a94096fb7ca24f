import Applications
import ExperimentPlanning
import ExperimentReports
import Scenarios
import SimBase

/// Runs an experiment with the user's real programs, in real time.
///
/// A `DependencySurvey` first corrects each plan's description, so that the causes of outages are found from what the
/// programs really need. Real containers cannot be copied, so each run then deploys the stacks in a new lab.
package final class RealContainerExperiment {
  /// Creates a lab with real containers for a plan, calls `body` with it, and removes it whatever happens.
  package typealias LabProvider = (
    SeededPlan, RealProgramObserver, _ body: (any ExperimentBackend) throws -> Void
  ) throws -> Void

  private let engineHost: String
  private let sharedFolders: [String]
  private let withLab: LabProvider
  private let showProgress: (String) -> Void
  private var timeLeft: RealTimeEstimate = RealTimeEstimate()
  private var stageCount: Int = 0
  private var startedStageCount: Int = 0

  package init(
    engineHost: String, sharedFolders: [String], withLab: @escaping LabProvider,
    showProgress: @escaping (String) -> Void
  ) {
    self.engineHost = engineHost
    self.sharedFolders = sharedFolders
    self.withLab = withLab
    self.showProgress = showProgress
  }

  /// Measures the application without running a scenario, and returns its corrected description as YAML.
  func describe(_ plan: ExperimentPlan, seed: UInt64, reading input: ExperimentInputReader, simulate: PlanSimulator)
    throws -> String
  {
    announce([plan], seedCount: 0)
    let correction = try survey(plan, observer: RealProgramObserver(of: plan), seed: seed, reading: input)
    return try yaml(of: correction, seed: seed, simulate: simulate)
  }

  func run(_ plans: [ExperimentPlan], seeds: [UInt64], reading input: ExperimentInputReader, simulate: PlanSimulator)
    throws -> ExperimentReport
  {
    announce(plans, seedCount: seeds.count)
    var corrections: [DescriptionCorrection] = []
    var results = seeds.map { _ in SeedResult() }
    for plan in plans {
      let observer = RealProgramObserver(of: plan)
      let correction = try survey(plan, observer: observer, seed: seeds[0], reading: input)
      corrections.append(correction)
      for (index, seed) in seeds.enumerated() {
        for scenario in plan.scenarios {
          beginStage("\(plan.title(of: scenario)), seed \(seed)", taking: .run(of: scenario, in: plan))
          try withLab(SeededPlan(correction.corrected, seed: seed), observer) { backend in
            results[index].runs.append(Self.run(scenario, of: correction.corrected, seed: seed, on: backend))
          }
        }
      }
    }
    var report = ExperimentReport(plans: corrections.map(\.corrected), results: results) { _, _ in "" }
    let descriptions = try corrections.map { try yaml(of: $0, seed: seeds[0], simulate: simulate) }
    report.addRealPrograms(corrections, descriptions: descriptions, sharedFolders: sharedFolders)
    return report
  }

  private static func run(
    _ scenario: FaultScenario, of plan: ExperimentPlan, seed: UInt64, on backend: any ExperimentBackend
  ) -> ScenarioResult {
    do {
      return try plan.runScenario(
        scenario, from: SteadyState(of: plan, on: backend, seed: seed), seed: seed, on: backend)
    } catch {
      return ScenarioResult(seed: seed, undecided: error.reason)
    }
  }

  private func survey(
    _ plan: ExperimentPlan, observer: RealProgramObserver, seed: UInt64, reading input: ExperimentInputReader
  ) throws -> DescriptionCorrection {
    beginStage(plan.title(of: FaultScenario(name: "measure the application")), taking: .survey(of: plan))
    let survey = DependencySurvey(of: plan, observer: observer, seed: seed) { [self] in showProgress("  " + $0) }
    while !survey.isComplete {
      try withLab(SeededPlan(plan, seed: seed), observer) { try survey.run(on: $0) }
    }
    return try DescriptionCorrection(of: plan, by: survey.result, reading: input)
  }

  private func yaml(of correction: DescriptionCorrection, seed: UInt64, simulate: PlanSimulator) throws -> String {
    try correction.corrected.applicationDescriptionYAML(seed: seed, notes: correction.notes, simulate: simulate)
  }

  private func announce(_ plans: [ExperimentPlan], seedCount: Int) {
    let runs = plans.flatMap { plan in plan.scenarios.map { RealTimeEstimate.run(of: $0, in: plan) } }
    stageCount = plans.count + runs.count * seedCount
    timeLeft = (plans.map(RealTimeEstimate.survey) + runs.map { $0 * seedCount }).reduce(RealTimeEstimate(), +)
    showProgress("Your programs will run on \(engineHost), and can reach the internet.")
    showProgress("This takes \(timeLeft), plus the time to pull images. Ctrl+C ends it and cleans up.")
    if runs.count * seedCount > 1 { showProgress("--fault runs a single scenario, and --describe none.") }
  }

  private func beginStage(_ title: String, taking estimate: RealTimeEstimate) {
    startedStageCount += 1
    showProgress("[\(startedStageCount)/\(stageCount)] \(title) (\(timeLeft) left)")
    timeLeft = timeLeft - estimate
  }
}
