import SimBase

/// An error from a network operation on an engine.
///
/// Source: a real 28.5.2 engine, each text measured through its API.
public enum NetworkError: Sendable, Hashable {
  case emptyName
  /// The name is reserved for a predefined network.
  case predefinedName(String)
  /// Another network already has the name.
  case nameInUse(String)
  /// The IPAM config is invalid. The value lists all problems.
  case badConfig([String])
  /// A bridge network was given more than one IPv4 subnet.
  case severalSubnets
  /// The subnet overlaps another network's.
  case poolOverlap
  /// The default address pools are exhausted.
  case poolsUsedUp
  case noSuchDriver(String)
  /// The network driver allows only one network, and that network already exists.
  case onlyOne(driver: String)
  /// A config-only network was given the ingress, internal, attachable or scope option. These options are not allowed
  /// on such a network.
  case operatorFields
  /// A network was created with both `--config-only` and `--config-from`, which is not allowed.
  case nestedConfiguration
  /// A network created with `--config-from` must not have settings of its own, but this one does. `isOption` is true if
  /// the offending settings are driver options.
  case settingsBesideConfiguration(isOption: Bool)
  /// The `--config-from` network does not exist.
  case noConfiguration(String)
  /// A config-only network that other networks use cannot be removed.
  case configurationInUse(String)
  /// An overlay network cannot have local scope.
  case downgradedScope(driver: String)
  /// Both IPv4 and IPv6 are disabled.
  case noFamily
  /// An ingress network must have swarm scope.
  case localIngress
  /// The ID prefix matches more than one network.
  case ambiguous(String, count: Int)
  /// A predefined network cannot be removed.
  case removePredefined(String)
  /// A network with active endpoints cannot be removed.
  case activeEndpoints(String, endpoints: [String])
  /// The network has no free addresses.
  case addressesUsedUp(name: String, id: String)
  /// The requested address is in use.
  case addressInUse
  /// The container already has a network interface with the requested name. `link` is the temporary name of the new
  /// veth device, which could not be given the requested name.
  case interfaceExists(String, link: String)
  /// The container is already connected to the network.
  case endpointExists(container: String, network: String)
  /// The container is not connected to the network.
  case notConnected(ContainerID, network: String, isRunning: Bool)
  /// A container cannot be connected to the host network after creation.
  case connectToHost
  /// A container cannot be disconnected from the host network.
  case disconnectFromHost
  /// The `none` network cannot be combined with another network.
  case severalWithNone
  /// A container that shares a network namespace cannot join other networks.
  case sharedNamespace
  /// The MAC address is malformed.
  case badMACAddress(String)
  /// The endpoint settings are invalid. The first value lists the reasons. `network` names the network, and is set only
  /// if the error occurred while creating a container.
  case badEndpoint([String], network: String?)
  /// Another container has already published the host port.
  case portAllocated(endpoint: String, EndpointID, address: String, port: UInt16)
  /// The host port could not be bound. For example, the routing mesh already uses the port, or the IP address does not
  /// belong to the host.
  case portNotBound(endpoint: String, EndpointID, BoundHostPort, container: IPv4Address, reason: String)
  /// The container could not be attached to the named network, because the network exists neither on this engine nor in
  /// its swarm.
  case couldNotAttach(String)
  /// Renaming a container failed because its endpoint on a swarm network was already announced to other nodes under the
  /// old name.
  case endpointAnnounced(newName: String, network: String, EndpointID)
  /// The container named in a `container:` network mode does not exist.
  case joinMissing(String)
  /// A container tried to join its own network namespace with `--network container:NAME`.
  case joinSelf
  /// The container named in a `container:` network mode is not running.
  case joinStopped(name: String, status: String)

  /// The error's category, which determines its HTTP status.
  public var kind: EngineError.Kind {
    switch self {
    case .emptyName, .badConfig, .poolsUsedUp, .noFamily, .ambiguous, .connectToHost, .disconnectFromHost,
      .severalWithNone,
      .sharedNamespace, .badMACAddress, .badEndpoint:
      .invalid
    case .predefinedName, .operatorFields, .nestedConfiguration, .settingsBesideConfiguration, .configurationInUse,
      .downgradedScope, .severalSubnets, .poolOverlap, .onlyOne, .localIngress, .removePredefined, .activeEndpoints,
      .addressInUse, .endpointExists:
      .forbidden
    case .nameInUse, .joinStopped: .conflict
    case .noSuchDriver, .noConfiguration: .notFound
    case .addressesUsedUp, .notConnected, .portAllocated, .portNotBound, .joinMissing, .joinSelf, .couldNotAttach,
      .endpointAnnounced, .interfaceExists:
      .system
    }
  }

  /// Docker's exact error message.
  public var message: String {
    switch self {
    case .emptyName: "invalid name: name is empty"
    case .predefinedName(let name): "operation is not permitted on predefined \(name) network "
    case .nameInUse(let name): "network with name \(name) already exists"
    case .badConfig(let reasons): "invalid network config:\n" + NetworkError.formatReasons(reasons)
    case .severalSubnets: "bridge driver doesn't support multiple subnets"
    case .poolOverlap: "invalid pool request: Pool overlaps with other one on this address space"
    case .poolsUsedUp: "all predefined address pools have been fully subnetted"
    case .noSuchDriver(let name): "plugin \"\(name)\" not found"
    case .onlyOne(let driver): "only one instance of \"\(driver)\" network is allowed"
    case .operatorFields:
      "configuration network can only contain network specific fields. Network operator fields like "
        + "[ ingress | internal | attachable | scope ] are not supported."
    case .nestedConfiguration: "a configuration network cannot depend on another configuration network"
    case .settingsBesideConfiguration(isOption: false):
      "user specified configurations are not supported if the network depends on a configuration network"
    case .settingsBesideConfiguration(isOption: true):
      "network driver options are not supported if the network depends on a configuration network"
    case .noConfiguration(let name): "configuration network \"\(name)\" does not exist"
    case .configurationInUse(let name):
      "error while removing network: configuration network \"\(name)\" is in use"
    case .downgradedScope(let driver): "cannot downgrade network scope for \(driver) networks"
    case .noFamily: "IPv4 or IPv6 must be enabled"
    case .localIngress: "Ingress network can only be global scope network"
    case .ambiguous(let text, let count): "network \(text) is ambiguous (\(count) matches found based on ID prefix)"
    case .removePredefined(let name): "\(name) is a pre-defined network and cannot be removed"
    case .activeEndpoints(let name, let endpoints):
      "error while removing network: network \(name) has active endpoints (\(endpoints.joined(separator: ", ")))"
    case .addressesUsedUp(let name, let id):
      "no available IPv4 addresses on this network's address pools: \(name) (\(id))"
    case .addressInUse: "Address already in use"
    case .interfaceExists(let name, let link):
      "failed to add interface \(link) to sandbox: error renaming interface \"\(link)\" to \"\(name)\": file exists"
    case .endpointExists(let container, let network):
      "endpoint with name \(container) already exists in network \(network)"
    case .notConnected(let id, let network, true): "container \(id) is not connected to network \(network)"
    case .notConnected(let id, let network, false): "container \(id) is not connected to the network \(network)"
    case .connectToHost:
      "cannot connect container to host network - container must be created in host network mode"
    case .disconnectFromHost:
      "cannot disconnect container from host network - container was created in host network mode"
    case .severalWithNone:
      "container cannot be connected to multiple networks with one of the networks in private (none) mode"
    case .sharedNamespace:
      "container sharing network namespace with another container or host cannot be connected to any other network"
    case .badMACAddress(let text): "invalid MAC address \(text)"
    case .badEndpoint(let reasons, let network):
      (network.map { "invalid config for network \($0): " } ?? "") + "invalid endpoint settings:\n"
        + NetworkError.formatReasons(reasons)
    case .portAllocated(let endpoint, let id, let address, let port):
      "driver failed programming external connectivity on endpoint \(endpoint) (\(id)): "
        + "Bind for \(address):\(port) failed: port is already allocated"
    case .portNotBound(let endpoint, let id, let bound, let container, let reason):
      "driver failed programming external connectivity on endpoint \(endpoint) (\(id)): failed to bind host port for "
        + "\(bound.address):\(bound.hostPort):\(container):\(bound.port): \(reason)"
    case .couldNotAttach(let name):
      "Could not attach to network \(name): rpc error: code = NotFound desc = network \(name) not found"
    case .endpointAnnounced(let name, let network, let id):
      "could not add service state for endpoint \(name) to cluster on UpdateDNSNames: cannot create entry in table "
        + "endpoint_table with network id \(network) and key \(id), already exists"
    case .joinMissing(let name): "joining network namespace of container: No such container: \(name)"
    case .joinSelf: "cannot join own network namespace"
    case .joinStopped(let name, let status):
      "cannot join network namespace of a non running container: container \(name) is \(status)"
    }
  }

  /// Formats error reasons for a message: a single reason as plain text, or several as a bulleted list.
  private static func formatReasons(_ reasons: [String]) -> String {
    reasons.count == 1 ? reasons[0] : reasons.map { "* " + $0 }.joined(separator: "\n")
  }
}
