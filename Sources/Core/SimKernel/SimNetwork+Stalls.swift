import SimBase

/// Why managers find each other late after a long cut.
///
/// Their real connections have no keep-alive. They outlive the cut, and go on at TCP's next retransmission, which comes later
/// the longer the cut has lasted. Here such a connection times out, and the next one between the two hosts waits instead.
///
/// Source: Linux `TCP_RTO_MIN`; TCP gives up after a quarter of an hour (`tcp_retries2`).
extension SimNetwork {
  struct Stall: Sendable {
    let dialler: HostID
    let acceptor: HostID
    let since: Instant
    /// The first retransmission after the cut; nil while that lasts.
    var end: Instant?
  }

  /// Fitted to a real 28.5.2 swarm, whose leader is Ready 46 s after a cut of a minute. Linux allows up to 120 s.
  private static var longestRetransmissionWait: Duration { .seconds(30) }

  /// Notes a connection that timed out on a cut while its dialler still wanted it.
  mutating func noteStall(of connection: Connection, at now: Instant) {
    let (a, b) = (connection.dialler, connection.acceptor)
    guard connection.isEstablished, !a.isClosed, !b.isClosed, !a.waiting.isEmpty, !cables.reach(a.host, b.host) else {
      return
    }
    stalls[cables.direction(a.host, b.host)] = Stall(dialler: a.host, acceptor: b.host, since: now - Self.patience)
  }

  /// A cable was repaired: stalls across it get their ends.
  mutating func scheduleRetransmissions(at now: Instant) {
    for (key, stall) in stalls where stall.end == nil && cables.reach(stall.dialler, stall.acceptor) {
      var (next, wait, tries) = (stall.since, Self.resendDelay, 0)
      while next < now, tries < 36 {
        (next, wait, tries) = (next + wait, min(wait * 2, Self.longestRetransmissionWait), tries + 1)
      }
      stalls[existing: key].end = next
    }
  }

  /// When a dial arrives whose way is open now. One that was held up goes on with its next try, after 1, 3, 7 or 15 s.
  mutating func arrivalOfDial(on connection: Connection, at now: Instant) -> Instant {
    let key = cables.direction(connection.dialler.host, connection.acceptor.host)
    if let stall = stalls[key], stall.end ?? now <= now { stalls[key] = nil }
    let tries = [0, 1, 3, 7, 15].map { connection.dialledAt + .seconds($0) }
    let departure = max(tries.first { $0 >= now } ?? now, stalls[key]?.end ?? now)
    return departure + wires.delay(on: connection)
  }
}
