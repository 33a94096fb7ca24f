import ArgumentParser
import ClusterControl
import Dockerd
import ExperimentBackends
import Lessons
import LiveBackend
import OSSupport
import RealContainers
import SimBase

/// The root command. It lists the subcommands, each of which has its own file.
@main
struct SwarmlabCommand: ParsableCommand {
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
    version: BuildVersion.version + "\n" + BuildVersion.origin
      + (DebugBuildWarning.isThisBuild ? "\nquick build; `make build` makes the optimised one" : ""),
    subcommands: [
      ServeLabCommand.self, ServeDashboardTerminalsCommand.self, RecreateLabCommand.self,
      PrepareLessonCommand.self, RunExperimentShardCommand.self,
      ManPageCommand.self,
    ],
    groupedSubcommands: [
      CommandGroup(
        name: "Labs",
        subcommands: [
          LabUpCommand.self, LabDownCommand.self, StopLabCommand.self, ListLabsCommand.self, LabStatusCommand.self,
          ListPortsCommand.self,
        ]),
      CommandGroup(
        name: "Nodes",
        subcommands: [
          OpenShellCommand.self, ShellEnvCommand.self, CreateNodeContextCommand.self, NodeExecCommand.self,
          BuiltInDockerCommand.self, DockerdCommand.self,
        ]),
      CommandGroup(
        name: "Copies",
        subcommands: [ForkLabCommand.self, DiffLabsCommand.self, SaveLabCommand.self, CaptureSwarmCommand.self]),
      CommandGroup(name: "Images", subcommands: [ImagesCommand.self]),
      CommandGroup(name: "Dashboard", subcommands: [DashboardCommand.self, HistoryReportCommand.self]),
      CommandGroup(name: "Lab files", subcommands: [LabFilesCommand.self]),
      CommandGroup(name: "Teaching", subcommands: [ClassroomCommand.self]),
      CommandGroup(
        name: "Time and faults",
        subcommands: [
          RunExperimentCommand.self, PlanCommand.self, VirtualTimeWaitCommand.self, ClockCommand.self,
          ChaosCommandGroup.self,
          LoadTestCommand.self, ExplainCommand.self, PrintTraceHashCommand.self,
          ReplayJournalCommand.self,
        ]),
    ])

  /// Runs the command line. An error is printed as one line with a remedy, and a usage error exits with 64.
  static func main() {
    ContainerFirstProcess.restoreTerminationSignals()
    PromptExperiment.install { arguments, host throws(LabError) in
      try ParallelSeedRunner.runExperimentCommand(arguments, in: host)
    }
    do {
      let arguments = Array(CommandLine.arguments.dropFirst())
      if let program = BuiltInProgramAlias(calledAs: CommandLine.arguments.first) {
        throw try program.run(arguments, calledAs: CommandLine.arguments[0])
      }
      if let name = CommandLine.arguments.first?.split(separator: "/").last,
        let program = OpenSSHProgram(rawValue: String(name))
      {
        throw program.run(arguments)
      }
      if CommandLine.arguments.first == NetworkSidecarProgram.path { NetworkSidecarProgram.run() }
      if CommandLine.arguments.first == SharedSimulationServer.programName { try SharedSimulationServer.run() }
      // dockerd parses its own arguments, including `--help` and `--version`.
      if arguments.first == DockerdCommand._commandName {
        throw ExitCode(DaemonProcess.run(arguments: Array(arguments.dropFirst())))
      }
      if arguments.first == PlanCommand._commandName {
        throw try PlanCommand.run(arguments: Array(arguments.dropFirst()))
      }
      if let docker = BuiltInDockerCommand.splitCommandLine(CommandLine.arguments) {
        throw BuiltInDockerCLIRunner.run(
          docker.arguments,
          dockerHost: try BuiltInDockerCommand.resolveDockerHost(ofLab: docker.lab, arguments: docker.arguments))
      }
      var command = try parseCommandLine(arguments)
      if let verb = command as? any ClusterControlSubcommand { try runControlCommand(verb) } else { try command.run() }
      try CommandLineIO.throwIfOutputFailed()
    } catch let code as ExitCode {
      do { try CommandLineIO.throwIfOutputFailed() } catch {
        CommandLineIO.writeError("swarmlab: \(error)")
        if code.isSuccess { exit(withError: ExitCode.failure) }
      }
      exit(withError: code)
    } catch let error as OutputFileError {
      CommandLineIO.writeError("swarmlab: \(error)")
      exit(withError: ExitCode.failure)
    } catch let error as LabError {
      CommandLineIO.writeError("swarmlab: \(error)")
      exit(withError: ExitCode(error.exitCode))
    } catch {
      exit(withError: error)
    }
  }

  private static func runControlCommand(_ subcommand: any ClusterControlSubcommand) throws {
    let reply = try perform(subcommand)
    CommandLineIO.printWithReadableVirtualTimes(try subcommand.outputText(of: reply))
    let status = subcommand.exitStatus(of: reply)
    if status != 0 { throw ExitCode(status) }
  }

  private static func perform(_ subcommand: any ClusterControlSubcommand) throws -> ControlReply {
    if let explain = subcommand as? ExplainCommand, explain.readsRealSwarm {
      return try RealSwarmExplainer.explain(explain)
    }
    let client = try subcommand.lab.makeControlClient()
    if case .wait = subcommand.command {
      try PausedClockWarningPrinter.throwIfPaused(
        subcommand.lab.existingLabFolder(), consequence: "the wait would never end")
    }
    if case .clock(.advance(let duration)) = subcommand.command, duration >= .hours(24) {
      DebugBuildWarning.printOptimisedBuildHint()
    }
    return try client.perform(subcommand.command, for: CurrentProcessCLIHost(variables: [:]))
  }
}

/// The `swarmlab chaos` command group, extended with the `storm` subcommand, which needs no running lab.
private struct ChaosCommandGroup: ParsableCommand {
  static let configuration: CommandConfiguration = ChaosCommand.makeConfiguration(addingSubcommands: [
    ChaosStormCommand.self
  ])
}
