import Addresses
import EngineTypes
import SimBase

// Subnet allocation and validation for an engine's networks.

extension Engine {
  /// Returns the lowest free subnet in the default address pools.
  private func lowestFreeSubnet(length: Int? = nil) throws(EngineError) -> IPv4Subnet {
    let own = disk.networks.values.compactMap { $0.isConfigOnly ? nil : $0.subnet }
    let blocked = (own + config.hostSubnets).sorted()
    var pools: [DefaultAddressPool] = DefaultAddressPool.local
    if let length {
      pools = pools.filter { $0.block.prefixLength <= length }.map {
        DefaultAddressPool($0.block, subnetLength: length)
      }
    }
    guard let free = IPAMAddressSpace.lowestFreeSubnet(in: pools, avoiding: blocked) else {
      throw .network(.poolsUsedUp)
    }
    return free
  }

  /// Returns whether a subnet overlaps that of any network on this engine, including swarm networks.
  func overlapsExistingSubnet(_ subnet: IPv4Subnet) -> Bool {
    disk.networks.values.contains { record in
      !record.isConfigOnly && record.subnet.map { $0.overlaps(subnet) } ?? false
    }
  }

  /// Assigns a network its subnets and gateway. If none were requested, it gets the lowest free subnet, with the first
  /// address as the gateway.
  ///
  /// When a subnet is requested without a gateway, the chosen gateway is not added to the network's IPAM config.
  func allocateSubnets(_ requestedSubnets: [SubnetConfig], for record: inout EngineNetwork) throws(EngineError) {
    var configs = requestedSubnets
    var isOwnChoice = true
    if configs.isEmpty {
      configs = [SubnetConfig(subnet: try lowestFreeSubnet().description)]
    } else if record.hasIPv4, !configs.contains(where: { IPv4Subnet($0.subnet) != nil }) {
      // Only IPv6 subnets were requested, so add an IPv4 one.
      configs.append(SubnetConfig(subnet: try lowestFreeSubnet().description))
    } else {
      for (index, config) in configs.enumerated() {
        guard let subnet = IPv4Subnet(config.subnet) else { continue }
        if subnet.base == .any, config == SubnetConfig(subnet: config.subnet),
          dockerVersion.release.allocatesSubnetsBySize
        {
          let length: Int? = subnet.prefixLength == 0 ? nil : subnet.prefixLength
          configs[index].subnet = try lowestFreeSubnet(length: length).description
          continue
        }
        if overlapsExistingSubnet(subnet) { throw .network(.poolOverlap) }
        isOwnChoice = false
      }
    }
    record.subnets = configs
    for text in configs.flatMap({ $0.auxiliary.values }) {
      if let address = IPv4Address(text) { _ = record.tryReserveAddress(address) }
    }
    if let gateway = record.gateway {
      _ = record.tryReserveAddress(gateway)
    } else if let index = record.subnets.firstIndex(where: { IPv4Subnet($0.subnet) != nil }), record.driver == "bridge"
    {
      record.impliedGateway = record.allocateAddress()
      if isOwnChoice { record.subnets[index].gateway = record.impliedGateway?.description ?? "" }
    }
  }

  /// Validates a network spec with the checks that every engine makes, even for a network that the swarm will create.
  ///
  /// Source: moby/moby `daemon/network.go` (`createNetwork`), `daemon/libnetwork/controller.go` (`NewNetwork`),
  /// `daemon/libnetwork/network.go` (`validateConfiguration`); the texts are measured.
  public func validateNetwork(_ spec: NetworkSpec) throws(EngineError) {
    if Engine.predefinedNetworkNames.contains(spec.name) { throw .network(.predefinedName(spec.name)) }
    let problems = spec.subnets.flatMap { $0.validationErrors }
    if !problems.isEmpty { throw .network(.badConfig(problems)) }
    if spec.name.trimmed().isEmpty { throw .network(.emptyName) }
    if networks.contains(where: { $0.name == spec.name }) { throw .network(.nameInUse(spec.name)) }
    try validateConfigOnlyAndConfigFrom(spec)
    if spec.isConfigOnly { return }
    if !["bridge", "macvlan", "ipvlan", "host", "null", "overlay"].contains(spec.driver) {
      throw .network(.noSuchDriver(spec.driver))
    }
    if spec.scope == "local" && spec.driver == "overlay" { throw .network(.downgradedScope(driver: spec.driver)) }
    if spec.isIngress && spec.driver != "overlay" { throw .network(.localIngress) }
    if !spec.configFrom.isEmpty, !networks.contains(where: { $0.isConfigOnly && $0.name == spec.configFrom }) {
      throw .network(.noConfiguration(spec.configFrom))
    }
  }

  /// Validates the `--config-only` and `--config-from` options. A config-only network must not be ingress, internal or
  /// attachable, and must not have a scope. A network created with `--config-from` must not have settings of its own.
  private func validateConfigOnlyAndConfigFrom(_ spec: NetworkSpec) throws(EngineError) {
    if spec.isConfigOnly, spec.isIngress || spec.isInternal || spec.isAttachable || !spec.scope.isEmpty {
      throw .network(.operatorFields)
    }
    if spec.configFrom.isEmpty { return }
    if spec.isConfigOnly { throw .network(.nestedConfiguration) }
    let hasSettings =
      !spec.hasIPv4 || spec.hasIPv6 || !spec.labels.isEmpty || !(spec.ipamOptions ?? [:]).isEmpty
      || !spec.subnets.isEmpty
    if hasSettings { throw .network(.settingsBesideConfiguration(isOption: false)) }
    if !spec.options.isEmpty { throw .network(.settingsBesideConfiguration(isOption: true)) }
  }

  /// Throws if the engine's local network drivers cannot create this network.
  func checkNetworkDriver(_ spec: NetworkSpec) throws(EngineError) {
    if ["host", "null"].contains(spec.driver) { throw .network(.onlyOne(driver: spec.driver)) }
    if !["bridge", "macvlan", "ipvlan"].contains(spec.driver) { throw .network(.noSuchDriver(spec.driver)) }
    if !spec.hasIPv4 && !spec.hasIPv6 { throw .network(.noFamily) }
    if spec.driver == "bridge" && spec.subnets.count(where: { IPv4Subnet($0.subnet) != nil }) > 1 {
      throw .network(.severalSubnets)
    }
  }
}

extension SubnetConfig {
  /// All validation errors of this subnet config, with Docker's wording and order.
  var validationErrors: [String] {
    // IPv6 subnets are not validated. A config without a valid subnet gets only that error.
    if subnet.contains(":") { return [] }
    guard let (address, block) = IPv4Subnet.parse(subnet) else {
      return ["invalid subnet \(subnet): invalid CIDR block notation"]
    }
    var problems: [String] = []
    if address != block.base { problems.append("invalid subnet \(subnet): it should be \(block)") }
    if !range.isEmpty { problems += rangeErrors(in: block) }
    if !gateway.isEmpty {
      problems += validationErrors(forAddress: gateway, fieldName: "gateway \(gateway)", in: block)
    }
    for (name, address) in auxiliary {
      problems += validationErrors(forAddress: address, fieldName: "auxiliary address \(name)", in: block)
    }
    return problems
  }

  private func rangeErrors(in block: IPv4Subnet) -> [String] {
    if range.contains(":") { return ["invalid ip-range \(range): parent subnet is an IPv4 block"] }
    guard let (start, part) = IPv4Subnet.parse(range) else {
      return ["invalid ip-range \(range): invalid CIDR block notation"]
    }
    var problems: [String] = []
    if part.prefixLength < block.prefixLength {
      problems.append("invalid ip-range \(range): CIDR block is bigger than its parent subnet \(subnet)")
    }
    if start != part.base { problems.append("invalid ip-range \(range): it should be \(part)") }
    if !block.overlaps(part) {
      problems.append("invalid ip-range \(range): parent subnet \(subnet) doesn't contain ip-range")
    }
    return problems
  }

  private func validationErrors(forAddress text: String, fieldName: String, in block: IPv4Subnet) -> [String] {
    if text.contains(":") { return ["invalid \(fieldName): parent subnet is an IPv4 block"] }
    guard let address = IPv4Address(text) else { return ["invalid \(fieldName): invalid address"] }
    return block.contains(address) ? [] : ["invalid \(fieldName): parent subnet \(subnet) doesn't contain this address"]
  }
}
