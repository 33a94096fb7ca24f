import SimBase

extension ExperimentPlan {
  /// Runs every scenario on one seed. The stacks are deployed once if the backend can restore its state, and
  /// otherwise once for each scenario.
  ///
  /// `makeBackend` returns a formed swarm of the plan's nodes. `afterScenario` is called after each scenario.
  package func runAllScenarios(seed: UInt64, makeBackend: () throws -> any ExperimentBackend, afterScenario: () -> Void)
    rethrows
    -> [ScenarioResult]
  {
    var results: [ScenarioResult] = []
    while results.count < scenarios.count {
      let backend = try makeBackend()
      let steady: SteadyState
      do { steady = try SteadyState(of: self, on: backend, seed: seed) } catch {
        return results
          + scenarios.dropFirst(results.count).map { _ in ScenarioResult(seed: seed, undecided: error.reason) }
      }
      let restore = results.count + 1 < scenarios.count ? backend.makeRestorePoint() : nil
      repeat {
        let run = ScenarioExecutor(scenarios[results.count], of: self, from: steady, on: backend, seed: seed)
        do { results.append(try run.run()) } catch {
          results.append(ScenarioResult(seed: seed, undecided: error.reason))
        }
        afterScenario()
        restore?()
      } while restore != nil && results.count < scenarios.count
    }
    return results
  }

  /// Deploys the stacks and runs one scenario, calling `beforeFirstFault` just before the first fault is injected.
  package func runScenario(
    _ scenario: FaultScenario, seed: UInt64, on backend: any ExperimentBackend, beforeFirstFault: @escaping () -> Void
  ) throws(ExperimentError) -> ScenarioResult {
    let run = ScenarioExecutor(
      scenario, of: self, from: try SteadyState(of: self, on: backend, seed: seed), on: backend, seed: seed)
    run.beforeFirstFault = beforeFirstFault
    return try run.run()
  }
}
