import Engine
import SimBase
import SimKernel

/// The machines that are containers on the laptop's own Docker, and those that have come to the lab since it was made.
///
/// The laptop itself is the first that comes, when somebody first asks its Docker for something; machines that the lab was
/// made with are then containers there as if they always had been.
struct Fleet: Sendable, Equatable {
  /// What came later, in the order of the numbers that follow on the plan's.
  var added: [WorldPlan.NodePlan] = []
  /// Which machine a container is.
  var machines = Table<ContainerID, HostID>()
  /// Machines that somebody has switched off.
  var off: [HostID] = []
  /// Machines whose containers were removed. Their numbers are never used again.
  var gone: [HostID] = []

  /// The container that a machine is.
  func container(of host: HostID) -> ContainerID? { machines.first { $0.value == host }?.key }
}

extension Fleet: Archivable {
  /// All fields.
  mutating func archive(_ a: inout Archive) {
    a.list(&added, WorldPlan.NodePlan(name: "", ip: "")) { a, node in
      var words = node.daemon.words
      a.field(&node.name)
      a.field(&node.hostname)
      a.field(&node.ip)
      var subnet = node.subnet?.description
      a.field(&subnet)
      node.subnet = subnet.flatMap { IPv4Subnet($0) }
      a.field(&words)
      if !a.isReading { return }
      do { node.daemon = try DaemonFlags(words, isLenient: true) } catch { a.markBroken() }
    }
    a.table(&machines, ContainerID(), HostID(0), key: { $0.field(&$1) }, value: { $0.field(&$1.number) })
    a.list(&off, HostID(0)) { $0.field(&$1.number) }
    a.list(&gone, HostID(0)) { $0.field(&$1.number) }
  }
}

/// The network of the laptop's Docker on which a lab's own machines are.
struct MachineNetwork {
  static let name = "lab"
  let subnet: IPv4Subnet
  let gateway: IPv4Address

  /// The smallest block that holds all addresses, at least as wide as a home's.
  init(of nodes: [WorldPlan.NodePlan]) {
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
