import SimBase

/// Models the slow reconnection of swarm managers after a long network partition.
///
/// Real connections between managers have no keep-alive, so they survive a partition and resume at TCP's next
/// retransmission. The longer the partition lasts, the later that retransmission is. The simulation instead lets the
/// connection time out and delays the next connection attempt.
///
/// Source: Linux `TCP_RTO_MIN`; TCP gives up after a quarter of an hour (`tcp_retries2`).
extension SimNetwork {
  struct StalledConnection: Sendable {
    let dialler: HostID
    let acceptor: HostID
    let since: Instant
    /// The time of the connection's first TCP retransmission after the network partition has healed. Nil while the
    /// partition lasts.
    var end: Instant?
  }

  /// The longest wait between two TCP retransmissions. Linux allows up to 120 s. This value was chosen to match a real
  /// Docker 28.5.2 swarm, whose leader is Ready 46 s after a one-minute partition.
  private static var longestRetransmissionWait: Duration { .seconds(30) }

  /// Records that a connection timed out during a partition while the host that initiated it still had data to send.
  mutating func recordStalledConnection(_ connection: Connection, at now: Instant) {
    let a = connection.dialler
    let b = connection.acceptor
    guard connection.isEstablished, !a.isClosed, !b.isClosed, !a.waiting.isEmpty,
      !connectivity.canExchangePackets(between: a.host, and: b.host)
    else {
      return
    }
    stalls[connectivity.directedPairKey(from: a.host, to: b.host)] = StalledConnection(
      dialler: a.host, acceptor: b.host, since: now - Self.timeout)
  }

  /// Schedules the next TCP retransmission for each stalled connection whose network partition has healed.
  mutating func scheduleRetransmissions(at now: Instant) {
    for (key, stall) in stalls
    where stall.end == nil && connectivity.canExchangePackets(between: stall.dialler, and: stall.acceptor) {
      var next = stall.since
      var wait = Self.resendDelay
      var tries = 0
      while next < now, tries < 36 {
        next = next + wait
        wait = min(wait * 2, Self.longestRetransmissionWait)
        tries = tries + 1
      }
      stalls[existing: key].end = next
    }
  }

  /// Returns the time at which a connection request reaches the listening host. A blocked request is retried 1, 3, 7
  /// and 15 seconds after the first attempt.
  mutating func connectionRequestArrivalTime(on connection: Connection, at now: Instant) -> Instant {
    let key = connectivity.directedPairKey(from: connection.dialler.host, to: connection.acceptor.host)
    if let stall = stalls[key], stall.end ?? now <= now { stalls[key] = nil }
    let tries = [0, 1, 3, 7, 15].map { connection.dialledAt + .seconds($0) }
    let departure = max(tries.first { $0 >= now } ?? now, stalls[key]?.end ?? now)
    return departure + transport.sampleLatency(on: connection)
  }
}
