import SimBase

/// Queues a host's network operations until the simulation performs them.
///
/// A host never mutates the shared network directly. It posts actions here, and they are performed in order at the time
/// of the event that posted them.
public struct HostSocketOperationQueue<Message: Sendable>: Sendable {
  enum SocketOperation: Sendable {
    case listen(NetAddress)
    case unlisten(NetAddress)
    case dial(NetAddress)
    case send(Message, ConnectionID, expiry: Instant)
    case close(ConnectionID)
    case crash(silently: Bool)
    case powerOn
  }

  fileprivate var actions: [SocketOperation] = []
  /// The number assigned to the most recently opened connection. Connection numbers are unique across the simulation.
  fileprivate var lastConnection: UInt64 = 0

  public init() {}

  /// Starts listening on an address.
  public mutating func listen(at address: NetAddress) { actions.append(.listen(address)) }

  /// Stops listening on an address. Established connections stay open.
  public mutating func stopListening(at address: NetAddress) { actions.append(.unlisten(address)) }

  /// Starts connecting to an address. The host later receives a `connected` or `failed` notice.
  public mutating func dial(to address: NetAddress) -> ConnectionID {
    actions.append(.dial(address))
    lastConnection += 1
    return ConnectionID(number: lastConnection)
  }

  /// Sends a message; it is dropped if the connection is gone, or if it has not left by `expiry`.
  public mutating func send(_ message: Message, on id: ConnectionID, expiry: Instant = .distantFuture) {
    actions.append(.send(message, id, expiry: expiry))
  }

  /// Closes a connection. The peer is notified after it has received all earlier messages.
  public mutating func close(_ id: ConnectionID) { actions.append(.close(id)) }

  /// Kills all of the host's processes. After a power loss, the host's peers receive no TCP reset.
  public mutating func crash(isPowerLoss silently: Bool) { actions.append(.crash(silently: silently)) }

  /// Marks the host as powered on again after a power loss.
  public mutating func powerOn() { actions.append(.powerOn) }
}

extension SimNetwork {
  /// Copies the network's connection counter into a host's operation queue. Call this before the host handles an event,
  /// so that the host's new connections get unique IDs.
  public func copyConnectionCounter(to uplink: inout HostSocketOperationQueue<Message>) {
    uplink.lastConnection = lastConnection
  }

  /// Performs the network actions that a host has queued.
  public mutating func performQueuedSocketOperations(
    _ uplink: inout HostSocketOperationQueue<Message>, of host: HostID, at now: Instant
  ) {
    if uplink.actions.isEmpty { return }
    for order in uplink.actions {
      switch order {
      case .listen(let address): listen(host, at: address)
      case .unlisten(let address): stopListening(host, at: address)
      case .dial(let address): dial(from: host, to: address, at: now)
      case .send(let message, let id, let expiry): send(message, on: id, from: host, at: now, expiry: expiry)
      case .close(let id): close(id, from: host, at: now)
      case .crash(let silently): crash(host, isPowerLoss: silently, at: now)
      case .powerOn: powerOn(host)
      }
    }
    uplink.actions.removeAll(keepingCapacity: true)
  }
}
