import SimBase

/// A host's rules for inbound traffic. The first matching rule wins.
public struct Firewall: Sendable, Equatable {
  public enum Action: Sendable {
    case allow, drop
    /// The client gets `connection refused`.
    case refuse
    /// The client gets `no route to host`.
    case prohibit
  }

  public struct Rule: Sendable, Equatable {
    public var action: Action
    public var ports: ClosedRange<UInt16>
    /// True for UDP, false for TCP, nil for both.
    public var isForDatagrams: Bool?
    /// The source subnet; nil matches any source.
    public var source: IPv4Subnet?

    public init(_ action: Action, ports: ClosedRange<UInt16>, isForDatagrams: Bool?, source: IPv4Subnet?) {
      self.action = action
      self.ports = ports
      self.isForDatagrams = isForDatagrams
      self.source = source
    }

    public func matches(port: UInt16, isUDP datagrams: Bool) -> Bool {
      ports.contains(port) && isForDatagrams ?? datagrams == datagrams
    }
  }

  public let rules: [Rule]
  public let fallback: Action

  public init(_ rules: [Rule], otherwise fallback: Action) {
    self.rules = rules
    self.fallback = fallback
  }

  func action(onPort port: UInt16, isUDP datagrams: Bool, from source: IPv4Address?) -> Action {
    rules.first { rule in
      rule.matches(port: port, isUDP: datagrams) && rule.source.map { source.map($0.contains) ?? false } ?? true
    }?.action ?? fallback
  }
}

extension SimNetwork.ReachabilityRules {
  func firewallAction(onPort port: UInt16, at host: HostID, isUDP datagrams: Bool, from source: IPv4Address?)
    -> Firewall.Action
  {
    firewalls[host]?.map { $0.action(onPort: port, isUDP: datagrams, from: source) }.first { $0 != .allow } ?? .allow
  }

  func firewallAction(onPort port: UInt16, from a: HostID, to b: HostID, isUDP datagrams: Bool) -> Firewall.Action {
    firewalls.isEmpty || a == b ? .allow : firewallAction(onPort: port, at: b, isUDP: datagrams, from: addresses[a])
  }
}

extension SimNetwork {
  /// Replaces a host's firewalls. The new rules also apply to established connections.
  public mutating func setFirewalls(_ firewalls: [Firewall], of host: HostID, at now: Instant) {
    connectivity.firewalls[host] = firewalls.isEmpty ? nil : firewalls
    for id in byHost[host]?.keys ?? [] { resumeConnection(id, at: now) }
  }

  /// Returns whether host `b`'s firewalls allow traffic from host `a` to a port.
  public func firewallsAllow(port: UInt16, from a: HostID, to b: HostID, isUDP datagrams: Bool) -> Bool {
    connectivity.firewallAction(onPort: port, from: a, to: b, isUDP: datagrams) == .allow
  }

  public func firewallAction(onPort port: UInt16, at host: HostID, isUDP datagrams: Bool, from source: IPv4Address?)
    -> Firewall.Action
  {
    connectivity.firewallAction(onPort: port, at: host, isUDP: datagrams, from: source)
  }
}
