import ClusterControl
import Engine
import EngineTransport
import EngineTypes
import GuestCLI
import Harm
import Invariants
import LabFiles
import Personas
import Shell
import SimBase
import SimKernel
import Simulation
import SwarmNode
import World

/// A simulated cluster in this process. Time passes only while all tasks wait, so a run depends only on its seed.
package final class InProcessBackend: ClusterBackend {
  package var simulation: Simulation { didSet { mayHaveNewOutput = true } }
  package private(set) lazy var scheduler: CooperativeScheduler = CooperativeScheduler(self)
  package let firstNodeNames: [String]

  /// Whether virtual time is paused. Commands then wait until they time out, as in a running lab.
  var isPaused: Bool = false
  var speed: Double = 1
  /// The time to which a running `clock advance` command is moving the clock. The command works even while the clock is
  /// paused.
  var jumpTarget: Instant?
  private var replicaCounter: ReplicaCounter = ReplicaCounter(services: [])
  /// Whether a response may have received output since this flag was cleared. Every change to the simulation sets it,
  /// except for time that passes without output.
  package var mayHaveNewOutput: Bool = true
  /// The faults that were active in the snapshot from which this backend continues.
  package private(set) var inheritedFaults: [FaultID] = []
  private var timeInPauses: Duration = .zero

  /// Creates the nodes that a lab file declares, and forms their swarm if the file asks for one.
  package convenience init(_ document: LabDocument, seed: UInt64, catalog: ImagePersonaCatalog? = nil)
    throws(SwarmSetupError)
  {
    let nodes = document.nodes.all.map {
      WorldConfiguration.NodeConfiguration(
        name: $0.name, ip: $0.address, daemon: document.daemonFlags(ofNode: $0.name))
    }
    var images: ImagePersonaCatalog = catalog ?? ImagePersonaCatalog(isStrict: document.hasStrictImages)
    images.givenNames = document.localImageNamesOfSetup
    try self.init(
      nodes, managers: document.nodes.managers, seed: seed, catalog: images,
      machineDefaults: document.machineDefaults, checker: Simulation.collectingChecker)
  }

  package init(
    _ nodes: [WorldConfiguration.NodeConfiguration], managers: Int, seed: UInt64, catalog: ImagePersonaCatalog,
    machineDefaults: DaemonFlags = DaemonFlags(), initSettings: [JSON.Field] = [], checker: InvariantChecker? = nil,
    recorder: TraceRecorder? = nil, skipsDecidedWork: Bool = true
  ) throws(SwarmSetupError) {
    var plan = WorldConfiguration(seed: seed, nodes: nodes)
    plan.machineDefaults = machineDefaults
    plan.engine = catalog.engine
    plan.engine.commands = .docker
    plan.engine.skipsDecidedWork = skipsDecidedWork
    simulation = Simulation(plan, checker: checker)
    firstNodeNames = nodes.map(\.name)
    simulation.recorder = recorder
    if managers > 0 { try simulation.setUpSwarm(managers: managers, initSettings: initSettings) }
  }

  /// Creates a backend that continues from a snapshot of a simulation. By default, all its nodes count as initial.
  package init(continuing snapshot: Simulation, firstNodeNames: [String]? = nil) {
    simulation = snapshot
    inheritedFaults = snapshot.world.faults.active.map(\.id)
    self.firstNodeNames = firstNodeNames ?? snapshot.world.hosts.map { snapshot.world.plan.nodes[$0.index].name }
  }

  package func makeCopy() -> (any ClusterBackend)? {
    InProcessBackend(continuing: simulation.scratchCopy, firstNodeNames: firstNodeNames)
  }

  /// Restores a snapshot of the simulation, and resumes the clock.
  package func reset(to snapshot: Simulation) {
    simulation = snapshot
    isPaused = false
    replicaCounter = ReplicaCounter(services: [])
  }

  package var now: Instant { simulation.world.now }
  package var elapsed: Instant { now + timeInPauses }
  package var date: Timestamp { VirtualTimeEpoch.fixed.date(at: now) }

  package func idle(untilAlarm alarm: Instant?, orTimeout timeout: Instant?) {
    var limit = alarm ?? .distantFuture
    if let timeout { limit = min(limit, timeout - timeInPauses) }
    if !isPaused || jumpTarget != nil || simulation.world.nextEventAt == now {
      let deadline = isPaused ? min(limit, jumpTarget ?? now) : limit
      let hadOutput = mayHaveNewOutput
      let hasOutput = simulation.tryAdvanceToOutput(dueBy: deadline)
      mayHaveNewOutput = hadOutput || hasOutput
    } else if let timeout {
      timeInPauses += timeout - elapsed
    }
  }

  package var nodes: [ClusterNode] {
    simulation.world.machines.map { host in
      let node = simulation.world.plan.nodes[host.index]
      return ClusterNode(
        name: node.name, address: node.ip, isUp: simulation.world[host].isUp,
        isPoweredOn: simulation.world.isPoweredOn(host), otherNames: simulation.world.otherNames(of: host))
    }
  }

  package var summary: ClusterRunDiagnostics {
    var summary = ClusterRunDiagnostics(seed: simulation.world.plan.seed, traceHash: simulation.world.traceHex)
    summary.violations = simulation.violations
    return summary
  }

  package func startEngineRequest(_ request: EngineRequest, at location: CommandLocation) throws(EngineUnreachableError)
    -> any InFlightHTTPRequest
  {
    guard let host = location == .laptop ? simulation.world.laptop : simulation.world.host(named: location.name) else {
      throw EngineUnreachableError(reason: "there is no node \(location.name)")
    }
    return SimulatedHTTPExchange(
      simulation.startStreamingRequest(
        RequestDateRewriter.convertingDatesToVirtualTime(in: request, epoch: .fixed), at: host),
      on: self)
  }

  package func gaps(for query: GapQuery) -> [Gap] { withWorld { $0.gaps(for: query) } }

  package func files(of node: String) -> FileTree? {
    guard let host = simulation.world.host(named: node) else { return nil }
    var files = simulation.world.files(of: host)
    files.readOnly = simulation.world.readOnlyPaths(of: host)
    return files
  }

  package func applyFileChanges(_ changes: FileTreeChanges, toNode node: String) {
    if let host = simulation.world.host(named: node) { simulation.acceptInput(.files(host, changes)) }
  }
}

private final class SimulatedHTTPExchange: InFlightHTTPRequest {
  private let id: RequestID
  private let backend: InProcessBackend
  /// A copy of the HTTP response, saved when this request's connection was closed.
  private var finalResponse: EngineResponseBuffer?

  init(_ id: RequestID, on backend: InProcessBackend) {
    self.id = id
    self.backend = backend
  }

  private var response: EngineResponseBuffer { finalResponse ?? backend.simulation[response: id] }

  var head: EngineResponse? { response.head }
  var hasBytes: Bool { finalResponse == nil && !response.body.isEmpty }
  var isCongested: Bool { false }

  var end: Result<Void, EngineUnreachableError>? {
    if !response.isEnded {
      return finalResponse == nil ? nil : .failure(EngineUnreachableError(reason: "context canceled"))
    }
    return response.wasCut ? .failure(EngineUnreachableError(reason: "connection reset by peer")) : .success(())
  }

  func takeBytes() -> [UInt8] { backend.simulation[response: id].takeBody() }
  func write(_ bytes: [UInt8]) { if finalResponse == nil { backend.simulation.sendHijackedBytes(bytes, on: id) } }
  func closeWriting() { if finalResponse == nil { backend.simulation.closeWriteSide(id) } }

  func close() {
    finalResponse = response
    backend.simulation.closeRequest(id)
  }
}

extension InProcessBackend {
  package func countReplicas(of services: [String], from observer: HostID) -> ReplicaCounts {
    if replicaCounter.services != services { replicaCounter = ReplicaCounter(services: services) }
    return withWorld { replicaCounter.count(in: $0, from: observer) }
  }

  /// Reads the world without copying it. `body` must not use the backend's simulation.
  package func withWorld<Result>(_ body: (World) -> Result) -> Result {
    let hadOutput: Bool = mayHaveNewOutput
    defer { mayHaveNewOutput = hadOutput }
    return Self.withWorld(of: &simulation, body)
  }

  /// Reading the world from a property of a class copies it. `inout` avoids that, but only within this module.
  @inline(never)
  private static func withWorld<Result>(of simulation: inout Simulation, _ body: (World) -> Result) -> Result {
    body(simulation.world)
  }
}
