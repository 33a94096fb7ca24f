import Engine
import SimBase
import SimSockets
import SwarmModel

extension SwarmTask {
  /// The task's service discovery record for each network: DNS names on ordinary networks, and published ports on the
  /// ingress network.
  ///
  /// Source: moby/moby `daemon/cluster/executor/container/container.go` (`serviceConfig`, `virtualIP`).
  var endpointServices: SortedMap<EngineNetworkID, GossipedServiceRecord> {
    var services = SortedMap<EngineNetworkID, GossipedServiceRecord>()
    guard let id = serviceID?.description else { return services }
    for attachment in networks where !attachment.network.value.isNodeLocal {
      let network = attachment.network.value
      let virtual = endpoint?.virtualIPs.first { $0.network == network.id }
      let ports = network.spec.isIngress ? meshPorts : []
      let names = network.spec.isIngress ? [] : [serviceSpec.value.annotations.name] + attachment.aliases
      services[EngineNetworkID(network.id)] = GossipedServiceRecord(
        id: id, names: names, virtualAddress: virtual.flatMap { IPv4Address(String($0.addr.prefix { $0 != "/" })) },
        ports: ports)
    }
    return services
  }

  private var meshPorts: [RoutingMeshPort] {
    (endpoint?.ports ?? []).filter { $0.mode == .ingress }.map { port in
      RoutingMeshPort(
        published: UInt16(clamping: port.publishedPort), target: UInt16(clamping: port.targetPort),
        transport: TransportProtocol(name: port.protocol.apiName) ?? .tcp)
    }
  }
}

extension EngineNetworkID {
  /// Converts a swarm network's ID into the engine's network ID.
  public init(_ id: NetworkID) { self = .swarm(ID(raw: id.raw)) }
}
