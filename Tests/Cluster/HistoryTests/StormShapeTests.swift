import SimBase
import SwarmModel
import Testing

@testable import Chaos

/// Storms over clusters that are smaller or larger than the usual one.
@Suite struct StormShapeTests {
  private func run(seed: UInt64, managers: Int, workers: Int) throws -> FaultStormReport {
    var plan = FaultStormParameters(seed: seed)
    plan.managers = managers
    plan.workers = workers
    var storm = try FaultStorm(plan)
    return storm.run()
  }

  @Test(
    "a storm asks a cluster without workers only for what it can run",
    arguments: [(820_103, 1), (820_104, 1), (1_016, 4)] as [(UInt64, Int)])
  func smallCluster(seed: UInt64, managers: Int) throws {
    let report = try run(seed: seed, managers: managers, workers: 0)
    #expect(report.isClean, "\(report)")
  }

  @Test("each storm step is logged, and the summary counts the skipped ones")
  func skippedSteps() throws {
    let report = try run(seed: 1_000, managers: 1, workers: 0)
    for step in 1...report.plan.steps { #expect(report.log.contains { $0.includes("step \(step): ") }) }
    let skipped = report.log.count { $0.includes(": skipped: ") }
    #expect(skipped > 0 && report.summary.includes(" \(skipped) steps skipped"))
  }

  @Test("an update of a global service has time for each of its batches, and the recovery outlasts two of them")
  func timeouts() {
    var spec = ServiceSpec()
    spec.mode = .global
    spec.update = UpdateConfig()
    #expect(FaultStormTimeouts.updateTimeout(of: spec, nodeCount: 6) == .seconds(120))
    #expect(FaultStormTimeouts.recoveryTimeout(nodeCount: 6) == .seconds(600))
    let update = FaultStormTimeouts.updateTimeout(of: spec, nodeCount: 100)
    #expect(update > .seconds(100 * 5))
    #expect(FaultStormTimeouts.recoveryTimeout(nodeCount: 100) > update + update)
  }
}
