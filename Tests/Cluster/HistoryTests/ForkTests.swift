import Chaos
import EngineTypes
import SimBase
import SimKernel
import Simulation
import Testing
import World

/// Tests determinism: a copied world evolves like its original, and replaying a journal of inputs gives the same hash.
@Suite struct ForkTests {
  static let seeds = Seeds.sweep(debug: 20, release: 500)

  @Test("a world copied at a random instant of a storm evolves identically to its copy") func fork() throws {
    for seed in Self.seeds {
      var rng = SeededRNG(seed: seed, label: "test/fork")
      var storm = try FaultStorm(FaultStormParameters(seed: seed))
      for _ in 0..<rng.int(in: 1..<12) { _ = storm.tryRunNextStep() }
      var copies = [storm.lab.world, storm.lab.world]
      let durations = (0..<20).map { _ in rng.duration(in: .zero ..< .seconds(4)) }
      for place in copies.indices {
        for duration in durations { copies[place].run(until: copies[place].now + duration) }
      }
      #expect(copies[0].traceHash == copies[1].traceHash, "\(Seeds.replay(seed, "ForkTests"))")
      // The original is where it was, and goes on as if there were no copies.
      let before = storm.lab.world.traceHash
      var third = storm.lab.world
      for duration in durations { third.run(until: third.now + duration) }
      #expect(third.traceHash == copies[0].traceHash && storm.lab.world.traceHash == before)
    }
  }

  @Test("changing a world does not affect its copy") func apart() throws {
    var lab = try Simulation.makeSwarm(managers: 3, workers: 2, seed: 1)
    var other = lab
    other.applyFault(.kill(HostID(0)))
    other.advance(by: .seconds(30))
    lab.advance(by: .seconds(30))
    var again = try Simulation.makeSwarm(managers: 3, workers: 2, seed: 1)
    again.advance(by: .seconds(30))
    #expect(lab.world.traceHash == again.world.traceHash && lab.world.traceHash != other.world.traceHash)
  }

  @Test("replaying recorded inputs at their original times reproduces the history") func replay() throws {
    for seed in Self.seeds {
      let lab = try DeterminismTestScenario.run(seed: seed, recorder: TraceRecorder(keepsLines: false))
      let recorder = try #require(lab.recorder)
      #expect(recorder.inputs.count > 8)
      var world = World(lab.world.plan)
      recorder.replay(on: &world, to: lab.now)
      #expect(world.traceHash == lab.world.traceHash, "\(Seeds.replay(seed, "ForkTests"))")
      #expect(world.handledEvents == lab.world.handledEvents)
    }
  }

  @Test("a diverging history is detected at the first event that differs") func difference()
    throws
  {
    let mine = try #require(DeterminismTestScenario.run(seed: 1, recorder: TraceRecorder()).recorder)
    let same = try #require(DeterminismTestScenario.run(seed: 1, recorder: TraceRecorder()).recorder)
    let other = try #require(DeterminismTestScenario.run(seed: 2, recorder: TraceRecorder()).recorder)
    #expect(mine.lines == same.lines && mine.firstDifference(from: same) == nil)
    let first = try #require(mine.firstDifference(from: other))
    #expect(first.mine.number == first.theirs.number && first.mine.number < 50)
  }
}
