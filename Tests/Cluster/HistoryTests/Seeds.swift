import Engine
import Foundation
import Invariants
import SimBase
import SimKernel
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import Testing
import World

/// Which seeds a sweep takes: few in a debug build, many in a release build.
///
/// `SWARMLAB_SEEDS` says how many instead, `SWARMLAB_SEED` runs one again.
enum Seeds {
  static func sweep(debug: UInt64, release: UInt64) -> ClosedRange<UInt64> {
    let environment = ProcessInfo.processInfo.environment
    if let seed = environment["SWARMLAB_SEED"].flatMap(UInt64.init) { return seed...seed }
    if let count = environment["SWARMLAB_SEEDS"].flatMap(UInt64.init) { return 1...max(1, count) }
    #if DEBUG
      return 1...debug
    #else
      return 1...release
    #endif
  }

  /// Returns instructions for reproducing a failure with this seed.
  static func replay(_ seed: UInt64, _ suite: String) -> String {
    "seed \(seed); again: SWARMLAB_SEED=\(seed) swift test --filter \(suite)"
  }
}

extension Simulation {
  /// Returns a plan whose engine operations take no time, so that only the control plane is measured.
  static func plan(managers: Int, workers: Int, seed: UInt64) -> WorldConfiguration {
    let names = (1...managers).map { "manager\($0)" } + (0..<workers).map { "worker\($0 + 1)" }
    var plan = WorldConfiguration(
      seed: seed, nodes: names.enumerated().map { .init(name: $1, ip: "192.168.99.\(100 + $0)") })
    plan.engine.costs = .none
    return plan
  }

  /// Returns a swarm of such zero-latency engines, with invariant checking, that has been idle for ten seconds.
  static func idle(managers: Int, workers: Int, seed: UInt64) throws -> Simulation {
    var lab = Simulation(plan(managers: managers, workers: workers, seed: seed))
    lab.checker = InvariantChecker()
    try lab.setUpSwarm(managers: managers)
    lab.advance(by: .seconds(10))
    return lab
  }

  /// How long it takes until a condition holds; nil if it does not within `limit`.
  mutating func time(atMost limit: Duration, until condition: (World) -> Bool) -> Duration? {
    let start = now
    return advance(forAtMost: limit, until: condition) ? now - start : nil
  }
}

extension World {
  private var store: Store? { hosts.first { self[$0].isLeading }.flatMap { self[$0].store } }
  /// The tasks at the leader; none while nobody leads.
  var tasks: [SwarmTask] { store?.tasks.values.map(\.value) ?? [] }
  var nodes: [Node] { store?.nodes.values.map(\.value) ?? [] }
  /// Whether any manager is the leader.
  var hasLeader: Bool { hosts.contains { self[$0].isLeading } }
  /// The number of tasks that are running and desired to run.
  var running: Int { running(except: nil) }
  /// Counts the tasks that are running and desired to run, excluding those on one node.
  func running(except node: NodeID?) -> Int {
    tasks.count { $0.status.state == .running && $0.desiredState == .running && (node == nil || $0.nodeID != node) }
  }
}
