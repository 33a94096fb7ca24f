import Engine
import SimBase
import SimKernel
import SimSockets
import SwarmNode

/// Applies link faults and latency to traffic on a network path.
extension World {
  /// Returns whether every link of the path is open. Counts the blocked message if one is not.
  mutating func isPathOpen(_ way: NetworkPath) -> Bool {
    if faults.active.isEmpty { return true }
    if let entrance = way.entrance {
      let isBlocked = network.isBlocked(entrance.port, at: entrance.to, datagrams: entrance.transport == .udp)
      if isBlocked || faults.contains(.cut(entrance.to)) {
        network.recordBlockedTraffic(entrance.to, entrance.to)
        return false
      }
    }
    for leg in way.legs {
      let isOpen = network.isOpen(leg.port, from: leg.from, to: leg.to, datagrams: leg.transport == .udp)
      // A firewall treats each direction of a tunnel as a separate flow.
      if isOpen,
        leg.overlay == nil || isTunnelOpen(from: leg.from, to: leg.to) && isTunnelOpen(from: leg.to, to: leg.from)
      {
        continue
      }
      network.recordBlockedTraffic(leg.from, leg.to)
      return false
    }
    return true
  }

  private func isTunnelOpen(from a: HostID, to b: HostID) -> Bool {
    network.isOpen(Self.overlayPort, from: a, to: b, datagrams: true)
      && network.admits(Self.overlayPort, from: a, to: b, datagrams: true)
  }

  /// Returns whether a firewall on the path rejects the connection instead of dropping it silently.
  func isRejected(_ way: NetworkPath) -> Bool {
    if let entrance = way.entrance, network.rejects(entrance.port, from: nil, at: entrance.to) { return true }
    return way.legs.contains { $0.overlay == nil && network.rejects($0.port, from: $0.from, at: $0.to) }
  }

  /// Returns whether the packets for `size` bytes fit the MTU of every link on the path.
  mutating func fitsMTU(_ size: Int, through way: NetworkPath) -> Bool {
    for active in faults.active {
      guard case .narrowMTU(let host, let limit) = active.fault else { continue }
      for leg in way.legs + (way.entrance.map { [$0] } ?? []) where leg.from == host || leg.to == host {
        let overlay = leg.overlay.flatMap { self[leg.from].engine.network($0) }
        if min(size + (overlay?.tunnelOverhead ?? 0), overlay?.linkMTU ?? 1500) <= limit { continue }
        faultHits[active.id, default: 0] += 1
        return false
      }
    }
    return true
  }

  /// Returns the one-way latency of a path: a small delay within the machine plus the latency of each link.
  mutating func travelTime(_ way: NetworkPath) -> Duration {
    var time = Duration.microseconds(12) + traffic.rng.duration(in: .zero ..< .microseconds(8))
    for leg in way.legs { time += network.travelTime(from: leg.from, to: leg.to, rng: &traffic.rng) }
    if let entrance = way.entrance { time += network.addedLatency(at: entrance.to) }
    return time
  }
}
