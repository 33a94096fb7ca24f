import Addresses
import SimBase
import SwarmModel

/// Tracks allocated subnets, VXLAN IDs and IP addresses in memory. Every new leader rebuilds it from the store.
///
/// A stored object lists its addresses; this type records whether they are really reserved. Each function takes an
/// object, allocates what it lacks, and writes the result into the object.
///
/// **Differs from Docker**: when a service gets an address on one network and none on the next, swarmkit forgets the
/// first one without freeing it; here it is freed.
///
/// Source: moby/moby `daemon/libnetwork/cnmallocator/networkallocator.go`.
struct NetworkAllocator: Sendable {
  /// The allocations of one network.
  private struct AllocatedNetworkResources: Sendable {
    var isNodeLocal = false
    var isIngress = false
    var pools: [AddressPoolID] = []
    var vxlans: [UInt32] = []
    /// The addresses assigned to tasks, services and nodes. Each value is the index of the address pool that the
    /// address came from.
    var endpoints = SortedMap<UInt64, Int>()
  }

  private var space: IPAMAddressSpace
  private var vxlans = VXLANIDAllocator()
  private var entries = SortedMap<NetworkID, AllocatedNetworkResources>()
  private var services = SortedMap<ServiceID, EmptyMapValue>()
  private var tasks = SortedMap<TaskID, EmptyMapValue>()
  private var nodes = SortedMap<NodeNetworkIDPair, EmptyMapValue>()

  /// Creates an empty allocator that takes subnets from the given pools.
  init(pools: [DefaultAddressPool]) { space = IPAMAddressSpace(pools) }

  // MARK: Networks

  func isAllocated(_ network: NetworkID) -> Bool { entries.contains(network) }

  /// Allocates subnets, gateways and VXLAN IDs, preferring those that the network already has.
  mutating func allocate(_ network: inout Network) throws(AllocationError) {
    let driver = network.spec.driver?.name ?? ""
    var entry = AllocatedNetworkResources(isIngress: network.spec.isIngress)
    if network.isNodeLocal {
      entry.isNodeLocal = true
      network.driverState = DriverSpec(name: driver)
      network.ipam = IPAMOptions()
      entries[network.id] = entry
      return
    }
    if !driver.isEmpty && driver != "overlay" { throw .driverNotFound(driver) }
    let (ipam, pools) = try allocatePools(for: network)
    do {
      let text =
        network.driverState?.options?[VXLANIDAllocator.option] ?? network.spec.driver?.options?[VXLANIDAllocator.option]
      entry.vxlans = try vxlans.allocate(count: ipam.configs.count, requestedIDList: text)
    } catch {
      releasePools(pools, configs: ipam.configs)
      let subnet = if case .refused(_, let index) = error { ipam.configs[index].subnet } else { "" }
      throw .vxlan(error, subnet: subnet)
    }
    var options = network.spec.driver?.options ?? Labels()
    for (key, value) in network.driverState?.options ?? Labels() { options[key] = value }
    options[VXLANIDAllocator.option] = entry.vxlans.map(String.init).joined(separator: ",")
    network.driverState = DriverSpec(name: "overlay", options: options)
    network.ipam = ipam
    // Swarmkit fills in what the user's own list leaves open, and shows it.
    if let requested = network.spec.ipam?.configs, requested.count == ipam.configs.count {
      network.spec.ipam?.configs = ipam.configs
    }
    entry.pools = pools
    entries[network.id] = entry
  }

  /// Frees a network's subnets and VXLAN IDs. Returns false if the network was not allocated.
  mutating func tryDeallocate(_ network: Network) -> Bool {
    guard let entry = entries.removeValue(network.id) else { return false }
    vxlans.release(entry.vxlans)
    releasePools(entry.pools, configs: network.ipam?.configs ?? [])
    return true
  }

  private mutating func allocatePools(for network: Network) throws(AllocationError) -> (IPAMOptions, [AddressPoolID]) {
    var driver = network.spec.ipam?.driver ?? DriverSpec()
    if driver.name.isEmpty { driver.name = "default" }
    if driver.name != "default" { throw .ipamDriverNotFound(driver.name) }
    // Docker leaks its own request option into the user's IPAM options, if there are any.
    if let options = driver.options, !options.isEmpty {
      driver.options?["com.docker.network.ipam.serial"] = options["com.docker.network.ipam.serial"] ?? "true"
    }
    var ipam = IPAMOptions()
    ipam.driver = driver
    ipam.configs = network.ipam?.configs ?? network.spec.ipam?.configs ?? []
    if ipam.configs.isEmpty { ipam.configs = [IPAMConfig()] }
    var pools: [AddressPoolID] = []
    for index in ipam.configs.indices {
      do {
        let config = ipam.configs[index]
        pools.append(try space.requestPool(subnet: config.subnet, range: config.range))
        let gateway = try space.requestAddress(
          in: pools[index], specificAddress: IPv4Address(config.gateway), afterLastAllocated: true)
        ipam.configs[index].subnet = pools[index].subnet.description
        if config.gateway.isEmpty { ipam.configs[index].gateway = gateway.address.description }
      } catch {
        releasePools(pools, configs: Array(ipam.configs[..<index]))
        throw .addresses(error)
      }
    }
    return (ipam, pools)
  }

  private mutating func releasePools(_ pools: [AddressPoolID], configs: [IPAMConfig]) {
    for (pool, config) in zip(pools, configs) {
      if let gateway = IPv4Address(config.gateway) { space.releaseAddress(gateway, in: pool) }
    }
    for pool in pools { space.releasePool(pool) }
  }

  // MARK: Services

  /// Whether a service has the virtual addresses that its spec asks for, and no others.
  func hasRequiredVirtualIPs(_ service: Service) -> Bool {
    let spec = service.spec.value
    let isDNSRR = spec.endpoint?.mode == .dnsrr
    let held = service.endpoint?.virtualIPs ?? []
    let isBooked = services.contains(service.id)
    if !spec.joinedNetworks.isEmpty && !isDNSRR {
      if !isBooked || held.isEmpty { return false }
      for wanted in spec.joinedNetworks where !held.contains(where: { wanted.refersToNetwork($0.network) }) {
        return false
      }
    }
    for address in held {
      if isOnIngressNetwork(address) && spec.publishesByMesh {
        if !isBooked { return false }
        continue
      }
      if !spec.joinedNetworks.contains(where: { $0.refersToNetwork(address.network) }) { return false }
    }
    return !(isDNSRR && isBooked)
  }

  /// Allocates a virtual IP on each of the service's networks, keeping existing ones and freeing obsolete ones.
  mutating func allocateVirtualIPs(for service: inout Service) throws(AllocationError) {
    let spec = service.spec.value
    var endpoint = service.endpoint ?? ServiceEndpoint()
    endpoint.spec = spec.endpoint
    if spec.endpoint?.mode == .dnsrr {
      for address in endpoint.virtualIPs { releaseVirtualIP(address) }
      endpoint.virtualIPs = []
      service.endpoint = endpoint
      services[service.id] = nil
      return
    }
    var kept: [VirtualIP] = []
    do throws(AllocationError) {
      for var address in endpoint.virtualIPs {
        let isWanted =
          isOnIngressNetwork(address) && spec.publishesByMesh
          || spec.joinedNetworks.contains { $0.refersToNetwork(address.network) }
        if isWanted {
          try reserveVirtualIP(&address)
          kept.append(address)
        } else {
          releaseVirtualIP(address)
        }
      }
      // Docker overwrites the old list in place and searches only its original length, so a network that is listed
      // twice gets a second address if the first address did not fit into the old list.
      var seen = endpoint.virtualIPs
      seen.replaceSubrange(0..<kept.count, with: kept)
      for wanted in spec.joinedNetworks where !seen.contains(where: { wanted.refersToNetwork($0.network) }) {
        guard let network = NetworkID(wanted.target) else { throw .notAnAddress(wanted.target) }
        var address = VirtualIP(network: network, addr: "")
        try reserveVirtualIP(&address)
        if kept.count < seen.count { seen[kept.count] = address }
        kept.append(address)
      }
    } catch {
      service.endpoint = endpoint
      releaseVirtualIPs(of: &service)
      for address in kept { releaseVirtualIP(address) }
      throw error
    }
    services[service.id] = kept.isEmpty ? nil : EmptyMapValue()
    endpoint.virtualIPs = kept
    service.endpoint = endpoint
  }

  /// Reserves the virtual IPs that a service already has, if the service still needs more. Returns false, and does
  /// nothing, if none is missing.
  ///
  /// A new leader calls this while it restores allocations. It does not allocate the missing addresses yet, because
  /// they could belong to a service that is restored later.
  mutating func tryReserveIncompleteVirtualIPs(of service: Service) -> Bool {
    let held = service.endpoint?.virtualIPs ?? []
    let spec = service.spec.value
    let wantsMore =
      spec.endpoint?.mode != .dnsrr
      && spec.joinedNetworks.contains { wanted in !held.contains { wanted.refersToNetwork($0.network) } }
    if !wantsMore { return false }
    for var address in held { try? reserveVirtualIP(&address) }
    services[service.id] = EmptyMapValue()
    return true
  }

  /// Returns whether a service currently holds virtual IPs.
  func hasAllocation(for service: ServiceID) -> Bool { services.contains(service) }

  /// Frees a service's virtual addresses.
  mutating func releaseVirtualIPs(of service: inout Service) {
    guard let held = service.endpoint?.virtualIPs else { return }
    for address in held { releaseVirtualIP(address) }
    service.endpoint?.virtualIPs = []
    services[service.id] = nil
  }

  private func isOnIngressNetwork(_ address: VirtualIP) -> Bool { entries[address.network]?.isIngress == true }

  private mutating func reserveVirtualIP(_ address: inout VirtualIP) throws(AllocationError) {
    guard let isNodeLocal = entries[address.network]?.isNodeLocal else { throw .unknownNetwork(address.network) }
    if isNodeLocal { return }
    var wanted: IPv4AddressWithPrefix?
    if !address.addr.isEmpty {
      guard let given = IPv4AddressWithPrefix(address.addr) else { throw .notAnAddress(address.addr) }
      if entries[address.network]?.endpoints.contains(given.key) == true { return }
      wanted = given
    }
    guard let taken = try reserveAddress(on: address.network, preferring: wanted?.address) else { throw .noVirtualIP }
    address.addr = taken.description
  }

  private mutating func releaseVirtualIP(_ address: VirtualIP) {
    if let given = IPv4AddressWithPrefix(address.addr) { releaseAddress(given, on: address.network) }
  }

  // MARK: Tasks and nodes

  /// Returns whether a task's addresses are allocated; false for a task without networks.
  func isAllocated(_ task: SwarmTask) -> Bool {
    if task.networks.isEmpty || !tasks.contains(task.id) { return false }
    return task.networks.allSatisfy { attachment in
      guard let entry = entries[attachment.network.value.id] else { return false }
      return entry.isNodeLocal || hasReservedAddress(in: entry, for: attachment)
    }
  }

  /// Allocates an address on each of a task's networks, atomically.
  mutating func allocate(_ task: inout SwarmTask) throws(AllocationError) {
    for index in task.networks.indices {
      if entries[task.networks[index].network.value.id]?.isNodeLocal == true { continue }
      do {
        try reserveAttachmentAddress(&task.networks[index])
      } catch {
        for earlier in task.networks.indices.prefix(upTo: index) { releaseAttachmentAddresses(&task.networks[earlier]) }
        throw error
      }
    }
    // A task without networks is never deallocated, so its entry would stay forever.
    if !task.networks.isEmpty { tasks[task.id] = EmptyMapValue() }
  }

  /// Frees a task's addresses.
  mutating func deallocate(_ task: SwarmTask) {
    tasks[task.id] = nil
    for var attachment in task.networks { releaseAttachmentAddresses(&attachment) }
  }

  /// Returns whether a node's address on a network is allocated.
  func isAllocated(_ attachment: NetworkAttachment, of node: NodeID) -> Bool {
    let network = attachment.network.value.id
    guard nodes.contains(NodeNetworkIDPair(node, network)), let entry = entries[network] else { return false }
    return entry.isNodeLocal || hasReservedAddress(in: entry, for: attachment)
  }

  /// Allocates a node's address on a network.
  mutating func allocate(_ attachment: inout NetworkAttachment, of node: NodeID) throws(AllocationError) {
    try reserveAttachmentAddress(&attachment)
    nodes[NodeNetworkIDPair(node, attachment.network.value.id)] = EmptyMapValue()
  }

  /// Frees a node's address on a network.
  mutating func deallocate(_ attachment: NetworkAttachment, of node: NodeID) {
    nodes[NodeNetworkIDPair(node, attachment.network.value.id)] = nil
    var attachment = attachment
    releaseAttachmentAddresses(&attachment)
  }

  private func hasReservedAddress(in allocation: AllocatedNetworkResources, for attachment: NetworkAttachment) -> Bool {
    guard let text = attachment.addresses.first, let given = IPv4AddressWithPrefix(text) else { return false }
    return allocation.endpoints.contains(given.key)
  }

  /// Reserves one IP address for a network attachment. If the attachment requests addresses, the first available one is
  /// taken. Otherwise any free address is taken.
  private mutating func reserveAttachmentAddress(_ attachment: inout NetworkAttachment) throws(AllocationError) {
    let network = attachment.network.value.id
    guard entries.contains(network) else { throw .unknownNetwork(network) }
    let requested = attachment.addresses.isEmpty ? [""] : attachment.addresses
    for (index, text) in requested.enumerated() {
      let wanted = IPv4AddressWithPrefix(text)?.address ?? IPv4Address(text)
      // An IPv6 address lies outside every subnet here; anything else that cannot be read is an error.
      if wanted == nil && !text.isEmpty {
        if text.includes(":") { continue }
        throw .notAnAddress(text)
      }
      if let taken = try reserveAddress(on: network, preferring: wanted) {
        attachment.addresses = requested
        attachment.addresses[index] = taken.description
        return
      }
    }
    throw .noAddress
  }

  private mutating func releaseAttachmentAddresses(_ attachment: inout NetworkAttachment) {
    let network = attachment.network.value.id
    if entries[network]?.isNodeLocal != false { return }
    for text in attachment.addresses {
      if let given = IPv4AddressWithPrefix(text) { releaseAddress(given, on: network) }
    }
    attachment.addresses = []
  }

  // MARK: One address

  /// Reserves an address from the first of a network's pools that can supply it; nil if no pool can.
  private mutating func reserveAddress(
    on network: NetworkID, preferring preferredAddress: IPv4Address?
  ) throws(AllocationError) -> IPv4AddressWithPrefix? {
    for (index, pool) in entries[existing: network].pools.enumerated() {
      do {
        let taken = try space.requestAddress(in: pool, specificAddress: preferredAddress, afterLastAllocated: true)
        entries[existing: network].endpoints[taken.key] = index
        return taken
      } catch {
        if error != .noAvailableAddresses && error != .addressOutOfRange { throw .addresses(error) }
      }
    }
    return nil
  }

  /// Frees an address that was reserved for a task, service or node. The gateway's address is never freed, even if a
  /// task, service or node requested it by mistake.
  private mutating func releaseAddress(_ interface: IPv4AddressWithPrefix, on network: NetworkID) {
    // The entry must not be held while it changes: a second reference would copy its table.
    guard let index = entries.update(network, { $0.endpoints.removeValue(interface.key) }) ?? nil else { return }
    space.releaseAddress(interface.address, in: entries[existing: network].pools[index])
  }
}

/// An empty value, stored in a `SortedMap` that is used only as a set of keys.
struct EmptyMapValue: Sendable, Equatable {}

/// A pair of a node ID and a network ID, used as a dictionary key.
struct NodeNetworkIDPair: Comparable, Sendable {
  let node: NodeID
  let network: NetworkID

  init(_ node: NodeID, _ network: NetworkID) {
    self.node = node
    self.network = network
  }

  static func < (a: NodeNetworkIDPair, b: NodeNetworkIDPair) -> Bool {
    a.node != b.node ? a.node < b.node : a.network < b.network
  }
}

extension IPv4AddressWithPrefix {
  fileprivate var key: UInt64 { UInt64(address.raw) << 8 | UInt64(prefixLength) }
}

extension NetworkAttachmentConfig {
  /// Returns whether this attachment targets the given network.
  func refersToNetwork(_ network: NetworkID) -> Bool { NetworkID(target) == network }
}
