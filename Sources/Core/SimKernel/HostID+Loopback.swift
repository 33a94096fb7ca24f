import SimBase

/// The loopback addresses at which the user's computer reaches a lab's machines. `docker-machine ls` lists them, so they
/// also stand for those machines inside the lab.
extension HostID {
  /// The second bytes of the blocks that labs get, as in 127.99.0.0/16.
  package static let loopbackBlocks: ClosedRange<Int> = 99...254
  private static let hostsPerSubnet: Int = 250

  package func loopbackAddress(inBlock block: Int) -> String {
    "127.\(block).\(index / Self.hostsPerSubnet).\(1 + index % Self.hostsPerSubnet)"
  }

  /// Finds the machine of such an address. Any lab's block counts, since a fork or a restart can move a lab to another.
  package init?(loopbackAddress address: String) {
    guard address.hasPrefix("127.") else { return nil }
    let bytes: [Int] = address.split(separator: ".").compactMap { UInt8($0).map(Int.init) }
    guard bytes.count == 4, Self.loopbackBlocks.contains(bytes[1]), (1...Self.hostsPerSubnet).contains(bytes[3]) else {
      return nil
    }
    self.init(bytes[2] * Self.hostsPerSubnet + bytes[3] - 1)
  }
}
