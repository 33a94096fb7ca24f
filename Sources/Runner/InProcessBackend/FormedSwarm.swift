import Engine
import Experiment
import GuestCLI
import NIOConcurrencyHelpers
import Personas
import Simulation

/// The swarm of a plan and a seed, before any stack is deployed. It is formed on first use, and serves every plan that
/// has the same nodes and images.
final class FormedSwarm: Sendable {
  private let source: SeededPlan
  private let snapshot: NIOLockedValueBox<Result<Simulation, SwarmSetupError>?> = NIOLockedValueBox(nil)
  private let hasStartedCLI: NIOLockedValueBox<Bool> = NIOLockedValueBox(false)

  init(for source: SeededPlan) { self.source = source }

  /// Whether copies of this swarm may run on several threads at once. They may not once a container has run a `docker`
  /// command, because all copies of a simulation share that command's thread (ADR 25).
  var allowsConcurrentCopies: Bool { !hasStartedCLI.withLockedValue { $0 } }

  /// Returns whether a plan would form the same swarm from the same seed.
  func suits(_ plan: ExperimentPlan) -> Bool {
    plan.cluster.managers == source.plan.cluster.managers && plan.cluster.machines == source.plan.cluster.machines
      && plan.images.catalog == source.plan.images.catalog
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
    let commands = ContainerCommandProvider { [hasStartedCLI] command, hasTerminal in
      let program = ContainerCommandProvider.docker.program(command, hasTerminal)
      if program != nil { hasStartedCLI.withLockedValue { $0 = true } }
      return program
    }
    do {
      return .success(try InProcessBackend(source.plan, seed: source.seed, commands: commands).simulation)
    } catch { return .failure(error) }
  }
}
