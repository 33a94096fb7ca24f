import EngineTypes
import SimBase
import SwarmModel
import SwarmStore

/// Creates and removes networks. Only the allocator checks that a subnet is free, so a network whose subnet is in use
/// is created but stays unallocated.
///
/// Source: moby/swarmkit `manager/controlapi/network.go`; moby/moby `daemon/libnetwork/cnmallocator/provider.go`.
enum NetworkWriteHandler {
  static func prepareCreate(of spec: NetworkSpec, in store: Store, rng: inout SeededRNG) throws(APIError)
    -> ValidatedWriteRequest
  {
    // The engine checks for an exact name match before it sends the request to the swarm.
    let name = spec.annotations.name
    if store.network(named: name)?.value.spec.annotations.name == name {
      throw APIError(.conflict, "network with name \(name) already exists")
    }
    try mappingControlErrorToAPIError { () throws(SwarmControlAPIError) in try validateSpec(spec) }
    var network = Network()
    network.id = NetworkID(drawnFrom: &rng)
    network.spec = spec
    return .createNetwork(network)
  }

  private static func validateSpec(_ spec: NetworkSpec) throws(SwarmControlAPIError) {
    if spec.isIngress && spec.isAttachable { throw .ingressAttachable }
    try SwarmObjectNameValidator.validateDNSName(spec.annotations.name)
    if spec.annotations.labels.contains(Network.predefinedLabel) { throw .predefinedLabelReserved }
    if let driver = spec.driver {
      if spec.isIngress {
        if !driver.name.isEmpty && driver.name != "overlay" { throw .ingressDriver }
      } else if driver.name.isEmpty {
        throw .driverWithoutName
      } else if driver.name != "overlay" && !Network.nodeLocalDrivers.contains(driver.name) {
        throw .pluginLookupFailed(driver.name)
      }
    }
    // IPAM plugins are not simulated.
    if let manager = spec.ipam?.driver.name, !["", "default"].contains(manager.lowercased()) {
      throw .pluginLookupFailed(manager)
    }
    for config in spec.ipam?.configs ?? [] { try validateIPAMConfig(config) }
  }

  private static func validateIPAMConfig(_ config: IPAMConfig) throws(SwarmControlAPIError) {
    guard let subnet = DualStackSubnet(config.subnet) else {
      throw .invalidIPAMConfig(reason: "invalid subnet \(config.subnet)")
    }
    if !config.range.isEmpty {
      let address = config.range.split(separator: "/").first.flatMap { DualStackIPAddress(String($0)) }
      guard let address, DualStackSubnet(config.range) != nil else {
        throw .invalidIPAMConfig(reason: "invalid range \(config.range)")
      }
      if !subnet.contains(address) {
        throw .invalidIPAMConfig(reason: "subnet \(config.subnet) does not contain range \(config.range)")
      }
    }
    if !config.gateway.isEmpty {
      guard let address = DualStackIPAddress(config.gateway) else {
        throw .invalidIPAMConfig(reason: "invalid gateway \(config.gateway)")
      }
      if !subnet.contains(address) {
        throw .invalidIPAMConfig(reason: "subnet \(config.subnet) does not contain gateway \(config.gateway)")
      }
    }
  }

  static func create(_ network: Network, in tx: inout Transaction) throws(SwarmControlAPIError) -> ControlAPIReply {
    if network.spec.isIngress, let present = tx.store.ingressNetwork {
      throw .ingressNetworkAlreadyExists(present.value.id)
    }
    if tx.store.network(named: network.spec.annotations.name) != nil { throw .nameConflict }
    tx.put(network)
    return .created(id: network.id.description, warnings: [])
  }

  static func checkRemovable(_ network: Network) throws(SwarmControlAPIError) {
    if network.spec.annotations.labels[Network.predefinedLabel] == "true" {
      throw .cannotRemovePredefinedNetwork(network)
    }
  }

  static func remove(_ id: NetworkID, in tx: inout Transaction) throws(SwarmControlAPIError) -> ControlAPIReply {
    guard let network = tx.store.networks[id]?.value else { throw .networkNotFound(id.description) }
    if network.spec.isIngress {
      for (service, object) in tx.store.services where object.value.spec.value.publishesByMesh {
        throw .ingressNetworkInUse(byService: service)
      }
    } else {
      try checkNetworkIsUnused(id, in: tx.store)
    }
    tx.remove(id)
    return .done
  }

  private static func checkNetworkIsUnused(_ id: NetworkID, in store: Store) throws(SwarmControlAPIError) {
    let text = id.description
    for (service, object) in store.services
    where object.value.spec.value.joinedNetworks.contains(where: { $0.target == text }) {
      throw .networkInUse(id, byService: service)
    }
    for (task, object) in store.tasks
    where object.value.desiredState <= .running && object.value.status.state <= .running
      && object.value.networks.contains(where: { $0.network.value.id == id })
    {
      throw .networkInUse(id, byTask: task)
    }
  }
}
