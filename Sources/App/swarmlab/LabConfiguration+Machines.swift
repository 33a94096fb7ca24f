import Engine
import EngineTypes
import LabStore
import OSSupport
import RealContainers
import SimBase

/// Gives the nodes of a real lab their machines.
extension LabConfiguration {
  /// Plans machines for a real lab that has none, unless its engine is too old for them. `since` is nil for a lab that
  /// has run already.
  mutating func planMachines(image: String?, since: Instant? = .zero) throws {
    guard real?.machines == nil, let engine = realEngine else { return }
    try engine.requireUsable()
    guard try engine.canRunMachines() else { return }
    real?.machines = RealMachineSettings(image: image, since: since)
    if let architecture = try engine.machineArchitecture(), architecture != .default { try use(architecture) }
  }

  /// Like `planMachines`, for a stored lab. That must open even if the machines' image cannot be made.
  func addingMachines(image: String?) throws -> LabConfiguration {
    var plan: LabConfiguration = self
    try plan.planMachines(image: image, since: nil)
    guard real?.machines == nil, plan.real?.machines != nil else { return self }
    do { try plan.provideMachineImage() } catch {
      CommandLineIO.writeError(
        "swarmlab: the lab starts without machines, so its nodes cannot be entered. Its next start tries again to make "
          + "their image: \(error)")
      return self
    }
    return plan
  }

  /// Builds or pulls the image of the nodes' machines, if they have any, and shows the progress.
  func requireMachineImage() throws(LabError) {
    guard real?.machines != nil else { return }
    do { try provideMachineImage() } catch {
      throw .refused(
        "the nodes' image cannot be made, so nothing was changed: \(error)\n"
          + "Behind a proxy, see that the engine has it, and `proxies` in docker's config.json. Or name an image of your "
          + "own with --node-image.")
    }
  }

  private func provideMachineImage() throws(RealEngineError) {
    try realEngine?.provideMachineImage { text in
      for line in text.split(whereSeparator: \.isNewline) { CommandLineIO.writeError(String(line).printable) }
    }
  }

  /// Gives an architecture to the nodes for which none is chosen.
  private mutating func use(_ architecture: MachineArchitecture) throws {
    func adapted(_ flags: DaemonFlags) throws -> DaemonFlags {
      let isChosen = MachineArchitecture.allCases.contains { flags.arguments.contains($0.daemonFlag) }
      return isChosen ? flags : try DaemonFlags(arguments: flags.arguments + [architecture.daemonFlag], isLenient: true)
    }
    machineDefaults = try adapted(machineDefaults)
    for index in nodes.indices { nodes[index].daemon = try adapted(nodes[index].daemon) }
  }
}
