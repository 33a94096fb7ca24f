import Engine
import EngineTypes
import LabStore
import RealContainers
import SimBase
import SimKernel
import SwarmNode
import World

/// Exposes the state of the simulated nodes to the runtime that runs real containers.
extension LabServerSimulation {
  /// A value that changes whenever a node or one of its containers may have changed.
  var realNodesVersion: UInt64 {
    world.hosts.reduce(world.portsRevision) { version, host in
      let faults: UInt64 = (world.isFrozen(host) ? 1 : 0) + (world.isDisconnectedByFault(host) ? 2 : 0)
      return version &* 31 &+ faults
    }
  }

  /// Returns the state of each node that the real containers depend on, in node-index order. While the clock is paused,
  /// every node is reported as frozen.
  func realNodeSnapshots(isClockPaused isPaused: Bool) -> [NodeStateForRealEngine] {
    world.plan.nodes.enumerated().map { number, plan in
      let host = HostID(number)
      let node = world.node(host)
      return NodeStateForRealEngine(
        plan.name, node.engine, isUp: node.isUp, isHalted: isPaused || world.isFrozen(host),
        isCut: world.isDisconnectedByFault(host))
    }
  }

  /// Decides how to route a request that may involve the real Docker engine. Returns nil if the simulated node handles
  /// the request alone.
  func realEngineRouting(for request: EngineRequest, toNode node: Int) -> RealEngineRequest.RoutingDecision? {
    let isPlanned = node < world.plan.nodes.count
    if isPlanned, !world[HostID(node)].isUp { return nil }
    // Logins are checked on the laptop too: its containers are simulated, but its client uses the same config.json.
    if let login = RealEngineRequest.decideLoginRouting(
      for: request, machineNamesAndAddresses: { self.world.machineNamesAndAddresses })
    {
      return login
    }
    if !isPlanned { return nil }
    return RealEngineRequest.decideRouting(for: request, at: world.node(HostID(node)).engine)
  }
}

extension World {
  fileprivate var machineNamesAndAddresses: [String] {
    hosts.flatMap { host in
      let engine = node(host).engine
      return [plan.nodes[host.index].name, engine.hostname] + (engine.config.address.map { [$0.description] } ?? [])
    }
  }
}
