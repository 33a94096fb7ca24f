import SimBase

/// A healed link resumes at TCP's next retransmission. The longer it was down, the later that is.
///
/// Real connections between managers have no keep-alive, so they survive a long partition. The simulation instead lets
/// such a connection time out, and delays the next attempt to connect until that same retransmission.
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

  /// Returns the first retransmission, from `now` on, of data that has been unacknowledged since an instant.
  ///
  /// The wait doubles up to 27 s. After that it is 27 s or 53 s: Docker 28.5.2 showed the longer one after 7 of 20 cuts of a
  /// minute. Linux allows up to 120 s, which was not seen.
  private mutating func nextRetransmission(ofDataSentAt since: Instant, at now: Instant) -> Instant {
    if now - since > .minutes(15) { return now }
    var wait = Self.resendDelay + .milliseconds(8)
    let longestWait = wait * (transport.rng.randomBool(numerator: 1, denominator: 4) ? 256 : 128)
    var next = since + wait
    while next < now {
      wait = min(wait * 2, longestWait)
      next += wait
    }
    return next
  }

  /// Schedules the retransmission of each end that could not send while the connection's link was down.
  mutating func scheduleRetransmissions(on id: ConnectionID, at now: Instant) {
    for isDialler in [true, false] {
      let end = connections[existing: id][isDialler]
      guard let since = end.stalledSince, !end.awaitsRetransmission else { continue }
      connections[existing: id][isDialler].awaitsRetransmission = true
      let due = nextRetransmission(ofDataSentAt: since, at: now)
      transport.schedule.append((.retransmit(id, fromDialler: isDialler), due))
    }
  }

  mutating func retransmit(on id: ConnectionID, fromDialler: Bool, at now: Instant) {
    guard let connection = connections[id] else { return }
    connections[existing: id][fromDialler].awaitsRetransmission = false
    transport.sendQueuedMessages(
      on: id, connection: &connections[existing: id], fromDialler: fromDialler, through: connectivity, at: now)
    if connectivity.allowsTraffic(connection) { connections[existing: id].generation += 1 }
  }

  /// Records that a connection timed out during a partition while the host that initiated it still had data to send.
  mutating func recordStalledConnection(_ connection: Connection) {
    let a = connection.dialler
    let b = connection.acceptor
    guard connection.isEstablished, !a.isClosed, !b.isClosed, let since = a.stalledSince,
      !connectivity.canExchangePackets(between: a.host, and: b.host)
    else {
      return
    }
    stalls[connectivity.directedPairKey(from: a.host, to: b.host)] = StalledConnection(
      dialler: a.host, acceptor: b.host, since: since)
  }

  /// Decides when each connection that has timed out may be made again, if its network partition has healed.
  mutating func scheduleRetransmissions(at now: Instant) {
    for (key, stall) in stalls
    where stall.end == nil && connectivity.canExchangePackets(between: stall.dialler, and: stall.acceptor) {
      let end = nextRetransmission(ofDataSentAt: stall.since, at: now)
      stalls[existing: key].end = end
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
