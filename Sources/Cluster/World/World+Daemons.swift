import Engine
import EngineAPI
import SimBase
import SimKernel
import SwarmNode

/// A lifecycle event of a node that runs as a `dockerd` on the user's machine.
public enum DaemonEvent: Sendable {
  /// The daemon has started with these flags and this persisted state. It is either a new machine or one that restarts
  /// under its previous host ID.
  case started(hostname: String, DaemonFlags, PersistedNodeState)
  /// The daemon receives a notification from the real machine.
  case hostEvent(DockerdHostEvent)
  /// The daemon begins a graceful shutdown.
  case stopping
  /// The daemon's process has exited, and its disk is removed from the simulation.
  case ended
}

/// Supports simulations whose nodes are `dockerd` processes on the user's machine. Those nodes share the machine's IP
/// addresses, so their managers listen on different ports.
extension World {
  /// The start of the address range from which each daemon gets a simulated IP address. Only traffic between containers
  /// uses these addresses. Source: RFC 6598.
  private static let firstDaemonAddress = IPv4Address(100, 64, 0, 0)

  /// Creates an empty simulation to which `dockerd` processes can later be added as nodes. Its clock starts at `now`.
  public init(forDaemonsWith engine: EngineConfig, seed: UInt64, at now: Instant) {
    var plan = WorldConfiguration(seed: seed, nodes: [])
    plan.engine = engine
    self.init(plan)
    self.now = now
    createClientMachine()
    network.assignAddress(to: laptop, ip: NetAddress.anyIP)
  }

  mutating func handleDaemonEvent(_ event: DaemonEvent, on host: HostID) {
    switch event {
    case .started(let hostname, let flags, let disk):
      let address = IPv4Address(raw: World.firstDaemonAddress.raw + host.number)
      var node = WorldConfiguration.NodeConfiguration(
        name: "daemon\(host.number)", ip: address.description, daemon: flags)
      node.hostname = hostname
      network.sharedAddresses = flags.hosted?.interfaces.values
      withMachinePowerChanges { $0.startDaemon(node, as: host, from: disk) }
    case .hostEvent(let word):
      mutateNodeAndScheduleEffects(host, cause: 0) { slot, now, _ in slot.node.handleHostEvent(word, at: now) }
    case .stopping:
      recordClusterMembership()
      closeAPIAndStopContainers(of: host)
      mutateNodeAndScheduleEffects(host, cause: 0) { slot, now, _ in slot.node.removeTaskContainers(at: now) }
    case .ended: withMachinePowerChanges { $0.removeMachine(host) }
    }
  }

  private mutating func startDaemon(
    _ node: WorldConfiguration.NodeConfiguration, as host: HostID, from disk: PersistedNodeState
  ) {
    if host.index == plan.nodes.count {
      plan.nodes.append(node)
      installNode(node, as: host, persistedState: disk)
    } else {
      plan.nodes[host.index] = node
      // Use a new RNG label, or the node would generate the same IDs again.
      nodeSlots[host].node = makeNode(
        from: node, as: host, persistedState: disk, rngLabel: "node/\(host.number)/\(nodeSlots[host].boot)")
      fleet.gone.removeAll { $0 == host }
      attachToNetwork(host)
    }
    startMachine(host)
  }
}
