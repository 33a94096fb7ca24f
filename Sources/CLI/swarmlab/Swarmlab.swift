import ArgumentParser
import Control
import Dockerd
import LiveBackend
import OSSupport
import RealContainers
import SimBase

/// The command `swarmlab`: it only lists its verbs; each has a file of its own.
@main
struct Swarmlab: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "swarmlab",
    abstract: "A Docker Swarm on your laptop, without Docker.",
    discussion: """
      `swarmlab up` makes a lab: virtual nodes that the docker CLI talks to as to real ones. \
      `swarmlab env NODE` points your docker at one of them. `swarmlab lab ls` lists the lessons.
      """,
    version: Build.version + (QuickBuild.isThisBuild ? "\nquick build; `make build` makes the optimised one" : ""),
    subcommands: [Serve.self, TerminalsVerb.self, Renew.self, ShardVerb.self, Manual.self],
    groupedSubcommands: [
      CommandGroup(
        name: "Labs", subcommands: [Up.self, Down.self, Stop.self, List.self, Status.self, Ports.self]),
      CommandGroup(
        name: "Nodes", subcommands: [ShellVerb.self, Env.self, ContextVerb.self, Exec.self, Docker.self, Dockerd.self]),
      CommandGroup(name: "Copies", subcommands: [Fork.self, Diff.self, Save.self]),
      CommandGroup(name: "Pages", subcommands: [Dashboard.self, Report.self]),
      CommandGroup(name: "Labs as files", subcommands: [LabVerb.self]),
      CommandGroup(name: "Teaching", subcommands: [ClassVerb.self]),
      CommandGroup(
        name: "Time and faults",
        subcommands: [
          ExperimentVerb.self, WaitVerb.self, ClockVerb.self, Chaos.self, LoadVerb.self, ExplainVerb.self, Trace.self,
          ReplayVerb.self,
        ]),
    ])

  /// Runs the command line. Errors of ours are a line each, with what to try; those of the command line exit with 64.
  static func main() {
    do {
      let words = Array(CommandLine.arguments.dropFirst())
      if let program = Program(calledAs: CommandLine.arguments.first) {
        throw try program.run(words, calledAs: CommandLine.arguments[0])
      }
      if CommandLine.arguments.first == PlugProgram.path { PlugProgram.run() }
      if CommandLine.arguments.first == DaemonWorld.programName { try DaemonWorld.run() }
      // Its words are dockerd's to read, `--help` and `--version` too.
      if words.first == Dockerd._commandName { throw ExitCode(DaemonProcess.run(Array(words.dropFirst()))) }
      if let docker = Docker.words(CommandLine.arguments) {
        throw BuiltInDocker.run(docker.arguments, at: try Docker.host(of: docker.lab, for: docker.arguments))
      }
      var command = try parseVerbs(words)
      if let verb = command as? any ControlVerb { try run(verb) } else { try command.run() }
      try Terminal.checkOutput()
    } catch let code as ExitCode {
      do { try Terminal.checkOutput() } catch {
        Terminal.complain("swarmlab: \(error)")
        if code.isSuccess { exit(withError: ExitCode.failure) }
      }
      exit(withError: code)
    } catch let error as OutputFileError {
      Terminal.complain("swarmlab: \(error)")
      exit(withError: ExitCode.failure)
    } catch let error as LabError {
      Terminal.complain("swarmlab: \(error)")
      exit(withError: ExitCode(error.exitCode))
    } catch {
      exit(withError: error)
    }
  }

  private static func run(_ verb: any ControlVerb) throws {
    let client = try verb.lab.client()
    if case .wait = verb.command {
      try PausedClockNotice.refuseIfPaused(verb.lab.existing(), "the wait would never end")
    }
    if case .clock(.advance(let span)) = verb.command, span >= .hours(24) { QuickBuild.suggestOptimising() }
    Terminal.write(try verb.text(of: client.perform(verb.command, for: TerminalHost(variables: [:]))))
  }
}

/// `chaos` with the verb that needs no lab.
private struct Chaos: ParsableCommand {
  static let configuration: CommandConfiguration = ChaosVerb.configuration(adding: [StormVerb.self])
}
