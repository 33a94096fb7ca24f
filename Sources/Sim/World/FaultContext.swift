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
  var lastingFaults: [(id: FaultID, fault: Fault)] { get }
  /// What `one(…)` and its like draw from.
  var targetDice: Dice { get }

  func host(named name: String) -> HostID?
  func hostname(of host: HostID) -> String
  /// Nil for a node that is in no swarm.
  func role(of host: HostID) -> SwarmRole?
  /// The running tasks of a service; nil where there is no such service. Throws where nobody can tell.
  func runningTasks(ofService name: String) throws(FaultParser.ParseError) -> [(slot: UInt64?, host: HostID)]?
}

public enum SwarmRole: Sendable {
  case leader, follower, worker
}

extension World: FaultContext {
  public var lastingFaults: [(id: FaultID, fault: Fault)] { faults.active.map { ($0.id, $0.fault) } }

  /// Follows from the seed and from how far the history has come, so a replay draws the same.
  public var targetDice: Dice { Dice(seed: plan.seed, label: "fault/\(handledEvents)/\(now.nanoseconds)") }

  public func hostname(of host: HostID) -> String { self[host].hostname }

  public func role(of host: HostID) -> SwarmRole? {
    if self[host].isLeading { return .leader }
    return self[host].isManager ? .follower : self[host].nodeID != nil ? .worker : nil
  }

  public func runningTasks(ofService name: String) throws(FaultParser.ParseError) -> [(slot: UInt64?, host: HostID)]? {
    guard let store = hosts.first(where: { self[$0].isLeading }).flatMap({ self[$0].store }) else {
      throw FaultParser.ParseError(reason: "nobody leads the swarm, so that nobody knows where \(name) runs")
    }
    guard let service = store.service(named: name) else { return nil }
    let byID = Table(hosts.compactMap { host in self[host].nodeID.map { ($0, host) } })
    return store.tasks(of: service.value.id).map(\.value).filter { $0.status.state == .running }.compactMap { task in
      task.nodeID.flatMap { byID[$0] }.map { (task.slot, $0) }
    }
  }
}
