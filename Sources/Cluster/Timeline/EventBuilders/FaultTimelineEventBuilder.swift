import Engine
import SimBase
import SimKernel
import SimSockets
import SwarmNode
import World

/// Generates timeline events for injected faults as they begin and end.
struct FaultTimelineEventBuilder {
  let world: World

  func makeEvents(previousFaults before: [ActiveFault]) -> [TimelineEvent] {
    let now = world.faults.active
    let ended = before.filter { !now.contains($0) }.map { active in
      TimelineEvent(.repair, endMessage(of: active.fault), about: hostnames(of: active.fault.hosts))
    }
    let begun = now.filter { !before.contains($0) }.map { active in
      let off = active.fault.downedHost.map { [$0] } ?? []
      return TimelineEvent(
        .failure, startMessage(of: active.fault), about: hostnames(of: active.fault.hosts),
        keys: [.init(.fault, active.id)] + hostnames(of: off).map { .init(.off, $0) })
    }
    return ended + begun
  }

  private func hostnames(of hosts: [HostID]) -> [String] { hosts.map(world.name) }

  private func startMessage(of fault: Fault) -> EventMessage {
    let node = hostnames(of: fault.hosts).englishList
    func portName(_ port: UInt16, _ transport: TransportProtocol?) -> String {
      "\(port)\(transport.map { "/" + $0.name } ?? "")"
    }
    return switch fault {
    case .kill: EventMessage(.killed, node)
    case .powerCut: EventMessage(.powerCut, node)
    case .stop: EventMessage(.shutDown, node)
    case .blockOneWay(let a, let b): EventMessage(.blockedOneWay, world.name(of: a), world.name(of: b))
    case .rejectPort(_, let port, let transport): EventMessage(.portRejected, node, portName(port, transport))
    case .narrowMTU(_, let size): EventMessage(.mtuNarrowed, node, Int(size))
    case .firewall(_, let tool): EventMessage(.firewallOn, node, tool.rawValue)
    case .fullDisk, .fullRaftLog: EventMessage(.diskFull, node)
    case .skew(_, let duration) where duration < .zero: EventMessage(.clockBehind, node, "\(.zero - duration)")
    case .skew(_, let duration): EventMessage(.clockAhead, node, "\(duration)")
    case .task(let fault, _, _, let name): EventMessage(fault == .hang ? .taskHangs : .taskUnhealthy, name, node)
    case .registry("all", let failure):
      EventMessage(.allRegistriesFail, EventMessage(failure == .down ? .registryDown : .registryRateLimited))
    case .registry(let name, let failure):
      EventMessage(.registryFails, name, EventMessage(failure == .down ? .registryDown : .registryRateLimited))
    case .wipe: EventMessage(.wiped, node)
    case .freeze: EventMessage(.frozen, node)
    case .cut: EventMessage(.cut, node)
    case .block: EventMessage(.blocked, hostnames(of: fault.hosts))
    case .partition(let some, let others): EventMessage(.partitioned, hostnames(of: some), hostnames(of: others))
    case .blockPort(_, let port, let transport): EventMessage(.portBlocked, portName(port, transport), node)
    case .slow(_, let delay): EventMessage(.slowed, node, "\(delay)")
    case .lossy(_, let percent): EventMessage(.lossy, node, "\(percent)%")
    case .slowLink(let some, let others, let delay):
      EventMessage(.linkSlowed, hostnames(of: some), hostnames(of: others), "\(delay)")
    case .lossyLink(let some, let others, let percent):
      EventMessage(.linkLossy, hostnames(of: some), hostnames(of: others), "\(percent)%")
    case .betweenServices(let link):
      switch link.effect {
      case .block: EventMessage(.blocked, link.services)
      case .delay(let delay): EventMessage(.linkSlowed, [link.first], [link.second], "\(delay)")
      case .loss(let percent): EventMessage(.linkLossy, [link.first], [link.second], "\(percent)%")
      }
    case .slowDisk(_, let delay): EventMessage(.diskSlowed, node, "\(delay)")
    case .restart, .thaw, .heal, .unblock, .unblockPort, .healFault: preconditionFailure("\(fault) does not last")
    }
  }

  private func endMessage(of fault: Fault) -> EventMessage {
    let node = hostnames(of: fault.hosts).englishList
    return switch fault {
    case .kill(let host), .powerCut(let host), .stop(let host), .wipe(let host):
      EventMessage(world.machineExists(host) ? .startsAgain : .takenOut, node)
    case .freeze: EventMessage(.thawed, node)
    case .cut: EventMessage(.reconnected, node)
    case .partition: EventMessage(.partitionHealed)
    case .firewall: EventMessage(.firewallOff, node)
    case .task(_, let host, let container, let name) where !world[host].engine.isMainProcessRunning(container):
      EventMessage(.brokenContainerEnded, name)
    default: EventMessage(.healed, FaultParser.commandText(for: fault, in: world))
    }
  }
}

extension World {
  /// Returns references to the timeline events of the active faults that may make a machine unreachable on these ports.
  /// If several faults apply, only the most severe ones are included.
  func faultEventsCausingUnreachability(of host: HostID, on ports: [UInt16] = [SwarmNode.managerPort])
    -> [TimelineEvent.EventReference]
  {
    func severityRank(of fault: Fault) -> Int {
      switch fault {
      case .kill, .powerCut, .stop, .wipe, .freeze, .cut: 3
      case .block, .blockOneWay, .partition: 2
      case .task, .narrowMTU: 0
      case .blockPort(_, let port, _), .rejectPort(_, let port, _): ports.contains(port) ? 2 : 0
      default: 1
      }
    }
    let own = faults.active.filter { $0.fault.hosts.contains(host) }
    let worst = own.reduce(1) { max($0, severityRank(of: $1.fault)) }
    let isAway = !self[host].isUp || self[host].localState == .inactive
    if isAway, !faults.isKeptDownByFault(host) { return [.init(.off, name(of: host))] }
    return own.filter { severityRank(of: $0.fault) == worst }.map { .init(.fault, $0.id) }
  }
}
