import Engine
import EngineTypes
import NIOCore
import SimBase
import Workloads

/// A node, as far as the real engine has to do with it.
public struct RealNode: Sendable {
  let name: String
  let address: IPv4Address?
  let isUp: Bool
  let plans: [RealPlan]
  let volumes: [Volume]
  /// Whether its processes stand still.
  let isHalted: Bool
  /// Whether its cable is out.
  let isCut: Bool

  /// A node as it is now.
  public init(_ name: String, _ engine: Engine, isUp: Bool, isHalted: Bool, isCut: Bool) {
    (self.name, self.isUp, self.isHalted, self.isCut) = (name, isUp && engine.config.real != nil, isHalted, isCut)
    (address, plans, volumes) = (engine.config.address, engine.realPlans, engine.volumes)
  }
}

/// Does on the real engine what a lab's nodes want, and reports what happens there.
///
/// It is given orders for what happens once, and a picture of the nodes whenever they change. What the picture lacks is
/// swept away, so a removal, a node's crash, a killed lab and an engine that was gone for a while are all the same case.
@RealActor public final class RealRuntime {
  let engine: RealEngine
  let binds: BindPolicy
  let loop: any EventLoop
  let report: @Sendable (_ node: Int, RealReport) -> Void
  let log: @Sendable (String) -> Void
  let plugImage: PlugImage
  private(set) lazy var images = RealImages(engine)
  private(set) var nodes: [RealNode] = []
  private(set) var containers: [ContainerID: RealContainer] = [:]
  private(set) var processes: [RealProcessID: RealProcess] = [:]
  /// Whether the real engine may have something that the picture lacks.
  var needsSweep = true
  /// What each node waits for, by the number of its call.
  private var fetching: [Int: [Int: ImageReference]] = [:]
  private var starting = 0
  private var isClosed = false
  private let inbox = AsyncStream<@RealActor () -> Void>.makeStream()

  /// How many containers start at a time: more only make an engine slower.
  private static let mostStarting = 6

  /// A runtime that has yet to see its first picture. `build` tells this build of swarmlab from others, and
  /// `labSockets` are the folders with the sockets of labs.
  public nonisolated init(
    _ engine: RealEngine, build: String, labSockets: [String], on loop: any EventLoop,
    log: @escaping @Sendable (String) -> Void,
    report: @escaping @Sendable (_ node: Int, RealReport) -> Void
  ) {
    (self.engine, self.loop, self.log, self.report) = (engine, loop, log, report)
    binds = BindPolicy(engine.settings, labSockets: labSockets)
    plugImage = PlugImage(engine, build: build)
    Task { @RealActor in for await work in inbox.stream { work() } }
  }

  /// Does something after all that it was told before.
  nonisolated func post(_ work: @escaping @RealActor () -> Void) { inbox.continuation.yield(work) }

  /// Takes a new picture of the nodes, by number.
  public nonisolated func see(_ nodes: [RealNode]) { post { self.follow(nodes) } }

  /// Takes a node's order.
  public nonisolated func take(_ order: RealOrder, of node: Int) { post { self.obey(order, of: node) } }

  /// Stops all containers in good order, and waits for that.
  public nonisolated func close() throws(RealEngineError) {
    try waitFor { [self] in
      isClosed = true
      for _ in 0..<40 where starting > 0 { await rest(milliseconds: 50) }
      try await engine.askEach(engine.ownContainers(), "POST", "/stop?t=10")
    }
  }

  private func follow(_ picture: [RealNode]) {
    if nodes.isEmpty { Task { await keepSweeping() } }
    let (volumesBefore, before) = (volumeNames, containers)
    (nodes, containers) = (picture, [:])
    for (number, node) in nodes.enumerated() {
      for plan in node.plans {
        let container = before[plan.container.id] ?? RealContainer(plan, on: number, self)
        containers[plan.container.id] = container
        container.follow(plan)
      }
    }
    // A node that crashes orders nothing.
    for (id, process) in processes where containers[process.container.id]?.plan.run == nil { end(id) }
    for (id, gone) in before where containers[id] == nil { gone.line.add { self.needsSweep = true } }
    if !volumesBefore.isSubset(of: volumeNames) { needsSweep = true }
  }

  private func obey(_ order: RealOrder, of node: Int) {
    switch order {
    case .fetch(let call, let reference, let login): fetch(reference, login: login, call: call, for: node)
    case .start(let id, let container): begin(id, in: container, nil)
    case .exec(let id, let container, let spec): begin(id, in: container, spec)
    case .tell(let id, let input): processes[id]?.take(input)
    case .carry(let id, let event): processes[id]?.container.plug?.hear(event)
    case .offer(let id, let offer): processes[id]?.container.plug?.board.accept(offer)
    case .end(let id): end(id)
    }
  }

  private func fetch(_ reference: ImageReference, login: String, call: Int, for node: Int) {
    fetching[node, default: [:]][call] = reference
    Task {
      let outcome: RealReport
      do { outcome = .fetched(call: call, try await images.fetch(reference, login: login)) } catch {
        outcome = .notFetched(call: call, "\(error)")
      }
      // A node that has started again numbers its calls anew.
      guard fetching[node]?[call] == reference else { return }
      fetching[node]?[call] = nil
      report(node, outcome)
    }
  }

  private func begin(_ id: RealProcessID, in container: ContainerID, _ spec: ExecSpec?) {
    guard let container = containers[container], container.plan.run != nil else { return }
    // A node that is switched off and on at once shows no picture without a run.
    if spec == nil { for (id, old) in processes where old.container === container { end(id) } }
    processes[id] = RealProcess(id, in: container, exec: spec)
  }

  private func end(_ id: RealProcessID) { processes.removeValue(forKey: id)?.end() }

  /// Starts a container when there is room for that.
  func admit<Value>(_ start: @RealActor () async throws -> Value) async throws -> Value {
    while starting >= RealRuntime.mostStarting { await rest(milliseconds: 20) }
    if isClosed { throw RealEngineError("the lab is stopping") }
    starting += 1
    defer { starting -= 1 }
    return try await start()
  }

  // MARK: Sweeping

  private var volumeNames: Set<String> {
    Set(nodes.flatMap { node in node.volumes.map { engine.name(of: $0, on: node.name) } })
  }

  private func keepSweeping() async {
    // So that the first container need not wait for it.
    Task { try? await admit { try await plugImage.id() } }
    var lastTrouble = ""
    while !isClosed {
      do {
        if needsSweep { try await sweep() }
      } catch {
        if lastTrouble != "\(error)" { log("real containers cannot be cleared away yet: \(error)") }
        (lastTrouble, needsSweep) = ("\(error)", true)
      }
      await rest(milliseconds: 500)
    }
  }

  private func sweep() async throws {
    needsSweep = false
    var strays: [JSON] = []
    for found in try await engine.ownContainers() {
      let id = found["Labels"][RealEngine.containerLabel].string.flatMap { ContainerID($0) }
      guard let container = id.flatMap({ containers[$0] }) else {
        strays.append(found)
        continue
      }
      if found["State"] == "running" || found["State"] == "paused", let id = found["Id"].string {
        container.killUnlessWanted(id)
      }
    }
    try await engine.remove(containers: strays)
    for name in Set(try await engine.ownVolumes()).subtracting(volumeNames) {
      try await engine.askIfThere("DELETE", "/volumes/" + name)
    }
  }
}
