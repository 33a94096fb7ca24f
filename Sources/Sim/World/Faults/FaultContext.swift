import Engine
import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore

/// What the words of a fault refer to: the nodes, their roles, and the faults that last. A world has that, and so has a
/// real swarm.
public protocol FaultContext {
  var machines: [HostID] { get }
  /// The faults that last, oldest first.
  var lastingFaults: [ActiveFault] { get }
  /// What `one(…)` and its like draw from.
  var targetDice: Dice { get }

  func host(named name: String) -> HostID?
  func hostname(of host: HostID) -> String
  func isUp(_ host: HostID) -> Bool
  /// Nil for a node that is in no swarm. One that is down has the role that it had.
  func role(of host: HostID) -> SwarmRole?
  /// The labels of a node and of its engine, as `key=value`.
  func labels(of host: HostID) -> [String]
  /// The tasks of a service that run and are meant to; nil where there is no such service. Throws where nobody can tell.
  func runningTasks(ofService name: String) throws(FaultParser.ParseError) -> [TaskTarget]?
}

public enum SwarmRole: Sendable {
  case leader, follower, worker
}

/// A running task, as far as a fault needs it.
public struct TaskTarget: Sendable {
  /// What follows the service's name in its own: the slot, or the node of a global service.
  let slot: String
  let host: HostID
  let container: ContainerID?
  let hasHealthCheck: Bool

  public init(slot: String, host: HostID, container: ContainerID?, hasHealthCheck: Bool) {
    (self.slot, self.host, self.container, self.hasHealthCheck) = (slot, host, container, hasHealthCheck)
  }
}

extension World: FaultContext {
  public var lastingFaults: [ActiveFault] { faults.active }

  /// Follows from the seed and from how far the history has come, so a replay draws the same.
  public var targetDice: Dice { Dice(seed: plan.seed, label: "fault/\(handledEvents)/\(now.nanoseconds)") }

  public func hostname(of host: HostID) -> String { self[host].hostname }

  public func isUp(_ host: HostID) -> Bool { self[host].isUp }

  /// The managers that lead, without those that are frozen or cut off and have yet to hear of a successor.
  public var leaders: [HostID] {
    let leading = hosts.filter { self[$0].isLeading }
    func term(_ host: HostID) -> UInt64 { self[host].raftStatus?.term ?? 0 }
    return leading.filter { host in
      !leading.contains { $0 != host && self[$0].clusterID == self[host].clusterID && term($0) > term(host) }
    }
  }

  public func role(of host: HostID) -> SwarmRole? {
    if !self[host].isUp { return self[host].storedCertificate.map { $0.role == .manager ? .follower : .worker } }
    if self[host].isLeading, leaders.contains(host) { return .leader }
    return self[host].isManager ? .follower : self[host].nodeID != nil ? .worker : nil
  }

  public func labels(of host: HostID) -> [String] {
    let id = self[host].nodeID ?? self[host].storedCertificate?.node
    let managers = (leaders + hosts).lazy.compactMap { self[$0].store }
    let node = id.flatMap { id in managers.compactMap { $0.nodes[id] }.first }
    return self[host].engine.config.daemon.labels + (node?.value.spec.annotations.labels.map { "\($0)=\($1)" } ?? [])
  }

  public func runningTasks(ofService name: String) throws(FaultParser.ParseError) -> [TaskTarget]? {
    guard let store = leaders.first.flatMap({ self[$0].store }) else {
      throw FaultParser.ParseError(reason: "nobody leads the swarm, so that nobody knows where \(name) runs")
    }
    guard let service = store.service(named: name) else { return nil }
    let byID = Table(hosts.compactMap { host in self[host].nodeID.map { ($0, host) } })
    return store.tasks(of: service.value.id).map(\.value).compactMap { task -> TaskTarget? in
      guard task.status.state == .running, task.desiredState <= .complete, let host = task.nodeID.flatMap({ byID[$0] })
      else { return nil }
      let container = self[host].container(of: task.id).flatMap { self[host].engine.container($0) }
      return TaskTarget(
        slot: task.slot > 0 ? String(task.slot) : hostname(of: host), host: host, container: container?.id,
        hasHealthCheck: container?.health != nil)
    }
  }
}
