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

  private func startMessage(of fault: Fault) -> String {
    let nodes = hostnames(of: fault.hosts).englishList
    return switch fault {
    case .kill: "\(nodes) is killed, and its containers with it."
    case .powerCut: "\(nodes) loses power, without a word to anybody."
    case .stop: "\(nodes) shuts down in good order."
    case .blockOneWay(let a, let b): "\(world.name(of: a)) can no longer connect to \(world.name(of: b))."
    case .rejectPort(_, let port, let transport):
      "The firewall of \(nodes) rejects port \(port)\(transport.map { "/" + $0.name } ?? "")."
    case .narrowMTU(_, let size): "The network link of \(nodes) begins to drop packets of more than \(size) bytes."
    case .firewall(_, let tool): "The firewall of \(nodes), \(tool.rawValue), is switched on."
    case .fullDisk: "The disk of \(nodes) is full."
    case .skew(_, let duration):
      "The clock of \(nodes) is \(duration < .zero ? "\(.zero - duration) behind" : "\(duration) ahead")."
    case .task(let fault, _, _, let name):
      "\(name) on \(nodes) \(fault == .hang ? "hangs" : "fails its health checks")."
    case .registry(let name, let failure):
      "\(name == "all" ? "Every registry" : "The registry \(name)") \(failure == .down ? "is down" : "refuses pulls as too many")."
    case .wipe: "\(nodes) dies and loses its disk."
    case .freeze: "\(nodes) freezes: its connections stay, but it answers nothing."
    case .cut: "\(nodes) is disconnected from the network. Its containers keep running."
    case .block: "Nothing passes between \(nodes) any more."
    case .partition(let some, let others):
      "The network splits: \(hostnames(of: some).englishList) on one side, \(hostnames(of: others).englishList) on the other."
    case .blockPort(_, let port, let transport):
      "Port \(port)\(transport.map { "/" + $0.name } ?? "") of \(nodes) is blocked."
    case .slow(_, let delay): "The network link of \(nodes) gains \(delay) of latency in each direction."
    case .lossy(_, let percent): "The network link of \(nodes) begins to lose \(percent)% of its packets."
    case .restart, .thaw, .heal, .unblock, .unblockPort, .healFault: preconditionFailure("\(fault) does not last")
    }
  }

  private func endMessage(of fault: Fault) -> String {
    let nodes = hostnames(of: fault.hosts).englishList
    return switch fault {
    case .kill(let host), .powerCut(let host), .stop(let host), .wipe(let host):
      world.machineExists(host) ? "\(nodes) starts again." : "\(nodes) is taken out of the lab."
    case .freeze: "\(nodes) is frozen no longer."
    case .cut: "\(nodes) is reconnected to the network."
    case .partition: "The partition is healed."
    case .firewall: "The firewall of \(nodes) is switched off."
    case .task(_, let host, let container, let name) where !world[host].engine.isMainProcessRunning(container):
      "The broken container of \(name) has ended."
    default: "Healed: \(FaultParser.commandText(for: fault, in: world))."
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
