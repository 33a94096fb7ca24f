import ClusterControl
import Experiment
import ExperimentPlanning
import InProcessBackend
import LabStore
import Scenarios
import SimBase
import Simulation

/// One run of an experiment, to be repeated in a running lab.
package struct RunReplay {
  /// The swarm just before the run's first fault, or before its first command if it has no fault.
  package let start: Simulation
  /// The steps from there on, with their times since then. They name the nodes and tasks that the run chose.
  package let steps: [ScenarioResult.PerformedStep]
  package let length: Duration
  private let plan: ExperimentPlan
  private let steady: SteadyState
  private let seed: UInt64

  package init(of scenario: FaultScenario, in plan: ExperimentPlan, seed: UInt64) throws {
    self.plan = plan
    self.seed = seed
    let backend = try InProcessBackend(plan, seed: seed, recorder: TraceRecorder(keepsLines: false))
    steady = try SteadyState(of: plan, on: backend, seed: seed)
    let began = backend.now
    var paused = backend.simulation
    var earlierStepCount = 0
    let result = try plan.followScenario(
      scenario, from: steady, seed: seed, on: backend,
      beforeFirstFault: { count in
        paused = backend.simulation
        earlierStepCount = count
      })
    let offset = paused.now - began
    start = paused
    length = result.window - offset
    steps = result.performedSteps.dropFirst(earlierStepCount).map { step in
      var shifted = step
      shifted.time = step.time - offset
      return shifted
    }
  }

  /// Performs the steps at their times, while the experiment's requests are sent. The lab's clock must run.
  package func play(in folder: LabFolder, onStep: @escaping (ScenarioResult.PerformedStep) -> Void) throws {
    let backend = try RealContainerBackend(folder, observer: RealProgramObserver(of: plan))
    let timed = steps.compactMap { step in step.action.map { FaultScenario.Step(action: $0, time: step.time) } }
    _ = try plan.followScenario(
      FaultScenario(name: "replay", steps: timed, window: length), from: steady, seed: seed, on: backend, onStep: onStep
    )
  }
}
