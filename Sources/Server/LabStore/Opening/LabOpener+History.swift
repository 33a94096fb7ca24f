import EngineAPI
import EngineTypes
import OSSupport
import SimBase
import SimKernel
import Simulation
import SwarmNode
import World

extension LabOpener {
  /// Writes an in-process simulation and its recorded inputs to a newly created lab folder. The new lab's server
  /// replays those inputs, and pauses where the simulation is.
  package func importHistory(of simulation: Simulation) throws(LabError) {
    let lab = try open()
    lab.store.serverState.isPaused = true
    try store(simulation, in: lab)
  }

  /// Opens a newly created lab folder, and lets `setUp` drive its simulation. Those inputs begin the lab's journal.
  package func open(settingUpWith setUp: (inout Simulation) throws -> Void) throws -> OpenedLab {
    var lab = try open()
    var simulation = lab.world.simulation
    simulation.recorder = TraceRecorder(keepsLines: false)
    try setUp(&simulation)
    try store(simulation, in: lab)
    lab.lastRequest = simulation.recorder?.inputs.compactMap { $0.input.openedRequest?.number }.max() ?? 0
    return lab
  }

  private func store(_ simulation: Simulation, in lab: OpenedLab) throws(LabError) {
    for entry in simulation.recorder?.inputs ?? [] {
      guard let input = JournalInput(entry.input, in: simulation.world) else {
        throw .refused("this run has a step before its fault that a lab cannot repeat.")
      }
      try lab.store.journal.enqueue(JournalRecord(instant: entry.instant, replayHash: entry.replayHash, input: input))
    }
    if lab.store.journal.isFull {
      throw .refused("the set-up is larger than a lab's history may be, \(InputLimits.historyBytes >> 20) MiB.")
    }
    lab.world.simulation = simulation
    lab.world.simulation.recorder = nil
    lab.world.simulation.run(until: simulation.now)
    try lab.store.flushJournal()
    lab.store.resetReplayCPUTimeEstimate()
    try lab.store.persist(syncToDisk: true)
    try folder.markCopyAsComplete()
  }
}

extension JournalInput {
  /// Converts a simulation input. Returns nil for the kinds of input that the journal stores in a different form.
  fileprivate init?(_ input: SimulationInput, in world: World) {
    switch input {
    case .request(let id, let node, let request): self = .request(id, node: node.index, request)
    case .bytes(let id, let bytes): self = .bytes(id, bytes)
    case .closeWriting(let id): self = .closeWriting(id)
    case .hangUp(let id): self = .hangUp(id)
    case .run(let id, .outside, let arguments): self = .run(id, node: nil, arguments)
    case .run(let id, .node(let node), let arguments): self = .run(id, node: node.index, arguments)
    case .files(let node, let changes): self = .files(node: node.index, changes)
    case .fault(.powerCut(let node), nil, _): self = .fault([FaultVerb.powerCut.word, world.hostname(of: node)])
    case .run, .connect, .fault, .daemon, .real: return nil
    }
  }
}
