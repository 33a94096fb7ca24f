import Applications
import ExperimentPlanning
import SimBase

extension ExperimentPlan {
  /// Runs every scenario on one seed, and deploys the stacks anew for each. Real engines need this, because their state
  /// cannot be copied.
  ///
  /// `makeBackend` returns a formed swarm of the plan's nodes. `afterScenario` is called after each scenario.
  package func runAllScenarios(seed: UInt64, makeBackend: () throws -> any ExperimentBackend, afterScenario: () -> Void)
    rethrows
    -> [ScenarioResult]
  {
    var results: [ScenarioResult] = []
    for scenario in scenarios {
      let backend = try makeBackend()
      let steady: SteadyState
      do { steady = try SteadyState(of: self, on: backend, seed: seed) } catch {
        return results
          + scenarios.dropFirst(results.count).map { _ in ScenarioResult(seed: seed, undecided: error.reason) }
      }
      results.append(runScenario(scenario, from: steady, seed: seed, on: backend))
      afterScenario()
    }
    return results
  }

  /// Runs one scenario on a backend that is in the given steady state.
  package func runScenario(
    _ scenario: FaultScenario, from steady: SteadyState, seed: UInt64, on backend: any ExperimentBackend
  ) -> ScenarioResult {
    do { return try ScenarioExecutor(scenario, of: self, from: steady, on: backend, seed: seed).run() } catch {
      return ScenarioResult(seed: seed, undecided: error.reason)
    }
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
