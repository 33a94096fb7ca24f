import DockerCLI
import EngineTypes
import SimBase

/// Allocates IP addresses on the machines' network.
///
/// A machine gets the lowest free address from host number 100 upward, as VirtualBox's DHCP server assigns them.
struct MachineAddressAllocator {
  private let subnet: IPv4Subnet
  private var taken: Set<IPv4Address> = []

  /// Reads the network's subnet and its used addresses from the engine.
  init(in inventory: DockerMachineManager) throws(CLIError) {
    let network = try inventory.engine.get("/networks/\(DockerMachine.network)")
    let pool = network["IPAM"]["Config"][0]
    guard let text = pool["Subnet"].string, let subnet = IPv4Subnet(text) else {
      throw CLIError("the network \(DockerMachine.network) has no IPv4 subnet")
    }
    self.subnet = subnet
    // If the network has no gateway configured, the subnet's first address is assumed.
    let gateway = pool["Gateway"].string.flatMap { IPv4Address($0) } ?? subnet.base
    taken = [subnet.base, subnet.last, gateway]
    for container in network["Containers"].fields ?? [] {
      guard let text = container.value["IPv4Address"].string else { continue }
      if let (address, _) = IPv4Subnet.parse(text) { taken.insert(address) }
    }
    // The network does not list stopped machines.
    for machine in try inventory.listMachines() {
      for text in [machine.address, machine.reservedAddress] {
        if let address = IPv4Address(text) { taken.insert(address) }
      }
    }
  }

  /// Returns whether an address is in the subnet and unused.
  func isFree(_ address: IPv4Address) -> Bool { subnet.contains(address) && !taken.contains(address) }

  /// Records an address that turned out to be in use.
  mutating func markUsed(_ address: IPv4Address) { taken.insert(address) }

  /// The lowest free address, or nil if all are in use.
  var next: IPv4Address? {
    var hostNumber: UInt64 = 100
    while hostNumber < subnet.count {
      let address = subnet.address(at: UInt32(hostNumber))
      if !taken.contains(address) { return address }
      hostNumber += 1
    }
    return nil
  }
}
