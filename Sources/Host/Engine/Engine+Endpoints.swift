import SimBase
import Workloads

// How containers join and leave networks.

extension Engine {
  /// Throws if the endpoint settings are invalid for the network.
  ///
  /// Source: measured, a real 28.5.2 engine.
  public func validateEndpoint(
    _ settings: EndpointSettings?, on record: EngineNetwork, isCreatingContainer atCreate: Bool
  ) throws(EngineError) {
    guard let settings else { return }
    var problems: [String] = []
    let isDefault = record.isPredefined
    if isDefault && !settings.aliases.isEmpty {
      problems.append("network-scoped alias is supported only for containers in user defined networks")
    }
    if let address = settings.address {
      if isDefault { problems.append("user specified IP address is supported on user defined networks only") }
      // A swarm network always has a subnet.
      if !record.hasOwnSubnet && !record.isSwarm {
        problems.append(
          "user specified IP address is supported only when connecting to networks with user configured subnets")
      } else if !(record.subnet?.contains(address) ?? false) {
        problems.append("no configured subnet or ip-range contain the IP address \(address)")
      }
    }
    if let address = DualStackIPAddress(settings.address6), record.ipv6Config?.subnet.contains(address) == false {
      problems.append("no configured subnet or ip-range contain the IP address \(settings.address6)")
    }
    if !problems.isEmpty { throw .network(.badEndpoint(problems, network: atCreate ? record.name : nil)) }
    if let mac = settings.macAddress, !isMACAddress(mac) { throw .network(.badMACAddress(mac)) }
  }

  private func isMACAddress(_ text: String) -> Bool {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    return parts.count == 6 && parts.allSatisfy { $0.count == 2 && UInt8($0, radix: 16) != nil }
  }

  /// Allocates a starting container's addresses and ports. If any allocation fails, all are released.
  mutating func joinNetworks(
    of containerNumber: ContainerNumber, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    do throws(EngineError) {
      let endpoints = disk.containers[existing: containerNumber].endpoints
      // A task's networks were not validated when its container was created.
      if endpoints.count > 1, endpoints.contains(where: { disk.networks[$0.network]?.driver == "host" }) {
        throw .network(.connectToHost)
      }
      for index in endpoints.indices { try bringUpEndpoint(at: index, of: containerNumber) }
      try joinGatewayBridge(containerNumber, at: now, into: &out)
      try bindPorts(of: containerNumber)
    } catch {
      tearDownEndpoints(of: containerNumber)
      throw error
    }
    let container = disk.containers[existing: containerNumber]
    for endpoint in container.endpoints {
      announceEndpointIfStandalone(endpoint, of: containerNumber)
      if let record = disk.networks[endpoint.network] {
        recordEvent(makeNetworkEvent(action: "connect", network: record, container: container.id, at: now), into: &out)
      }
    }
  }

  /// Releases an exited container's addresses and ports, and emits `disconnect` events.
  mutating func leaveNetworks(
    of containerNumber: ContainerNumber, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    let container = disk.containers[existing: containerNumber]
    tearDownEndpoints(of: containerNumber)
    for endpoint in container.endpoints where endpoint.isUp {
      if let record = disk.networks[endpoint.network] {
        recordEvent(
          makeNetworkEvent(action: "disconnect", network: record, container: container.id, at: now), into: &out)
      }
    }
  }

  /// Throws if the container's `container:NAME` network mode names a missing container, a stopped one, or itself.
  func checkNetworkNamespaceCanBeJoined(of containerNumber: ContainerNumber) throws(EngineError) {
    let mode = disk.containers[existing: containerNumber].host.value.effectiveNetworkMode
    guard mode.hasPrefix("container:") else { return }
    let name = String(mode.dropFirst("container:".count))
    let other: Container
    do { other = try container(.typed(name)) } catch { throw .network(.joinMissing(name)) }
    if other.id == disk.containers[existing: containerNumber].id { throw .network(.joinSelf) }
    if !other.state.isRunning { throw .network(.joinStopped(name: name, status: other.state.status.text)) }
  }

  private mutating func bringUpEndpoint(at index: Int, of containerNumber: ContainerNumber) throws(EngineError) {
    let endpoint = disk.containers[existing: containerNumber].endpoints[index]
    let name = endpoint.pendingNetworkName ?? endpoint.network.description
    guard let record = endpoint.pendingNetworkName == nil ? disk.networks[endpoint.network] : try? findNetwork(name)
    else {
      throw isInSwarm ? .network(.couldNotAttach(name)) : .noSuchNetwork(name)
    }
    let place6 = try lowestFreeIPv6Offset(on: record, requestedAddress: endpoint.settings?.value.address6 ?? "")
    let address = try allocateEndpointAddress(on: record, requested: endpoint.settings?.value.address)
    disk.containers.update(containerNumber) { container in
      container.endpoints[index].network = record.id
      container.endpoints[index].pendingNetworkName = nil
      container.endpoints[index].address = address
      container.endpoints[index].ipv6Offset = place6
      container.endpoints[index].generation += 1
      container.endpoints[index].hasDNSNames = true
      container.endpoints[index].isUp = true
    }
  }

  private mutating func allocateEndpointAddress(on record: EngineNetwork, requested requestedAddress: IPv4Address?)
    throws(EngineError)
    -> IPv4Address?
  {
    if ["host", "null"].contains(record.driver) { return nil }
    // The swarm allocates these addresses; the engine only applies them.
    if record.hasSwarmAddresses { return requestedAddress }
    if let requestedAddress {
      if !disk.networks[existing: record.id].tryReserveAddress(requestedAddress) { throw .network(.addressInUse) }
      return requestedAddress
    }
    guard let free = disk.networks[existing: record.id].allocateAddress() else {
      throw .network(.addressesUsedUp(name: record.name, id: record.id.description))
    }
    return free
  }

  /// Returns the offset of the lowest free address in a network's IPv6 subnet. Returns 0 if the network has no IPv6
  /// subnet, or if the caller requested a specific address and that address is free.
  private func lowestFreeIPv6Offset(on record: EngineNetwork, requestedAddress: String)
    throws(EngineError)
    -> UInt16
  {
    guard let (subnet, gateway) = record.ipv6Config else { return 0 }
    let taken = [gateway.ipv6Text] + networkMembers(of: record.id).compactMap(\.address6)
    func isFree(_ address: DualStackIPAddress) -> Bool { subnet.contains(address) && !taken.contains(address.ipv6Text) }
    if let address = DualStackIPAddress(requestedAddress) {
      if isFree(address) { return 0 }
    } else if let offset = (1...taken.count + 1).first(where: { isFree(subnet.address(at: $0)) }) {
      return UInt16(clamping: offset)
    }
    throw .network(.addressInUse)
  }

  /// Connects a container that is only on overlay networks to `docker_gwbridge`.
  private mutating func joinGatewayBridge(
    _ containerNumber: ContainerNumber, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let records = disk.containers[existing: containerNumber].endpoints.compactMap { disk.networks[$0.network] }
    let needsIt =
      records.contains { $0.driver == "overlay" && !$0.isInternal } && !records.contains { $0.driver == "bridge" }
    guard needsIt else { return }
    ensureGatewayBridge(at: now, into: &out)
    guard let bridge = networks.first(where: { $0.name == Engine.gatewayBridge }) else { return }
    let address = try allocateEndpointAddress(on: bridge, requested: nil)
    disk.containers.update(containerNumber) { container in
      var endpoint = container.gatewayEndpoint ?? ContainerEndpoint(bridge.id)
      endpoint.network = bridge.id
      endpoint.address = address
      endpoint.generation += 1
      endpoint.isUp = true
      container.gatewayEndpoint = endpoint
    }
  }

  /// Disconnects a container from `docker_gwbridge` once it has left its last overlay network.
  private mutating func leaveGatewayBridge(_ containerNumber: ContainerNumber) {
    let container = disk.containers[existing: containerNumber]
    guard let gateway = container.gatewayEndpoint, gateway.isUp,
      !container.endpoints.contains(where: { disk.networks[$0.network]?.driver == "overlay" })
    else { return }
    if let address = gateway.address { disk.networks[existing: gateway.network].releaseAddress(address) }
    disk.containers.update(containerNumber) { $0.gatewayEndpoint = nil }
  }

  private mutating func tearDownEndpoints(of containerNumber: ContainerNumber) {
    let container = disk.containers[existing: containerNumber]
    for endpoint in container.endpoints + (container.gatewayEndpoint.map { [$0] } ?? []) where endpoint.isUp {
      if let address = endpoint.address, !(disk.networks[endpoint.network]?.hasSwarmAddresses ?? true) {
        disk.networks[existing: endpoint.network].releaseAddress(address)
      }
    }
    for bound in container.boundPorts { releaseHostPort(bound, of: containerNumber) }
    if container.endpoints.contains(where: { $0.isUp && disk.networks[$0.network]?.hasSwarmAddresses ?? false }) {
      queueEndpointEvent(.left(container.id, nil))
    }
    disk.containers.update(containerNumber) { $0.markEndpointsDown() }
  }

  // MARK: docker network connect and disconnect

  /// Connects a container to a network. A stopped container joins when it next starts.
  public mutating func connectContainer(
    _ key: ContainerReference, to networkText: String, settings: EndpointSettings? = nil, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    let container = disk.containers[existing: number]
    let record: EngineNetwork
    do { record = try findNetwork(networkText) } catch {
      // For a stopped container, an unknown network is reported only when the container starts.
      if memory.running.contains(number) { throw isInSwarm ? .network(.couldNotAttach(networkText)) : error }
      var endpoint = ContainerEndpoint(EngineNetworkID(), settings: settings.map { Shared($0) })
      endpoint.pendingNetworkName = networkText
      let index = container.endpoints.firstIndex { $0.pendingNetworkName == networkText } ?? container.endpoints.count
      disk.containers.update(number) { container in
        if index < container.endpoints.count { container.endpoints.remove(at: index) }
        container.endpoints.insert(endpoint, at: index)
      }
      return
    }
    let mode = container.host.value.effectiveNetworkMode
    if record.isPredefined { try validateEndpoint(settings, on: record, isCreatingContainer: false) }
    if record.driver == "host" { throw .network(.connectToHost) }
    if mode == "host" || mode.hasPrefix("container:") { throw .network(.sharedNamespace) }
    if record.driver == "null" || mode == "none" { throw .network(.severalWithNone) }
    try validateEndpoint(settings, on: record, isCreatingContainer: false)
    if let index = container.endpoints.firstIndex(where: { $0.network == record.id }) {
      if memory.running.contains(number) {
        throw .network(.endpointExists(container: container.name, network: record.name))
      }
      // A stopped container keeps its settings, except on a swarm network, which may have appeared on this node since.
      if record.isSwarm {
        disk.containers.update(number) { $0.endpoints[index].settings = settings.map { Shared($0) } }
      }
      return
    }
    var endpoint = ContainerEndpoint(record.id, settings: settings.map { Shared($0) })
    try checkInterfaceNameIsFree(of: endpoint, in: number)
    endpoint.hasDNSNames = true
    disk.containers[existing: number].endpoints.append(endpoint)
    queueMachineEventIfNode(for: number) { .rewired($0, isConnected: true) }
    if !memory.running.contains(number) { return }
    memory.running[existing: number].simulated?.hasStaleFiles = true
    do { try bringUpEndpoint(at: container.endpoints.count, of: number) } catch {
      disk.containers[existing: number].endpoints.removeLast()
      throw error
    }
    if let joined = disk.containers[existing: number].endpoints.last {
      announceEndpointIfStandalone(joined, of: number)
    }
    recordEvent(makeNetworkEvent(action: "connect", network: record, container: container.id, at: now), into: &out)
  }

  /// Disconnects a container from a network.
  public mutating func disconnectContainer(
    _ key: ContainerReference, from networkText: String, isForced: Bool = false, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    let container = disk.containers[existing: number]
    let record: EngineNetwork
    do { record = try findNetwork(networkText) } catch {
      // If the container is stopped or the call is forced, just remove the endpoint with this network name.
      if memory.running.contains(number) && !isForced { throw error }
      guard let index = container.endpoints.firstIndex(where: { $0.pendingNetworkName == networkText }) else {
        throw .network(.notConnected(container.id, network: networkText, isRunning: false))
      }
      disk.containers.update(number) { _ = $0.endpoints.remove(at: index) }
      return
    }
    if record.driver == "host" && container.endpoints.contains(where: { $0.network == record.id }) {
      throw .network(.disconnectFromHost)
    }
    guard let index = container.endpoints.firstIndex(where: { $0.network == record.id }) else {
      if record.driver == "null" { return }
      let isRunning = memory.running.contains(number)
      throw .network(.notConnected(container.id, network: record.name, isRunning: isRunning))
    }
    let endpoint = container.endpoints[index]
    if let address = endpoint.address, !record.hasSwarmAddresses {
      disk.networks[existing: record.id].releaseAddress(address)
    }
    disk.containers.update(number) { _ = $0.endpoints.remove(at: index) }
    if endpoint.isUp && record.hasSwarmAddresses { queueEndpointEvent(.left(container.id, record.id)) }
    leaveGatewayBridge(number)
    queueMachineEventIfNode(for: number) { .rewired($0, isConnected: false) }
    memory.running.update(number) { $0.simulated?.hasStaleFiles = true }
    if endpoint.isUp {
      recordEvent(makeNetworkEvent(action: "disconnect", network: record, container: container.id, at: now), into: &out)
    }
  }

  /// Records the address that the swarm allocated to a starting container. The network must exist on this engine.
  public mutating func recordSwarmAssignedAddress(
    _ address: IPv4Address, forContainer key: ContainerReference, onNetwork id: EngineNetworkID
  ) throws(EngineError) {
    let number = try findContainerNumber(key)
    guard let record = disk.networks[id] else { throw .noSuchNetwork(id.description) }
    disk.containers.update(number) { container in
      for index in container.endpoints.indices {
        let endpoint = container.endpoints[index]
        let isMeant =
          endpoint.pendingNetworkName.map { $0 == record.name || id.description.hasPrefix($0) }
          ?? (endpoint.network == id)
        if !isMeant { continue }
        var settings = endpoint.settings?.value ?? EndpointSettings()
        if settings.address == nil { settings.isAddressSwarmAssigned = true }
        settings.address = address
        container.endpoints[index].settings = Shared(settings)
        container.endpoints[index].network = id
        container.endpoints[index].pendingNetworkName = nil
      }
    }
  }
}
