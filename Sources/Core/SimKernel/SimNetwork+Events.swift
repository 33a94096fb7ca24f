import SimBase

/// Handles the network's scheduled events when the kernel delivers them.
extension SimNetwork {
  /// Empties the list of events to schedule once the simulation has added them to its event queue. The array keeps its
  /// capacity to avoid reallocation.
  public mutating func clearScheduledEvents() { transport.schedule.removeAll(keepingCapacity: true) }

  /// Handles a network event. Returns the host to notify and the notification, if any.
  public mutating func handleEvent(
    _ event: NetworkEvent, at now: Instant
  ) -> (host: HostID, notice: ConnectionNotification<Message>)? {
    switch event {
    case .arrive(let id): return handleConnectionRequest(id, at: now)
    case .established(let id):
      guard let dialler = connections[id]?.dialler, !dialler.isClosed else { return nil }
      connections[existing: id].isEstablished = true
      connections[existing: id].generation += 1
      transport.sendQueuedMessages(
        on: id, connection: &connections[existing: id], fromDialler: true, through: connectivity, at: now)
      return (dialler.host, .connected(id))
    case .refused(let id):
      guard let connection = removeConnection(id), !connection.dialler.isClosed else { return nil }
      return (connection.dialler.host, .failed(id, connection.isRoutable ? .refused : .noRoute))
    case .deliver(let id, let slot, let toDialler):
      let message = transport.messages.remove(at: slot)
      guard connections.contains(id) else { return nil }
      let host = SimNetwork.deliverMessage(
        message, on: id, connection: &connections[existing: id], toDialler: toDialler, connectivity: &connectivity,
        transport: &transport, poweredOffHosts: poweredOffHosts,
        at: now)
      return host.map { ($0, .received(id, message)) }
    case .reset(let id, let toDialler):
      guard let connection = removeConnection(id) else { return nil }
      let side = connection[toDialler]
      return side.isClosed ? nil : (side.host, .closed(id))
    case .retransmit(let id, let fromDialler):
      retransmit(on: id, fromDialler: fromDialler, at: now)
      return nil
    case .timeout(let id, let generation): return handleConnectionTimeout(id, generation: generation, at: now)
    }
  }

  private mutating func handleConnectionRequest(
    _ id: ConnectionID, at now: Instant
  ) -> (host: HostID, notice: ConnectionNotification<Message>)? {
    guard let connection = connections[id], !connection.isAccepted, !connection.dialler.isClosed else { return nil }
    let dialler = connection.dialler.host
    let acceptor = connection.acceptor.host
    guard connectivity.allowsTraffic(connection) else { return nil }
    if poweredOffHosts.contains(acceptor) {
      connections[existing: id].isRoutable = false
      transport.schedule.append((.refused(id), now + SimNetwork.noRouteDelay))
      return nil
    }
    guard listeners[connection.address] == acceptor else {
      transport.schedule.append((.refused(id), now + transport.sampleLatency(on: connection)))
      return nil
    }
    connections[existing: id].isAccepted = true
    transport.schedule.append((.established(id), now + transport.sampleLatency(on: connection)))
    return (acceptor, .accepted(id, from: dialler))
  }

  /// Delivers a message and returns the receiving host; nil if the link is down or the receiver has closed the
  /// connection.
  ///
  /// The method is static so that the caller can look up the connection once and pass it `inout` alongside other
  /// properties of the network.
  private static func deliverMessage(
    _ message: Message, on id: ConnectionID, connection: inout Connection, toDialler: Bool,
    connectivity: inout ReachabilityRules, transport: inout MessageTransport,
    poweredOffHosts: SortedMap<HostID, Bool>,
    at now: Instant
  ) -> HostID? {
    connection[!toDialler].inFlight -= 1
    // A link cut while the message was in flight loses it; TCP retransmits after the link heals.
    guard connectivity.allowsTraffic(connection) else {
      connectivity.recordBlockedTraffic(between: connection.dialler.host, and: connection.acceptor.host)
      connection[!toDialler].waiting.insert((message, .distantFuture), at: 0)
      if connection[!toDialler].stalledSince == nil { connection[!toDialler].stalledSince = now }
      transport.startTimeoutTimer(for: id, connection: &connection, at: now)
      return nil
    }
    let host = connection[toDialler].host
    if connection[toDialler].isClosed {
      // The receiver has closed. A powered-off host stays silent, so the sender times out; any other sends a reset.
      if !poweredOffHosts.contains(host) {
        transport.schedule.append((.reset(id, toDialler: !toDialler), now + transport.sampleLatency(on: connection)))
      }
      return nil
    }
    connection.generation += 1
    transport.sendQueuedMessages(
      on: id, connection: &connection, fromDialler: !toDialler, through: connectivity, at: now)
    return host
  }

  private mutating func handleConnectionTimeout(
    _ id: ConnectionID, generation: UInt32, at now: Instant
  ) -> (host: HostID, notice: ConnectionNotification<Message>)? {
    guard let connection = connections[id] else { return nil }
    connections[existing: id].hasTimer = false
    let isStuck =
      !connection.isEstablished || !connection.dialler.waiting.isEmpty || !connection.acceptor.waiting.isEmpty
      || connection.dialler.isClosed || connection.acceptor.isClosed
    if !isStuck { return nil }
    if connection.generation != generation || connection.dialler.awaitsRetransmission
      || connection.acceptor.awaitsRetransmission
    {
      transport.startTimeoutTimer(for: id, connection: &connections[existing: id], at: now)
      return nil
    }
    removeConnection(id)
    recordStalledConnection(connection)
    if connection.dialler.isClosed && connection.acceptor.isClosed { return nil }
    // Both sides find out at the same moment; the acceptor is told by a reset of its own.
    if !connection.isEstablished {
      return connection.dialler.isClosed ? nil : (connection.dialler.host, .failed(id, .timedOut))
    }
    if connection.dialler.isClosed { return (connection.acceptor.host, .closed(id)) }
    if !connection.acceptor.isClosed {
      connections[id] = connection
      connections[existing: id].dialler.isClosed = true
      transport.schedule.append((.reset(id, toDialler: false), now))
    }
    return (connection.dialler.host, .closed(id))
  }

  mutating func resumeConnection(_ id: ConnectionID, at now: Instant) {
    guard let connection = connections[id], connectivity.allowsTraffic(connection) else { return }
    if !connection.isEstablished {
      let arrival = connectionRequestArrivalTime(on: connection, at: now)
      transport.schedule.append((connection.isAccepted ? .established(id) : .arrive(id), arrival))
      return
    }
    if connection.dialler.isClosed || connection.acceptor.isClosed {
      transport.schedule.append(
        (.reset(id, toDialler: connection.acceptor.isClosed), now + transport.sampleLatency(on: connection)))
      return
    }
    scheduleRetransmissions(on: id, at: now)
  }

  @discardableResult
  mutating func removeConnection(_ id: ConnectionID) -> Connection? {
    guard let connection = connections.removeValue(id) else { return nil }
    removeFromHostIndex(id, host: connection.dialler.host)
    removeFromHostIndex(id, host: connection.acceptor.host)
    return connection
  }

  mutating func removeFromHostIndex(_ id: ConnectionID, host: HostID) {
    byHost.update(host) { $0[id] = nil }
  }
}
