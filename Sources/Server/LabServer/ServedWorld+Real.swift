import Engine
import EngineTypes
import LabStore
import RealContainers
import SimBase
import SimKernel
import SwarmNode
import World

/// Gives the runtime for real containers access to the simulated nodes' state.
extension LabServerSimulation {
  /// A value that changes whenever a node or one of its containers may have changed.
  var realNodesVersion: UInt64 {
    world.hosts.reduce(world.portsRevision) { version, host in
      let faults: UInt64 = (world.isFrozen(host) ? 1 : 0) + (world.isDisconnectedByFault(host) ? 2 : 0)
      return version &* 31 &+ faults
    }
  }

  /// Returns a snapshot of each node, by index. While the clock is paused, all nodes count as halted.
  func realNodeSnapshots(isClockPaused isPaused: Bool) -> [RealNodeSnapshot] {
    world.plan.nodes.enumerated().map { number, plan in
      let host = HostID(number)
      let node = world.node(host)
      return RealNodeSnapshot(
        plan.name, node.engine, isUp: node.isUp, isHalted: isPaused || world.isFrozen(host),
        isCut: world.isDisconnectedByFault(host))
    }
  }

  /// Decides how the real engine takes part in a request to a node. Returns nil if it takes no part.
  func realEngineRouting(for request: EngineRequest, toNode node: Int) -> RealEngineRequest.RequestRouting? {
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
