/// The reason why a connection attempt failed.
public enum DialFailure: Sendable {
  /// The host is reachable, but nothing listens on the port.
  case refused
  /// No host has the address.
  case noRoute
  /// The connection attempt timed out.
  case timedOut
}

/// An internal event of the simulated network.
public enum NetworkEvent: BitwiseCopyable, Sendable {
  /// A connection request arrives at its destination.
  case arrive(ConnectionID)
  /// The listener's reply reaches the connecting host, which may now send.
  case established(ConnectionID)
  /// A connection attempt fails because nothing listens or the host is unreachable.
  case refused(ConnectionID)
  /// A message arrives at one end of a connection. `message` is the slot that stores its payload.
  case deliver(ConnectionID, message: UInt32, toDialler: Bool)
  /// One end of a connection receives a reset, because the peer has closed or died.
  case reset(ConnectionID, toDialler: Bool)
  /// One end sends again what a link has held up.
  case retransmit(ConnectionID, fromDialler: Bool)
  /// A connection's timer for an unresponsive peer expires.
  case timeout(ConnectionID, generation: UInt32)
}

/// A notification from the network to a host.
public enum ConnectionNotification<Message: Sendable>: Sendable {
  /// A peer connected to one of this host's ports.
  case accepted(ConnectionID, from: HostID)
  /// A connection that this host initiated is now established.
  case connected(ConnectionID)
  /// A connection attempt by this host failed.
  case failed(ConnectionID, DialFailure)
  /// A message arrived on a connection.
  case received(ConnectionID, Message)
  /// The connection is gone: the other side closed it, died, or has been silent for too long.
  case closed(ConnectionID)
}
