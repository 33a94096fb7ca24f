import Dataplane
import Engine
import EngineAPI
import EngineTypes
import SimBase
import SimKernel
import SwarmNode

/// Starts, stops, crashes and freezes machines.
extension World {
  /// Restores the faults of a persisted world, and starts the machines that are not meant to stay down.
  mutating func restore(_ kept: FaultTable) {
    faults = kept
    for active in faults.active {
      updateFaultEffects(for: active.fault)
      if let until = active.until { queue.schedule(.faultEnds(active.id), at: max(until, now), causedBy: 0) }
    }
    for host in hosts where !faults.keepsDown(host) && !fleet.off.contains(host) {
      start(host)
      sites[host].isFrozen = faults.contains(.freeze(host))
    }
    for host in machines where isOn(host) { updateLaptopContainer(of: host, isUp: true) }
    scheduleNetwork(cause: 0)
  }

  /// Shuts all machines down gracefully, and waits up to the timeout for their containers to stop. Open API requests
  /// lose their connections.
  public mutating func shutDown(timeout: Duration = .seconds(15)) {
    isShuttingDown = true
    for host in hosts where sites[host].node.isUp && !sites[host].isFrozen { beginShutDown(of: host) }
    let limit = now + timeout
    while let next = nextEventAt, next <= limit, hosts.contains(where: { self[$0].engine.hasRunningContainers }) {
      run(until: next, atMost: 1)
    }
  }

  /// Closes a machine's API connections and asks its containers to stop.
  mutating func beginShutDown(of host: HostID) {
    sites[host].service = EngineService()
    stepNode(host, cause: 0) { site, now, _ in site.node.shutDown(at: now) }
    closeRequests(at: host)
  }

  /// Starts a graceful stop. The tasks first leave the load balancers, and other nodes get time to learn of that.
  mutating func beginStop(of host: HostID) {
    _ = faults.remove { $0.fault == .freeze(host) }
    thaw(host)
    sites[host].isStopping = true
    let tasks = self[host].engine.containers.filter { $0.task != nil && $0.state.isRunning }
    changeEngine(of: host) { engine, _, _ in for task in tasks { engine.deactivateServiceBinding(task.id) } }
    let due = now + (tasks.isEmpty ? .milliseconds(200) : .seconds(2))
    queue.schedule(.stopping(host, boot: sites[host].boot), at: due, causedBy: 0)
  }

  /// Continues a graceful stop: asks the machine's containers to stop, and switches it off once they have.
  mutating func continueStop(of host: HostID, boot: UInt32) {
    if sites[host].boot != boot { return }
    if self[host].isUp, !self[host].engine.isShuttingDown { beginShutDown(of: host) }
    if !self[host].engine.hasRunningContainers { return changeFleet { $0.finishStop(of: host) } }
    queue.schedule(.stopping(host, boot: boot), at: now + .milliseconds(100), causedBy: 0)
  }

  private mutating func finishStop(of host: HostID) {
    switchOff(host, inGoodOrder: true)
    sites[host].isStopping = false
    if !sites[host].runsWithoutEngine { updateLaptopContainer(of: host, isUp: false) }
  }

  /// Returns whether a machine is powered on, even if its engine is not running.
  public func isOn(_ host: HostID) -> Bool { self[host].isUp || sites[host].runsWithoutEngine }

  /// Powers a machine on, and marks its container on the laptop as running.
  mutating func boot(_ host: HostID) {
    if sites[host].isStopping { finishStop(of: host) }
    if sites[host].node.isUp { return }
    fleet.off.removeAll { $0 == host }
    start(host)
    updateLaptopContainer(of: host, isUp: true)
  }

  /// Starts a machine, or only its engine, from its disk. If the engine fails to start, the machine runs without it.
  mutating func start(_ host: HostID) {
    let flags = plan.nodes[host.index].daemon
    if host != laptop, flags.hosted == nil {
      if !isOn(host) { bootFirewalld(of: host) }
      let now = now
      if self[host].hasFolderEdits { forcedClusters += 1 }
      sites[host].runsWithoutEngine = !withUplink(host) { $0.node.prepareStart(with: flags, at: now) }
      if sites[host].runsWithoutEngine { return }
    }
    traffic.endpoints.removeEndpoints(host, at: now)
    traffic.gossip.nodeStarted(host)
    traffic.balancer.reset(host)
    if !faults.active.isEmpty { updateCondition(of: host) }
    stepNode(host, cause: 0) { site, now, _ in
      site.boot += 1
      site.node.boot(at: now)
    }
  }

  mutating func crash(_ host: HostID, losingPower: Bool) -> Bool {
    if !isOn(host) { return false }
    sites[host].runsWithoutEngine = false
    terminateProcesses(host, losingPower: losingPower)
    updateLaptopContainer(of: host, isUp: false)
    return true
  }

  /// Ends a machine's processes. With `inGoodOrder`, its containers are asked to stop first.
  mutating func switchOff(_ host: HostID, inGoodOrder: Bool) {
    if !sites[host].node.isUp { return }
    if inGoodOrder, !isShuttingDown, let cluster = traffic.clusters[host] {
      traffic.gossip.nodeLeft(host, hosts.filter { traffic.clusters[$0] == cluster }, at: now)
    }
    if inGoodOrder { stepNode(host, cause: 0) { site, now, _ in site.node.shutDown(at: now) } }
    terminateProcesses(host, losingPower: false)
    if inGoodOrder, !isShuttingDown { sites[host].node.removeTaskContainers(at: now) }
  }

  /// Suspends a machine's processes.
  mutating func freeze(_ host: HostID) { sites[host].isFrozen = true }

  private mutating func terminateProcesses(_ host: HostID, losingPower: Bool) {
    _ = faults.remove { $0.fault == .freeze(host) }
    sites[host].isFrozen = false
    sites[host].isStopping = false
    sites[host].stash = []
    sites[host].boot += 1
    sites[host].service = EngineService()
    stepNode(host, cause: 0) { site, now, _ in
      site.node.crash(losingPower: losingPower, at: now)
    }
    dropConnections(of: host, silently: losingPower)
    closeRequests(at: host)
  }

  /// Resumes a frozen node. It first handles the queued events in order, then the timers that have become due.
  mutating func thaw(_ host: HostID) {
    if !sites[host].isFrozen { return }
    sites[host].isFrozen = false
    let stash = sites[host].stash
    sites[host].stash = []
    for waiting in stash {
      switch waiting {
      case .notice(let notice): deliverNetworkNotice(host, notice, cause: 0)
      case .synced(let records, let boot): completeDiskSync(host, records: records, boot: boot, cause: 0)
      case .input(let input): perform(input)
      case .news(let program, let event): notify(.program(host, program), event, cause: 0)
      }
    }
    stepNode(host, cause: 0) { site, now, out in
      site.node.wake(at: now)
      site.service.wake(on: &site.node, at: now, into: &out)
    }
  }
}
