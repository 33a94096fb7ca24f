import Applications
import ArgumentParser
import ClusterControl
import ExperimentBackends
import ExperimentPlanning
import InProcessBackend
import LabFiles
import LabStore
import OSSupport
import Scenarios
import SimBase
import Simulation
import World

/// Implements `swarmlab experiment --open`. It repeats one run of an experiment in this process, stops at the moment
/// when the fault is injected, and creates a lab from that state.
struct ExperimentRunLabCreator {
  let plans: [ExperimentPlan]
  let lab: LabNameOption

  func openScenarioAsLab(_ title: String, seed: UInt64) throws {
    let all = plans.flatMap { plan in plan.scenarios.map { (plan: plan, scenario: $0, title: plan.title(of: $0)) } }
    guard let (plan, scenario, _) = all.first(where: { $0.title == title }) else {
      throw ExperimentError.badInput(
        "--open: there is no scenario '\(title)'; there are: \(all.map(\.title).joined(separator: "; ")).")
    }
    let backend = try InProcessBackend(plan, seed: seed, recorder: TraceRecorder(keepsLines: false))
    var paused: Simulation?
    let result = try plan.runScenario(scenario, seed: seed, on: backend) { paused = backend.simulation }
    guard let paused else {
      throw ExperimentError.badInput("--open: '\(title)' has no fault, drain or update to pause before.")
    }
    let source = LabSource(plan, seed: seed) { folder, configuration in
      try LabOpener(folder, configuration, progress: { _ in }, remark: { CommandLineIO.writeError($0) })
        .importHistory(of: paused)
    }
    try LabUpCommand.parse(["--name=" + lab.name]).startLabServer(from: source) { _, _, _ in }
    let program = CommandLineIO.program
    CommandLineIO.printLine(
      "Lab \(lab.name) is seed \(seed) of \"\(title)\", paused just before its fault. The run went on like this:"
        .printable)
    for step in result.performedSteps {
      let tokens = step.command.split(separator: " ", maxSplits: 2)
      let line =
        tokens.count == 3 && tokens[0] == "swarmlab"
        ? "\(program) \(tokens[1])\(lab.nameArgument) \(tokens[2])" : step.command
      CommandLineIO.printLine("  \(line)\(step.time >= .seconds(1) ? "   # at \(step.time.tenths) s" : "")".printable)
    }
    CommandLineIO.printLine(
      "`\(program) clock resume\(lab.nameArgument)` lets time pass, as docker commands need; `\(program) dashboard\(lab.nameArgument)` shows the swarm."
    )
  }
}
