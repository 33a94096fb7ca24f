import Lessons
import ArgumentParser
import ClusterControl
import Dockerd
import LiveBackend
import OSSupport
import RealContainers
import SimBase

/// The root command. It lists the subcommands, each of which has its own file.
@main
struct Swarmlab: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "swarmlab",
    abstract: "Simulate a Docker Swarm cluster on your laptop, without Docker.",
    discussion: """
      A lab is a cluster of virtual nodes, each of which serves the Docker Engine API. `swarmlab lab ls` lists the built-in \
      lessons.

      Example:
        swarmlab up --managers 1 --workers 3
        eval "$(swarmlab env manager1)"
        docker node ls
      """,
    version: BuildInfo.version + (QuickBuild.isThisBuild ? "\nquick build; `make build` makes the optimised one" : ""),
    subcommands: [Serve.self, TerminalsVerb.self, Renew.self, ShardVerb.self, Manual.self],
    groupedSubcommands: [
      CommandGroup(
        name: "Labs", subcommands: [Up.self, Down.self, Stop.self, List.self, Status.self, Ports.self]),
      CommandGroup(
        name: "Nodes", subcommands: [ShellVerb.self, Env.self, ContextVerb.self, Exec.self, Docker.self, Dockerd.self]),
      CommandGroup(name: "Copies", subcommands: [Fork.self, Diff.self, Save.self]),
      CommandGroup(name: "Dashboard", subcommands: [Dashboard.self, Report.self]),
      CommandGroup(name: "Lab files", subcommands: [LabVerb.self]),
      CommandGroup(name: "Teaching", subcommands: [ClassVerb.self]),
      CommandGroup(
        name: "Time and faults",
        subcommands: [
          ExperimentVerb.self, WaitVerb.self, ClockVerb.self, Chaos.self, LoadVerb.self, ExplainVerb.self, Trace.self,
          ReplayVerb.self,
        ]),
    ])

  /// Runs the command line. An error is printed as one line with a remedy, and a usage error exits with 64.
  static func main() {
    do {
      let words = Array(CommandLine.arguments.dropFirst())
      if let program = ProgramAlias(calledAs: CommandLine.arguments.first) {
        throw try program.run(words, calledAs: CommandLine.arguments[0])
      }
      if CommandLine.arguments.first == SidecarProgram.path { SidecarProgram.run() }
      if CommandLine.arguments.first == DaemonSimulationServer.programName { try DaemonSimulationServer.run() }
      // dockerd parses its own arguments, including `--help` and `--version`.
      if words.first == Dockerd._commandName { throw ExitCode(DaemonProcess.run(Array(words.dropFirst()))) }
      if let docker = Docker.splitCommandLine(CommandLine.arguments) {
        throw BuiltInDocker.run(docker.arguments, at: try Docker.host(of: docker.lab, for: docker.arguments))
      }
      var command = try parseVerbs(words)
      if let verb = command as? any ControlVerb { try run(verb) } else { try command.run() }
      try Terminal.checkOutput()
    } catch let code as ExitCode {
      do { try Terminal.checkOutput() } catch {
        Terminal.writeError("swarmlab: \(error)")
        if code.isSuccess { exit(withError: ExitCode.failure) }
      }
      exit(withError: code)
    } catch let error as OutputFileError {
      Terminal.writeError("swarmlab: \(error)")
      exit(withError: ExitCode.failure)
    } catch let error as LabError {
      Terminal.writeError("swarmlab: \(error)")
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
    if case .clock(.advance(let duration)) = verb.command, duration >= .hours(24) { QuickBuild.suggestOptimising() }
    Terminal.writeWithReadableTimes(try verb.text(of: client.perform(verb.command, for: TerminalHost(variables: [:]))))
  }
}

/// The `chaos` command with `storm` added, which needs no running lab.
private struct Chaos: ParsableCommand {
  static let configuration: CommandConfiguration = ChaosVerb.configuration(adding: [StormVerb.self])
}
