import SimBase
import SimSockets

/// A real container, as the `PacketSwitch` sees it.
final class SwitchPort {
  /// The name of its sidecar's socket: sixteen characters.
  let socketName: [UInt8]
  let send: ([SidecarFrame], _ delay: Duration) -> Void
  var interfaces: [(address: IPv4Address, subnet: IPv4Subnet)] = []
  /// Whether its sidecar and others can send packets straight to each other. One that 1.2 has created cannot.
  var hasSocket: Bool = false
  var isClosed: Bool = false
  /// The withdrawals of its grants that its sidecar has not confirmed yet.
  var pendingWithdrawals: Int = 0
  /// The number of its end of each flow.
  var endNumbers: [ConnectionKey: UInt64] = [:]

  init(socketName: [UInt8], send: @escaping ([SidecarFrame], _ delay: Duration) -> Void) {
    self.socketName = socketName
    self.send = send
  }
}

/// A TCP connection or UDP flow between two real containers.
final class PacketFlow {
  struct End {
    let port: SwitchPort
    let key: ConnectionKey
    /// Whether this end's sidecar may send its packets straight to the other's.
    var isGranted: Bool = false
    /// The FIN and RST flags that this end has sent.
    var closingFlags: TCPSegment.Flags = []
  }

  /// The caller's end, and then the answerer's.
  var ends: [End]
  /// The index of the flow's `PacketPassage`.
  let route: Int
  /// The start of the caller's first packet. It has a TCP connection's first sequence number, and ICMP errors quote it.
  let opening: [UInt8]
  /// When a packet last passed through the lab, or a grant ended.
  var lastActive: Instant
  var hasLostPackets: Bool = false

  /// How long a closed connection is kept for the packets that are sent again.
  private static let lingerTime: Duration = .seconds(2)
  /// The same after a loss. Source: Linux `TCP_RTO_MAX`, 120 s.
  private static let lingerTimeAfterLoss: Duration = .seconds(130)
  private static let idleDatagramTime: Duration = .seconds(60)
  /// How long a connection to a container that has ended is kept. With Linux's defaults, keepalives end it before.
  private static let orphanTime: Duration = .hours(3)

  init(from caller: End, to answerer: End, route: Int, opening: [UInt8], at now: Instant) {
    ends = [caller, answerer]
    self.route = route
    self.opening = opening
    lastActive = now
  }

  var isTCP: Bool { ends[0].key.kind == .tcp }

  /// Returns for how long no packet has passed.
  func idleTime(at now: Instant) -> Duration { ends[0].isGranted || ends[1].isGranted ? .zero : now - lastActive }

  /// Returns whether neither container will send another packet of this flow.
  func hasEnded(at now: Instant) -> Bool {
    let openEnds = ends.filter { !$0.port.isClosed }
    if openEnds.isEmpty { return true }
    if !isTCP { return idleTime(at: now) > Self.idleDatagramTime }
    if ends.contains(where: { $0.closingFlags.contains(.reset) }) || ends.allSatisfy({ $0.closingFlags.contains(.fin) })
    {
      return idleTime(at: now) > (hasLostPackets ? Self.lingerTimeAfterLoss : Self.lingerTime)
    }
    return openEnds.count == 1 && idleTime(at: now) > Self.orphanTime
  }
}
