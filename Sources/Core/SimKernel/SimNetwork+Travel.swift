import SimBase

/// What others than the swarm's own processes send over the same cables: whether it passes, and how long it takes.
extension SimNetwork {
  /// Whether anything gets from one host to a port of another, as datagrams or on a connection. A port is blocked both ways:
  /// what a host sends from there does not pass either.
  public func isOpen(_ port: UInt16, from a: HostID, to b: HostID, datagrams: Bool) -> Bool {
    cables.opens(a, b) && !isBlocked(port, at: a, datagrams: datagrams) && !isBlocked(port, at: b, datagrams: datagrams)
  }

  /// Whether a host's firewall drops what is for a port.
  public func isBlocked(_ port: UInt16, at host: HostID, datagrams: Bool) -> Bool {
    (datagrams ? cables.blockedDatagrams : cables.blockedPorts).contains(cables.place(host, port))
  }

  /// Whether a dial gets as far as a firewall that rejects it; `a` is nil for a caller beside the hosts.
  public func rejects(_ port: UInt16, from a: HostID?, at b: HostID) -> Bool {
    cables.rejectingPorts.contains(cables.place(b, port))
      && a.map { cables.opens($0, b) } ?? !cables.cutHosts.contains(b)
  }

  /// How many of a hundred packets a host's cable loses.
  public func lossPercent(at host: HostID) -> Int { Int(wires.badCables[host]?.lossPercent ?? 0) }

  /// How long something takes from one host to another, resends included. It draws from the caller's dice, so that the
  /// messages of the swarm are as late as they are without it.
  public mutating func travelTime(from a: HostID, to b: HostID, dice: inout Dice) -> Duration {
    swap(&wires.dice, &dice)
    defer { swap(&wires.dice, &dice) }
    return wires.delay(a, b)
  }

  /// How much longer everything takes between two hosts than it should, one way.
  public func slowness(between a: HostID, _ b: HostID) -> Duration {
    slowness(at: a) + slowness(at: b)
  }

  /// The same on one host's own cable.
  public func slowness(at host: HostID) -> Duration { wires.badCables[host]?.slowness ?? .zero }

  /// Whether a single packet between two hosts is lost.
  public mutating func losesPacket(from a: HostID, to b: HostID, dice: inout Dice) -> Bool {
    for host in a == b ? [] : [a, b] {
      guard let cable = wires.badCables[host], cable.lossPercent > 0 else { continue }
      if dice.chance(cable.lossPercent, in: 100) {
        wires.lost[host, default: 0] += 1
        return true
      }
    }
    return false
  }

  /// Notes that something could not pass, for who asks what a fault has done.
  public mutating func noteStopped(_ a: HostID, _ b: HostID) { cables.noteStopped(a, b) }
}
