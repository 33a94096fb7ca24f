import DockerCLI
import EngineTypes
import SimBase

/// The addresses of the machines' network: which one is next.
///
/// A machine gets the lowest free one from the hundredth upward, as VirtualBox's own DHCP server deals them out.
struct MachineAddresses {
  private let subnet: IPv4Subnet
  private var taken: Set<IPv4Address> = []

  /// What the engine knows of the network now.
  init(in inventory: Inventory) throws(Failure) {
    let network = try inventory.engine.get("/networks/\(Machine.network)")
    let pool = network["IPAM"]["Config"][0]
    guard let text = pool["Subnet"].string, let subnet = IPv4Subnet(text) else {
      throw Failure("the network \(Machine.network) has no IPv4 subnet")
    }
    self.subnet = subnet
    // Where a network says nothing of a gateway, the first address is one.
    let gateway = pool["Gateway"].string.flatMap { IPv4Address($0) } ?? subnet.base
    taken = [subnet.base, subnet.last, gateway]
    for container in network["Containers"].fields ?? [] {
      guard let text = container.value["IPv4Address"].string else { continue }
      if let (address, _) = IPv4Subnet.parse(text) { taken.insert(address) }
    }
    // The network does not tell of machines that are stopped.
    for machine in try inventory.all() {
      for text in [machine.address, machine.keptAddress] {
        if let address = IPv4Address(text) { taken.insert(address) }
      }
    }
  }

  /// Whether an address is one of the network's that nobody has.
  func isFree(_ address: IPv4Address) -> Bool { subnet.contains(address) && !taken.contains(address) }

  /// Somebody else has turned out to have an address.
  mutating func take(_ address: IPv4Address) { taken.insert(address) }

  /// The lowest free address; nil where all are taken.
  var next: IPv4Address? {
    var place: UInt64 = 100
    while place < subnet.count {
      let address = subnet.address(at: UInt32(place))
      if !taken.contains(address) { return address }
      place += 1
    }
    return nil
  }
}
