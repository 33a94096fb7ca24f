import Engine
import EngineAPI
import EngineTypes
import SimBase
import SimKernel
import SwarmNode

/// The laptop's own Docker, and machines that are containers on it.
///
/// It is a machine like the others, but that containers of the image `docker:dind` on it are machines of the lab: `docker run`
/// adds one, `docker stop` switches it off, `docker pause` lets it stand still. What befalls a machine in another way, its
/// container is told.
extension World {
  /// Whether somebody has asked the laptop's own Docker for something yet.
  public var hasLaptop: Bool { plan.nodes.count > laptop.index }
  /// The machines of the lab, without the laptop that they run on.
  public var machines: [HostID] { hosts.filter { $0 != laptop } }

  /// Whether a machine is still there.
  public func isThere(_ host: HostID) -> Bool { !fleet.gone.contains(host) }

  /// The node that a container of the laptop's Docker is; nil where it is none.
  func machine(_ container: ContainerID, on host: HostID) -> HostID? {
    host == laptop ? fleet.machines[container] : nil
  }

  /// Adds a machine, which runs.
  private mutating func add(_ node: WorldPlan.NodePlan) -> HostID {
    let host = HostID(plan.nodes.count)
    plan.nodes.append(node)
    fleet.added.append(node)
    install(node, as: host, kept: nil)
    return host
  }

  // MARK: The laptop

  /// Brings the laptop in, with the lab's machines as containers that have run since the lab was made.
  mutating func raiseLaptop() {
    if hasLaptop { return }
    let network = MachineNetwork(of: plan.nodes)
    let nodes = hosts.map { (host: $0, plan: plan.nodes[$0.index], isUp: self[$0].isUp) }
    let laptop = add(WorldPlan.NodePlan(name: "laptop", ip: network.gateway.description))
    let now = now
    let containers = connected(laptop) { site in
      site.node.changeEngine(at: now) { engine, out in
        engine.adopt(
          nodes.map {
            Engine.Adoption(
              name: $0.plan.name, address: IPv4Address($0.plan.ip), flags: $0.plan.daemon.words, isUp: $0.isUp)
          },
          on: MachineNetwork.name, network.subnet, gateway: network.gateway, until: now, into: &out)
      }
    }
    for (node, container) in zip(nodes, containers) {
      fleet.machines[container] = node.host
      shareFiles(of: node.host, with: container)
      if !faults.active.isEmpty { updateCondition(of: node.host) }
      if isFrozen(node.host) { tellLaptop(of: node.host, isFrozen: true) }
    }
  }

  /// A machine has died or begun to live in another way than by its container: that follows.
  mutating func tellLaptop(of host: HostID, isUp: Bool) {
    guard hasLaptop, let container = fleet.container(of: host) else { return }
    let now = now
    touch(laptop, cause: 0) { site, _, _ in
      site.node.changeEngine(at: now) { engine, out in
        if isUp {
          engine.machineRevived(container, at: now, into: &out)
        } else {
          engine.machineDied(container, at: now)
        }
      }
    }
  }

  /// The same for a machine that stands still, or goes on.
  mutating func tellLaptop(of host: HostID, isFrozen: Bool) {
    guard hasLaptop, let container = fleet.container(of: host) else { return }
    let now = now
    touch(laptop, cause: 0) { site, _, _ in
      site.node.changeEngine(at: now) { engine, out in
        if isFrozen {
          try? engine.pause(.id(container), at: now, into: &out)
        } else {
          try? engine.unpause(.id(container), at: now, into: &out)
        }
      }
    }
  }

  // MARK: Its containers

  /// Takes out what has become of the laptop's containers. Each piece of news is an event of its own: one event touches one
  /// machine.
  mutating func takeMachineNews() {
    let news = connected(laptop) { site in
      site.node.changeEngine(at: .zero) { engine, _ in engine.drainMachineNews() }
    }
    for piece in news {
      machineNews.append(piece)
      queue.schedule(.machine, at: now, causedBy: 0)
    }
  }

  /// Does with a machine what somebody has done with its container.
  mutating func handleMachineNews() {
    if machineNews.isEmpty { return }
    let news = machineNews.removeFirst()
    if isShuttingDown { return }
    changeFleet { $0.handle(news) }
  }

  /// Changes which machines run, and lets the others find out.
  mutating func changeFleet(_ change: (inout World) -> Void) {
    fleetMark += 1
    noteClusters()
    change(&self)
    gossipChanged()
    scheduleNetwork(cause: 0)
  }

  private mutating func handle(_ news: MachineNews) {
    switch news {
    case .on(let container): switchOn(container)
    case .off(let container, let inGoodOrder):
      guard let host = fleet.machines[container], self[host].isUp else { break }
      fleet.off.append(host)
      switchOff(host, inGoodOrder: inGoodOrder)
    case .halted(let container): if let host = fleet.machines[container] { halt(host) }
    case .resumed(let container): if let host = fleet.machines[container] { thaw(host) }
    case .gone(let container):
      shareFiles(of: nil, with: container)
      if let host = fleet.machines.removeValue(container) { remove(host) }
    }
  }

  /// Takes a machine out of the world, with all that it has.
  mutating func remove(_ host: HostID) {
    switchOff(host, inGoodOrder: false)
    sites[host].node.wipe()
    network.detach(host, ip: plan.nodes[host.index].ip)
    hosts.removeAll { $0 == host }
    fleet.gone.append(host)
  }

  private mutating func switchOn(_ container: ContainerID) {
    guard let known = self[laptop].engine.container(container) else { return }
    if let host = fleet.machines[container] {
      fleet.off.removeAll { $0 == host }
      if !self[host].isUp { start(host) }
      return
    }
    let endpoint = known.endpoints.first { $0.address != nil }
    var node = WorldPlan.NodePlan(name: known.name, ip: (endpoint?.address ?? address(of: laptop)).description)
    node.subnet = endpoint.flatMap { self[laptop].engine.network($0.network)?.subnet }
    if known.hostname != known.name { node.hostname = known.hostname }
    // What dockerd would not read, it would not start with; containers that begin so end at once.
    node.daemon = (try? DaemonFlags(self[laptop].engine.machineFlags(of: container) ?? [])) ?? DaemonFlags()
    let host = add(node)
    fleet.machines[container] = host
    shareFiles(of: host, with: container)
  }
}
