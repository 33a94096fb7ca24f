import Engine
import SimBase
import SimKernel

/// Where a node listens, and what happens when its address changes.
extension SwarmNode {
  /// Holds the address of a machine that has moved, or has got the swarm's folder of another one.
  static let addressFile: String = "address"

  mutating func listen() { for address in listenAddresses { uplink.listen(at: address) } }

  mutating func unlisten() { for address in listenAddresses { uplink.unlisten(at: address) } }

  private var listenAddresses: [NetAddress] {
    guard let identity = swarm?.identity, let first = NetAddress(identity.listenAddr, defaultPort: Self.managerPort)
    else { return [] }
    let own = disk.count(Self.addressFile) > 0 ? NetAddress(ip: ip, port: first.port) : first
    // An advertised address that never was the machine's own is taken for one that a router translates.
    guard hosted == nil, let advertised = NetAddress(identity.advertiseAddr, defaultPort: Self.managerPort),
      advertised.ip != ip, advertised.ip != first.ip
    else { return [own] }
    return [own, advertised]
  }

  /// The machine gets another address, and loses its connections. It goes on advertising the old one.
  public mutating func move(to address: IPv4Address, at now: Instant) {
    unlisten()
    (ip, engine.config.address) = (address.description, address)
    saveAddress()
    if swarm?.isServing == true { listen() }
    for connection in uses.keys {
      uplink.close(connection)
      lost(connection, because: nil, at: now)
    }
  }

  mutating func saveAddress() {
    disk.replace(Self.addressFile, with: [Array(ip.utf8)])
    disk.sync(Self.addressFile)
  }
}

extension KeptNode {
  /// The machine's address, where that may differ from its plan's.
  public var address: String? { files.records(SwarmNode.addressFile).first.map { String(decoding: $0, as: UTF8.self) } }

  /// Whether a shell would see the same files as on an earlier copy.
  public func showsSameFiles(as old: KeptNode) -> Bool {
    files.isUntouched(since: old.files) && engine.showsSameFiles(as: old.engine)
  }
}
