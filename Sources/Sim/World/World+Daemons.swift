import Engine
import EngineAPI
import SimBase
import SimKernel
import SwarmNode

/// What becomes of a node that is a `dockerd` of the user's machine.
public enum DaemonEvent: Sendable {
  /// It starts from this disk: as the next of the world's machines, or in the place that it had.
  case started(hostname: String, DaemonFlags, KeptNode)
  /// Its machine tells it something.
  case told(MachineWord)
  /// It begins to go down in good order.
  case stopping
  /// Its process has ended. It takes its disk with it.
  case ended
}

/// A world whose nodes are daemons on the laptop itself: they share its addresses, and their managers differ by port.
extension World {
  /// Each daemon has an address of its own all the same, which only the traffic between containers uses. Source: RFC 6598.
  private static let firstDaemonAddress = IPv4Address(100, 64, 0, 0)

  /// A world without nodes, for daemons to come to, whose clock reads `now`.
  public init(forDaemonsLike engine: EngineConfig, seed: UInt64, at now: Instant) {
    var plan = WorldPlan(seed: seed, nodes: [])
    plan.engine = engine
    self.init(plan)
    self.now = now
    raiseLaptop()
    network.attach(laptop, ip: NetAddress.anyIP)
  }

  mutating func befall(_ event: DaemonEvent, _ host: HostID) {
    switch event {
    case .started(let hostname, let flags, let disk):
      let address = IPv4Address(raw: World.firstDaemonAddress.raw + host.number)
      var node = WorldPlan.NodePlan(name: "daemon\(host.number)", ip: address.description, daemon: flags)
      node.hostname = hostname
      network.sharedAddresses = flags.hosted?.interfaces.values
      changeFleet { $0.start(node, as: host, from: disk) }
    case .told(let word): touch(host, cause: 0) { site, now, _ in site.node.hear(word, at: now) }
    case .stopping:
      noteClusters()
      beginShutDown(of: host)
      touch(host, cause: 0) { site, now, _ in site.node.removeTaskContainers(at: now) }
    case .ended: changeFleet { $0.remove(host) }
    }
  }

  private mutating func start(_ node: WorldPlan.NodePlan, as host: HostID, from disk: KeptNode) {
    if host.index == plan.nodes.count {
      plan.nodes.append(node)
      install(node, as: host, kept: disk)
    } else {
      plan.nodes[host.index] = node
      // With other dice, or it would draw its IDs again.
      sites[host].node = machine(of: node, as: host, kept: disk, dice: "node/\(host.number)/\(sites[host].boot)")
      fleet.gone.removeAll { $0 == host }
      plugIn(host)
    }
    start(host)
  }
}
