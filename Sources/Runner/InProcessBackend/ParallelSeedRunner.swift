import ArgumentParser
import DockerCLI
import Experiment
import NIOConcurrencyHelpers
import OSSupport
import SimBase

/// Simulates an experiment's seeds on several threads. A seed's result depends on nothing but the seed.
package enum ParallelSeedRunner {
  /// Simulates the plans for every seed on up to `jobs` threads, and returns the results in the order of `seeds`.
  /// `progress` is called after each run, on any of the threads.
  package static func runPlans(
    _ plans: [ExperimentPlan], seeds: [UInt64], jobs: Int?, progress: @escaping @Sendable () -> Void = {}
  ) -> [SeedResult] {
    let state = NIOLockedValueBox((unclaimed: seeds[...], results: [UInt64: SeedResult]()))
    func simulateRemainingSeeds() {
      while let seed = state.withLockedValue({ $0.unclaimed.popFirst() }) {
        let result = simulateExperimentPlans(plans, seed: seed, progress: progress)
        state.withLockedValue { $0.results[seed] = result }
      }
    }
    let helpers = (1..<max(1, min(jobs ?? CurrentProcess.coreCount, seeds.count))).map { _ in
      let ended = BinarySemaphore()
      startThread {
        simulateRemainingSeeds()
        ended.signal()
      }
      return ended
    }
    simulateRemainingSeeds()
    for helper in helpers { helper.wait() }
    return state.withLockedValue { state in seeds.compactMap { state.results[$0] } }
  }

  private static func simulateExperimentPlans(_ plans: [ExperimentPlan], seed: UInt64, progress: () -> Void)
    -> SeedResult
  {
    var result = SeedResult()
    for plan in plans {
      do {
        result.runs += try plan.runAllScenarios(
          seed: seed, makeBackend: { try InProcessBackend(plan, seed: seed) }, afterScenario: progress)
      } catch {
        result.runs += plan.scenarios.map { _ in
          ScenarioResult(seed: seed, undecided: "the swarm could not be formed: \(error)")
        }
      }
    }
    return result
  }

  /// Runs `swarmlab experiment` from a lab's simulated shell, reading that shell's files. The experiment uses separate
  /// swarms and does not advance the lab's clock.
  package static func runExperimentCommand(_ arguments: [String], in host: any CLIHost) throws(LabError) -> Int {
    do {
      let command = try InLabExperimentCommand.parse(arguments).command
      let code = try command.runAndReport(
        in: host, reading: ExperimentInputReader(host), openCommand: { _, _ in "" },
        simulate: { runPlans($0, seeds: $1, jobs: 1) }
      ) { plans, seeds in
        if seeds.count * plans.flatMap(\.scenarios).count > 1_000 {
          throw ExperimentError.badInput(
            "at a lab's prompt an experiment has 1000 runs at most; type it in your own terminal.")
        }
        return runPlans(plans, seeds: seeds, jobs: 1)
      }
      return Int(code)
    } catch let error as ExperimentError { throw error.labError } catch {
      let code = InLabExperimentCommand.exitCode(for: error)
      host.write(
        Array((InLabExperimentCommand.fullMessage(for: error, columns: 80) + "\n").utf8),
        to: code.isSuccess ? .output : .error)
      return Int(code.rawValue)
    }
  }
}

private struct InLabExperimentCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "experiment", _superCommandName: "swarmlab")

  @OptionGroup var command: ExperimentRunOptions
}
