import Chaos
import Invariants
import SimBase
import Simulation
import Testing
import World

/// Runs whole swarms under random faults, one storm per seed. The invariants must hold throughout, and the swarm must
/// converge once the faults are healed.
@Suite struct StormTests {
  static let seeds = Seeds.sweep(debug: 8, release: 2_000)

  @Test("a storm over a single node, which cannot be partitioned, takes all its steps") func singleNode() throws {
    var plan = FaultStormParameters(seed: 1_000)
    (plan.managers, plan.workers) = (1, 0)
    var (storm, steps) = (try FaultStorm(plan), 0)
    while storm.tryRunNextStep() { steps += 1 }
    #expect(steps == plan.steps)
  }

  @Test("a scheduler pass may place a task on a node that was removed after the pass began") func removedNode() throws {
    var plan = FaultStormParameters(seed: 1_061)
    (plan.managers, plan.workers) = (2, 1)
    var storm = try FaultStorm(plan)
    let report = storm.run()
    #expect(report.isClean, "\(report)")
  }

  @Test("no storm violates an invariant, and the swarm converges to the desired state afterwards") func storms() throws
  {
    var (kills, cuts, done, elections, placements) = (0, 0, 0, 0, 0)
    for seed in Self.seeds {
      var storm = try FaultStorm(FaultStormParameters(seed: seed))
      let report = storm.run()
      #expect(report.isClean, "\(report)")
      kills += report.kills
      cuts += report.cuts
      done += report.acknowledged
      elections += report.checkCounts.elections
      placements += report.checkCounts.placements
    }
    print("\(Self.seeds.count) storms: \(kills) kills, \(cuts) cuts, \(done) requests done, \(elections) elections")
    if Self.seeds.count < 8 { return }
    // Storms that did nothing have shown nothing.
    #expect(kills > Self.seeds.count && cuts > 0 && done > 5 * Self.seeds.count)
    #expect(elections > Self.seeds.count && placements > 5 * Self.seeds.count)
  }

  /// - 10: a manager that was away while its leader joined could not answer it.
  /// - 81, 113, 114, 177, 204, 206, 243, 311, 410, 577: leaders that handed over and went on proposing, followers that were
  ///   told of commits beyond their logs, members that came back under their old number without their logs.
  /// - 328, 619, 854, 1000, 1774: a member of Raft that a demoted manager left behind, and the quorum with it.
  /// - 545, 1171: nodes that knew no manager any more.
  /// - 1178: a service with a slot that counted without running.
  /// - 304, 991, and of all weathers 405, 1400, 1632: addresses given twice by a new leader, because what had them was
  ///   removed, or another asked for more, while it restored.
  static let finders: [UInt64] = [
    10, 81, 113, 114, 177, 204, 206, 243, 304, 311, 328, 410, 545, 577, 619, 854, 991, 1000, 1171, 1178, 1774,
  ]

  @Test("storms that once found a bug still pass", arguments: finders)
  func found(seed: UInt64) throws {
    try expectClean(seed, isWide: false)
  }

  @Test("storms of every fault profile that once found a bug still pass", arguments: [405, 1400, 1632])
  func foundInAllWeathers(seed: UInt64) throws { try expectClean(seed, isWide: true) }

  private func expectClean(_ seed: UInt64, isWide: Bool) throws {
    var plan = FaultStormParameters(seed: seed)
    plan.isWide = isWide  // As it was when it found something.
    var storm = try FaultStorm(plan)
    let report = storm.run()
    #expect(report.isClean, "\(report)")
  }

  @Test("the same seed gives the same storm, and a copy made midway evolves identically")
  func sameSeed() throws {
    var storm = try FaultStorm(FaultStormParameters(seed: 4))
    for _ in 0..<10 { _ = storm.tryRunNextStep() }
    var copy = storm
    var again = try FaultStorm(FaultStormParameters(seed: 4))
    let reports = [storm.run(), copy.run(), again.run()]
    #expect(Set(reports.map(\.traceHex)).count == 1)
    #expect(reports[0].log == reports[2].log && reports[0].log.count > 5)
  }

  @Test("a full invariant check after every event finds no more than the incremental check")
  func sweeps() throws {
    for seed in Seeds.sweep(debug: 1, release: 200) {
      let reports = try [InvariantChecker(), InvariantChecker(.collects, sweepsAlways: true)].map { checker in
        var storm = try FaultStorm(FaultStormParameters(seed: seed), checker: checker)
        return storm.run()
      }
      #expect(reports[1].violations.isEmpty, "\(reports[1])\n\(Seeds.replay(seed, "StormTests"))")
      // The watch changes nothing: it is the same storm.
      #expect(reports[0].traceHex == reports[1].traceHex)
      #expect(reports[1].checkCounts.sweeps > 10 * reports[0].checkCounts.sweeps)
    }
  }

  @Test("a storm reports how to reproduce it, and a failing one is shrunk to the steps that matter") func smaller()
    throws
  {
    let clean = FaultStormParameters(seed: 4)
    #expect(clean.command == "swarmlab chaos storm --seed 4")
    #expect(try FaultStorm.shrinkToMinimalFailingPlan(clean) == nil)
    var part = clean
    part.only = [2, 5]
    #expect(part.command == "swarmlab chaos storm --seed 4 --only 2,5")
    var storm = try FaultStorm(part)
    let report = storm.run()
    #expect(report.isClean && !report.log.contains { $0.contains("step 3:") })
    // What did nothing has shown nothing.
    part.only = []
    var calm = try FaultStorm(part)
    #expect(!calm.run().hadEffect)
  }
}
