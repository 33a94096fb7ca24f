import EngineTypes
import SimBase
import SwarmManager
import SwarmModel

/// The decoded body of `POST /swarm/init`, validated as far as possible without the node's network interfaces.
///
/// Source: moby/moby `daemon/cluster/swarm.go` (`Init`), `daemon/cluster/listen_addr.go`.
public struct SwarmInitParameters: Sendable, Equatable {
  /// The manager's listen address, with a port: `0.0.0.0:2377`. The host may be an interface's name.
  public var listenAddress: String
  /// The address advertised to other nodes: an IP address or an interface, with an optional port; empty to detect it.
  public var advertiseAddress: String
  /// The address for overlay network traffic; empty to use the advertised address.
  public var dataPathAddress: String
  /// The VXLAN port; 4789 if the request gives none.
  public var dataPathPort: UInt32
  /// Whether to create a single-manager cluster from the existing state.
  public var forceNewCluster: Bool
  /// The settings to apply to the cluster's spec once it exists.
  public var settings: ClusterSpecPatch
  /// Whether autolock is enabled from the start, so that restarted managers need the unlock key.
  public var autoLockManagers: Bool
  /// The node's initial availability for tasks: active, pause or drain.
  public var availability: Availability
  /// The address pools to allocate subnets from; nil or empty for Docker's default pool.
  public var defaultAddressPool: [String]?
  /// The prefix length of allocated subnets; 24 if the request gives none.
  public var subnetSize: UInt32
}

/// The decoded body of `POST /swarm/join`, validated as far as possible without the node's network interfaces.
///
/// Source: moby/moby `daemon/cluster/swarm.go` (`Join`).
public struct SwarmJoinParameters: Sendable, Equatable {
  /// The address and port on which this node listens if it is a manager.
  public var listenAddress: String
  /// The address advertised to other nodes; if empty, the leader uses the connection's source address.
  public var advertiseAddress: String
  /// The address for overlay network traffic; empty to use the advertised address.
  public var dataPathAddress: String
  /// The managers to join through, each with a port. Only the first is used.
  public var remoteAddresses: [String]
  /// The join token, which also determines the node's role.
  public var token: String
  /// The node's initial availability for tasks: active, pause or drain.
  public var availability: Availability
}

extension SwarmInitParameters {
  /// Decodes the body of `POST /swarm/init`. Throws if a value is invalid. A node that is already in a swarm reports
  /// that fact instead of the decoding error.
  init(_ json: JSON, version: APIVersion) throws(JSONDecodingError) {
    let fields = try JSONObjectDecoder(json, goType: "swarm.InitRequest")
    let listen = try fields.decodeString("ListenAddr")
    let word = try fields.decodeString("Availability")
    advertiseAddress = try fields.decodeString("AdvertiseAddr")
    dataPathAddress = try fields.decodeString("DataPathAddr")
    forceNewCluster = try fields.decodeBool("ForceNewCluster")
    let spec = try fields.nestedObject("Spec", goType: "Spec") ?? .emptyObject(goType: "Spec")
    autoLockManagers = try fields.decodeBool("AutoLockManagers")
    defaultAddressPool = version < APIVersion("1.39") ? nil : try fields.decodeOptionalStrings("DefaultAddrPool")
    subnetSize = version < APIVersion("1.39") ? 0 : try fields.decodeUInt32("SubnetSize")
    dataPathPort = version < APIVersion("1.40") ? 0 : try fields.decodeUInt32("DataPathPort")
    // Type errors are reported before invalid values.
    settings = try ClusterSpecPatch(spec)
    listenAddress = try SwarmParameterParser.normalizeListenAddress(listen)
    availability = try SwarmParameterParser.parseAvailability(word)
    if subnetSize == 0 { subnetSize = 24 }
    if dataPathPort == 0 { dataPathPort = 4789 }
  }

  /// Validates the address pools, subnet size and data path port. Called after the addresses have been resolved.
  public func validatePoolsAndPort() throws(APIError) {
    for pool in defaultAddressPool ?? [] {
      guard let (_, subnet) = IPv4Subnet.parse(pool) else {
        throw APIError(.system, "invalid base pool \(pool.goQuoted): invalid CIDR address: \(pool)")
      }
      if subnetSize > 29 { throw APIError(.system, "subnet size is out of range: \(subnetSize)") }
      if Int(subnetSize) < subnet.prefixLength {
        throw APIError(
          .system, "invalid CIDR: \(pool.goQuoted). Subnet size is too small for pool: \(subnetSize)")
      }
    }
    if !(1024...49_151).contains(dataPathPort) {
      throw APIError(.system, "Datapath port number is not in valid range (1024-49151) : \(dataPathPort)")
    }
  }
}

extension SwarmJoinParameters {
  /// Decodes a join request.
  init(_ json: JSON) throws(JSONDecodingError) {
    let fields = try JSONObjectDecoder(json, goType: "swarm.JoinRequest")
    let listen = try fields.decodeString("ListenAddr")
    let word = try fields.decodeString("Availability")
    advertiseAddress = try fields.decodeString("AdvertiseAddr")
    dataPathAddress = try fields.decodeString("DataPathAddr")
    remoteAddresses = try fields.decodeStrings("RemoteAddrs")
    token = try fields.decodeString("JoinToken")
    listenAddress = try SwarmParameterParser.normalizeListenAddress(listen)
    availability = try SwarmParameterParser.parseAvailability(word)
    if remoteAddresses.isEmpty { throw .conversion("at least 1 RemoteAddr is required to join") }
    for index in remoteAddresses.indices {
      let address = remoteAddresses[index]
      if address.isEmpty { throw .conversion("invalid remoteAddr \"\": invalid empty address") }
      remoteAddresses[index] = SwarmParameterParser.addingDefaultPort(address)
    }
  }
}

/// Normalises the addresses in swarm init and join requests.
enum SwarmParameterParser {
  /// The default port on which managers listen.
  static let defaultPort = "2377"

  static func normalizeListenAddress(_ text: String) throws(JSONDecodingError) -> String {
    if text.isEmpty { throw .conversion("invalid ListenAddr \"\": invalid empty address") }
    return addingDefaultPort(text)
  }

  /// Appends the default manager port to an address without a port. A non-TCP address is returned unchanged.
  static func addingDefaultPort(_ text: String) -> String {
    var address = text
    if address.hasPrefix("tcp://") { address = String(address.dropFirst(6)) }
    if address.includes("://") { return text }
    if address.hasPrefix("[") {
      return address.hasSuffix("]") ? "\(address):\(defaultPort)" : address
    }
    switch address.filter({ $0 == ":" }).count {
    case 0: return "\(address):\(defaultPort)"
    case 1: return address.hasSuffix(":") ? address + defaultPort : address
    default: return DualStackIPAddress(address) == nil ? address : "[\(address)]:\(defaultPort)"
    }
  }

  /// Parses a node availability; the default is `active`.
  static func parseAvailability(_ name: String) throws(JSONDecodingError) -> Availability {
    if name.isEmpty { return .active }
    guard let availability = Availability(name: name) else {
      throw .conversion("invalid Availability: \(name.goQuoted)")
    }
    return availability
  }
}
