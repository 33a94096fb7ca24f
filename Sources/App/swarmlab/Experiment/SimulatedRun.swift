import Experiment
import InProcessBackend
import LabStore
import OSSupport
import Personas
import SimBase
import Simulation
import World

/// A simulation of an experiment's plan, with its recorded inputs, from which a lab can be made.
struct SimulatedRun {
  let plan: ExperimentPlan
  let simulation: Simulation
  /// The speed of the lab's clock; nil to begin paused.
  var speed: Double?

  /// The lab's configuration, which still needs a name and a block of addresses.
  var configuration: LabConfiguration {
    LabConfiguration(
      name: "", seed: simulation.world.plan.seed,
      nodes: plan.cluster.machines.map { .init(name: $0.name, address: $0.ip, daemon: $0.daemon) },
      managers: plan.cluster.managers, speed: speed ?? 1, catalog: plan.catalog)
  }

  /// Writes the run's history into a new lab's folder.
  func write(into folder: LabFolder, as configuration: LabConfiguration) throws(LabError) {
    // As in a saved lab, containers see only the folders of this machine that the user mounts from now on.
    if plan.catalog.captured != nil { try Files.write([], to: folder.progressPath) }
    try LabOpener(folder, configuration, progress: { _ in }, remark: { CommandLineIO.writeError($0) })
      .importHistory(of: simulation, isPaused: speed == nil)
  }
}
