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

    public func covers(_ port: UInt16, datagrams: Bool) -> Bool {
      ports.contains(port) && isForDatagrams ?? datagrams == datagrams
    }
  }

  private let rules: [Rule]
  private let fallback: Action

  public init(_ rules: [Rule], otherwise fallback: Action) {
    self.rules = rules
    self.fallback = fallback
  }

  func action(on port: UInt16, datagrams: Bool, from source: IPv4Address?) -> Action {
    rules.first { rule in
      rule.covers(port, datagrams: datagrams) && rule.source.map { source.map($0.contains) ?? false } ?? true
    }?.action ?? fallback
  }
}

extension SimNetwork.Connectivity {
  func action(on port: UInt16, at host: HostID, datagrams: Bool, from source: IPv4Address?) -> Firewall.Action {
    firewalls[host]?.map { $0.action(on: port, datagrams: datagrams, from: source) }.first { $0 != .allow } ?? .allow
  }

  func action(on port: UInt16, from a: HostID, to b: HostID, datagrams: Bool) -> Firewall.Action {
    firewalls.isEmpty || a == b ? .allow : action(on: port, at: b, datagrams: datagrams, from: addresses[a])
  }
}

extension SimNetwork {
  /// Replaces a host's firewalls. The new rules also apply to established connections.
  public mutating func setFirewalls(_ firewalls: [Firewall], of host: HostID, at now: Instant) {
    connectivity.firewalls[host] = firewalls.isEmpty ? nil : firewalls
    for id in byHost[host]?.keys ?? [] { resumeConnection(id, at: now) }
  }

  /// Returns whether host `b`'s firewalls allow traffic from host `a` to a port.
  public func admits(_ port: UInt16, from a: HostID, to b: HostID, datagrams: Bool) -> Bool {
    connectivity.action(on: port, from: a, to: b, datagrams: datagrams) == .allow
  }

  public func firewallAction(on port: UInt16, at host: HostID, datagrams: Bool, from source: IPv4Address?)
    -> Firewall.Action
  {
    connectivity.action(on: port, at: host, datagrams: datagrams, from: source)
  }
}
