import ArgumentParser
import Chaos
import SimBase
import Simulation

/// The options and logic of `swarmlab chaos storm`.
package struct ChaosStormOptions: ParsableArguments {
  @Option(parsing: .unconditional, help: "The seed of the first storm. Each further storm uses the next seed.")
  var seed: UInt64 = 1
  @Option(parsing: .unconditional, help: "The number of storms.") var count: UInt64 = 1
  @Option(parsing: .unconditional, help: "The number of managers in each swarm.") var managers = 3
  @Option(parsing: .unconditional, help: "The number of workers in each swarm.") var workers = 3
  @Option(help: ArgumentHelp("Run only these steps, written as a failure prints them.", valueName: "steps"))
  var only: String?
  @Flag(
    help: ArgumentHelp("Override the seed's choice of fault types: all types, or only node and network failures."))
  var breadth: FaultTypeSelection?
  @Flag(help: "Print every step, also for a storm that passes.") var verbose = false
  @Flag(inversion: .prefixedNo, help: "Reduce a failing storm to the fewest steps that still fail.") var shrink =
    true

  /// Whether a storm uses all fault types, or only node and network failures.
  enum FaultTypeSelection: EnumerableFlag {
    case wide
    case narrow
  }

  package init() {}

  package func validate() throws {
    if !(1...9).contains(managers) || !(0...100).contains(workers) {
      throw ValidationError(
        "--managers \(managers) --workers \(workers): a storm takes 1 to 9 managers and at most 100 workers.")
    }
    if count == 0 { throw ValidationError("--count 0: write the number of storms, 1 or more.") }
    if count > .max - seed { throw ValidationError("--seed \(seed) --count \(count): seeds end below \(UInt64.max).") }
    if let only, steps == nil {
      throw ValidationError("--only \(only): write the numbers of steps, up to 1000, with commas: 3,7,12.")
    }
  }

  private var steps: [Int]? {
    guard let only else { return nil }
    let numbers = only.split(separator: ",").map { Int($0) }
    let steps = numbers.compactMap { $0 }.sorted()
    return steps.count == numbers.count && steps.allSatisfy((0...1_000).contains) ? steps : nil
  }

  /// Runs the storms, and returns the exit code. `saveReport` receives the minimised report of each storm that fails.
  package func runStorms(printLine: (String) -> Void, saveReport: (FaultStormReport) throws -> Void) throws -> Int32 {
    var failed = 0
    var idle = 0
    for number in seed..<(seed + count) {
      var plan = FaultStormParameters(seed: number)
      plan.managers = managers
      plan.workers = workers
      plan.only = steps
      if let breadth { plan.isWide = breadth == .wide }
      printLine("\(plan)")
      var report = try runStorm(plan)
      if verbose || !report.isClean { report.log.forEach(printLine) }
      report.findings.forEach(printLine)
      printLine(report.summary)
      if !report.isClean {
        failed += 1
        if shrink && only == nil, let smaller = try shrinkFailingPlan(plan) {
          printLine("smaller: \(smaller.command)")
          report = try runStorm(smaller)
        }
        try saveReport(report)
      } else if !report.hadEffect {
        idle += 1
        printLine("inconclusive: no fault was injected, or nothing was written")
      }
    }
    if failed > 0 { return 1 }
    return idle > 0 ? 2 : 0
  }

  private func runStorm(_ plan: FaultStormParameters) throws -> FaultStormReport {
    do throws(SwarmSetupError) {
      var storm = try FaultStorm(plan)
      return storm.run()
    } catch { throw ValidationError("the swarm could not be formed: \(error.reason)") }
  }

  private func shrinkFailingPlan(_ plan: FaultStormParameters) throws -> FaultStormParameters? {
    do throws(SwarmSetupError) { return try FaultStorm.shrinkToMinimalFailingPlan(plan) } catch { return nil }
  }
}
