import SimBase

extension SimNetwork {
  struct ConnectionEnd: Sendable {
    var host: HostID
    /// The number of messages in flight from this side.
    var inFlight = 0
    /// Messages waiting for space in the send window or for the link to heal.
    var waiting: [(message: Message, expiry: Instant)] = []
    /// When a link first held up one of the waiting messages.
    var stalledSince: Instant?
    var awaitsRetransmission: Bool = false
    /// The arrival time of the last message sent from this end. Later messages must not arrive before it.
    var lastArrival = Instant.zero
    var isClosed = false
  }

  struct Connection: Sendable {
    var dialler: ConnectionEnd
    var acceptor: ConnectionEnd
    var address: NetAddress
    var dialledAt: Instant = .zero
    var isRoutable = true
    /// Whether the listener has accepted the connection. After a link heals, the request may arrive twice.
    var isAccepted = false
    var isEstablished = false
    /// A counter that increases whenever the connection makes progress. A timeout event that carries an older value is
    /// stale.
    var generation: UInt32 = 0
    var hasTimer = false

    /// Accesses one end of the connection: the client's end if `isDialler` is true, and the server's end otherwise.
    subscript(isDialler: Bool) -> ConnectionEnd {
      get { isDialler ? dialler : acceptor }
      _modify { if isDialler { yield &dialler } else { yield &acceptor } }
    }
  }

  /// The messages in flight, their scheduled events and the latency model.
  struct MessageTransport: Sendable {
    var link: LinkLatency
    var rng: SeededRNG
    var messages = SlabAllocator<Message>()
    var schedule: [ScheduledEvent] = []

    /// The added latency and packet loss of each degraded host.
    var impairments = SortedMap<HostID, LinkImpairment>()
    var routes: [ImpairedRoute] = []
    /// The number of messages lost on each degraded host's link.
    var lost = SortedMap<HostID, UInt64>()

    mutating func sampleLatency(between a: HostID, and b: HostID) -> Duration {
      let spread = link.jitter
      let usual = link.latency + rng.duration(in: Duration.zero - spread..<spread)
      if impairments.isEmpty && routes.isEmpty || a == b { return usual }
      let ofLinks = sampleDelay(of: impairments[a], at: a) + sampleDelay(of: impairments[b], at: b)
      return usual + ofLinks + sampleDelay(of: routeImpairment(between: a, and: b), at: a)
    }

    mutating func sampleLatency(on connection: Connection) -> Duration {
      sampleLatency(between: connection.dialler.host, and: connection.acceptor.host)
    }

    /// Returns a random extra delay for a host's degraded link. The delay is the link's added latency plus the TCP
    /// retransmission timeouts for any lost packets.
    private mutating func sampleDelay(of impairment: LinkImpairment?, at host: HostID) -> Duration {
      guard let cable = impairment else { return .zero }
      var extra = cable.addedLatency
      var wait = SimNetwork.resendDelay
      while cable.lossPercent > 0, wait < SimNetwork.resendLimit,
        rng.randomBool(numerator: cable.lossPercent, denominator: 100)
      {
        lost[host, default: 0] += 1
        extra += wait
        wait = wait * 2
      }
      return extra
    }

    mutating func transmit(
      _ message: Message, on id: ConnectionID, from side: inout ConnectionEnd, to other: HostID, fromDialler: Bool,
      at now: Instant
    ) {
      let slot = messages.insert(message)
      let arrival = Swift.max(now + sampleLatency(between: side.host, and: other), side.lastArrival)
      side.lastArrival = arrival
      side.inFlight += 1
      schedule.append((.deliver(id, message: slot, toDialler: !fromDialler), arrival))
    }

    /// Sends one side's queued messages until the send window is full.
    mutating func sendQueuedMessages(
      on id: ConnectionID, connection: inout Connection, fromDialler: Bool, through connectivity: ReachabilityRules,
      at now: Instant
    ) {
      while !connection[fromDialler].waiting.isEmpty, connection[fromDialler].inFlight < SimNetwork.window,
        connectivity.allowsTraffic(connection), connection.isEstablished || !fromDialler,
        !connection[fromDialler].awaitsRetransmission
      {
        connection[fromDialler].stalledSince = nil
        let (message, expiry) = connection[fromDialler].waiting.removeFirst()
        if expiry < now { continue }
        let other = connection[!fromDialler].host
        transmit(message, on: id, from: &connection[fromDialler], to: other, fromDialler: fromDialler, at: now)
      }
    }

    mutating func startTimeoutTimer(for id: ConnectionID, connection: inout Connection, at now: Instant) {
      if connection.hasTimer { return }
      connection.hasTimer = true
      schedule.append((.timeout(id, generation: connection.generation), now + SimNetwork.timeout))
    }
  }
}
