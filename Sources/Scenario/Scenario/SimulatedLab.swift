import Engine
import EngineTypes
import GuestCLI
import NetTools
import Personas
import Shell
import SimBase
import SimKernel
import Simulation
import SwarmNode
import Workloads
import World

/// The simulator in process, as a lab's book sees it: the built-in `docker` runs against a world whose clock the book moves.
public final class SimulatedLab: LabHost {
  private let session: SharedSimulation
  private let names: [String]
  /// The seed of this history.
  public let seed: UInt64

  /// The simulation, to take a snapshot of it or go back to one.
  package var state: Simulation {
    get { session.lab }
    set { session.lab = newValue }
  }

  /// The programs beside the shell's own.
  public let programs = LabPlace.programs

  /// The machines that a lab asks for, in a swarm or in none, with the images that it allows.
  public init(_ document: LabDocument, seed: UInt64, shelf: PersonaShelf? = nil) throws(FormingFailure) {
    self.seed = seed
    var engine = (shelf ?? PersonaShelf(isStrict: document.hasStrictImages)).engine
    engine.commands = .docker
    switch document.nodes {
    case .formed(let managers, let workers):
      session = SharedSimulation(
        try Simulation.formed(
          managers: managers, workers: workers, seed: seed, daemons: document.daemons, engine: engine,
          checker: Simulation.collectingChecker))
    case .bare(let bare):
      let plans = bare.enumerated().map { place, node in
        WorldPlan.NodePlan(
          name: node.name, ip: node.address ?? LabNode.usualAddress(place),
          daemon: document.daemons[node.name] ?? DaemonFlags())
      }
      var plan = WorldPlan(seed: seed, nodes: plans)
      plan.engine = engine
      session = SharedSimulation(Simulation(plan, checker: Simulation.collectingChecker))
    }
    let world = session.lab.world
    names = world.hosts.map { world.node($0).hostname }
  }

  /// The cluster's clock.
  public var now: Instant { session.lab.now }
  /// The date of the clock's zero.
  public var zeroSeconds: Int64 { Epoch.fixed.zero.unixNanoseconds / 1_000_000_000 }
  /// The machines, in their order.
  public var firstNodeNames: [String] { names }
  /// The machines that there are now.
  public var nodeNames: [String] {
    session.lab.world.machines.map { session.lab.world.plan.nodes[$0.index].name }
  }
  /// The hash of the history so far.
  public var traceHash: String { session.lab.world.traceHex }
  /// Invariants of a swarm that did not hold.
  public var violations: [String] { session.lab.violations }
  /// The world as it is now, for checkers.
  public var world: World { session.lab.world }

  /// The files that a place starts with.
  public func files(of place: LabPlace) -> FileTree { place.firstFiles(at: now) }

  /// Asks a node's Engine API and lets time pass until the whole answer is there. Throws where the node cannot answer.
  public func ask(_ request: EngineRequest, of node: String) throws(EngineUnreachable) -> EngineResponse {
    guard let host = session.lab.world.host(named: node) else {
      throw EngineUnreachable(reason: "there is no node \(node)")
    }
    return try session.lab.send(request, to: host)
  }

  /// Runs a program to its end, or until its time is up.
  public func run(_ call: LabCall) -> LabAnswer {
    session.limit = call.limit
    defer { session.limit = .distantFuture }
    return LabProgram(call, on: self).run()
  }

  var isOverdue: Bool { session.isOverdue }

  func engine(of place: LabPlace) throws(EngineUnreachable) -> any EngineClient {
    guard let host = place == .laptop ? world.laptop : world.host(named: place.name) else {
      throw EngineUnreachable(reason: "there is no node \(place.name)")
    }
    return SimulationClient(session, host: host)
  }

  func engine(at address: IPv4Address) -> (any EngineClient)? {
    world.host(at: address).map { SimulationClient(session, host: $0) }
  }

  func runOverTheNetwork(_ words: [String], at place: LabPlace, limit: Instant) -> LabAnswer {
    let origin: Origin =
      if case .node(let name) = place, let host = session.lab.world.host(named: name) { .node(host) } else {
        .outside
      }
    let report = session.lab.run(words, at: origin, by: limit)
    let output = report.output.map { LabOutput($0.stream == .output ? .output : .error, $0.bytes) }
    return report.status.map { .ended(output, status: Int($0)) } ?? .unanswered(output)
  }

  /// Does one of the lab's own verbs.
  public func control(_ words: [String], limit: Instant) -> LabAnswer {
    switch (words.first, words.count) {
    case ("chaos", _):
      do throws(FaultParser.ParseError) {
        if words.dropFirst() == ["ls"] {
          return .printed(FaultParser.text(ofListing: [FaultParser.listingHead] + FaultParser.listing(of: world)))
        }
        for order in try FaultParser.orders(Array(words.dropFirst()), in: session.lab.world) {
          session.lab.apply(order.fault, for: order.span)
        }
        return .ended([], status: 0)
      } catch {
        return refusal(error.reason, status: 1)
      }
    case ("clock", 3) where words[1] == "advance":
      guard let span = Duration(span: words[2]), span >= .zero else { return refusal("not a duration: \(words[2])") }
      session.lab.advance(by: span)
      return .ended([], status: 0)
    case ("load", _):
      let report = session.lab.run(words, at: .outside, by: .distantFuture)
      let output = report.output.map { LabOutput($0.stream == .output ? .output : .error, $0.bytes) }
      return .ended(output, status: Int(report.status ?? 1))
    default:
      return refusal("\(words.joined(separator: " ")) is no verb of a lab: try chaos, load, wait or clock advance")
    }
  }

  /// Lets time pass.
  public func advance(by span: Duration) { session.lab.advance(by: span) }

  private func refusal(_ text: String, status: Int = 64) -> LabAnswer {
    .ended([LabOutput(.error, "swarmlab \(text)\n")], status: status)
  }
}
