import Engine
import EngineAPI
import EngineTypes
import SimBase
import SimKernel
import SwarmNode

/// Connects the simulation to a real Docker engine.
///
/// A node's request to that engine is a simulation output. The engine's reply is a simulation input
/// (`SimulationInput.real`). A run that used real containers can therefore be replayed without the real engine.
extension World {
  /// Removes and returns the nodes' pending actions for the real engine, in order.
  public mutating func drainRequestsToRealDocker() -> [(host: HostID, order: RealDockerEngineRequest)] {
    defer { realActions = [] }
    return realActions
  }

  /// Returns whether a `cut` fault disconnects the node from the network.
  public func isDisconnectedByFault(_ host: HostID) -> Bool { faults.contains(.cut(host)) }

  mutating func collectRequestsToRealDocker(from host: HostID) {
    for request in nodeSlots[host].node.drainRealDockerEngineRequests() {
      switch request {
      case .shareImage(let image, let name): if sharesBuiltImages { recordBuiltImage(image, named: name) }
      case .changedMount(let mount, let old, let new):
        // A share's writes are sent when they reach its server.
        guard let folder = self[host].engine.location(of: mount, onNode: host.index) else { continue }
        sendWrites(in: folder, from: old, to: new)
      default: realActions.append((host, request))
      }
    }
  }

  mutating func handleRealDockerEvent(_ report: RealDockerEngineEvent, at host: HostID) {
    switch report {
    case .tookOver(let path): return recordTakeover(of: path)
    case .lostFiles(let fileSystem): return takeBackFiles(of: fileSystem)
    case .changedFiles(let fileSystem, let changes): return applyRealChanges(changes, to: fileSystem)
    case .droppedPacket(let route, let byteCount): return countDroppedPacket(onRoute: route, byteCount: byteCount)
    case .machineChanged(let status): return recordRealMachine(status, of: host)
    case .performedNetworkAction(let run, let action) where traffic.realMachines[host]?.run == run:
      if isPoweredOn(host) { performNetworkAction(action, of: .machine(host), from: .node(host)) }
      return
    case .built(let image, let name): recordBuiltImage(image, named: name)
    default: break
    }
    guard self[host].isUp else { return }
    mutateNodeAndScheduleEffects(host, cause: 0) { slot, now, _ in
      slot.node.mutateEngineAndDeliverEvents(at: now) { engine, out in
        engine.handleRealDockerEvent(report, at: now, into: &out)
      }
    }
  }

  // MARK: API requests

  /// Returns what a node would forward to the real engine for a request from outside; nil if it would answer itself.
  public func forwardedRequest(for request: EngineRequest, to host: HostID) -> ForwardedRequest? {
    if host == laptop, !hasLaptop { return withLaptop.forwardedRequest(for: request, to: host) }
    let engine = self[host].engine
    let call = EngineRouter.route(request, serving: engine.config.daemon.apiVersions).call
    return RealEngineRouter(request, call: call, on: engine, in: realLabFacts(for: host)).forwardedRequest
  }

  /// The world as the laptop's first request will find it, since that request creates the laptop.
  package var withLaptop: World {
    var copy = self
    if !hasLaptop { copy.createClientMachine() }
    return copy
  }

  /// Brings a node's knowledge of the lab up to date, before it handles a request.
  mutating func shareRealLabFacts(with host: HostID, for request: RequestID? = nil) {
    var facts = realLabFacts(for: host)
    if let guest = request.flatMap({ traffic.guestRequests[$0] }) {
      facts.client = isTypedAtPrompt(guest) ? .shell : .container
    }
    nodeSlots[host].node.mutateEngineWithoutEvents { $0.realLab = facts }
  }

  private func realLabFacts(for host: HostID) -> RealLabFacts {
    var facts = RealLabFacts()
    facts.machineNames = hosts.flatMap { machine in
      [plan.nodes[machine.index].name, self[machine].hostname, plan.nodes[machine.index].ip]
    }
    facts.realPaths = realPathsInShell(of: host)
    return facts
  }

  /// A machine's shell runs in its container on the laptop.
  private func isTypedAtPrompt(_ request: SimulatedProgramAPIRequest) -> Bool {
    guard request.connection == nil, case .program(let host, _) = request.speaker else { return false }
    return host == laptop
  }
}
