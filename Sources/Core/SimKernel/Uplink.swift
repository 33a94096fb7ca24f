import SimBase

/// A host's end of its cable: what its processes want of the network, until the world has it done.
///
/// A host hands on no network that others share. It posts orders here, and each is carried out at the instant of the event
/// that it was posted in, in order.
public struct Uplink<Message: Sendable>: Sendable {
  enum Order: Sendable {
    case listen(NetAddress)
    case unlisten(NetAddress)
    case dial(NetAddress)
    case send(Message, ConnectionID)
    case close(ConnectionID)
    case crash(silently: Bool)
    case powerOn
  }

  fileprivate var orders: [Order] = []
  /// Connections are numbered as they are dialled, all over the world.
  fileprivate var lastConnection: UInt64 = 0

  /// A cable to which nothing has happened yet.
  public init() {}

  /// Opens a port of an address.
  public mutating func listen(at address: NetAddress) { orders.append(.listen(address)) }

  /// Closes a port; its connections stay.
  public mutating func unlisten(at address: NetAddress) { orders.append(.unlisten(address)) }

  /// Dials an address. `connected` or `failed` follows.
  public mutating func dial(to address: NetAddress) -> ConnectionID {
    orders.append(.dial(address))
    lastConnection += 1
    return ConnectionID(number: lastConnection)
  }

  /// Sends a message; it is dropped if the connection is gone.
  public mutating func send(_ message: Message, on id: ConnectionID) { orders.append(.send(message, id)) }

  /// Closes a connection: the other side learns of it after what was sent before.
  public mutating func close(_ id: ConnectionID) { orders.append(.close(id)) }

  /// All processes die; with `silently` (the power went) nobody is told.
  public mutating func crash(silently: Bool) { orders.append(.crash(silently: silently)) }

  /// The machine has power again.
  public mutating func powerOn() { orders.append(.powerOn) }
}

extension SimNetwork {
  /// Readies a host's uplink for what happens there now.
  public func lend(_ uplink: inout Uplink<Message>) { uplink.lastConnection = lastConnection }

  /// Does what a host has posted.
  public mutating func carryOut(_ uplink: inout Uplink<Message>, of host: HostID, at now: Instant) {
    if uplink.orders.isEmpty { return }
    for order in uplink.orders {
      switch order {
      case .listen(let address): listen(host, at: address)
      case .unlisten(let address): unlisten(host, at: address)
      case .dial(let address): dial(from: host, to: address, at: now)
      case .send(let message, let id): send(message, on: id, from: host, at: now)
      case .close(let id): close(id, from: host, at: now)
      case .crash(let silently): crash(host, silently: silently, at: now)
      case .powerOn: powerOn(host)
      }
    }
    uplink.orders.removeAll(keepingCapacity: true)
  }
}
