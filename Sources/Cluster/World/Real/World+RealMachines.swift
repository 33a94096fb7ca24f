import Engine
import EngineAPI
import EngineTypes
import Shell
import SimBase
import SimKernel
import SimSockets
import SwarmNode
import Workloads

/// The lab's side of the nodes' real machines (ADR 53).
///
/// A machine is a container on the real engine. To the simulation it is a program that runs directly on its node, and
/// that owns the node's files.
extension World {
  /// The folder whose takeover records that a node has a machine. A wipe drops it with the node's other real paths.
  package static let machineMarkerPath: String = "/.machine"
  /// The folders that a machine mounts from its node's disk at its first boot already.
  package static let machineFolders: [String] = [
    "/etc", "/home", "/opt", "/root", "/run", "/srv", "/tmp", "/usr", "/var",
  ]
  package static let volumesFolder: String = Engine.dataRoot + "/volumes"
  /// A machine cannot do without its image's version of these files, so it gets a simulated node's lines in addition.
  package static let settingsThatImageCompletes: [String] = [
    "/etc/bash.bashrc", "/etc/group", "/etc/passwd", "/etc/profile", "/etc/shadow", "/etc/ssh/ssh_config",
    "/etc/ssh/sshd_config", "/etc/sudoers",
  ]
  /// The files of a machine that the simulation reads, and of which it therefore has a snapshot.
  package static let machineSettingsPaths: [String] =
    [
      "/etc/docker", "/etc/exports", "/etc/fstab", "/etc/hostname", "/etc/hosts",
      DockerUnitOverrides.dropInFolder, Engine.localAuthoritiesFolder,
    ] + DockerUnitOverrides.unitPaths
  /// The administration commands that a machine passes to the lab.
  private static let machineCommandNames: [String] = [
    "dmesg", "dockerd", "exportfs", "firewall-cmd", "halt", "hostnamectl", "iptables", "iptables-restore", "journalctl",
    "last", "mount", "netfilter-persistent", "poweroff", "reboot", "showmount", "shutdown", "systemctl", "timedatectl",
    "ufw", "umount", recordPackageCommandName,
  ]

  /// Returns whether a node gets a real machine when somebody enters it.
  package func usesRealMachine(_ host: HostID) -> Bool { plan.engine.usesRealMachine && host != laptop }

  /// Returns whether a node's real machine has been made, even if it is off.
  package func hasRealMachine(_ host: HostID) -> Bool {
    usesRealMachine(host) && realRecords.owns(LabPath(Self.machineMarkerPath, in: .disk(node: host.index)))
  }

  package func isRealMachineRunning(_ host: HostID) -> Bool { traffic.realMachines.contains(host) && isPoweredOn(host) }

  /// Returns the real files that a node's engine reads by itself: its settings, and the users of its registries.
  package func settingsPaths(ofMachineOf host: HostID) -> [LabPath] {
    let settings: [LabPath] = Self.machineSettingsPaths.map { LabPath($0, in: .disk(node: host.index)) }
    let mounted: [FolderMount] = folderMounts.filter { settings.contains(where: $0.pathOnNode.overlaps) }
    let ofRegistries: [LabPath] = self[host].engine.registriesWithLogins.flatMap { realPaths(shownIn: $0, on: host) }
    return settings.filter(realRecords.owns) + realPaths(overlapping: mounted.map(\.folder)) + ofRegistries
  }

  /// Returns the node that a name means to the laptop's `docker exec`, if it is on.
  package func runningNode(forContainer name: String) -> HostID? {
    let world = withLaptop
    // In a lab's first moments the node is on, while the container that stands for it is still starting.
    guard let container = try? world[laptop].engine.container(.typed(name)), container.state.status != .paused,
      let host = world.fleet.machines[container.id]
    else { return nil }
    return world.isPoweredOn(host) ? host : nil
  }

  /// Returns when a node was last switched on, and whether it was then, or before that, shut down in good order.
  package func lastBoot(of host: HostID) -> (began: Instant, wasShutDownGracefully: Bool) {
    let ended = isPoweredOn(host) ? nodeSlots[host].boots.dropLast().last : nodeSlots[host].boots.last
    return (bootTime(of: host), ended?.shutDown != nil)
  }

  // MARK: Files

  /// Returns what users have made on a node before it got its machine, or have built into its container's image, at the
  /// machine's paths. The rest is a sketch of a system, or the lab's own.
  package func entriesForNewMachine(of host: HostID) -> [(path: String, entry: FileEntry)] {
    let mounted: [String] = folderMounts.filter { $0.host == host }.map(\.target)
    let left: [String] = mounted + Self.simulatedFolders
    let built = fleet.container(of: host).map { self[laptop].engine.builtEntries(ofNodeContainer: $0) } ?? []
    let written = self[host].engine.machineFiles.storedEntries(from: "/").filter { $0.entry.modified > .zero }
    return (built + written).compactMap { path, entry in
      guard path != "/", !left.contains(where: { FileTree.path(path, isWithin: $0) }) else { return nil }
      // A simulated package leaves such a file for each of its programs.
      if FileTree.path(path, isWithin: "/usr/bin"), entry.content == .file([]) { return nil }
      let isInUsr: Bool = ["/bin", "/lib", "/lib64", "/sbin"].contains { FileTree.path(path, isWithin: $0) }
      return (isInUsr ? "/usr" + path : path, entry)
    }
  }

  /// Returns the files in a simulated node's `/etc` that nobody has changed.
  package func sketchedSettings(of host: HostID) -> [(path: String, entry: FileEntry)] {
    self[host].engine.machineFiles.storedEntries(from: "/etc").filter { _, entry in
      entry.modified == .zero && !entry.isDirectory && !entry.isUnloaded
    }
  }

  private static let simulatedFolders: [String] = [
    "/dev", "/proc", "/run", "/sys", "/var/lib/apt", "/var/lib/docker", "/var/lib/dpkg", "/var/lib/packages",
    "/var/lib/swarmlab", "/var/lib/systemd", "/var/run",
  ]

  /// The volumes of nodes with a machine that the real engine does not have yet. Their machines must show them.
  package var volumesAwaitingMachines: [LabPath] {
    guard plan.engine.usesRealMachine else { return [] }
    return hosts.filter(hasRealMachine).flatMap { host in
      let stored: [Volume] = self[host].engine.volumes.filter { $0.options?["type"] == nil }
      return stored.map { LabPath("/", in: $0.fileSystem(onNode: host.index)) }.filter { !realRecords.owns($0) }
    }
  }

  // MARK: Traffic

  /// Returns whether a connection to a port that nothing else has goes to the node's machine. One for SSH starts it.
  func reachesRealMachine(of host: HostID, on port: ContainerPort) -> Bool {
    usesRealMachine(host) && (traffic.realMachines.contains(host) || port == ContainerPort(Self.sshPort, .tcp))
  }

  mutating func waitForRealMachine(of host: HostID, toOpen id: SimulatedConnectionID) {
    traffic.connectionsAwaitingMachines[host, default: []].append(id)
    realActions.append((host, .startMachine))
  }

  mutating func recordRealMachine(_ status: RealMachineStatus?, of host: HostID) {
    if traffic.realMachines[host]?.run != status?.run { closeSockets(of: .machine(host)) }
    traffic.realMachines[host] = status
    traffic.realMachineRevision += 1
    for id in traffic.connectionsAwaitingMachines.removeValue(host) ?? [] {
      if status == nil { failConnection(id, with: .refused, at: now) } else { sendSYN(id) }
    }
  }

  /// The ports that a node's swarm and its NFS server have.
  package func portsOfSwarm(on host: HostID) -> [OpenNodePort] {
    let isInSwarm = self[host].isUp && self[host].localState != .inactive
    let datagrams: [UInt16] = isInSwarm ? [overlayPort(of: host), SwarmNode.gossipPort] : []
    return self[host].ownPorts.map { OpenNodePort(number: $0, transport: .tcp, address: .any) }
      + datagrams.map { OpenNodePort(number: $0, transport: .udp, address: .any) }
  }

  /// The ports of a node's machine that the user's computer gets. SSH has a way of its own, past the journal.
  func openPortsOfRealMachine(_ host: HostID) -> [OpenNodePort] {
    guard isRealMachineRunning(host), let ports = traffic.realMachines[host]?.listeningPorts else { return [] }
    return ports.filter { $0 != Self.sshPort && !self[host].ownPorts.contains($0) }.map {
      OpenNodePort(number: $0, transport: .tcp, address: .any)
    }
  }

  // MARK: Administration

  /// Runs an administration command of a real machine. Returns false for any other command.
  mutating func tryStartMachineCommand(_ commandLine: [String], for request: RequestID, at origin: TrafficOrigin)
    -> Bool
  {
    guard case .node(let host) = origin, usesRealMachine(host),
      Self.machineCommandNames.contains(commandLine.first ?? "")
    else { return false }
    var command = NodeAdminCommand(commandLine, on: host, interfaceName: self[host].engine.config.daemon.interfaceName)
    command.requester = request
    // The commands of simulated shells have the positive numbers.
    let id = -Int(truncatingIfNeeded: request.number)
    nodeCommands[id] = command
    resumeNodeCommand(id: id)
    return true
  }

  mutating func answerRealMachine(_ request: RequestID, with reply: NodeAdminCommandResult) {
    if !reply.output.isEmpty { emitCommandOrConnectionOutput(.wrote(request, .output, Array(reply.output.utf8))) }
    if !reply.error.isEmpty { emitCommandOrConnectionOutput(.wrote(request, .error, Array(reply.error.utf8))) }
    if let code = reply.code { emitCommandOrConnectionOutput(.exited(request, code)) }
  }
}
