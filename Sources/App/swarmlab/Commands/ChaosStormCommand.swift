import ArgumentParser
import Chaos
import InProcessBackend
import OSSupport

/// Runs "storms", which are random sequences of faults and requests, against in-process swarms, and checks the swarm's
/// invariants.
///
/// Exits with 0 if all invariants held and every swarm recovered, with 1 if not, and with 2 if a storm had no effect.
struct ChaosStormCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "storm",
    abstract: "Test the simulator with random faults and requests.",
    usage: "swarmlab chaos storm [<options>]",
    discussion: """
      Each storm runs on a new in-process swarm, whose invariants are checked at every change. Then all faults are healed, \
      and the swarm must converge to its desired state. A failing storm is written to storm-SEED.lab.md.

      Exit status: 0 if all storms passed, 1 if an invariant was broken or a swarm did not recover, 2 if a storm had no effect.

      Example:
        swarmlab chaos storm --seed 1 --count 20
      """)

  @OptionGroup var command: ChaosStormOptions

  func run() throws {
    DebugBuildWarning.printOptimisedBuildHint()
    let code = try command.runStorms(printLine: CommandLineIO.printLine) { report in
      let path = "storm-\(report.plan.seed).lab.md"
      if Files.exists(path) { return CommandLineIO.printLine("not written: \(path) is there already") }
      do { try CommandOutputFile(path: path).create(with: Array(report.labFile.utf8)) } catch {
        return CommandLineIO.writeError("not written: \(error)")
      }
      CommandLineIO.printLine("written: `\(CommandLineIO.program) lab run \(path)` fails in the same way")
    }
    if code != 0 { throw ExitCode(code) }
  }
}
