import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel

/// The address counts of `docker network inspect`, from API 1.52 on.
///
/// Source: moby/moby `daemon/libnetwork/ipams/defaultipam/address_space.go` (`allocationStatus`).
extension NetworkResponseModel {
  /// Returns the addresses of the engine's endpoints, and of the gateways, which the network's config may leave out.
  func localAddresses(on engine: Engine) -> [String] {
    let record: EngineNetwork? = EngineNetworkID(id).flatMap { engine.network($0) }
    let gateways: [String?] = [record?.gateway?.description, record?.ipv6Config?.gateway.ipv6Text]
    return (containers ?? []).flatMap { [$0.ipv4, $0.ipv6] } + gateways.compactMap { $0 }
  }

  /// Returns the addresses that the swarm has allocated on this network. An ended task has given its address back.
  func swarmAddresses(nodes: [NodeWithManagerStatus], tasks: [Shared<SwarmTask>], services: [ServiceWithTaskCounts])
    -> [String]
  {
    var attachments: [NetworkAttachment] = nodes.flatMap(\.node.value.attachments)
    for task in tasks where task.value.status.state <= .running { attachments += task.value.networks }
    let virtualIPs: [VirtualIP] = services.flatMap { $0.service.value.endpoint?.virtualIPs ?? [] }
    return attachments.filter { $0.network.value.id.description == id }.flatMap(\.addresses)
      + virtualIPs.filter { $0.network.description == id }.map(\.addr)
  }
}

extension JSONWriter {
  /// Writes the fields of `Status.IPAM`, given the allocated addresses in CIDR notation.
  mutating func writeAddressCounts(of subnets: [NetworkResponseModel.Subnet], allocated: [String]) {
    if subnets.isEmpty { return }
    object("Subnets") { writer in
      for subnet in subnets.sorted(by: { $0.subnet < $1.subnet }) {
        writer.field(named: subnet.subnet) { $0.object { $0.writeAddressCounts(of: subnet, allocated: allocated) } }
      }
    }
  }

  private mutating func writeAddressCounts(of subnet: NetworkResponseModel.Subnet, allocated: [String]) {
    guard let whole = DualStackSubnet(subnet.subnet) else { return }
    let ipv4 = IPv4Subnet(subnet.subnet)
    let width: Int = ipv4 == nil ? 128 : 32
    var texts: [String] = allocated + [subnet.gateway] + subnet.auxiliary.values
    var used = SortedMap<UInt128, DualStackIPAddress>()
    // The network's own address and the broadcast address count as used, except in a point-to-point subnet.
    if whole.length < width - 1 {
      used[whole.address(at: 0).bits] = whole.address(at: 0)
      if let ipv4 { texts.append(ipv4.last.description) }
    }
    for text in texts {
      if let address = DualStackIPAddress(String(text.prefix { $0 != "/" })), whole.contains(address) {
        used[address.bits] = address
      }
    }
    let range: DualStackSubnet = DualStackSubnet(subnet.range) ?? whole
    let capacity: UInt128 = range.length == 0 && ipv4 == nil ? .max : 1 << max(0, width - range.length)
    field("IPsInUse", used.count)
    field(
      "DynamicIPsAvailable",
      UInt64(clamping: capacity - min(capacity, UInt128(used.values.count(where: range.contains)))))
  }
}
