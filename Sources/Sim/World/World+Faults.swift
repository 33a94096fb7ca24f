import Dataplane
import Engine
import EngineAPI
import EngineTypes
import SimBase
import SimKernel
import SimSockets
import SwarmNode

/// Breaking things, and mending them.
extension World {
  /// What a fault has done so far, in words, and whether that is anything at all.
  public func effect(of fault: ActiveFault) -> (text: String, isAny: Bool) {
    switch fault.fault {
    case .kill, .powerCut, .wipe: return ("down for \((now - fault.since).seconds) s", true)
    case .freeze(let host):
      let waiting = sites[host].stash.count
      return ("\(waiting) things wait", waiting > 0)
    case .cut, .block, .partition, .blockPort:
      let stopped = network.stopped(at: fault.fault.hosts) - fault.stoppedBefore
      return ("\(stopped) messages were held up", stopped > 0)
    case .slow(_, let delay): return ("all takes \(delay) longer each way", true)
    case .lossy:
      let lost = network.lost(at: fault.fault.hosts) - fault.lostBefore
      return ("\(lost) messages were lost and sent again", lost > 0)
    case .restart, .thaw, .heal, .unblock, .unblockPort, .mend: return ("", false)
    }
  }

  /// Whether a command's faults change nothing.
  public func areMoot(_ orders: [FaultParser.Order]) -> Bool {
    !orders.isEmpty && orders.allSatisfy { isMoot($0.fault) }
  }

  /// Whether what this fault is to break is broken already. To mend what is whole is not moot: it is as one wished.
  public func isMoot(_ fault: Fault) -> Bool {
    switch fault {
    case .kill(let host), .powerCut(let host): !sites[host].node.isUp
    case .freeze(let host): !sites[host].node.isUp || sites[host].isFrozen
    case .cut, .block, .partition, .blockPort, .slow, .lossy: faults.contains(fault)
    case .wipe, .restart, .thaw, .heal, .unblock, .unblockPort, .mend: false
    }
  }

  mutating func befall(_ fault: Fault, for span: Duration?) {
    noteClusters()
    apply(fault, for: span)
    gossipChanged()
    scheduleNetwork(cause: 0)
  }

  private mutating func apply(_ fault: Fault, for span: Duration?) {
    switch fault {
    case .kill(let host): if crash(host, losingPower: false) { begin(fault, for: span) }
    case .powerCut(let host): if crash(host, losingPower: true) { begin(fault, for: span) }
    case .wipe(let host):
      // A machine that is down already can lose its disk, too.
      let isNew = crash(host, losingPower: false)
      touch(host, cause: 0) { site, _, _ in site.node.wipe() }
      if isNew { begin(fault, for: span) }
    case .restart(let host):
      _ = faults.remove { [.kill(host), .powerCut(host), .wipe(host)].contains($0.fault) }
      boot(host)
    case .freeze(let host):
      if !sites[host].node.isUp || sites[host].isFrozen { return }
      halt(host)
      begin(fault, for: span)
      tellLaptop(of: host, isFrozen: true)
    case .thaw(let host):
      _ = faults.remove { $0.fault == .freeze(host) }
      thaw(host)
      tellLaptop(of: host, isFrozen: false)
    case .cut, .block, .partition, .blockPort, .slow, .lossy:
      if !faults.contains(fault) { begin(fault, for: span) }
    case .heal(let host): mend { $0.fault == .cut(host) }
    case .unblock(let a, let b): mend { $0.fault == .block(a, b) || $0.fault == .block(b, a) }
    case .unblockPort(let host, let port, let transport):
      mend { active in
        guard case .blockPort(host, port, let blocked) = active.fault else { return false }
        return transport == nil || transport == blocked
      }
    case .mend(let id): mend { $0.id == id }
    }
  }

  /// A lasting fault's time is over, unless it was mended before.
  mutating func faultEnds(_ id: FaultID) {
    noteClusters()
    mend { $0.id == id }
    gossipChanged()
    scheduleNetwork(cause: 0)
  }

  private mutating func begin(_ fault: Fault, for span: Duration?) {
    let until = span.map { now + $0 }
    let id = faults.add(
      fault, since: now, until: until, stoppedBefore: network.stopped(at: fault.hosts),
      lostBefore: network.lost(at: fault.hosts))
    if let until { queue.schedule(.faultEnds(id), at: until, causedBy: 0) }
    layCables(of: fault)
  }

  private mutating func mend(_ isMeant: (ActiveFault) -> Bool) {
    for ended in faults.remove(where: isMeant) {
      switch ended.fault {
      case .kill(let host), .powerCut(let host), .wipe(let host): boot(host)
      case .freeze(let host):
        thaw(host)
        tellLaptop(of: host, isFrozen: false)
      default: layCables(of: ended.fault)
      }
    }
  }

  /// Brings the network to what all lasting faults together make of it, where this one matters.
  private mutating func layCables(of fault: Fault) {
    switch fault {
    case .cut(let host):
      if faults.contains(fault) { network.cut(host) } else { network.heal(host, at: now) }
    case .block(let a, let b): layCable(a, b)
    case .partition(let some, let others): for a in some { for b in others where a != b { layCable(a, b) } }
    case .blockPort(let host, let port, _): layPort(port, of: host)
    case .slow(let host, _), .lossy(let host, _): layBadCable(of: host)
    case .kill, .powerCut, .restart, .freeze, .thaw, .heal, .unblock, .unblockPort, .wipe, .mend: break
    }
  }

  private mutating func layPort(_ port: UInt16, of host: HostID) {
    func isBlocked(_ transport: Transport) -> Bool {
      faults.active.contains { active in
        guard case .blockPort(host, port, let blocked) = active.fault else { return false }
        return blocked == nil || blocked == transport
      }
    }
    if isBlocked(.tcp) { network.blockPort(port, of: host) } else { network.unblockPort(port, of: host, at: now) }
    network.blockDatagrams(port, of: host, isBlocked(.udp))
  }

  /// Of several such faults on one cable the worst of each kind counts.
  private mutating func layBadCable(of host: HostID) {
    var (slowness, loss) = (Duration.zero, 0)
    for active in faults.active {
      switch active.fault {
      case .slow(host, let delay): slowness = max(slowness, delay)
      case .lossy(host, let percent): loss = max(loss, percent)
      default: break
      }
    }
    network.spoilCable(of: host, by: slowness, lossPercent: loss)
  }

  private mutating func layCable(_ a: HostID, _ b: HostID) {
    let isBroken = faults.active.contains { $0.fault.separates(a, b) }
    if isBroken == network.isBlocked(a, b) { return }
    if isBroken { network.block(a, b) } else { network.unblock(a, b, at: now) }
  }

  // MARK: Nodes

  /// Starts the machines of a world that was kept, with its faults as they were.
  mutating func restore(_ kept: FaultBook) {
    faults = kept
    faults.forgetCounts()
    for active in faults.active {
      layCables(of: active.fault)
      if let until = active.until { queue.schedule(.faultEnds(active.id), at: max(until, now), causedBy: 0) }
    }
    for host in hosts where !faults.keepsDown(host) && !fleet.off.contains(host) {
      start(host)
      sites[host].isFrozen = faults.contains(.freeze(host))
    }
    for host in machines where self[host].isUp { tellLaptop(of: host, isUp: true) }
    scheduleNetwork(cause: 0)
  }

  /// Switches all machines off in good order, as a laptop's system does that goes down, and gives their containers the time
  /// that they take, at most `patience`. Whoever has asked something finds the connection gone.
  public mutating func shutDown(patience: Duration = .seconds(15)) {
    isShuttingDown = true
    for host in hosts where sites[host].node.isUp && !sites[host].isFrozen { beginShutDown(of: host) }
    let limit = now + patience
    while let next = nextEventAt, next <= limit, hosts.contains(where: { self[$0].engine.hasRunningContainers }) {
      run(until: next, atMost: 1)
    }
  }

  /// A machine answers no more, and asks its containers to stop.
  mutating func beginShutDown(of host: HostID) {
    sites[host].service = EngineService()
    touch(host, cause: 0) { site, now, _ in site.node.shutDown(at: now) }
    closeRequests(at: host)
  }

  /// A machine is switched on, and its container on the laptop's Docker with it.
  private mutating func boot(_ host: HostID) {
    if sites[host].node.isUp { return }
    fleet.off.removeAll { $0 == host }
    start(host)
    tellLaptop(of: host, isUp: true)
  }

  /// A machine starts from its disk.
  mutating func start(_ host: HostID) {
    traffic.endpoints.forget(host, at: now)
    traffic.gossip.started(host)
    traffic.balancer.forget(host)
    touch(host, cause: 0) { site, now, _ in
      site.boot += 1
      site.node.boot(at: now)
    }
  }

  private mutating func crash(_ host: HostID, losingPower: Bool) -> Bool {
    if !sites[host].node.isUp { return false }
    end(host, losingPower: losingPower)
    tellLaptop(of: host, isUp: false)
    return true
  }

  /// A machine's processes are gone; if that is to be in good order, after its containers were asked to stop.
  mutating func switchOff(_ host: HostID, inGoodOrder: Bool) {
    if !sites[host].node.isUp { return }
    if inGoodOrder, !isShuttingDown, let cluster = traffic.clusters[host] {
      traffic.gossip.left(host, hosts.filter { traffic.clusters[$0] == cluster }, at: now)
    }
    if inGoodOrder { touch(host, cause: 0) { site, now, _ in site.node.shutDown(at: now) } }
    end(host, losingPower: false)
  }

  /// A machine stands still.
  mutating func halt(_ host: HostID) { sites[host].isFrozen = true }

  private mutating func end(_ host: HostID, losingPower: Bool) {
    _ = faults.remove { $0.fault == .freeze(host) }
    sites[host].isFrozen = false
    sites[host].stash = []
    sites[host].boot += 1
    sites[host].service = EngineService()
    touch(host, cause: 0) { site, now, _ in
      site.node.crash(losingPower: losingPower, at: now)
    }
    loseFlows(of: host, silently: losingPower)
    closeRequests(at: host)
  }

  /// The node's processes go on: first with what came while they stood still, in its order, then with what became due.
  mutating func thaw(_ host: HostID) {
    if !sites[host].isFrozen { return }
    sites[host].isFrozen = false
    let stash = sites[host].stash
    sites[host].stash = []
    for waiting in stash {
      switch waiting {
      case .notice(let notice): tell(host, notice, cause: 0)
      case .synced(let records, let boot): synced(host, records: records, boot: boot, cause: 0)
      case .input(let input): perform(input)
      case .news(let program, let event): tell(.program(host, program), event, cause: 0)
      }
    }
    touch(host, cause: 0) { site, now, out in
      site.node.wake(at: now)
      site.service.wake(on: &site.node, at: now, into: &out)
    }
  }
}
