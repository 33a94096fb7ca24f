import Dataplane
import Engine
import SimBase
import SimKernel
import SimSockets
import SwarmNode

/// Simulates DNS resolution and ping.
extension World {
  /// Resolves a DNS query, and returns the answer and its latency.
  mutating func resolveName(_ question: DNSLookup, from origin: TrafficOrigin) -> (DNSLookupResult, after: Duration) {
    let quick: Duration =
      traffic.exchange == nil ? .microseconds(150) + traffic.rng.duration(in: .zero ..< .microseconds(100)) : .zero
    traffic.recordUse(of: .name(question.name))
    if question.kind == .host, question.name.lowercased() == "localhost" { return (.addresses([.loopback]), quick) }
    let origin = originTreatingNodeContainerAsNode(origin)
    guard case .container(let host, let id) = origin, let container = self[host].engine.networkNamespaceOwner(of: id),
      container.host.value.effectiveNetworkMode != "host"
    else {
      // A query for A records, as from `dig`, goes to the DNS server and does not read `/etc/hosts`.
      let found: IPv4Address? =
        switch question.kind {
        case .host: resolveHostName(question.name, on: origin.host)
        case .a: resolveMachineName(question.name, seenFrom: origin.host)
        default: nil
        }
      if let found { return (.addresses([found]), quick) }
      return resolveViaInternetDNS(question, from: origin, localLatency: quick, reportsUnknownAsServerFailure: true)
    }
    if question.kind == .host,
      let found = self[host].engine.resolveUsingHostsFile(of: container.id, hostname: question.name)
    {
      return (.addresses([found]), quick)
    }
    let networks = dnsSearchNetworks(of: container, on: host)
    if let answer = askEmbeddedResolver(question, on: networks) {
      if case .addresses(let found) = answer {
        traffic.observations.append(.nameResolved(question.name, found, by: host))
      }
      return (answer, quick)
    }
    guard self[host].engine.hasExternalConnectivity(container) else { return (.failure, quick) }
    return resolveViaInternetDNS(
      question, from: origin, localLatency: quick, reportsUnknownAsServerFailure: !networks.isEmpty)
  }

  /// Asks a container's embedded DNS server. It shuffles its addresses, but for a probe's request it rotates them.
  private mutating func askEmbeddedResolver(_ question: DNSLookup, on networks: [DNSSearchNetwork]) -> DNSLookupResult?
  {
    if traffic.exchange == nil { return EmbeddedDNSResolver.answer(question, on: networks, rng: &traffic.rng) }
    var rng = traffic.rng
    let answer = EmbeddedDNSResolver.answer(question, on: networks, rng: &rng)
    guard case .addresses(let found) = answer, let first = traffic.chooseBackendForProbe(among: found.count) else {
      return answer
    }
    let sorted = found.sorted()
    return .addresses(Array(sorted[first...] + sorted[..<first]))
  }

  /// Resolves a host name as a program on the given machine would: first by its `/etc/hosts`, and then by DNS.
  func resolveHostName(_ name: String, on host: HostID?) -> IPv4Address? {
    host.flatMap { self[$0].engine.resolveUsingMachineHostsFile(name) } ?? resolveMachineName(name, seenFrom: host)
  }

  /// Resolves a name by the DNS of the given machine. The name may belong to another lab machine, or to a container
  /// that shares a Docker network with the given machine.
  private func resolveMachineName(_ name: String, seenFrom host: HostID?) -> IPv4Address? {
    if let node = hosts.first(where: { self[$0].hostname == name }) ?? self.host(named: name) {
      return address(of: node)
    }
    guard let host else { return nil }
    for record in clientMachineNetworks(attachedTo: host) {
      let known = self[laptop].engine.localDNSRecords(of: record.id).first { $0.names.contains(name) }
      if let known { return known.address }
    }
    return nil
  }

  /// Returns the networks on which a container's DNS queries are resolved, overlay networks first. The ingress network
  /// and the default bridge have no DNS names. Within each kind they are in the order of their names, internal ones last.
  ///
  /// Source: moby/moby `daemon/libnetwork/sandbox.go` (`Endpoint.Less`); measured, a real 28.5.2 swarm.
  private mutating func dnsSearchNetworks(of container: Container, on host: HostID) -> [DNSSearchNetwork] {
    var overlays = [DNSSearchNetwork]()
    var others = [DNSSearchNetwork]()
    var records = container.endpoints.compactMap { $0.isUp ? self[host].engine.network($0.network) : nil }
    if !plan.engine.behavesAsInFormat1 {
      records.sort { $0.isInternal == $1.isInternal ? $0.name < $1.name : $1.isInternal }
    }
    for record in records where !record.isIngress && !record.isPredefined {
      if record.hasSwarmAddresses {
        overlays.append(DNSSearchNetwork(name: record.name, view: networkView(of: record.id, seenFrom: host)))
      } else {
        traffic.recordUse(of: .node(host))
        let records = self[host].engine.localDNSRecords(of: record.id)
        others.append(DNSSearchNetwork(name: record.name, view: NodeViewOfSwarmNetwork(records, on: host)))
      }
    }
    return overlays + others
  }

  /// Resolves a name that is unknown in the lab by asking simulated internet DNS servers. If the name does not resolve,
  /// the result is "unknown name", or a server failure if `isRefused` is true.
  ///
  /// **Differs from Docker:** every name with a dot resolves, to an address derived from the name.
  private mutating func resolveViaInternetDNS(
    _ question: DNSLookup, from origin: TrafficOrigin, localLatency: Duration,
    reportsUnknownAsServerFailure isRefused: Bool
  ) -> (DNSLookupResult, after: Duration) {
    guard let address = World.simulatedInternetAddress(of: question.name) else {
      return (isRefused ? .failure : .unknown, localLatency)
    }
    if let host = origin.host, faults.contains(.cut(host)) { return (.failure, .seconds(4)) }
    let time = World.internetRoundTripTime + traffic.rng.duration(in: .zero ..< .milliseconds(6))
    switch question.kind {
    case .host, .a: return (.addresses([address]), time)
    case .aaaa, .other: return (.noRecords, time)
    case .pointer: return (.unknown, time)
    }
  }

  /// Returns the simulated address of an internet host; nil for a name that can only be local.
  private static func simulatedInternetAddress(of name: String) -> IPv4Address? {
    let parts = name.split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count > 1, parts.allSatisfy({ !$0.isEmpty }), parts.first != "tasks", IPv4Address(name) == nil,
      !["local", "internal", "localhost", "lan", "invalid", "test", "example"].contains(parts.last ?? "")
    else { return nil }
    return IPv4Address(raw: 0x2C00_0001 | UInt32(truncatingIfNeeded: FNV.hash(name)) & 0x00FF_FFFE)
  }

  // MARK: Pings

  /// Sends a program's ping to an address. An unreachable target sends no reply.
  mutating func sendPing(
    sequenceNumber number: Int, to address: IPv4Address, hops: Int, size: Int,
    for sender: InFlightNetworkEvent.Recipient, from origin: TrafficOrigin
  ) {
    guard let (path, extra) = pingPathAndExtraLatency(from: origin, to: address), isPathOpen(path),
      fitsMTU(byteCount: size + 28, through: path)
    else {
      return
    }
    if samplePacketLoss(on: path) { return }
    let time = oneWayLatency(of: path) + oneWayLatency(of: path) + extra
    let routers = routers(from: origin, to: address, crossesInternet: extra > .zero)
    let router = routers.dropFirst(max(0, hops - 1)).first
    traffic.scheduleDelivery(
      InFlightNetworkEvent(
        to: sender, event: .echoed(number, from: router ?? address, after: time, isExpired: router != nil)),
      at: now + time)
  }

  /// Returns the routers that a packet passes, in order. There are none within one network, even if it is an overlay
  /// that spans nodes. The internet's own routers are left out.
  private mutating func routers(from origin: TrafficOrigin, to address: IPv4Address, crossesInternet: Bool)
    -> [IPv4Address]
  {
    let uplink = crossesInternet ? [World.outsideAddress] : []
    guard case .container(let host, let id) = originTreatingNodeContainerAsNode(origin),
      let container = self[host].engine.networkNamespaceOwner(of: id), !address.isLoopback,
      address != self.address(of: host)
    else { return uplink }
    let endpoints = container.endpoints + [container.gatewayEndpoint].compactMap { $0 }
    let networks = endpoints.compactMap { self[host].engine.network($0.network) }
    if networks.contains(where: { $0.subnet?.contains(address) == true }) { return [] }
    let gateways = networks.filter { !$0.hasSwarmAddresses && !$0.isInternal }.compactMap(\.gateway)
    return gateways.prefix(1) + uplink
  }

  private func pathWithoutLinks(from origin: TrafficOrigin, to peer: TrafficOrigin) -> NetworkPath {
    NetworkPath(callingService: serviceForPath(at: origin), answeringService: serviceForPath(at: peer))
  }

  private mutating func pingPathAndExtraLatency(from origin: TrafficOrigin, to address: IPv4Address) -> (
    NetworkPath, extra: Duration
  )? {
    if address.isLoopback { return (NetworkPath(), .zero) }
    let origin = originTreatingNodeContainerAsNode(origin)
    if case .container(let host, let id) = origin, let container = self[host].engine.networkNamespaceOwner(of: id),
      container.host.value.effectiveNetworkMode != "host"
    {
      if container.endpoints.contains(where: { $0.address == address }) { return (NetworkPath(), .zero) }
      for endpoint in container.endpoints + (container.gatewayEndpoint.map { [$0] } ?? []) where endpoint.isUp {
        guard let record = self[host].engine.network(endpoint.network), record.subnet?.contains(address) ?? false else {
          continue
        }
        if address == record.gateway && !record.hasSwarmAddresses { return (NetworkPath(), .zero) }
        guard record.hasSwarmAddresses else {
          let peer = self[host].engine.container(at: address, on: record.id)
          return peer.map { (pathWithoutLinks(from: origin, to: .container(host, $0)), .zero) }
        }
        // The node's own load balancer answers pings to a virtual IP, without any task.
        let picture = networkView(of: record.id, seenFrom: host)
        if picture.serviceBackends(forVirtualIP: address) != nil
          || address == self[host].loadBalancerAddress(on: record.id)
        {
          return (NetworkPath(), .zero)
        }
        guard let endpoint = picture.endpoint(at: address), self[endpoint.owner].isUp else { return nil }
        let path = pathWithoutLinks(from: origin, to: .container(endpoint.owner, endpoint.record.container))
        return (path.addingTunnel(from: host, to: endpoint.owner, on: record.id), .zero)
      }
      if !self[host].engine.hasExternalConnectivity(container) { return nil }
    }
    if let other = self.host(at: address) {
      if !isPoweredOn(other) { return nil }
      return (
        origin.host.map { NetworkPath().addingLink(from: $0, to: other, port: 0, over: .udp) } ?? NetworkPath(), .zero
      )
    }
    if address == World.outsideAddress { return (NetworkPath(), .zero) }
    if let host = origin.host, sharesDockerNetwork(host, withAddress: address) { return (NetworkPath(), .zero) }
    if address.isPrivate { return nil }
    if let host = origin.host, faults.contains(.cut(host)) { return nil }
    return (NetworkPath(), World.internetRoundTripTime + traffic.rng.duration(in: .zero ..< .milliseconds(1)))
  }
}

extension World {
  /// Returns whether a lab machine is on the same Docker network as the given address. Only the networks of the
  /// simulated client machine are considered. The address must belong to the network's gateway or to one of its
  /// containers.
  private func sharesDockerNetwork(_ host: HostID, withAddress address: IPv4Address) -> Bool {
    clientMachineNetworks(attachedTo: host).contains { record in
      record.gateway == address || self[laptop].engine.container(at: address, on: record.id) != nil
    }
  }
}

extension TrafficOrigin {
  /// The origin's node; nil outside the nodes.
  var host: HostID? {
    switch self {
    case .container(let host, _), .node(let host): host
    case .outside: nil
    }
  }
}
