import Experiment
import InProcessBackend
import NIOConcurrencyHelpers
import OSSupport
import Scenario
import SimBase
import Simulation

/// Runs an experiment's seeds, and shows the progress. A seed's result depends on nothing but the seed.
final class SeedRunner: Sendable {
  private let plans: [ExperimentPlan]
  /// How many runs a seed has.
  let runsPerSeed: Int
  private let total: Int
  private let finished: NIOLockedValueBox<Int> = NIOLockedValueBox(0)

  init(plans: [ExperimentPlan], total seeds: Int) {
    (self.plans, runsPerSeed) = (plans, plans.map(\.scenarios.count).reduce(0, +))
    total = seeds * runsPerSeed
  }

  /// Simulates, on so many threads.
  func run(_ seeds: [UInt64], jobs: Int) -> [SeedResult] {
    let state = NIOLockedValueBox((unclaimed: seeds.indices[...], results: [Int: SeedResult]()))
    func work() {
      while case let index = state.withLockedValue({ $0.unclaimed.popFirst() ?? seeds.count }), index < seeds.count {
        let result = simulate(seeds[index])
        state.withLockedValue { $0.results[index] = result }
      }
    }
    let helpers = (1..<max(1, min(jobs, seeds.count))).map { _ in
      let ended = BinarySemaphore()
      startThread {
        work()
        ended.signal()
      }
      return ended
    }
    work()
    for helper in helpers { helper.wait() }
    return state.withLockedValue { state in seeds.indices.compactMap { state.results[$0] } }
  }

  func simulate(_ seed: UInt64) -> SeedResult {
    var result = SeedResult()
    for plan in plans {
      do {
        result.runs += try plan.run(seed: seed, prepare: { try InProcessBackend(plan, seed: seed) }) { advance(by: 1) }
      } catch {
        result.runs += plan.scenarios.map { _ in
          RunResult(seed: seed, undecided: "the swarm could not be formed: \(error)")
        }
      }
    }
    return result
  }

  /// Runs on real engines, one scenario after another.
  func run(_ seeds: [UInt64], on real: RealSwarmRuns) throws -> [SeedResult] {
    try seeds.map { seed in
      var result = SeedResult()
      for plan in plans {
        let nodes = LabNodes.formed(managers: plan.design.managers, workers: plan.design.workers)
        result.runs += try plan.run(seed: seed, prepare: { try real.prepare(nodes, seed: seed) }) { advance(by: 1) }
        try real.finish()
      }
      return result
    }
  }

  func advance(by runs: Int) {
    finished.withLockedValue { done in
      done += runs
      let filled = min(30, done * 30 / total)
      Terminal.progress("[\(String(repeating: "#", count: filled).padded(to: 30))] \(done) of \(total) runs")
    }
  }
}
