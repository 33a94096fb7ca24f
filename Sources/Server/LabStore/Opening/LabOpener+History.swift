import OSSupport
import SimBase
import SimKernel
import Simulation
import World

extension LabOpener {
  /// Writes the recorded inputs of an in-process simulation to a newly created lab folder. The new lab's server replays
  /// those inputs, and continues from `end`.
  package func importHistory(_ history: [TraceRecorder.RecordedInput], end: Instant, traceHash: UInt64, isPaused: Bool)
    throws(LabError)
  {
    let lab = try open()
    func advanceSimulation(to instant: Instant) {
      _ = lab.world.run(until: instant, atMost: .max)
      _ = lab.world.drainOutputs()
    }
    for entry in history {
      guard let input = JournalInput(entry.input, in: lab.world.world) else {
        throw .refused("this run has a step before its fault that a lab cannot repeat.")
      }
      advanceSimulation(to: entry.instant)
      try lab.store.recordInput(input)
      lab.world.accept(input)
    }
    advanceSimulation(to: end)
    if lab.world.eventTraceHash() != traceHash {
      throw .refused("the lab diverged from the run. This is a bug in swarmlab; please report it.")
    }
    try lab.store.flushJournal()
    lab.store.serverState.isPaused = isPaused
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
