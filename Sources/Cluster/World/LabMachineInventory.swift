import Engine
import SimBase
import SimKernel

/// Records which container represents each lab machine, and which machines were added after the lab was created.
///
/// The containers run on a simulated client machine, called the "laptop". The laptop is created on the first request to
/// its engine, and is the first added machine. The lab's initial machines then appear on it as containers that are
/// already running.
struct LabMachineInventory: Sendable, Equatable {
  /// The machines added after creation, in order of host ID. Their IDs follow those of the plan's nodes.
  var added: [WorldConfiguration.NodeConfiguration] = []
  /// Maps each container that represents a lab machine to the host ID of that machine.
  var machines = SortedMap<ContainerID, HostID>()
  /// Machines that the user has switched off.
  var off: [HostID] = []
  /// Machines whose containers were removed. Their host IDs are never reused.
  var gone: [HostID] = []

  /// Returns the container that represents this machine on the simulated client machine's Docker engine.
  func container(of host: HostID) -> ContainerID? { machines.first { $0.value == host }?.key }
}

extension LabMachineInventory: Archivable {
  mutating func archive(_ a: inout Archive) {
    a.archiveArray(&added, blank: WorldConfiguration.NodeConfiguration(name: "", ip: "")) { a, node in
      var arguments = node.daemon.arguments
      a.field(&node.name)
      a.field(&node.hostname)
      a.field(&node.ip)
      var subnet = node.subnet?.description
      a.field(&subnet)
      node.subnet = subnet.flatMap { IPv4Subnet($0) }
      a.field(&arguments)
      if !a.isReading { return }
      do { node.daemon = try DaemonFlags(arguments: arguments, isLenient: true) } catch { a.markCorrupt() }
    }
    a.archiveMap(
      &machines, blankKey: ContainerID(), blankValue: HostID(0), key: { $0.field(&$1) }, value: { $0.field(&$1.number) }
    )
    a.archiveArray(&off, blank: HostID(0)) { $0.field(&$1.number) }
    a.archiveArray(&gone, blank: HostID(0)) { $0.field(&$1.number) }
  }
}

/// The Docker network on the simulated client machine that connects the lab's initial machines.
struct DockerNetworkForLabMachines {
  static let name = "lab"
  let subnet: IPv4Subnet
  let gateway: IPv4Address

  /// Chooses the smallest subnet, at least a /24, that contains all node addresses.
  init(of nodes: [WorldConfiguration.NodeConfiguration]) {
    let addresses = nodes.compactMap { IPv4Address($0.ip) }
    let first = addresses.first ?? IPv4Address(192, 168, 99, 100)
    var subnet = IPv4Subnet(containing: first, prefixLength: 24)
    while subnet.prefixLength > 8, !addresses.allSatisfy(subnet.contains) {
      subnet = IPv4Subnet(containing: first, prefixLength: subnet.prefixLength - 1)
    }
    self.subnet = subnet
    gateway =
      (1...UInt32(addresses.count) + 1).lazy.map { subnet.address(at: $0) }.first { !addresses.contains($0) } ?? first
  }
}
