import SimBase

/// Fault injection for hosts and the links between them.
extension SimNetwork {
  /// The partitions, blocked ports and firewalls between hosts, with counts of the traffic that they blocked.
  struct ReachabilityRules: Sendable {
    var cutHosts = SortedMap<HostID, Bool>()
    var blocked = SortedMap<UInt64, Bool>()
    /// The ordered pairs of hosts in which the first host cannot open a connection to the second.
    var blockedOneWay: SortedMap<UInt64, Bool> = [:]
    var blockedPorts = SortedMap<UInt64, Bool>()
    /// The blocked ports at which a firewall rejects connections with "host prohibited" instead of dropping them
    /// silently.
    var rejectingPorts: SortedMap<UInt64, Bool> = [:]
    /// The host ports on which UDP traffic is blocked. The block does not affect Swarm's own control messages.
    var blockedDatagrams = SortedMap<UInt64, Bool>()
    var firewalls: SortedMap<HostID, [Firewall]> = [:]
    /// Each host's source address, as firewalls see it.
    var addresses: SortedMap<HostID, IPv4Address> = [:]
    /// The number of messages and connection attempts that were blocked, for each pair of hosts.
    var stopped = SortedMap<UInt64, UInt64>()

    func canExchangePackets(between a: HostID, and b: HostID) -> Bool {
      // Fast path: usually no link is cut.
      if cutHosts.isEmpty && blocked.isEmpty { return true }
      return a == b || !(cutHosts.contains(a) || cutHosts.contains(b) || blocked.contains(pairKey(a, b)))
    }

    /// Returns whether host `a` can open a connection to host `b`.
    func canInitiateConnection(from a: HostID, to b: HostID) -> Bool {
      canExchangePackets(between: a, and: b)
        && (blockedOneWay.isEmpty || !blockedOneWay.contains(directedPairKey(from: a, to: b)))
    }

    func directedPairKey(from a: HostID, to b: HostID) -> UInt64 { UInt64(a.number) << 32 | UInt64(b.number) }

    func allowsTraffic(_ connection: Connection) -> Bool {
      let from = connection.dialler.host
      let to = connection.acceptor.host
      let port = connection.address.port
      if !canInitiateConnection(from: from, to: to)
        || firewallAction(onPort: port, from: from, to: to, isUDP: false) != .allow
      {
        return false
      }
      return blockedPorts.isEmpty
        || !(blockedPorts.contains(portKey(host: to, port: port))
          || blockedPorts.contains(portKey(host: from, port: port)))
    }

    mutating func recordBlockedTraffic(between a: HostID, and b: HostID) { stopped[pairKey(a, b), default: 0] += 1 }

    func portKey(host: HostID, port: UInt16) -> UInt64 { UInt64(host.number) << 16 | UInt64(port) }

    func pairKey(_ a: HostID, _ b: HostID) -> UInt64 {
      UInt64(Swift.min(a.number, b.number)) << 32 | UInt64(Swift.max(a.number, b.number))
    }
  }

  /// The extra latency and packet loss injected into a link. Lost messages are retransmitted, so they still arrive
  /// eventually.
  struct LinkImpairment: Sendable, Equatable {
    /// The added latency in each direction.
    var addedLatency = Duration.zero
    /// The percentage of messages lost in each direction.
    var lossPercent: UInt64 = 0
  }

  /// Kills a host's processes and closes its ports. Reachable peers receive a TCP reset. After a power loss they
  /// receive none, and time out instead.
  public mutating func crash(_ host: HostID, isPowerLoss silently: Bool, at now: Instant) {
    for (address, listener) in listeners where listener == host { listeners[address] = nil }
    if silently { poweredOffHosts[host] = true }
    for (key, stall) in stalls where stall.dialler == host || stall.acceptor == host { stalls[key] = nil }
    for id in byHost[host]?.keys ?? [] {
      if silently {
        guard let connection = connections[id] else { continue }
        if connection.dialler.host == host { connections[existing: id].dialler.isClosed = true }
        if connection.acceptor.host == host { connections[existing: id].acceptor.isClosed = true }
        transport.startTimeoutTimer(for: id, connection: &connections[existing: id], at: now)
      } else {
        close(id, from: host, at: now)
      }
    }
    byHost[host] = nil
  }

  /// Powers a host on. Peers that still use its old connections get a reset.
  public mutating func powerOn(_ host: HostID) { poweredOffHosts[host] = nil }

  /// Disconnects a host from the network.
  public mutating func disconnect(_ host: HostID) { connectivity.cutHosts[host] = true }

  /// Reconnects a host and resumes its stalled connections.
  public mutating func reconnect(_ host: HostID, at now: Instant) {
    connectivity.cutHosts[host] = nil
    scheduleRetransmissions(at: now)
    for id in byHost[host]?.keys ?? [] { resumeConnection(id, at: now) }
  }

  /// Blocks traffic between two hosts in both directions.
  public mutating func blockTraffic(between a: HostID, and b: HostID) {
    connectivity.blocked[connectivity.pairKey(a, b)] = true
  }

  /// Unblocks traffic between two hosts.
  public mutating func unblockTraffic(between a: HostID, and b: HostID, at now: Instant) {
    connectivity.blocked[connectivity.pairKey(a, b)] = nil
    scheduleRetransmissions(at: now)
    for id in byHost[a]?.keys ?? [] { resumeConnection(id, at: now) }
  }

  /// Blocks or unblocks connections initiated by `a` to `b`, like a stateful firewall.
  public mutating func setOneWayBlock(from a: HostID, to b: HostID, isBlocked: Bool, at now: Instant) {
    connectivity.blockedOneWay[connectivity.directedPairKey(from: a, to: b)] = isBlocked ? true : nil
    if !isBlocked {
      for id in byHost[a]?.keys ?? [] where connections[id]?.dialler.host == a { resumeConnection(id, at: now) }
    }
  }

  /// Returns whether traffic between two hosts is blocked.
  public func isTrafficBlocked(between a: HostID, and b: HostID) -> Bool {
    connectivity.blocked.contains(connectivity.pairKey(a, b))
  }

  /// Blocks a host's TCP port, so that connections to that port carry no traffic in either direction.
  public mutating func blockPort(_ port: UInt16, of host: HostID, rejectsConnections rejecting: Bool = false) {
    connectivity.rejectingPorts[connectivity.portKey(host: host, port: port)] = rejecting ? true : nil
    connectivity.blockedPorts[connectivity.portKey(host: host, port: port)] = true
  }

  /// Unblocks a host's port.
  public mutating func unblockPort(_ port: UInt16, of host: HostID, at now: Instant) {
    connectivity.blockedPorts[connectivity.portKey(host: host, port: port)] = nil
    connectivity.rejectingPorts[connectivity.portKey(host: host, port: port)] = nil
    for id in byHost[host]?.keys ?? [] where connections[id]?.address.port == port { resumeConnection(id, at: now) }
  }

  /// Blocks or unblocks UDP traffic to and from a host's port.
  public mutating func setUDPBlock(onPort port: UInt16, of host: HostID, isBlocked: Bool) {
    connectivity.blockedDatagrams[connectivity.portKey(host: host, port: port)] = isBlocked ? true : nil
  }

  /// Adds latency and packet loss to a host's link, in both directions.
  public mutating func degradeLink(of host: HostID, addedLatency slowness: Duration, lossPercent: Int) {
    let cable = LinkImpairment(addedLatency: slowness, lossPercent: UInt64(Swift.max(0, Swift.min(lossPercent, 100))))
    transport.impairments[host] = cable == LinkImpairment() ? nil : cable
  }

  /// Returns how many messages have been lost on these hosts' degraded links.
  public func lostMessageCount(at hosts: [HostID]) -> UInt64 { hosts.reduce(0) { $0 + (transport.lost[$1] ?? 0) } }

  /// Returns how many messages and connection attempts involving these hosts have been blocked.
  public func blockedMessageCount(at hosts: [HostID]) -> UInt64 {
    connectivity.stopped.reduce(0) { sum, entry in
      let (a, b) = (HostID(Int(entry.key >> 32)), HostID(Int(entry.key & 0xFFFF_FFFF)))
      return hosts.contains(a) || hosts.contains(b) ? sum + entry.value : sum
    }
  }

  /// Whether packets pass between two hosts.
  public func canExchangePackets(between a: HostID, and b: HostID) -> Bool {
    connectivity.canExchangePackets(between: a, and: b)
  }
}
