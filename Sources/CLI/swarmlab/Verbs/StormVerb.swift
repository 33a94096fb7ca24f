import ArgumentParser
import Chaos
import InProcessBackend
import OSSupport

/// Raises random storms over swarms of its own and checks the laws of a swarm.
///
/// Exits with 0 if all laws held and every swarm recovered, with 1 if not, and with 2 if a storm did nothing, so that it
/// cannot tell.
struct StormVerb: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "storm",
    abstract: "Draw storms over a swarm in process: faults and requests at random, then all is mended.",
    discussion: """
      The laws of a swarm are checked at every change, and afterwards the swarm must become what its users wish. Exit codes:
      0 all clean, 1 a law was broken or a swarm did not recover, 2 a storm had no effect, so that it cannot tell.
      A storm that fails is written to storm-SEED.lab.md.
      """)

  @OptionGroup var command: StormCommand

  func run() throws {
    QuickBuild.suggestOptimising()
    let code = try command.conduct(say: Terminal.say) { report in
      let path = "storm-\(report.plan.seed).lab.md"
      if Files.exists(path) { return Terminal.say("not written: \(path) is there already") }
      do { try OutputFile(path: path).create(with: Array(report.labFile.utf8)) } catch {
        return Terminal.complain("not written: \(error)")
      }
      Terminal.say("written: `\(Terminal.program) lab run \(path)` fails in the same way")
    }
    if code != 0 { throw ExitCode(code) }
  }
}
