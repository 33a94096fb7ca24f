import Capture
import ClusterControl
import EngineTypes
import Experiment
import InProcessBackend
import OSSupport
import SimBase
import SimKernel
import Simulation
import World

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A captured swarm that has been restored in this process, as an experiment does, for `swarmlab up --from`.
struct CapturedLab {
  let run: SimulatedRun
  private let swarm: CapturedSwarm
  /// A line for each difference from the real swarm.
  private let differences: [String]
  private let unlockKey: String

  /// Reads a captured swarm. Returns nil if the file does not begin like JSON, in any encoding.
  static func readSwarm(at path: String) throws(LabError) -> CapturedSwarm? {
    guard Files.isRegularFile(path), let file = fopen(path, "r") else { return nil }
    defer { fclose(file) }
    var start = [UInt8](repeating: 0, count: 512)
    let count = fread(&start, 1, 512, file)
    let isJSON = start.prefix(count).first { (0x21...0x7E).contains($0) } == UInt8(ascii: "{")
    return isJSON ? try CapturedSwarm(contentsOf: path) : nil
  }

  init(_ swarm: CapturedSwarm, seed: UInt64, speed: Double) throws {
    self.swarm = swarm
    if swarm.tasks.count >= 500 { DebugBuildWarning.printOptimisedBuildHint() }
    var spec = ExperimentSpec()
    spec.captured = swarm
    do {
      let plan = try ExperimentPlan(spec, ExperimentInputReader(RecordedExperimentInput()))
      let backend = try InProcessBackend(plan, seed: seed, recorder: TraceRecorder(keepsLines: false))
      differences = try plan.restoreCapturedSwarm(on: backend)
      let answer = backend.simulation.sendAndWait(toNode: 0, request: EngineRequest("GET", "/swarm/unlockkey"))
      unlockKey = (try? JSON.parse(answer?.body ?? []))?["UnlockKey"].string ?? ""
      run = SimulatedRun(plan: plan, simulation: backend.simulation, speed: speed)
    } catch {
      let reason = (error as? ExperimentError)?.reason ?? (error as? SwarmSetupError)?.reason ?? "\(error)"
      throw LabError.refused("the captured swarm cannot be restored: \(reason.printable)")
    }
  }

  /// Says where the lab comes from, and how it differs.
  func printNotes() {
    CommandLineIO.printLine("Restored from the capture of \(swarm.managerName) at \(swarm.capturedAt).".printable)
    CommandLineIO.printLine("Programs are models or stand-ins, volumes are empty, and IDs are new.")
    for line in differences { CommandLineIO.printLine("  - " + line) }
    if !unlockKey.isEmpty {
      CommandLineIO.printLine("The swarm is autolocked. Keep this lab's own key, for `docker swarm unlock` after")
      CommandLineIO.printLine("a manager or the lab has restarted: \(unlockKey)")
    }
    CommandLineIO.printLine("")
  }
}
