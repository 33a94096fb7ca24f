import Applications
import ArgumentParser
import ClusterControl
import EngineTypes
import ExperimentBackends
import ExperimentPlanning
import InProcessBackend
import LabClient
import LabFiles
import LabStore
import OSSupport
import Scenarios
import SimBase
import Simulation
import World

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Implements `swarmlab experiment --open`. It repeats one run of an experiment in this process, stops at the moment
/// when the fault is injected, and creates a lab from that state.
struct ExperimentRunLabCreator {
  let plans: [ExperimentPlan]
  let lab: LabNameOption

  func openScenarioAsLab(_ title: String, seed: UInt64, replays: Bool) throws {
    let all = plans.flatMap { plan in plan.scenarios.map { (plan: plan, scenario: $0, title: plan.title(of: $0)) } }
    guard let (plan, scenario, _) = all.first(where: { $0.title == title }) else {
      throw ExperimentError.badInput(
        "--open: there is no scenario '\(title)'; there are: \(all.map(\.title).joined(separator: "; ")).")
    }
    let run = try RunReplay(of: scenario, in: plan, seed: seed)
    let source = LabSource(plan, seed: seed) { folder, configuration in
      try LabOpener(folder, configuration, progress: { _ in }, remark: { CommandLineIO.writeError($0) })
        .importHistory(of: run.start)
    }
    try LabUpCommand.parse(["--name=" + lab.name]).startLabServer(from: source) { _, _, _ in }
    let heading = "Lab \(lab.name) is seed \(seed) of \"\(title)\"".printable
    if replays { try replay(run, heading: heading) } else { printSteps(of: run, heading: heading) }
  }

  private func command(_ verb: String, _ rest: String = "") -> String {
    "\(CommandLineIO.program) \(verb)\(lab.nameArgument) \(rest)".trimmed()
  }

  private func replay(_ run: RunReplay, heading: String) throws {
    let folder = try lab.existingLabFolder()
    let address = try DashboardCommand.fetchDashboardURL(of: folder)
    CommandLineIO.printLine(
      "\(heading). The replay takes \(run.length.seconds) s at the clock's speed; Ctrl+C ends it.\nDashboard: \(address)"
    )
    try DashboardCommand.openInBrowser(address)
    let control = try LabControlSocketClient(folder)
    try waitForPage(of: control)
    _ = try control.post("/clock/resume", [:])
    try run.play(in: folder) { CommandLineIO.printLine("  at \($0.time.tenths) s: \($0.command)".printable) }
    CommandLineIO.printLine(
      "The run is over, and the lab goes on. The dashboard's timeline goes back to any moment of it.")
  }

  /// Waits until a page reads the lab's feed, so that the first fault is seen. A script waits only briefly.
  private func waitForPage(of control: LabControlSocketClient) throws {
    let seconds = CommandLineIO.isInteractive ? 120 : 10
    CommandLineIO.printLine("The replay begins when the dashboard is open, or after \(seconds) s.")
    for _ in 0..<seconds * 10 {
      if try control.get("/viewers")["count"] != 0 { return }
      usleep(100_000)
    }
  }

  private func printSteps(of run: RunReplay, heading: String) {
    CommandLineIO.printLine("\(heading), paused just before its fault. The run went on like this:")
    var time = Duration.zero
    for step in run.steps {
      if step.time - time >= .milliseconds(200) {
        CommandLineIO.printLine("  " + command("clock advance", "\((step.time - time).tenths)s"))
        time = step.time
      }
      let words = step.commandToType.split(separator: " ", maxSplits: 2).map(String.init)
      CommandLineIO.printLine(
        "  " + (words.count == 3 && words[0] == "swarmlab" ? command(words[1], words[2]) : step.commandToType).printable
      )
    }
    CommandLineIO.printLine(
      "`\(command("clock resume"))` lets time pass, as docker commands need; `\(command("dashboard"))` shows the swarm. With --replay, the steps are done for you."
    )
  }
}
