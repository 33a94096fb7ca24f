import Chaos
import SimBase
import Simulation
import World

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Benchmarks and determinism checks for swarmlab's developers; not part of the product.
///
/// - `swarmlab-bench [ROW… | simulation | served]`: measure, and print a table row for each;
/// - `swarmlab-bench history N`: hashes of the standard history, a line per seed;
/// - `swarmlab-bench events SEED`: that history, a line per event;
/// - `swarmlab-bench storm FROM TO`: run storms, and print the reports of those that fail;
/// - `swarmlab-bench fuzz SEED FROM TO FILE`, `fuzz-samples`: see `scripts/fuzz`;
/// - `swarmlab-bench shrink SEED`: the report of the smallest part of a storm that still fails.
@main struct BenchmarkTool {
  static func main() {
    let arguments = Array(CommandLine.arguments.dropFirst())
    do {
      switch arguments.first {
      case "history": try printSimulationTraceHashes(seedCount: UInt64(arguments.dropFirst().first ?? "") ?? 50)
      case "events": try printSimulationEvents(seed: UInt64(arguments.dropFirst().first ?? "") ?? 1)
      case "storm":
        let from = UInt64(arguments.dropFirst().first ?? "") ?? 1
        try runRandomFaultTests(seeds: from...max(from, UInt64(arguments.dropFirst(2).first ?? "") ?? from))
      case "fuzz-samples": try Fuzzer(seed: 1).requireSamplesAreAccepted()
      case "fuzz" where arguments.count == 5:
        let numbers = arguments[1...3].map { Int($0) ?? 0 }
        try Fuzzer(seed: UInt64(numbers[0])).runCases(numbers[1]..<numbers[2], recordingInputAt: arguments[4])
      case "shrink": try printSmallestFailingFaultRun(seed: UInt64(arguments.dropFirst().first ?? "") ?? 1)
      default: try BenchmarkRunner.runBenchmarks(only: arguments)
      }
    } catch {
      print("swarmlab-bench: \(error)")
      exit(1)
    }
  }

  private static func printSimulationTraceHashes(seedCount count: UInt64) throws {
    for seed in 1...max(1, count) {
      let world = try DeterminismTestScenario.run(seed: seed).world
      print("\(seed) \(world.traceHex) \(world.handledEvents)")
    }
  }

  private static func printSimulationEvents(seed: UInt64) throws {
    let lab = try DeterminismTestScenario.run(seed: seed, recorder: TraceRecorder())
    for line in lab.recorder?.lines ?? [] { print(line) }
  }

  private static func printSmallestFailingFaultRun(seed: UInt64) throws {
    guard let plan = try FaultStorm.shrinkToMinimalFailingPlan(FaultStormParameters(seed: seed)) else {
      return print("the storm of seed \(seed) is clean")
    }
    var storm = try FaultStorm(plan)
    print(storm.run())
  }

  private static func runRandomFaultTests(seeds: ClosedRange<UInt64>) throws {
    var failures: [UInt64] = []
    var events = UInt64(0)
    var recovery = Duration.zero
    var seconds = Int64(0)
    let took = try BenchmarkClock.time {
      for seed in seeds {
        var storm = try FaultStorm(FaultStormParameters(seed: seed))
        let report = storm.run()
        events += report.events
        recovery = max(recovery, report.recovery)
        seconds += (report.end - .zero).seconds
        if !report.isClean || seeds.count == 1 { print(report) }
        if !report.isClean { failures.append(seed) }
      }
    }
    print(
      "\(seeds.count) storms, \(failures.count) failed \(failures), \(events) events, \(seconds) virtual seconds, "
        + "slowest recovery \(recovery), \(Int(took.wall * 1000)) ms")
    if !failures.isEmpty { exit(1) }
  }
}
