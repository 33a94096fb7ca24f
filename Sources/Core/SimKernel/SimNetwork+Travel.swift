import SimBase

/// Computes reachability and latency for traffic other than Swarm's control messages, such as container traffic. Both
/// kinds of traffic use the same simulated links.
extension SimNetwork {
  /// Returns whether TCP or UDP traffic from `a` reaches a port of `b`. A blocked port applies in both directions, so
  /// blocking it on either host stops the traffic.
  public func isPortReachable(_ port: UInt16, from a: HostID, to b: HostID, isUDP datagrams: Bool) -> Bool {
    connectivity.canInitiateConnection(from: a, to: b) && !isPortBlocked(port, at: a, isUDP: datagrams)
      && !isPortBlocked(port, at: b, isUDP: datagrams)
  }

  /// Returns whether a host's port is blocked.
  public func isPortBlocked(_ port: UInt16, at host: HostID, isUDP datagrams: Bool) -> Bool {
    (datagrams ? connectivity.blockedDatagrams : connectivity.blockedPorts).contains(
      connectivity.portKey(host: host, port: port))
  }

  /// Returns whether a firewall actively rejects a connection from host `a` to a port of host `b`. Pass nil for `a` if
  /// the client is outside the cluster.
  public func rejectsConnection(toPort port: UInt16, from a: HostID?, at b: HostID) -> Bool {
    connectivity.rejectingPorts.contains(connectivity.portKey(host: b, port: port))
      && a.map { connectivity.canInitiateConnection(from: $0, to: b) } ?? !connectivity.cutHosts.contains(b)
  }

  /// Returns the packet loss percentage of a host's link.
  public func lossPercent(at host: HostID) -> Int { Int(transport.impairments[host]?.lossPercent ?? 0) }

  /// Returns the one-way delay of a packet between two hosts, including retransmissions. It uses the caller's random
  /// generator, so that the timing of Swarm's control messages is unaffected.
  public mutating func travelTime(from a: HostID, to b: HostID, rng: inout SeededRNG) -> Duration {
    swap(&transport.rng, &rng)
    defer { swap(&transport.rng, &rng) }
    return transport.sampleLatency(between: a, and: b)
  }

  /// Returns the injected one-way latency between two hosts.
  public func addedLatency(between a: HostID, and b: HostID) -> Duration {
    addedLatency(at: a) + addedLatency(at: b) + (transport.routeImpairment(between: a, and: b)?.addedLatency ?? .zero)
  }

  /// Returns the injected one-way latency of a host's link.
  public func addedLatency(at host: HostID) -> Duration { transport.impairments[host]?.addedLatency ?? .zero }

  /// Returns the share of the packets between two hosts that is lost, from 0 to 1.
  public func lossRate(between a: HostID, and b: HostID) -> Double {
    let impairments = [
      transport.impairments[a], transport.impairments[b], transport.routeImpairment(between: a, and: b),
    ]
    return 1 - impairments.reduce(1) { $0 * (1 - Double($1?.lossPercent ?? 0) / 100) }
  }

  /// Whether a single packet between two hosts is lost.
  public mutating func samplePacketLoss(from a: HostID, to b: HostID, rng: inout SeededRNG) -> Bool {
    if a == b { return false }
    let route = transport.routeImpairment(between: a, and: b)
    for (host, impairment) in [(a, transport.impairments[a]), (b, transport.impairments[b]), (a, route)] {
      guard let cable = impairment, cable.lossPercent > 0 else { continue }
      if rng.randomBool(numerator: cable.lossPercent, denominator: 100) {
        transport.lost[host, default: 0] += 1
        return true
      }
    }
    return false
  }

  /// Counts blocked traffic between two hosts, so that a fault's effect can be reported.
  public mutating func recordBlockedTraffic(between a: HostID, and b: HostID) {
    connectivity.recordBlockedTraffic(between: a, and: b)
  }
}
