import SimBase
import SwarmModel
import SwarmStore

extension Allocator {
  /// Allocates a newly created network. A second ingress network is not allocated.
  mutating func handleNetworkCreated(_ id: NetworkID, in tx: inout Transaction) {
    guard let network = tx.store.networks[id]?.value, !networks.isAllocated(id) else { return }
    if network.spec.isIngress && ingress != nil { return }
    if tryAllocateNetwork(id, in: &tx) && network.spec.isIngress { ingress = id }
  }

  /// Allocates a network when a new leader starts. If `existingOnly` is true, a network that has no subnet yet is
  /// skipped.
  mutating func allocateNetworkAtLeaderStart(_ id: NetworkID, existingOnly: Bool, in tx: inout Transaction) {
    guard let network = tx.store.networks[id]?.value, !networks.isAllocated(id) else { return }
    // Unallocated networks wait for the second pass, so that they cannot get a subnet that is already in use.
    if existingOnly && (network.driverState == nil || network.ipam == nil) { return }
    tryAllocateNetwork(id, in: &tx)
  }

  /// Frees a removed network's resources, starting with the nodes' addresses.
  mutating func handleNetworkRemoved(_ removedNetwork: Shared<Network>, in tx: Transaction) {
    let id = removedNetwork.value.id
    if ingress == id { ingress = nil }
    pushFollowUpWork(.freeNetwork(removedNetwork))
    for (node, _) in tx.store.nodes.reversed() { pushFollowUpWork(.detach(node, from: id)) }
  }

  /// Releases a node's address on a removed network.
  mutating func detachNode(_ id: NodeID, from network: NetworkID, in tx: inout Transaction) {
    guard var node = tx.store.nodes[id]?.value,
      let index = node.attachments.firstIndex(where: { $0.network.value.id == network }),
      networks.isAllocated(node.attachments[index], of: id)
    else { return }
    networks.deallocate(node.attachments[index], of: id)
    node.attachments.swapAt(index, node.attachments.count - 1)
    node.attachments.removeLast()
    tx.put(node)
  }

  /// Frees a network's subnets and VXLAN IDs.
  mutating func freeNetwork(_ network: Network) {
    if networks.tryDeallocate(network) { somethingWasFreed = true }
    unallocatedNetworks[network.id] = nil
  }

  /// Retries the allocation of one failed network: the first whose ID is greater than `id`. The remaining failed
  /// networks are queued to be retried afterwards.
  mutating func retryFailedNetworkAllocations(after id: NetworkID?, in tx: inout Transaction) {
    for (candidate, _) in unallocatedNetworks.entries(from: id ?? NetworkID(raw: 0)) where candidate != id {
      if !networks.isAllocated(candidate) { tryAllocateNetwork(candidate, in: &tx) }
      pushFollowUpWork(.retryNetworks(after: candidate))
      return
    }
  }

  /// Allocates a network and writes it to the store. A failure is recorded for a later retry.
  @discardableResult
  mutating func tryAllocateNetwork(_ id: NetworkID, in tx: inout Transaction) -> Bool {
    guard var network = tx.store.networks[id]?.value, !networks.isAllocated(id) else { return false }
    do {
      try networks.allocate(&network)
    } catch {
      recordAllocationFailure("Failed allocation for network \(id)", cause: error.description)
      unallocatedNetworks[id] = error
      return false
    }
    unallocatedNetworks[id] = nil
    tx.put(network)
    return true
  }
}
