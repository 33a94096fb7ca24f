import SimBase
import SimKernel
import SimSockets

/// The byte form of faults, as a lab's folder keeps them. The numbers of the kinds are for ever.
extension Fault: Archivable {
  /// A blank one, for an archive to fill.
  public init() { self = .restart(HostID(0)) }

  private enum Kind: UInt16 {
    case kill = 1
    case powerCut, restart, freeze, thaw, cut, heal, block, unblock, partition, blockPort, unblockPort, slow, lossy,
      wipe, mend
  }

  private var kind: Kind {
    switch self {
    case .kill: .kill
    case .powerCut: .powerCut
    case .restart: .restart
    case .freeze: .freeze
    case .thaw: .thaw
    case .cut: .cut
    case .heal: .heal
    case .block: .block
    case .unblock: .unblock
    case .partition: .partition
    case .blockPort: .blockPort
    case .unblockPort: .unblockPort
    case .slow: .slow
    case .lossy: .lossy
    case .wipe: .wipe
    case .mend: .mend
    }
  }

  /// Its kind, the nodes on either side of it, and a number that is a port, a percentage, a span or a fault's.
  public mutating func archive(_ a: inout Archive) {
    var (kind, some, others, amount) = (kind, hosts, [HostID](), Int64(0))
    switch self {
    case .partition(let one, let other): (some, others) = (one, other)
    // Above a port stands its protocol, from 1; 0 is for all.
    case .blockPort(_, let port, let transport), .unblockPort(_, let port, let transport):
      amount = Int64(port) | Int64(transport.map { $0.rawValue + 1 } ?? 0) << 16
    case .slow(_, let delay): amount = delay.nanoseconds
    case .lossy(_, let percent): amount = Int64(percent)
    case .mend(let id): amount = Int64(id.number)
    default: break
    }
    a.field(&kind)
    a.list(&some, HostID(0)) { $0.field(&$1.number) }
    a.list(&others, HostID(0)) { $0.field(&$1.number) }
    a.field(&amount)
    if !a.isReading { return }
    guard let fault = Fault(kind, some, others, amount) else { return a.markBroken() }
    self = fault
  }

  private init?(_ kind: Kind, _ some: [HostID], _ others: [HostID], _ amount: Int64) {
    let (first, second) = (some.first ?? HostID(0), some.last ?? HostID(0))
    if some.isEmpty && kind != .mend { return nil }
    switch kind {
    case .kill: self = .kill(first)
    case .powerCut: self = .powerCut(first)
    case .restart: self = .restart(first)
    case .freeze: self = .freeze(first)
    case .thaw: self = .thaw(first)
    case .cut: self = .cut(first)
    case .heal: self = .heal(first)
    case .block: self = .block(first, second)
    case .unblock: self = .unblock(first, second)
    case .partition: self = .partition(some, others)
    case .blockPort, .unblockPort:
      let (port, protocolNumber) = (UInt16(truncatingIfNeeded: amount), UInt8(truncatingIfNeeded: amount >> 16))
      let transport = protocolNumber == 0 ? nil : Transport(rawValue: protocolNumber - 1)
      self = kind == .blockPort ? .blockPort(first, port, over: transport) : .unblockPort(first, port, over: transport)
    case .slow: self = .slow(first, .nanoseconds(amount))
    case .lossy: self = .lossy(first, percent: Int(amount))
    case .wipe: self = .wipe(first)
    case .mend: self = .mend(FaultID(number: UInt32(truncatingIfNeeded: amount)))
    }
  }
}
