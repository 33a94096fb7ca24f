import Crypto
import SimBase
import Workloads

/// The parameters for creating a local network.
public struct NetworkSpec: Sendable {
  public var name: String
  /// The network driver; empty for `bridge`.
  public var driver = ""
  /// The requested scope, unvalidated: `swarm`, `local`, empty or any other text.
  public var scope = ""
  public var hasIPv4 = true
  public var hasIPv6 = false
  /// The IPAM driver's options; nil represents JSON null.
  public var ipamOptions: SortedMap<String, String>?
  /// The requested subnets; empty to allocate one from the default pools.
  public var subnets: [SubnetConfig] = []
  /// Whether the network has no external connectivity.
  public var isInternal = false
  /// Whether standalone containers can attach to the network.
  public var isAttachable = false
  /// Whether this is the routing mesh's network, which is valid only with swarm scope.
  public var isIngress = false
  /// The name of the config-only network to copy settings from.
  public var configFrom = ""
  /// Whether the network only holds configuration for other networks.
  public var isConfigOnly = false
  /// The driver's options.
  public var options: SortedMap<String, String> = [:]
  public var labels: SortedMap<String, String> = [:]

  /// Creates a spec for a bridge network.
  public init(_ name: String) { self.name = name }
}

/// A container's entry in the output of `docker network inspect`.
public struct AttachedContainerSummary: Sendable, Hashable {
  /// The entry's key: the container's ID or a sandbox's name.
  public var key: String
  /// The endpoint's name, which is the container's name.
  public var name: String
  public var endpoint: EndpointID
  public var macAddress: String
  public var address: IPv4Address
  public var address6: String?
}

extension Engine {
  static let bridgeName = "bridge"
  /// The reserved network names.
  public static let predefinedNetworkNames = ["bridge", "host", "none", "default"]
  /// The name of the bridge that carries outbound traffic for containers that are only on overlays.
  public static let gatewayBridge = "docker_gwbridge"
  static let nobody = ContainerID()

  /// All networks on this engine: local networks first, then swarm networks.
  public var networks: [EngineNetwork] { disk.networks.values }

  /// The ID of the routing mesh's network, if it exists on this engine.
  public var ingressNetwork: EngineNetworkID? {
    let networks = disk.networks
    return networks.keys.first { networks[existing: $0].isIngress }
  }

  /// Returns the network with this ID, name or ID prefix.
  ///
  /// Source: measured: the full ID is tried first, then the name, then a unique ID prefix.
  public func findNetwork(_ nameOrID: String) throws(EngineError) -> EngineNetwork {
    if let id = EngineNetworkID(nameOrID), let record = disk.networks[id] { return record }
    if let record = disk.networks.values.first(where: { $0.name == nameOrID }) { return record }
    if nameOrID.isEmpty { throw .noSuchNetwork(nameOrID) }
    let matches = disk.networks.values.filter { $0.id.description.hasPrefix(nameOrID) }
    if matches.count > 1 { throw .network(.ambiguous(nameOrID, count: matches.count)) }
    guard let record = matches.first else { throw .noSuchNetwork(nameOrID) }
    return record
  }

  /// Returns the network with this ID, or nil if it does not exist on this engine.
  public func network(_ id: EngineNetworkID) -> EngineNetwork? { disk.networks[id] }

  /// Returns the containers attached to a network, sorted by container ID.
  public func networkMembers(of id: EngineNetworkID) -> [AttachedContainerSummary] {
    let isOverlay = disk.networks[id]?.driver == "overlay"
    var members: [AttachedContainerSummary] = []
    for container in disk.containers.values {
      for endpoint in container.endpoints + (container.gatewayEndpoint.map { [$0] } ?? [])
      where endpoint.network == id {
        guard let endpointID = endpoint.id(in: container.id), let address = endpoint.address else { continue }
        // An endpoint on the gateway bridge is named for its sandbox.
        let isGateway = container.gatewayEndpoint?.network == id
        let sandbox: HexID<ContainerIDTag> = container.id.derivedID(salt: 1)
        members.append(
          AttachedContainerSummary(
            key: container.id.description, name: isGateway ? "gateway_\(sandbox.short)" : container.name,
            endpoint: endpointID, macAddress: endpoint.macAddress(in: container.id, isOverlay: isOverlay) ?? "",
            address: address, address6: endpoint.ipv6Address(on: disk.networks[id])?.ipv6Text))
      }
    }
    return members.sorted { $0.key < $1.key }
  }

  /// Creates a local network.
  ///
  /// Source: moby/moby `daemon/network.go`; the error messages and the order of the checks were measured on a real
  /// engine.
  public mutating func createNetwork(
    _ spec: NetworkSpec, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) -> EngineNetworkID {
    var spec = spec
    if spec.driver.isEmpty || spec.driver == "default" { spec.driver = "bridge" }
    try validateNetwork(spec)
    if !spec.isConfigOnly { try checkNetworkDriver(spec) }
    if let template = networks.first(where: { $0.isConfigOnly && $0.name == spec.configFrom }) {
      spec.hasIPv4 = template.hasIPv4
      spec.hasIPv6 = template.hasIPv6
      spec.ipamOptions = template.ipamOptions
      spec.subnets = template.subnets
      spec.options = template.options
      spec.labels = template.labels
    }
    // A config-only network has no driver.
    if spec.isConfigOnly { spec.driver = "null" }
    var record = EngineNetwork(.local(randomID()), name: spec.name, driver: spec.driver, created: now)
    record.hasIPv4 = spec.hasIPv4
    record.hasIPv6 = spec.hasIPv6
    record.ipamOptions = spec.ipamOptions
    record.isInternal = spec.isInternal
    record.isAttachable = spec.isAttachable
    record.configFrom = spec.configFrom
    record.isConfigOnly = spec.isConfigOnly
    record.options = spec.options
    record.labels = spec.labels
    record.hasOwnSubnet = !spec.subnets.isEmpty
    if spec.isConfigOnly {
      record.subnets = spec.subnets
    } else if !["host", "null"].contains(spec.driver) {
      try allocateSubnets(spec.subnets, for: &record)
    }
    disk.networks[record.id] = record
    recordEvent(makeNetworkEvent(action: "create", network: record, at: now), into: &out)
    return record.id
  }

  /// Removes a local network. Throws if it has active endpoints.
  public mutating func removeNetwork(
    _ nameOrID: String, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let record = try findNetwork(nameOrID)
    if record.isPredefined { throw .network(.removePredefined(record.name)) }
    if record.isConfigOnly, networks.contains(where: { $0.configFrom == record.name }) {
      throw .network(.configurationInUse(record.name))
    }
    var endpoints = networkMembers(of: record.id).map { "name:\"\($0.name)\" id:\"\($0.endpoint.short)\"" }
    if record.name == Engine.gatewayBridge && networks.contains(where: \.isIngress) {
      // The ingress sandbox is attached to the gateway bridge for as long as the ingress network exists.
      let id = hexText(SHA256.digest("gateway_ingress-sbox \(record.id)".utf8)).prefix(12)
      endpoints.insert("name:\"gateway_ingress-sbox\" id:\"\(id)\"", at: 0)
    }
    if !endpoints.isEmpty { throw .network(.activeEndpoints(record.name, endpoints: endpoints)) }
    disk.networks[record.id] = nil
    recordEvent(makeNetworkEvent(action: "destroy", network: record, at: now), into: &out)
  }

  /// Adds a swarm network that the agent needs on this node, with its swarm-allocated subnets. If the network's driver
  /// is node-local, this engine allocates the subnets instead.
  ///
  /// - Throws: `poolOverlap` if the subnet overlaps an existing network, as on a real node; `noConfiguration` if its
  ///   config-only network does not exist on this engine.
  public mutating func addSwarmNetwork(
    _ given: EngineNetwork, at now: Instant, into out: inout Outbox<EngineClientNotification>
  )
    throws(EngineError)
  {
    precondition(given.isSwarm, "\(given.name) is not the swarm's")
    if disk.networks.contains(given.id) { return }
    var record = given
    if record.hasSwarmAddresses {
      if let subnet = record.subnet, overlapsExistingSubnet(subnet) { throw .network(.poolOverlap) }
    } else {
      if ["host", "null"].contains(record.driver) { throw .network(.onlyOne(driver: record.driver)) }
      if !record.configFrom.isEmpty {
        guard let template = networks.first(where: { $0.isConfigOnly && $0.name == given.configFrom }) else {
          throw .network(.noConfiguration(given.configFrom))
        }
        record.copySettings(from: template)
      }
      try allocateSubnets(record.subnets, for: &record)
    }
    disk.networks[record.id] = record
    if record.isIngress { return publish(.routingMesh) }
    recordEvent(makeNetworkEvent(action: "create", network: record, at: now), into: &out)
  }

  /// Removes a swarm network from this engine after a task has stopped using it. The network is kept if another
  /// container still uses it or is about to.
  public mutating func removeSwarmNetworkIfUnused(
    _ id: EngineNetworkID, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard let record = disk.networks[id], !record.isIngress else { return }
    let members = disk.containers.filter { $0.value.endpoints.contains { $0.network == id } }
    let areDone = members.allSatisfy { $0.value.task != nil && $0.value.state.status == .exited }
    guard config.behavesAsInFormat1 ? members.isEmpty : areDone else { return }
    // Exited containers still show the network's name.
    for (number, container) in members {
      for index in container.endpoints.indices where container.endpoints[index].network == id {
        disk.containers[existing: number].endpoints[index].pendingNetworkName = record.name
      }
    }
    removeSwarmNetwork(id)
    recordEvent(makeNetworkEvent(action: "destroy", network: record, at: now), into: &out)
  }

  /// Removes a swarm network from this engine unconditionally.
  public mutating func removeSwarmNetwork(_ id: EngineNetworkID) {
    if disk.networks.removeValue(id)?.isIngress == true { publish(.routingMesh) }
  }

  /// Removes the node's ingress or load balancer endpoint from a swarm network.
  public mutating func removeSandboxEndpoint(from id: EngineNetworkID) {
    disk.networks.update(id) { $0.markSandboxDisconnected() }
  }

  /// Creates `docker_gwbridge` if it does not exist. A node gets it when it joins a swarm.
  public mutating func ensureGatewayBridge(at now: Instant, into out: inout Outbox<EngineClientNotification>) {
    if networks.contains(where: { $0.name == Engine.gatewayBridge }) { return }
    var record = EngineNetwork(.local(randomID()), name: Engine.gatewayBridge, driver: "bridge", created: now)
    record.options = [
      "com.docker.network.bridge.enable_icc": "false", "com.docker.network.bridge.enable_ip_masquerade": "true",
      "com.docker.network.bridge.name": Engine.gatewayBridge,
    ]
    // If the address pools are exhausted, containers on overlays get no outbound connectivity.
    guard (try? allocateSubnets([], for: &record)) != nil else { return }
    // The ingress sandbox gets the first address.
    if let address = Engine.ingressSandboxAddress(on: record) { _ = record.tryReserveAddress(address) }
    disk.networks[record.id] = record
    recordEvent(makeNetworkEvent(action: "create", network: record, at: now), into: &out)
  }

  /// Returns the ingress sandbox's address on `docker_gwbridge`: the gateway's address plus one.
  public static func ingressSandboxAddress(on record: EngineNetwork) -> IPv4Address? {
    record.gateway.map { IPv4Address(raw: $0.raw + 1) }
  }

  mutating func addPredefinedNetworks() {
    var bridge = EngineNetwork(.local(randomID()), name: Engine.bridgeName, driver: "bridge", created: .zero)
    bridge.options = [
      "com.docker.network.bridge.default_bridge": "true", "com.docker.network.bridge.enable_icc": "true",
      "com.docker.network.bridge.enable_ip_masquerade": "true",
      "com.docker.network.bridge.host_binding_ipv4": "0.0.0.0", "com.docker.network.bridge.name": "docker0",
      "com.docker.network.driver.mtu": "1500",
    ]
    // This cannot fail: a new engine's address pools are unused.
    try? allocateSubnets([], for: &bridge)
    disk.networks[bridge.id] = bridge
    for (name, driver) in [("host", "host"), ("none", "null")] {
      let record = EngineNetwork(.local(randomID()), name: name, driver: driver, created: .zero)
      disk.networks[record.id] = record
    }
  }

  func makeNetworkEvent(
    action: String, network record: EngineNetwork, container: ContainerID? = nil, at now: Instant
  ) -> EngineEvent {
    var attributes = [("name", record.name), ("type", record.driver)]
    if let container { attributes.append(("container", container.description)) }
    return EngineEvent(.network, action, actor: record.id.description, attributes: attributes, at: now)
  }
}
