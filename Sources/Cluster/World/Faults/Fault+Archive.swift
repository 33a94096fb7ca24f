import Engine
import SimBase
import SimKernel
import SimSockets

/// The binary encoding of faults in a lab's folder. The `Kind` numbers are persisted and must never change.
extension Fault: Archivable {
  /// Creates a placeholder fault, which decoding then overwrites.
  public init() { self = .restart(HostID(0)) }

  private enum Kind: UInt16 {
    case kill = 1
    case powerCut, restart, freeze, thaw, cut, heal, block, unblock, partition, blockPort, unblockPort, slow, lossy,
      wipe, healFault, stop, blockOneWay, rejectPort, narrowMTU, fullDisk, skew, task, registry, firewall, slowLink,
      lossyLink, slowDisk, fullRaftLog, blockedServices, slowServices, lossyServices

    var isBetweenServices: Bool { [.blockedServices, .slowServices, .lossyServices].contains(self) }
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
    case .slowLink: .slowLink
    case .lossyLink: .lossyLink
    case .slowDisk: .slowDisk
    case .wipe: .wipe
    case .healFault: .healFault
    case .stop: .stop
    case .blockOneWay: .blockOneWay
    case .rejectPort: .rejectPort
    case .narrowMTU: .narrowMTU
    case .fullDisk: .fullDisk
    case .fullRaftLog: .fullRaftLog
    case .skew: .skew
    case .task: .task
    case .registry: .registry
    case .firewall: .firewall
    case .betweenServices(let link):
      switch link.effect {
      case .block: .blockedServices
      case .delay: .slowServices
      case .loss: .lossyServices
      }
    }
  }

  /// Encodes or decodes the fault. The encoding consists of the fault's kind, two lists of nodes and one number. The
  /// number is a port, percentage, duration or fault ID. Faults of tasks, services and registries also store strings.
  public mutating func archive(_ a: inout Archive) {
    var kind = kind
    var (some, others) = linkSides ?? (hosts, [])
    var amount = Int64(0)
    var texts: [String] = []
    switch self {
    case .partition(let one, let other):
      some = one
      others = other
    // The low 16 bits hold the port. The bits above hold the protocol plus 1, or 0 for all protocols.
    case .blockPort(_, let port, let transport), .rejectPort(_, let port, let transport),
      .unblockPort(_, let port, let transport):
      amount = Int64(port) | Int64(transport.map { $0.rawValue + 1 } ?? 0) << 16
    case .slow(_, let delay), .skew(_, let delay), .slowLink(_, _, let delay), .slowDisk(_, let delay):
      amount = delay.nanoseconds
    case .lossy(_, let number), .narrowMTU(_, let number), .lossyLink(_, _, let number): amount = Int64(number)
    case .task(let fault, _, let container, let name): texts = [fault.rawValue, name, container.description]
    case .registry(let name, let failure): texts = [failure.rawValue, name]
    case .firewall(_, let tool): amount = tool == .ufw ? 0 : tool == .firewalld ? 1 : 2
    case .healFault(let id): amount = Int64(id.number)
    case .betweenServices(let link):
      texts = link.services
      if case .delay(let delay) = link.effect { amount = delay.nanoseconds }
      if case .loss(let percent) = link.effect { amount = Int64(percent) }
    default: break
    }
    a.field(&kind)
    a.archiveArray(&some, blank: HostID(0)) { $0.field(&$1.number) }
    a.archiveArray(&others, blank: HostID(0)) { $0.field(&$1.number) }
    a.field(&amount)
    if kind == .task || kind == .registry || kind.isBetweenServices { a.field(&texts) }
    if !a.isReading { return }
    guard let fault = Fault(kind, some, others, amount, texts) else { return a.markCorrupt() }
    self = fault
  }

  private init?(_ kind: Kind, _ some: [HostID], _ others: [HostID], _ amount: Int64, _ texts: [String]) {
    let first = some.first ?? HostID(0)
    let second = some.last ?? HostID(0)
    if some.isEmpty && kind != .healFault && kind != .registry && !kind.isBetweenServices { return nil }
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
    case .blockPort, .rejectPort, .unblockPort:
      let port = UInt16(truncatingIfNeeded: amount)
      let protocolNumber = UInt8(truncatingIfNeeded: amount >> 16)
      let transport = protocolNumber == 0 ? nil : TransportProtocol(rawValue: protocolNumber - 1)
      let make =
        switch kind {
        case .blockPort: Fault.blockPort
        case .rejectPort: Fault.rejectPort
        default: Fault.unblockPort
        }
      self = make(first, port, transport)
    case .slow: self = .slow(first, .nanoseconds(amount))
    case .lossy: self = .lossy(first, percent: Int(amount))
    case .slowLink: self = .slowLink(some, others, .nanoseconds(amount))
    case .lossyLink: self = .lossyLink(some, others, percent: Int(amount))
    case .slowDisk: self = .slowDisk(first, .nanoseconds(amount))
    case .wipe: self = .wipe(first)
    case .stop: self = .stop(first)
    case .blockOneWay: self = .blockOneWay(first, second)
    case .narrowMTU: self = .narrowMTU(first, Int(amount))
    case .firewall: self = .firewall(first, amount == 0 ? .ufw : amount == 1 ? .firewalld : .iptables)
    case .fullDisk: self = .fullDisk(first)
    case .fullRaftLog: self = .fullRaftLog(first)
    case .skew: self = .skew(first, .nanoseconds(amount))
    case .task:
      guard texts.count == 3, let fault = ContainerFault(rawValue: texts[0]), let container = ContainerID(texts[2])
      else { return nil }
      self = .task(fault, first, container, name: texts[1])
    case .registry:
      guard texts.count == 2, let failure = RegistryFailure(rawValue: texts[0]) else { return nil }
      self = .registry(texts[1], failure)
    case .blockedServices, .slowServices, .lossyServices:
      guard texts.count == 2 else { return nil }
      let effect: ServiceLinkFault.Effect =
        switch kind {
        case .slowServices: .delay(.nanoseconds(amount))
        case .lossyServices: .loss(percent: Int(amount))
        default: .block
        }
      self = .betweenServices(ServiceLinkFault(first: texts[0], second: texts[1], effect: effect))
    case .healFault: self = .healFault(FaultID(number: UInt32(truncatingIfNeeded: amount)))
    }
  }
}
