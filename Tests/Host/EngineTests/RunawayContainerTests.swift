import Engine
import SimBase
import Testing
import Workloads

/// Tests that containers which never rest share one CPU.
@Suite struct RunawayContainerTests {
  @Test func twentyLoudContainersShareTheOutputOfAFewTurns() throws {
    var rig = Rig()
    let loud = try (0..<20).map { _ in try rig.start("alpine", ["sh", "-c", "sleep 60; yes"]) }
    let quiet = try rig.start("alpine", ["sh", "-c", "sleep 60; for i in 1 2 3; do sleep 0.01; echo $i; done"])
    rig.run(for: .seconds(55))
    while rig.lines(quiet).count < 3, rig.now < .zero + .seconds(90) { rig.run(for: .milliseconds(10)) }
    #expect(rig.lines(quiet) == ["1", "2", "3"])
    // Alone, `yes` writes 100,000 lines in a turn, and each container has had several turns.
    #expect(loud.reduce(0) { $0 + rig.engine.nextLogLineNumber(of: $1) } < 600_000)
  }
}
