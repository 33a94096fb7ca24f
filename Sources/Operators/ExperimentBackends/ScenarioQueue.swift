import Applications
import ExperimentPlanning
import InProcessBackend
import NIOConcurrencyHelpers
import Scenarios
import SimBase
import Simulation

/// The scenarios of one plan and seed, which several threads may run together. The stacks are deployed once, and each
/// scenario runs on its own copy of the steady state, so no result depends on the threads.
final class ScenarioQueue: Sendable {
  private struct Deployment {
    let simulation: Simulation
    let steady: SteadyState
  }

  private struct State {
    /// The swarm to deploy on; nil once the deployment has been attempted.
    var swarm: FormedSwarm?
    /// The state from which scenarios start; nil before the deployment, and once every scenario has been claimed.
    var deployment: Deployment?
    var nextIndex: Int = 0
    var results: [ScenarioResult] = []
  }

  private let plan: ExperimentPlan
  private let seed: UInt64
  private let state: NIOLockedValueBox<State>

  init(_ seeded: SeededPlan, on swarm: FormedSwarm) {
    plan = seeded.plan
    seed = seeded.seed
    state = NIOLockedValueBox(State(swarm: swarm))
  }

  /// A result for each scenario. The results are complete once every thread has returned from `runScenarios`.
  var results: [ScenarioResult] { state.withLockedValue { $0.results } }

  /// Runs scenarios until none is left to claim. Several threads may call this at once.
  func runScenarios(afterScenario: () -> Void) {
    while let (index, steady, backend) = claimScenario() {
      let result = plan.runScenario(plan.scenarios[index], from: steady, seed: seed, on: backend)
      state.withLockedValue { $0.results[index] = result }
      afterScenario()
    }
  }

  /// Claims the next scenario. The first caller deploys the stacks, while the others wait.
  private func claimScenario() -> (index: Int, steady: SteadyState, backend: InProcessBackend)? {
    state.withLockedValue { state in
      if state.swarm != nil { deployStacks(&state) }
      guard let deployment = state.deployment,
        state.nextIndex < plan.scenarios.count
      else { return nil }
      let index = state.nextIndex
      state.nextIndex += 1
      if state.nextIndex == plan.scenarios.count { state.deployment = nil }
      return (index, deployment.steady, InProcessBackend(continuing: deployment.simulation))
    }
  }

  private func deployStacks(_ state: inout State) {
    guard let swarm = state.swarm.take() else { return }
    var result = ScenarioResult()
    do {
      let backend = try swarm.makeBackend()
      let steady = try SteadyState(of: plan, on: backend, seed: seed)
      state.deployment = Deployment(
        simulation: backend.simulation, steady: steady)
    } catch let error as ExperimentError {
      result = ScenarioResult(seed: seed, undecided: error.reason)
      if case .noStart(let failure) = error { result.startFailure = failure }
    } catch {
      result = ScenarioResult(seed: seed, undecided: "the swarm could not be formed: \(error)")
    }
    state.results = Array(repeating: result, count: plan.scenarios.count)
  }
}
