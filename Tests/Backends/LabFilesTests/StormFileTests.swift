import InProcessBackend
import SimKernel
import Simulation
import Testing
import World

@testable import Chaos
@testable import LabFiles

@Suite struct StormFileTests {
  @Test("a failing storm's lab file describes the violation and replays the same storm") func file() throws {
    var plan = FaultStormParameters(seed: 3)
    plan.only = [2, 5]
    var storm = try FaultStorm(plan)
    // In the place of a bug: managers that never come back.
    let report = storm.run { harmed in for number in 0..<2 { harmed.lab.applyFault(.kill(HostID(number))) } }
    #expect(!report.isClean && report.labFile.contains("\nUNMET "))
    let document = try LabDocument(report.labFile)
    let run = LabRunner(document, file: "storm-3.lab.md", on: try InProcessBackend(document, seed: 1)).runToEnd()
    #expect(report.labFile.contains("$ swarmlab chaos storm --seed 3 --only 2,5 "))
    #expect(run.isPassed && run.steps.map(\.actual) == [["clean"]], "\(run.text)")
  }
}
