import Engine
import SimBase
import SimKernel

/// Manages the addresses on which a manager listens, and handles changes to the machine's IP address.
extension SwarmNode {
  /// The name of the file on the simulated disk that stores the machine's IP address. The file is written when the
  /// address changes. It is also written when a user copies another machine's swarm directory to this machine.
  static let addressFile: String = "address"

  mutating func startListeningOnManagerPort() { for address in listenAddresses { uplink.listen(at: address) } }

  mutating func stopListeningOnManagerPort() { for address in listenAddresses { uplink.stopListening(at: address) } }

  /// The `--listen-addr` of a simulated machine, if it is not the machine's own.
  var foreignListenAddress: NetAddress? {
    guard hosted == nil, !engine.config.behavesAsInFormat1, let address = listenAddresses.first else { return nil }
    return address.ip == ip || address.isLocal ? nil : address
  }

  private var listenAddresses: [NetAddress] {
    guard let identity = swarm?.identity, let first = NetAddress(identity.listenAddr, defaultPort: Self.managerPort)
    else { return [] }
    let own = disk.recordCount(inFileNamed: Self.addressFile) > 0 ? NetAddress(ip: ip, port: first.port) : first
    // An advertised address that was never the machine's own is assumed to be translated by a router (NAT).
    guard hosted == nil, let advertised = NetAddress(identity.advertiseAddr, defaultPort: Self.managerPort),
      advertised.ip != ip, advertised.ip != first.ip
    else { return [own] }
    return [own, advertised]
  }

  /// Changes the machine's IP address, which closes its connections. The node keeps advertising the old address.
  public mutating func changeAddress(to address: IPv4Address, at now: Instant) {
    stopListeningOnManagerPort()
    ip = address.description
    engine.config.address = address
    saveIPAddressToDisk()
    if swarm?.isServing == true { startListeningOnManagerPort() }
    for connection in connectionPurposes.keys {
      uplink.close(connection)
      handleConnectionLost(connection, because: nil, at: now)
    }
  }

  mutating func saveIPAddressToDisk() {
    disk.replaceFileContents(Self.addressFile, with: [Array(ip.utf8)])
    disk.sync(Self.addressFile)
  }
}

extension PersistedNodeState {
  /// The IP address saved on the machine's disk, which may differ from the address first assigned to it; nil if none
  /// was saved.
  public var address: String? {
    files.records(inFile: SwarmNode.addressFile).first.map { String(decoding: $0, as: UTF8.self) }
  }

  /// Returns whether a shell on the machine sees the same files in this state as in `old`, an earlier copy of it.
  public func hasSameShellVisibleFiles(as old: PersistedNodeState) -> Bool {
    files.isUnmodified(since: old.files) && engine.hasSameHostFilesAndVolumes(as: old.engine)
  }
}
