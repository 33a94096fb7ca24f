import ArgumentParser
import Causes
import ExperimentBackends
import InProcessBackend
import SimBase

@testable import Applications
@testable import Experiment
@testable import ExperimentPlanning
@testable import ExperimentReports
@testable import Scenarios

/// An experiment on files that exist only in memory, in the folder `/app`.
struct TestExperiment {
  let plan: ExperimentPlan

  init(_ stack: String, _ arguments: [String] = [], files: [String: String] = [:]) throws {
    try self.init(
      arguments: ["-c", "stack.yml", "--rate", "5"] + arguments, files: files.merging(["stack.yml": stack]) { $1 })
  }

  /// Creates the experiment that an experiment file describes.
  init(file: String, files: [String: String]) throws {
    try self.init(arguments: ["experiment.yml"], files: files.merging(["experiment.yml": file]) { $1 })
  }

  private init(arguments: [String], files: [String: String]) throws {
    plan = try ExperimentDefinitionOptions.parse(arguments).makePlans(reading: Self.reader(of: files))[0]
  }

  static func reader(of files: [String: String]) -> ExperimentInputReader {
    var input = RecordedExperimentInput()
    input.workingDirectory = "/app"
    for (path, text) in files {
      input.files["/app/" + path] = Array(text.utf8)
      let parts = ["", "app"] + path.split(separator: "/").map(String.init)
      for end in 2..<parts.count { input.folders[parts[..<end].joined(separator: "/"), default: []].append(parts[end]) }
    }
    return ExperimentInputReader(input)
  }

  static func simulate(_ plans: [ExperimentPlan], seeds: [UInt64]) -> [SeedResult] {
    ParallelSeedRunner.runPlans(plans, seeds: seeds, jobs: 1)
  }

  static func simulate(_ plans: [SeededPlan]) -> [[ScenarioResult]] {
    ParallelSeedRunner.runSeededPlans(plans, jobs: 1)
  }

  /// Runs one seed of the plan's scenarios, or of the one with this name.
  func run(only scenario: String? = nil, tryingRemedies: Bool = false) throws -> ExperimentReport {
    let chosen = try plan.applyingRemedies(
      of: [], scenarios: plan.scenarios.filter { scenario == nil || $0.name == scenario })
    var report = ExperimentReport(plans: [chosen], results: Self.simulate([chosen], seeds: [1])) { _, _ in "" }
    if tryingRemedies { report.testRemedies(with: Self.simulate) }
    return report
  }
}

extension ExperimentReport {
  var kinds: [String] { causes.map(\.finding.kind.rawValue) }

  func outage(of probe: String) -> Double? { sections[0].ports.first { $0.name == probe }?.outage.max }
}
