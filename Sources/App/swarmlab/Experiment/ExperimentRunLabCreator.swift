import ClusterControl
import Experiment
import InProcessBackend
import LabClient
import LabFiles
import LabStore
import OSSupport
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
    guard var paused else {
      throw ExperimentError.badInput("--open: '\(title)' has no fault, drain or update to pause before.")
    }
    paused.run(until: paused.now)
    try launchLab(paused, of: plan, seed: seed)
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

  private func launchLab(_ simulation: Simulation, of experiment: ExperimentPlan, seed: UInt64) throws {
    let folder = try lab.labFolder()
    let hold = try writeAndLockLabFolder(folder, with: simulation, of: experiment, seed: seed)
    try ServerLauncher(folder, allowingOtherUsers: false).launch(
      holding: hold, onProgress: { CommandLineIO.showProgress($0) }, onNotice: { CommandLineIO.writeError($0) })
    CommandLineIO.showProgress("")
    withExtendedLifetime(hold) {}
  }

  private func writeAndLockLabFolder(
    _ folder: LabFolder, with simulation: Simulation, of experiment: ExperimentPlan, seed: UInt64
  ) throws -> LabLock {
    try folder.folders.createDirectories()
    let lock = try folder.folders.acquireGlobalLock()
    defer { withExtendedLifetime(lock) {} }
    let plan = LabConfiguration(
      name: folder.name, seed: seed,
      nodes: experiment.cluster.machines.map { .init(name: $0.name, address: $0.ip, daemon: $0.daemon) },
      managers: experiment.cluster.managers, block: try folder.folders.findFreeLoopbackAddressBlock(),
      catalog: experiment.images.catalog)
    guard let hold = try folder.createAndLockFolderForCopy(plan, holdingGlobalLock: lock) else {
      throw LabError.refused(
        "there is a lab \(lab.name) already. Add --name OTHER, or remove it: `\(CommandLineIO.program) down\(lab.nameArgument)`."
      )
    }
    do {
      try LabOpener(folder, plan, progress: { _ in }, remark: { CommandLineIO.writeError($0) })
        .importHistory(simulation.recorder?.inputs ?? [], end: simulation.now, traceHash: simulation.world.traceHash)
    } catch {
      // If this fails too, the folder is an abandoned copy, which a later command removes.
      _ = try? folder.remove(holdingGlobalLock: lock)
      throw error
    }
    return hold
  }
}
