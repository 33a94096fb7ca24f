import Engine
import EngineAPI
import EngineTypes
import GuestCLI
import Invariants
import Personas
import RealContainers
import Shell
import SimBase
import SimKernel
import SimSockets
import Simulation
import SwarmNode
import Timeline
import World

/// What a fault's words come to.
package enum FaultVerdict: Equatable {
  /// They are no fault, in whatever world.
  case misspoken(String)
  /// They are one, but not here and now: there is no such node.
  case impossible(String)
  case possible(FaultOutcome)
}

/// The server's hold on a world: the calls that it makes, and nothing else.
///
/// Calls, and no type: a test hands in a world of its own, and what the server needs of one is read off here.
public struct WorldHandle {
  /// The world's clock.
  package var now: () -> Instant
  /// When the next event is due; nil in a world where nothing will ever happen by itself.
  package var nextEventAt: () -> Instant?
  /// Takes an input in, at `now`.
  package var accept: (JournalInput) -> Void
  /// Handles due events, at most so many, and says how many; with fewer than that, `now` is the given instant.
  package var run: (_ until: Instant, _ atMost: Int) -> Int
  /// Takes the outputs that have gathered, oldest first.
  package var drainOutputs: () -> [EngineOutput]
  /// The hash of the whole history.
  package var traceHash: () -> UInt64
  /// The part of that which the journal records with each input.
  package var replayHash: () -> UInt64
  /// Whether a node's engine runs.
  package var isUp: (_ node: Int) -> Bool
  /// What these words come to as a fault, if they are accepted now.
  package var verdict: (_ fault: [String]) -> FaultVerdict
  /// The faults that last, a row each under a head.
  package var faults: () -> [[String]]
  /// Another number as soon as a node may have opened or closed a port for a container.
  package var portsMark: () -> UInt64
  /// Begins to look at the ports that lead to containers; what it returns gives those of a node.
  package var surveyPorts: () -> (_ node: Int) -> [LabPort]
  /// The service or container that a port leads to, by name.
  package var destination: (LabPort) -> String?
  /// Whether something that somebody outside has sent has yet to arrive.
  package var isOnItsWay: (_ from: RequestID) -> Bool
  /// The invariants that did not hold, oldest first: bugs of swarmlab's.
  package var violations: () -> [String]
  /// What has changed since this or `wholeState` was last called, of all that outlives a stop.
  var stateChanges: () -> [[UInt8]]
  /// All that outlives a stop.
  var wholeState: () -> [[UInt8]]
  /// Lets all machines go down in good order.
  package var shutDown: () -> Void
  /// The machines by number, those of the plan first.
  package var machines: () -> [LabMachine] = { [] }
  /// Another number as soon as one has come or gone, or was switched on or off.
  package var machinesMark: () -> Int = { 0 }
  /// The paths of the laptop that containers on its own Docker have mounted.
  package var mountedPaths: () -> [String] = { [] }
  /// A node's files as its shell sees them.
  package var files: (_ node: Int) -> FileTree = { _ in FileTree() }
  /// Whether a machine runs, with its engine or without.
  package var isOn: (_ node: Int) -> Bool = { _ in false }
  /// What is in use and not modelled, a line each.
  package var unmodelled: () -> [String] = { [] }
  /// What concerns its real containers.
  package var real = RealHandle()
  /// What concerns those who watch it; nil for a world that has nothing to show.
  package var timeline: TimelineHandle?
}

extension WorldHandle {
  /// Where a served simulation lies.
  package final class Box {
    package var simulation: Simulation
    /// The state that is written down already.
    var kept: KeptWorld

    package var world: World { _read { yield simulation.world } }

    package init(_ simulation: Simulation, _ kept: KeptWorld) { (self.simulation, self.kept) = (simulation, kept) }
  }

  /// A hold on the world in this box.
  package init(_ box: Box) {
    self.init(
      now: { box.world.now }, nextEventAt: { box.world.nextEventAt },
      accept: { input in
        CrashReporter.note(input)
        for input in WorldHandle.inputs(input, in: box.world) { box.simulation.accept(input) }
      },
      run: { box.simulation.run(until: $0, atMost: $1) },
      drainOutputs: { box.simulation.drainOutputs() },
      traceHash: { box.world.traceHash }, replayHash: { box.world.replayHash },
      isUp: { node in
        let host = HostID(node)
        // The laptop's own Docker is there for whoever asks it.
        return node < box.world.plan.nodes.count ? box.world.node(host).isUp : host == box.world.laptop
      },
      verdict: { words in
        do throws(FaultParser.ParseError) {
          return .possible(FaultOutcome(of: try FaultParser.orders(words, in: box.world), in: box.world))
        } catch {
          return error.isUsage ? .misspoken(error.reason) : .impossible(error.reason)
        }
      },
      faults: { [FaultParser.listingHead] + FaultParser.listing(of: box.world) },
      portsMark: { box.world.portsMark },
      surveyPorts: {
        var survey = PortSurvey(of: box.world)
        return { node in
          if node >= box.world.plan.nodes.count { return [] }
          return survey.ports(of: HostID(node), in: &box.simulation.world).compactMap {
            LabPort($0, of: node, in: box.world)
          }
        }
      },
      destination: { port in
        let address = port.address(in: box.world)
        return box.simulation.world.destination(of: address, over: port.transport, at: HostID(port.node))
      },
      isOnItsWay: { box.world.isOnItsWay(from: $0) },
      violations: { box.simulation.violations },
      stateChanges: { box.kept.changes(in: &box.simulation.world) },
      wholeState: {
        let (kept, bytes) = KeptWorld.whole(of: &box.simulation.world)
        box.kept = kept
        return bytes
      },
      shutDown: { box.simulation.world.shutDown() }, machines: { WorldHandle.machines(in: box.world) },
      machinesMark: { box.world.fleetMark },
      mountedPaths: { box.world.hasLaptop ? box.world[box.world.laptop].engine.mountedPaths : [] },
      files: { box.simulation.world.files(of: HostID($0)) }, isOn: { box.world.isOn(HostID($0)) },
      unmodelled: { box.world.unmodelled },
      real: RealHandle(box), timeline: TimelineHandle(box: box))
  }

  private static func machines(in world: World) -> [LabMachine] {
    let planned = world.plan.nodes.prefix(world.laptop.index).map(\.name)
    return world.plan.nodes.enumerated().map { number, node in
      let host = HostID(number)
      let isLaptop = host == world.laptop
      // The name becomes a socket's, and a saved lab may hold any.
      let isPlain = !node.name.hasPrefix(".") && !node.name.utf8.contains { $0 == UInt8(ascii: "/") || $0 < 0x20 }
      return LabMachine(
        name: isLaptop ? LabSockets.laptopName(besides: planned) : isPlain ? node.name : "machine-\(number)",
        address: node.ip, isLaptop: isLaptop,
        isThere: world.isThere(host))
    }
  }

  /// A world of the plan's nodes, just switched on: new ones, or those that were kept. Each epoch has a seed of its own, so
  /// that it draws no ID twice.
  public init(_ plan: LabPlan, from kept: KeptWorld? = nil, epoch: UInt64 = 0, isFormat1: Bool = false) {
    let nodes = plan.nodes.map { WorldPlan.NodePlan(name: $0.name, ip: $0.address, daemon: $0.daemon) }
    var dice = Dice(seed: plan.seed, label: "epoch/\(epoch)")
    var whole = WorldPlan(seed: epoch == 0 ? plan.seed : dice.next(), nodes: nodes)
    whole.authority = plan.authority
    whole.engine = plan.shelf.engine
    whole.engine.behavesAsInFormat1 = isFormat1
    if plan.firstFormat < 4 { whole.engine.keepImagesSparse() }
    if plan.isConfined { StudentLimits.limit(&whole.engine) }
    whole.engine.commands = .docker
    whole.engine.real = plan.real?.choice
    // A sweep takes time by the size of the swarm, and would double the cost of an idle one if it came every second.
    let simulation = Simulation(
      World(whole, from: kept), checker: InvariantChecker(sweepLimit: 100, sweepInterval: .seconds(30)))
    self.init(Box(simulation, kept ?? KeptWorld(nodes: simulation.world.hosts.count)))
  }

  /// What the world accepts for an input of the server's. A fault's targets are found in the world as it is at that instant,
  /// and a replay finds the same.
  private static func inputs(_ input: JournalInput, in world: World) -> [Input] {
    switch input {
    case .request(let id, let node, let request): [.request(id, node: HostID(node), request)]
    case .bytes(let id, let bytes): [.bytes(id, bytes)]
    case .closeWriting(let id): [.closeWriting(id)]
    case .hangUp(let id): [.hangUp(id)]
    case .real(let node, let report): [.real(HostID(node), report)]
    case .files(let node, let changes): [.files(HostID(node), changes)]
    case .fault(let words):
      ((try? FaultParser.orders(words, in: world)) ?? []).map {
        .fault($0.fault, for: $0.span, selectors: $0.selectors)
      }
    case .connect(let id, let port):
      [
        .connect(
          id, from: port.isWithin ? .node(HostID(port.node)) : .outside, to: port.address(in: world),
          over: port.transport)
      ]
    case .run(let id, let node, let words): [.run(id, at: node.map { .node(HostID($0)) } ?? .outside, words)]
    }
  }
}

extension LabPort {
  fileprivate var transport: Transport { isUDP ? .udp : .tcp }

  /// Where it is in the lab.
  fileprivate func address(in world: World) -> SocketAddress {
    let node = isWithin ? nil : IPv4Address(world.plan.nodes[self.node].ip)
    return SocketAddress(node ?? .loopback, number)
  }

  /// An open port; nil for one that nobody outside the lab can use.
  fileprivate init?(_ port: NodePort, of node: Int, in world: World) {
    let isOpenToAll = port.address == .any || port.address == IPv4Address(world.plan.nodes[node].ip)
    guard port.transport != .sctp, isOpenToAll || port.address.isLoopback else { return nil }
    self.init(node: node, number: port.number, isUDP: port.transport == .udp, isWithin: !isOpenToAll)
  }
}
