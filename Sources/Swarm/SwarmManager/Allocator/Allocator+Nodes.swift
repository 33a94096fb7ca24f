import SimBase
import SwarmModel
import SwarmStore

extension Allocator {
  /// Reallocates a node's addresses, if needed, after the node or one of its tasks changed.
  mutating func handleNodeChanged(_ id: NodeID, in tx: inout Transaction) {
    // Earlier work may have done it; counting is cheaper than a walk over the node's tasks.
    if let node = tx.store.nodes[id]?.value, !hasRequiredAddresses(node) {
      reconcileNodeAddresses(id, existingOnly: false, in: &tx)
    }
  }

  /// Gives a node an address on each network that it needs and frees the others. Writes the node if anything changed.
  ///
  /// With `existingOnly`, used when a leader starts, only reserves the node's stored addresses and frees nothing.
  mutating func reconcileNodeAddresses(_ id: NodeID, existingOnly: Bool, in tx: inout Transaction) {
    guard var node = tx.store.nodes[id]?.value else { return }
    let wanted = networksNeeded(by: id, in: tx.store)
    var changed = false
    for network in wanted {
      let networkID = network.value.id
      let index = node.attachments.firstIndex { $0.network.value.id == networkID }
      if let index, networks.isAllocated(node.attachments[index], of: id) { continue }
      if index == nil && existingOnly { continue }
      let position = index ?? node.attachments.count
      if index == nil { node.attachments.append(NetworkAttachment(network: network)) }
      if existingOnly && node.attachments[position].addresses.isEmpty { continue }
      node.attachments[position].network = network
      do {
        try networks.allocate(&node.attachments[position], of: id)
        changed = true
      } catch {
        recordAllocationFailure("Failed to allocate network resources for node \(id)", cause: error.description)
        // The subnet is full: the node's or a task's next change there tries again.
        nodesToCheck[id] = EmptyMapValue()
      }
    }
    if !existingOnly && tryReleaseUnneededAddresses(of: &node, exceptOn: wanted) { changed = true }
    if changed { tx.put(node) }
  }

  /// Frees a removed node's addresses.
  mutating func handleNodeRemoved(_ node: Node) {
    for attachment in node.attachments where networks.isAllocated(attachment, of: node.id) {
      networks.deallocate(attachment, of: node.id)
    }
    somethingWasFreed = true
    nodesToCheck[node.id] = nil
  }

  private mutating func tryReleaseUnneededAddresses(of node: inout Node, exceptOn neededNetworks: [Shared<Network>])
    -> Bool
  {
    let isWanted = { (attachment: NetworkAttachment) in
      neededNetworks.contains { $0.value.id == attachment.network.value.id }
    }
    let dropped = node.attachments.filter { !isWanted($0) }
    if dropped.isEmpty { return false }
    for attachment in dropped { networks.deallocate(attachment, of: node.id) }
    node.attachments.removeAll { !isWanted($0) }
    somethingWasFreed = true
    return true
  }

  /// Returns the overlay networks of a node's live tasks in task ID order, followed by the ingress network.
  private func networksNeeded(by node: NodeID, in store: Store) -> [Shared<Network>] {
    var needed: [Shared<Network>] = []
    for box in store.tasks(on: node) where box.value.status.state <= .running {
      for attachment in box.value.networks where attachment.network.value.isOverlay {
        if !needed.contains(where: { $0.value.id == attachment.network.value.id }) { needed.append(attachment.network) }
      }
    }
    if let ingress, let network = store.networks[ingress], !needed.contains(where: { $0.value.id == ingress }) {
      needed.append(network)
    }
    return needed
  }
}
