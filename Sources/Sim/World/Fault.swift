import SimBase
import SimKernel
import SimSockets

/// What can be broken, and mended again.
public enum Fault: Sendable, Equatable {
  /// The node's processes die; its disk stays.
  case kill(HostID)
  /// The node loses power: unsynced writes are gone, and nobody is told.
  case powerCut(HostID)
  /// The node starts again.
  case restart(HostID)
  /// The node's processes stand still. Its machine goes on: connections stay, and what arrives waits.
  case freeze(HostID)
  /// The node's processes go on with what has waited.
  case thaw(HostID)
  /// The node's cable is pulled.
  case cut(HostID)
  /// The node's cable is plugged in again.
  case heal(HostID)
  /// Nothing passes between two nodes.
  case block(HostID, HostID)
  /// Everything passes between two nodes again.
  case unblock(HostID, HostID)
  /// Nothing passes between any node of the one side and any of the other.
  case partition([HostID], [HostID])
  /// Nothing passes to a port of the node, nor from it to that port of others; with a protocol, nothing of that one.
  case blockPort(HostID, UInt16, over: Transport? = nil)
  /// The port can be reached again.
  case unblockPort(HostID, UInt16, over: Transport? = nil)
  /// All that the node sends and gets takes so much longer, each way.
  case slow(HostID, Duration)
  /// So many of a hundred messages that the node sends or gets are lost, and sent again later.
  case lossy(HostID, percent: Int)
  /// The node dies, and comes back as a machine with an empty disk.
  case wipe(HostID)
  /// One lasting fault is mended, and no other.
  case mend(FaultID)

  /// The nodes that it names.
  public var hosts: [HostID] {
    switch self {
    case .kill(let host), .powerCut(let host), .restart(let host), .freeze(let host), .thaw(let host), .cut(let host),
      .heal(let host), .blockPort(let host, _, _), .unblockPort(let host, _, _), .slow(let host, _),
      .lossy(let host, _),
      .wipe(let host):
      [host]
    case .block(let a, let b), .unblock(let a, let b): [a, b]
    case .partition(let some, let others): some + others
    case .mend: []
    }
  }

  /// Whether it keeps packets from passing between two nodes.
  func separates(_ a: HostID, _ b: HostID) -> Bool {
    switch self {
    case .block(let one, let other): (one, other) == (a, b) || (one, other) == (b, a)
    case .partition(let some, let others):
      some.contains(a) && others.contains(b) || some.contains(b) && others.contains(a)
    case .kill, .powerCut, .restart, .freeze, .thaw, .cut, .heal, .unblock, .blockPort, .unblockPort, .slow, .lossy,
      .wipe, .mend:
      false
    }
  }
}
