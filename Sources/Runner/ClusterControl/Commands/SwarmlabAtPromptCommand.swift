import ArgumentParser
import DockerCLI
import EngineTransport
import EngineTypes
import OSSupport

/// The `swarmlab` command inside the simulated shell of a lab file or dashboard. It acts on that shell's cluster.
package struct SwarmlabAtPromptCommand: ParsableCommand {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "swarmlab",
    abstract:
      "Act on this lab. `experiment` and `chaos storm` work here too. Run the other commands in your own terminal.",
    discussion: ChaosCommand.faultTable,
    subcommands: [
      ChaosCommand.self, ClockCommand.self, ExplainCommand.self, LoadTestCommand.self, VirtualTimeWaitCommand.self,
    ])

  package init() {}

  /// Returns the subcommands that may follow these arguments, for tab completion.
  package static func completions(after words: [String]) -> [String] {
    let verb = words.isEmpty ? self : verbs.first { [$0._commandName] == words }
    return verb?.verbs.map { $0._commandName } ?? []
  }

  /// Runs a command line, and returns its exit status. `labNames` are the values that `--name` may have for this lab.
  package static func runCommandLine(
    _ words: [String], on backend: any ClusterBackend, named names: [String], for program: any CLIHost & BlockingWaiter,
    onlyLooking: Bool
  ) -> Int {
    do {
      if words.first == "experiment" {
        return try backend.perform(.experiment(Array(words.dropFirst())), for: program).exitStatus ?? 2
      }
      if words.starts(with: ["chaos", "storm"]) {
        return try backend.perform(.storm(Array(words.dropFirst(2))), for: program).exitStatus ?? 2
      }
      var parsed = try parseCommandLine(words)
      guard let verb = parsed as? any ClusterControlSubcommand else {
        try parsed.run()
        return 0
      }
      guard (names + [LabName.standard]).contains(verb.lab.name) else {
        throw LabError.malformed("--name \(verb.lab.name): this prompt reaches only its own lab; leave the option out.")
      }
      if onlyLooking, !verb.command.isReadOnly {
        throw LabError.malformed(
          "\(words.joined(separator: " ")): a check must not change the lab; move this into its solution.")
      }
      program.write(Array(try verb.promptOutputText(of: backend.perform(verb.command, for: program)).utf8), to: .output)
      return 0
    } catch let error as LabError {
      program.write(Array("swarmlab: \(error)\n".utf8), to: .error)
      return Int(error.exitCode)
    } catch {
      let text = fullMessage(for: error, columns: 80)
      let code = exitCode(for: error)
      if !text.isEmpty { program.write(Array((text + "\n").utf8), to: code.isSuccess ? .output : .error) }
      return Int(code.rawValue)
    }
  }
}
