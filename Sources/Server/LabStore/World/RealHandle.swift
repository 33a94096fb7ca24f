import Engine
import EngineTypes
import RealContainers
import SimBase
import SimKernel
import Simulation
import SwarmNode
import World

/// What the server needs of a world for its real containers.
package struct RealHandle {
  /// Takes out what nodes want of the real engine.
  package var drainOrders: () -> [(node: Int, order: RealOrder)] = { [] }
  /// Another number as soon as a node or one of its containers may have changed.
  package var mark: () -> UInt64 = { 0 }
  /// The nodes by number, in a lab whose clock stands or goes.
  package var nodes: (_ isPaused: Bool) -> [RealNode] = { _ in [] }
  /// What is to become of a request to a node.
  package var verdict: (EngineRequest, _ node: Int) -> RealRequest.Verdict? = { _, _ in nil }
}

extension RealHandle {
  init(_ box: WorldHandle.Box) {
    self.init()
    drainOrders = { box.simulation.world.drainRealOrders().map { ($0.host.index, $0.order) } }
    mark = {
      box.world.hosts.reduce(box.world.portsMark) { mark, host in
        let faults: UInt64 = (box.world.isFrozen(host) ? 1 : 0) + (box.world.isCut(host) ? 2 : 0)
        return mark &* 31 &+ faults
      }
    }
    nodes = { isPaused in
      box.world.plan.nodes.enumerated().map { number, plan in
        let (host, node) = (HostID(number), box.world.node(HostID(number)))
        return RealNode(
          plan.name, node.engine, isUp: node.isUp, isHalted: isPaused || box.world.isFrozen(host),
          isCut: box.world.isCut(host))
      }
    }
    verdict = { request, node in
      let isPlanned = node < box.world.plan.nodes.count
      if isPlanned, !box.world[HostID(node)].isUp { return nil }
      // Also on the laptop, whose containers are simulated: its client has the same config.json.
      if let login = RealRequest.verdict(onLogin: request, machines: { box.world.machineNamesAndAddresses }) {
        return login
      }
      if !isPlanned { return nil }
      return RealRequest.verdict(on: request, at: box.world.node(HostID(node)).engine)
    }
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
