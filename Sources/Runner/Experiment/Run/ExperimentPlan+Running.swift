import SimBase

extension ExperimentPlan {
  /// Runs every scenario on one seed. The stacks are deployed once if the backend can restore its state, and
  /// otherwise once for each scenario.
  ///
  /// `prepare` returns a formed swarm of the plan's nodes. `done` is called after each scenario.
  package func run(seed: UInt64, prepare: () throws -> any Testbed, done: () -> Void) rethrows -> [RunResult] {
    var results: [RunResult] = []
    while results.count < scenarios.count {
      let testbed = try prepare()
      let steady: SteadyState
      do { steady = try SteadyState(of: self, on: testbed, seed: seed) } catch {
        return results + scenarios.dropFirst(results.count).map { _ in RunResult(seed: seed, undecided: error.reason) }
      }
      let restore = results.count + 1 < scenarios.count ? testbed.checkpoint() : nil
      repeat {
        let run = ScenarioRun(scenarios[results.count], of: self, from: steady, on: testbed, seed: seed)
        do { results.append(try run.run()) } catch { results.append(RunResult(seed: seed, undecided: error.reason)) }
        done()
        restore?()
      } while restore != nil && results.count < scenarios.count
    }
    return results
  }

  /// Deploys the stacks and runs one scenario, calling `beforeFirstFault` just before the first fault is injected.
  package func run(
    _ scenario: FaultScenario, seed: UInt64, on testbed: any Testbed, beforeFirstFault: @escaping () -> Void
  ) throws(ExperimentError) -> RunResult {
    let run = ScenarioRun(
      scenario, of: self, from: try SteadyState(of: self, on: testbed, seed: seed), on: testbed, seed: seed)
    run.beforeFirstFault = beforeFirstFault
    return try run.run()
  }
}
