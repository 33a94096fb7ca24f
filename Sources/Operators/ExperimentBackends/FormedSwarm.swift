import ExperimentPlanning
import InProcessBackend
import NIOConcurrencyHelpers
import Personas
import Scenarios
import Simulation

/// The swarm of a plan and a seed, before any stack is deployed. It is formed on first use, and serves every plan that
/// has the same nodes and images.
final class FormedSwarm: Sendable {
  private let source: SeededPlan
  private let snapshot: NIOLockedValueBox<Result<Simulation, SwarmSetupError>?> = NIOLockedValueBox(nil)

  init(for source: SeededPlan) { self.source = source }

  /// Returns whether a plan would form the same swarm from the same seed.
  func suits(_ plan: ExperimentPlan) -> Bool {
    plan.cluster.managers == source.plan.cluster.managers && plan.cluster.machines == source.plan.cluster.machines
      && plan.catalog == source.plan.catalog && plan.initSettings == source.plan.initSettings
  }

  /// Returns a backend with its own copy of the swarm.
  func makeBackend() throws(SwarmSetupError) -> InProcessBackend {
    let result = snapshot.withLockedValue { snapshot in
      let result = snapshot ?? form()
      snapshot = result
      return result
    }
    return InProcessBackend(continuing: try result.get())
  }

  private func form() -> Result<Simulation, SwarmSetupError> {
    do {
      return .success(try InProcessBackend(source.plan, seed: source.seed).simulation)
    } catch { return .failure(error) }
  }
}
