import SimBase

/// The simulated network: hosts, links with latency, and ordered connections over them.
///
/// Connections behave like TCP: messages arrive in order and once, or not at all after a reset. Messages on a cut
/// link wait until it heals, unless the connection times out first (20 s without progress: gRPC's keep-alive). A
/// process crash resets its connections at once; a power loss does not. At most `window` messages are in flight in each
/// direction, and the rest wait in a queue at the sender. Latency is base ± jitter per message, drawn from the
/// network's own RNG. A host may have added latency or packet loss, and lost messages are retransmitted.
///
/// This file has the socket operations, `+Faults` the fault injection and `+Events` the event handling.
/// `ReachabilityRules` decides what can pass, and `MessageTransport` carries it.
///
/// **Differs from Docker:** no bytes, no segments, no slow start; a message is the unit.
public struct SimNetwork<Message: Sendable>: Sendable {
  /// The mean latency and the jitter of a network link.
  public struct LinkLatency: Sendable {
    /// The mean one-way latency.
    public var latency: Duration
    /// The maximum deviation from the mean latency.
    public var jitter: Duration

    public init(latency: Duration, jitter: Duration) {
      self.latency = latency
      self.jitter = jitter
    }
  }

  /// A message that a host has handed to the network.
  public struct SentMessage: Sendable {
    public let message: Message
    public let sender: HostID
    public let recipient: HostID
    /// When the message is due at the recipient; nil if the link is blocked or the recipient's end is closed.
    public let arrival: Instant?
  }

  /// A network event and the time at which the simulation must deliver it.
  public typealias ScheduledEvent = (event: NetworkEvent, at: Instant)

  var connections = SortedMap<ConnectionID, Connection>()
  var byHost = SortedMap<HostID, SortedMap<ConnectionID, Bool>>()
  var hosts = SortedMap<String, HostID>()
  var listeners = SortedMap<NetAddress, HostID>()
  /// Powered-off hosts, which send nothing, not even resets.
  var poweredOffHosts = SortedMap<HostID, Bool>()
  var lastConnection: UInt64 = 0
  var connectivity = ReachabilityRules()
  var stalls: SortedMap<UInt64, StalledConnection> = [:]
  var transport: MessageTransport
  /// The IP addresses that all hosts share when they run as processes on one machine. Nil if each host is a separate
  /// machine.
  public var sharedAddresses: [String]?
  /// A log of sent messages for an observer. It is nil, and nothing is logged, unless the observer sets it.
  public var sentMessages: [SentMessage]?
  private let passByAddress: PassByAddress = PassByAddress()

  /// The network events that have not yet been added to the simulation's event queue. After each call into the network,
  /// the simulation takes these events and clears the list.
  public var schedule: [ScheduledEvent] { transport.schedule }
  /// The maximum number of messages in flight in one direction.
  public static var window: Int { 256 }
  /// How long a connection with undelivered messages may make no progress before it times out.
  public static var timeout: Duration { .seconds(20) }
  /// How long ARP tries to resolve an unused address before the connection fails.
  static var noRouteDelay: Duration { .milliseconds(3_060) }
  /// TCP's initial retransmission timeout. Source: Linux `TCP_RTO_MIN`.
  static var resendDelay: Duration { .milliseconds(200) }
  /// The longest retransmission timeout that is simulated on a lossy link. Once the timeout has grown to this value,
  /// the message is no longer dropped, because a real connection would have timed out.
  static var resendLimit: Duration { .seconds(12) }

  /// Creates a network with no hosts.
  public init(link: LinkLatency, rng: SeededRNG) {
    transport = MessageTransport(link: link, rng: rng)
  }

  // MARK: Socket operations

  /// Assigns an IP address to a host. Several hosts may share an address. In that case, the first of them refuses
  /// connections to ports that have no listener.
  public mutating func assignAddress(to host: HostID, ip: String) {
    connectivity.addresses[host] = IPv4Address(ip)
    if hosts.contains(ip) { return }
    hosts[ip] = host
    for address in listeners.keys where sharedAddresses == nil && address.ip == ip { listeners[address] = nil }
  }

  /// Releases the address of a host that was permanently removed.
  public mutating func releaseAddress(of host: HostID, ip: String) { if hosts[ip] == host { hosts[ip] = nil } }

  /// Makes a host listen on an address. Does nothing if the IP address belongs to another host. When all hosts share
  /// one machine, it also does nothing if the address is already in use.
  public mutating func listen(_ host: HostID, at address: NetAddress) {
    let isFree = sharedAddresses == nil ? hosts[address.ip] ?? host == host : !listeners.contains(address)
    if isFree { listeners[address] = host }
  }

  /// Stops listening on an address. Established connections stay open.
  public mutating func stopListening(_ host: HostID, at address: NetAddress) {
    if listeners[address] == host { listeners[address] = nil }
  }

  /// Starts connecting to an address. The host later receives a `connected` or `failed` notice.
  @discardableResult
  public mutating func dial(from: HostID, to address: NetAddress, at now: Instant) -> ConnectionID {
    lastConnection += 1
    let id = ConnectionID(number: lastConnection)
    let address = listenAddress(for: address)
    guard let to = listeners[address] ?? hosts[address.ip] else {
      connections[id] = Connection(
        dialler: ConnectionEnd(host: from), acceptor: ConnectionEnd(host: from), address: address, isRoutable: false)
      transport.schedule.append((.refused(id), now + SimNetwork.noRouteDelay))
      return id
    }
    var connection = Connection(
      dialler: ConnectionEnd(host: from), acceptor: ConnectionEnd(host: to), address: address, dialledAt: now)
    byHost[from, default: [:]][id] = true
    byHost[to, default: [:]][id] = true
    if connectivity.allowsTraffic(connection) {
      let arrival = connectionRequestArrivalTime(on: connection, at: now)
      transport.schedule.append((.arrive(id), arrival))
    } else {
      connectivity.recordBlockedTraffic(between: from, and: to)
      let action =
        connectivity.canInitiateConnection(from: from, to: to)
        ? connectivity.firewallAction(onPort: address.port, from: from, to: to, isUDP: false) : .drop
      if rejectsConnection(toPort: address.port, from: from, at: to) || action == .refuse || action == .prohibit {
        connection.isRoutable = action == .refuse
        transport.schedule.append((.refused(id), now + transport.sampleLatency(on: connection)))
      }
    }
    transport.startTimeoutTimer(for: id, connection: &connection, at: now)
    connections[id] = connection
    return id
  }

  /// Returns the listening address that receives connections to `address`. If no host listens there, a machine's loopback
  /// address leads to its own address, and an address that all hosts share leads to the wildcard address.
  private func listenAddress(for address: NetAddress) -> NetAddress {
    if sharedAddresses == nil, let host = HostID(loopbackAddress: address.ip), !listeners.contains(address),
      let own = connectivity.addresses[host]
    {
      return NetAddress(ip: own.description, port: address.port)
    }
    guard let sharedAddresses, address.isLocal || sharedAddresses.contains(address.ip) else { return address }
    let meant = address.ip == NetAddress.anyIP ? NetAddress(ip: NetAddress.loopbackIP, port: address.port) : address
    return listeners.contains(meant) ? meant : NetAddress(ip: NetAddress.anyIP, port: address.port)
  }

  /// Sends a message from one side of a connection; it is dropped if the connection is gone, or if it has not left by
  /// `expiry`.
  public mutating func send(
    _ message: Message, on id: ConnectionID, from host: HostID, at now: Instant, expiry: Instant = .distantFuture
  ) {
    guard connections.contains(id) else { return }
    SimNetwork.sendOrQueue(
      message, expiry: expiry, on: id, connection: &connections[existing: id], from: host, connectivity: &connectivity,
      transport: &transport, at: now)
    if sentMessages != nil { logSentMessage(message, on: connections[existing: id], from: host) }
  }

  private mutating func logSentMessage(_ message: Message, on connection: Connection, from host: HostID) {
    let sender: ConnectionEnd = connection[connection.dialler.host == host]
    let recipient: ConnectionEnd = connection[connection.dialler.host != host]
    let isBlocked: Bool = recipient.isClosed || sender.awaitsRetransmission || !connectivity.allowsTraffic(connection)
    // A message that only waits for room in the send window has no arrival time yet.
    guard !sender.isClosed, isBlocked || sender.waiting.isEmpty else { return }
    let arrival: Instant? = isBlocked ? nil : sender.lastArrival
    sentMessages?.append(SentMessage(message: message, sender: host, recipient: recipient.host, arrival: arrival))
  }

  private static func sendOrQueue(
    _ message: Message, expiry: Instant, on id: ConnectionID, connection: inout Connection, from host: HostID,
    connectivity: inout ReachabilityRules, transport: inout MessageTransport, at now: Instant
  ) {
    let fromDialler = connection.dialler.host == host
    if connection[fromDialler].isClosed { return }
    let isOpen = connection.isEstablished || !fromDialler
    let isStopped = !connectivity.allowsTraffic(connection)
    if isStopped { connectivity.recordBlockedTraffic(between: connection.dialler.host, and: connection.acceptor.host) }
    let isFull = connection[fromDialler].inFlight >= window || !connection[fromDialler].waiting.isEmpty
    if !isOpen || isFull || isStopped {
      connection[fromDialler].waiting.append((message, expiry))
      if isStopped, connection[fromDialler].stalledSince == nil { connection[fromDialler].stalledSince = now }
      transport.startTimeoutTimer(for: id, connection: &connection, at: now)
    } else {
      let other = connection[!fromDialler].host
      transport.transmit(message, on: id, from: &connection[fromDialler], to: other, fromDialler: fromDialler, at: now)
    }
  }

  /// Returns how many of a host's messages are queued on a connection and not yet sent.
  public func queuedMessageCount(on id: ConnectionID, from host: HostID) -> Int {
    guard let connection = connections[id] else { return 0 }
    return connection[connection.dialler.host == host].waiting.count
  }

  /// Closes a connection. The peer is notified after it has received all earlier messages.
  public mutating func close(_ id: ConnectionID, from host: HostID, at now: Instant) {
    guard let connection = connections[id] else { return }
    let isDialler = connection.dialler.host == host
    connections[existing: id][isDialler].isClosed = true
    removeFromHostIndex(id, host: host)
    if connectivity.allowsTraffic(connection), connection.isEstablished || isDialler {
      let last = connection[isDialler].lastArrival
      transport.schedule.append(
        (.reset(id, toDialler: !isDialler), Swift.max(last, now + transport.sampleLatency(on: connection))))
    } else {
      // The peer is unreachable and will time out by itself.
      transport.startTimeoutTimer(for: id, connection: &connections[existing: id], at: now)
    }
  }
}
