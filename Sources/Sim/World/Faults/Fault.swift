import Engine
import SimBase
import SimKernel
import SimSockets

/// What can be broken, and mended again.
public enum Fault: Sendable, Equatable {
  /// The node's processes die; its disk stays.
  case kill(HostID)
  /// The node loses power: unsynced writes are gone, and nobody is told.
  case powerCut(HostID)
  /// The node shuts down in good order: its tasks leave their services and are asked to stop.
  case stop(HostID)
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
  /// The first node cannot open connections to the second; those that the second opens work.
  case blockOneWay(HostID, HostID)
  /// Everything passes between two nodes again.
  case unblock(HostID, HostID)
  /// Nothing passes between any node of the one side and any of the other.
  case partition([HostID], [HostID])
  /// Nothing passes to a port of the node, nor from it to that port of others; with a protocol, nothing of that one.
  case blockPort(HostID, UInt16, over: Transport? = nil)
  /// As `blockPort`, but a caller is told at once.
  case rejectPort(HostID, UInt16, over: Transport? = nil)
  /// The port can be reached again.
  case unblockPort(HostID, UInt16, over: Transport? = nil)
  /// All that the node sends and gets takes so much longer, each way.
  case slow(HostID, Duration)
  /// So many of a hundred messages that the node sends or gets are lost, and sent again later.
  case lossy(HostID, percent: Int)
  /// The node dies, and comes back as a machine with an empty disk.
  case wipe(HostID)
  /// The node's cable silently drops packets of more than so many bytes.
  case narrowMTU(HostID, Int)
  /// Nothing more can be written to the node's disk.
  case fullDisk(HostID)
  /// The node's firewall is on, with the rules in the node's files.
  case firewall(HostID, FirewallTool)
  /// The node's clock is so much ahead.
  case skew(HostID, Duration)
  /// Something happens to the container of a task, which has this short name.
  case task(ContainerFault, HostID, ContainerID, name: String)
  /// The registry at this address fails, or every one for `all`.
  case registry(String, RegistryFailure)
  /// One lasting fault is mended, and no other.
  case mend(FaultID)

  public enum RegistryFailure: String, Sendable {
    case down = "registry-down"
    case rateLimited = "registry-limit"
  }

  /// The nodes that it names.
  public var hosts: [HostID] {
    switch self {
    case .kill(let host), .powerCut(let host), .stop(let host), .restart(let host), .freeze(let host), .thaw(let host),
      .cut(let host), .heal(let host), .blockPort(let host, _, _), .rejectPort(let host, _, _),
      .unblockPort(let host, _, _), .slow(let host, _), .lossy(let host, _), .wipe(let host), .narrowMTU(let host, _),
      .fullDisk(let host), .skew(let host, _), .firewall(let host, _), .task(_, let host, _, _):
      [host]
    case .block(let a, let b), .blockOneWay(let a, let b), .unblock(let a, let b): [a, b]
    case .partition(let some, let others): some + others
    case .registry, .mend: []
    }
  }

  /// The node that is down while it lasts.
  public var downedHost: HostID? {
    switch self {
    case .kill(let host), .powerCut(let host), .stop(let host), .wipe(let host): host
    default: nil
    }
  }

  /// Whether it ends other faults, and breaks nothing.
  public var isRemedy: Bool {
    switch self {
    case .restart, .thaw, .heal, .unblock, .unblockPort, .mend: true
    default: false
    }
  }

  /// Whether it is a remedy for a lasting fault.
  public func ends(_ lasting: ActiveFault) -> Bool {
    switch (self, lasting.fault) {
    case (.restart(let host), let fault): fault.downedHost == host
    case (.thaw(let host), let fault): fault == .freeze(host)
    case (.heal(let host), let fault): fault == .cut(host)
    case (.unblock(let a, let b), let fault): [.block(a, b), .block(b, a), .blockOneWay(a, b)].contains(fault)
    case (.unblockPort(let host, let port, let transport), .blockPort(let other, let blocked, let over)),
      (.unblockPort(let host, let port, let transport), .rejectPort(let other, let blocked, let over)):
      host == other && port == blocked && (transport == nil || transport == over)
    case (.mend(let id), _): lasting.id == id
    default: false
    }
  }

  /// Whether it keeps packets from passing between two nodes.
  public func separates(_ a: HostID, _ b: HostID) -> Bool {
    switch self {
    case .block(let one, let other): (one, other) == (a, b) || (one, other) == (b, a)
    case .partition(let some, let others):
      some.contains(a) && others.contains(b) || some.contains(b) && others.contains(a)
    default: false
    }
  }

  var closedPort: UInt16? {
    switch self {
    case .blockPort(_, let port, _), .rejectPort(_, let port, _): port
    default: nil
    }
  }

  /// Whether it closes a port of a node for a protocol.
  func closes(_ port: UInt16, of host: HostID, over transport: Transport) -> Bool {
    switch self {
    case .blockPort(host, port, let blocked), .rejectPort(host, port, let blocked):
      blocked == nil || blocked == transport
    default: false
    }
  }
}
