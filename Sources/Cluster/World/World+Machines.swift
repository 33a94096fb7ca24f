import Engine
import EngineAPI
import EngineTypes
import SimBase
import SimKernel
import SwarmNode

/// Simulates the Docker engine of the user's client machine (the "laptop"), and the lab machines that run as its
/// containers.
///
/// The laptop is an ordinary machine, except that its `docker:dind` containers are machines of the lab: `docker run`
/// adds one, `docker stop` switches it off and `docker pause` freezes it. When a machine changes state for another
/// reason, its container is updated to match.
extension World {
  /// Whether the simulated client machine exists. It is created on the first request to its engine.
  public var hasLaptop: Bool { plan.nodes.count > laptop.index }
  /// The lab's machines, excluding the simulated client machine on which they run as containers.
  public var machines: [HostID] { hosts.filter { $0 != laptop } }

  /// Returns whether the machine has not been removed.
  public func machineExists(_ host: HostID) -> Bool { !fleet.gone.contains(host) }

  /// Returns the node that a container on the simulated client machine represents; nil for any other container.
  func nodeRepresentedByContainer(_ container: ContainerID, on host: HostID) -> HostID? {
    host == laptop ? fleet.machines[container] : nil
  }

  /// Adds a running machine.
  private mutating func addMachine(_ node: WorldConfiguration.NodeConfiguration) -> HostID {
    let host = HostID(plan.nodes.count)
    plan.nodes.append(node)
    fleet.added.append(node)
    installNode(node, as: host, persistedState: nil)
    nodeSlots[host].node.journal = DockerdJournal(startedAt: now)
    if host != laptop { mountProject(on: host) }
    giveSharedImages(to: host)
    return host
  }

  // MARK: The laptop

  /// Creates the simulated client machine. The lab's machines appear on it as containers that have been running since
  /// the machines last started.
  mutating func createClientMachine() {
    if hasLaptop { return }
    let network = DockerNetworkForLabMachines(of: plan.nodes)
    let nodes = (plan.isComposed ? [] : hosts).map {
      (host: $0, plan: plan.nodes[$0.index], isUp: isPoweredOn($0), bootedAt: bootTime(of: $0))
    }
    let laptop = addMachine(
      WorldConfiguration.NodeConfiguration(
        name: "laptop", ip: network.gateway.description, daemon: plan.machineDefaults))
    let now = now
    let containers = withNodeThenFlushSocketOperations(laptop) { slot in
      slot.node.mutateEngineAndDeliverEvents(at: now) { engine, out in
        engine.createNodeContainers(
          for: nodes.map {
            Engine.NodeContainerSpec(
              name: $0.plan.name, address: IPv4Address($0.plan.ip), flags: $0.plan.daemon.arguments, isUp: $0.isUp,
              bootedAt: $0.bootedAt)
          },
          networkName: DockerNetworkForLabMachines.name, subnet: network.subnet, gateway: network.gateway,
          advancingClockTo: now,
          into: &out)
      }
    }
    for (node, container) in zip(nodes, containers) {
      fleet.machines[container] = node.host
      refreshNodeFiles(of: node.host, shownIn: container)
      if !faults.active.isEmpty { applyMachineFaults(to: node.host) }
      if isFrozen(node.host) { setNodeContainerPaused(for: node.host, isPaused: true) }
    }
  }

  /// Starts or stops the container that represents a machine, so that the container matches the machine's state. Called
  /// after the machine has started or stopped, for example because of a fault.
  mutating func setNodeContainerRunning(for host: HostID, isRunning isUp: Bool) {
    guard hasLaptop, let container = fleet.container(of: host) else { return }
    let now = now
    mutateNodeAndScheduleEffects(laptop, cause: 0) { slot, _, _ in
      slot.node.mutateEngineAndDeliverEvents(at: now) { engine, out in
        if isUp {
          engine.handleMachineReboot(container, at: now, into: &out)
        } else {
          engine.handleMachineCrash(container, at: now)
        }
      }
    }
  }

  /// Pauses the container that represents a machine after the machine was frozen, or unpauses it after the machine was
  /// thawed.
  mutating func setNodeContainerPaused(for host: HostID, isPaused isFrozen: Bool) {
    guard hasLaptop, let container = fleet.container(of: host) else { return }
    let now = now
    mutateNodeAndScheduleEffects(laptop, cause: 0) { slot, _, _ in
      slot.node.mutateEngineAndDeliverEvents(at: now) { engine, out in
        if isFrozen {
          try? engine.pauseContainer(.id(container), at: now, into: &out)
        } else {
          try? engine.unpauseContainer(.id(container), at: now, into: &out)
        }
      }
    }
  }

  // MARK: Node containers

  /// Queues the pending events of the containers that represent machines. Each becomes a separate simulation event, so
  /// that one event affects only one machine.
  mutating func queueMachineLifecycleEvents() {
    let news = withNodeThenFlushSocketOperations(laptop) { slot in
      slot.node.mutateEngineAndDeliverEvents(at: .zero) { engine, _ in engine.drainMachineEvents() }
    }
    for piece in news {
      machineEvents.append(piece)
      queue.schedule(.machine, at: now, causedBy: 0)
    }
  }

  /// Takes the oldest queued event of a container that represents a lab machine, and applies the event to that machine.
  mutating func applyNextMachineLifecycleEvent() {
    if machineEvents.isEmpty { return }
    let news = machineEvents.removeFirst()
    if isShuttingDown { return }
    guard case .command(let container, let id, let arguments) = news else {
      return withMachinePowerChanges { $0.applyMachineLifecycleEvent(news) }
    }
    nodeCommands[id] = fleet.machines[container].map {
      NodeAdminCommand(arguments, on: $0, interfaceName: self[$0].engine.config.daemon.interfaceName)
    }
    resumeNodeCommand(id: id)
  }

  /// Calls `change`, which starts or stops machines, and then updates the gossip links and the scheduled network
  /// events.
  mutating func withMachinePowerChanges(_ change: (inout World) -> Void) {
    fleetRevision += 1
    recordClusterMembership()
    change(&self)
    updateGossipLinks()
    scheduleNetworkEvents(cause: 0)
  }

  private mutating func applyMachineLifecycleEvent(_ event: MachineLifecycleEvent) {
    switch event {
    case .on(let container): switchOnMachine(representedBy: container)
    case .off(let container, let inGoodOrder):
      guard let host = fleet.machines[container], isPoweredOn(host) else { break }
      fleet.off.append(host)
      nodeSlots[host].runsWithoutEngine = false
      switchOff(host, gracefully: inGoodOrder)
      if inGoodOrder { recordShutdown(of: host) }
    case .halted(let container): if let host = fleet.machines[container] { freeze(host) }
    case .resumed(let container): if let host = fleet.machines[container] { thaw(host) }
    case .reload(let container): if let host = fleet.machines[container] { reloadDaemon(of: host) }
    case .rewired(let container, let isConnected):
      handleNetworkConnectOrDisconnect(ofNodeContainer: container, isConnected: isConnected)
    case .command: break
    case .gone(let container):
      nodeSlots[laptop].node.mutateEngineWithoutEvents { $0.removeNodeFileCopy(of: container) }
      if let host = fleet.machines.removeValue(container) { removeMachine(host) }
    }
  }

  /// Removes a machine from the world and erases its disk.
  mutating func removeMachine(_ host: HostID) {
    switchOff(host, gracefully: false)
    folderMounts.removeAll { $0.host == host }
    nodeSlots[host].node.wipeDisk()
    dropRealPaths(on: host)
    network.releaseAddress(of: host, ip: plan.nodes[host.index].ip)
    hosts.removeAll { $0 == host }
    fleet.gone.append(host)
  }

  private mutating func switchOnMachine(representedBy container: ContainerID) {
    guard let known = self[laptop].engine.container(container) else { return }
    if plan.isComposed, fleet.machines[container] == nil, let host = nodeAwaiting(known) {
      fleet.machines[container] = host
      adoptIPAddress(for: host, fromNodeContainer: known)
      return applyFiles(of: container, to: host)
    }
    if let host = fleet.machines[container] {
      fleet.off.removeAll { $0 == host }
      if nodeSlots[host].isRewired || known.endpoints.first?.settings?.value.address != nil {
        adoptIPAddress(for: host, fromNodeContainer: known)
      }
      if !isPoweredOn(host) { startMachine(host) }
      return
    }
    let endpoint = known.endpoints.first { $0.address != nil }
    var node = WorldConfiguration.NodeConfiguration(
      name: known.name, ip: (endpoint?.address ?? address(of: laptop)).description)
    node.subnet = endpoint.flatMap { self[laptop].engine.network($0.network)?.subnet }
    if known.hostname != known.name { node.hostname = known.hostname }
    node.daemon = self[laptop].engine.machineFlags(of: container)?.flags ?? plan.machineDefaults
    let host = addMachine(node)
    fleet.machines[container] = host
    applyFiles(of: container, to: host)
  }

  /// Returns the node that has one of a container's names, and no container yet.
  private func nodeAwaiting(_ container: Container) -> HostID? {
    let names: [String?] = [container.name, container.config.value.labels[Engine.nodeAliasLabel]]
    return machines.first { names.contains(plan.nodes[$0.index].name) && fleet.container(of: $0) == nil }
  }

  /// Returns a machine's names beside the one that the lab lists: its host name, and the names that Compose gives it.
  public func otherNames(of host: HostID) -> [String] {
    var names: [String] = [self[host].hostname]
    // Only a Compose file gives aliases, and the search for a container would slow a large lab down.
    if plan.isComposed, hasLaptop, let container = fleet.container(of: host).flatMap(self[laptop].engine.container) {
      names += [container.name, container.config.value.labels[Engine.nodeAliasLabel]].compactMap(\.self)
    }
    return SortedMap(names.map { ($0, true) }).keys.filter { $0 != plan.nodes[host.index].name }
  }

  /// Gives a machine its container's mounts, and restarts its engine if a `daemon.json` among them changes its flags.
  private mutating func applyFiles(of container: ContainerID, to host: HostID) {
    refreshNodeFiles(of: host, shownIn: container)
    mountFoldersOfContainer(on: host)
    let flags = plan.nodes[host.index].daemon
    if (try? flags.mergingConfigFile(from: self[host].engine.machineFiles)) == flags { return }
    switchOff(host, gracefully: true)
    recordShutdown(of: host)
    startMachine(host)
  }

  /// Handles `docker network connect` or `disconnect` on a container that represents a machine. The machine takes the
  /// container's new IP address. If the container has no networks left, the machine is disconnected.
  private mutating func handleNetworkConnectOrDisconnect(ofNodeContainer container: ContainerID, isConnected: Bool) {
    guard let host = fleet.machines[container], let known = self[laptop].engine.container(container) else { return }
    nodeSlots[host].isRewired = true
    if known.state.isRunning { adoptIPAddress(for: host, fromNodeContainer: known) }
    if known.endpoints.isEmpty { applyFault(.cut(host)) }
    if isConnected, known.endpoints.count == 1 { applyFault(.heal(host)) }
  }

  private mutating func adoptIPAddress(for host: HostID, fromNodeContainer container: Container) {
    nodeSlots[host].isRewired = false
    let all = container.endpoints.compactMap(\.address)
    guard let new = all.first, !all.contains(address(of: host)) else { return }
    network.releaseAddress(of: host, ip: plan.nodes[host.index].ip)
    plan.nodes[host.index].ip = new.description
    addresses[host.index] = new
    network.assignAddress(to: host, ip: new.description)
    mutateNodeAndScheduleEffects(host, cause: 0) { slot, now, _ in slot.node.changeAddress(to: new, at: now) }
  }
}
