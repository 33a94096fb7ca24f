import ArgumentParser
import Compose
import Control
import DockerCLI
import LabStore
import OSSupport

/// Runs a command on a node.
struct Exec: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "exec",
    abstract: "Run a command on a node: `exec node1 docker swarm init`, `exec node1 ping node2`, `exec node1 sh`.",
    usage: "swarmlab exec [--name <lab>] <node> <command> ...")

  @OptionGroup var lab: LabOption
  @Argument(help: "The node.") var node: String
  @Argument(parsing: .captureForPassthrough, help: "The command and its arguments.") var command: [String] = []

  func run() throws {
    let folder = try lab.existing()
    try folder.checkMachine(node)
    try folder.checkRuns()
    let words = command.first == "--" ? Array(command.dropFirst()) : command
    guard let program = words.first else {
      Terminal.complain(
        "swarmlab: \(node): which command? `swarmlab exec \(node) docker ps`, or `sh` for a shell there.")
      throw ExitCode(64)
    }
    // With the terminal's own files at hand: `docker stack deploy -c` means one of those.
    if program == "docker" { throw BuiltInDocker.run(Array(words.dropFirst()), at: folder.sockets.host(node)) }
    let flags = Terminal.isInteractive ? ["-i", "-t"] : ["-i"]
    throw BuiltInDocker.run(["exec"] + flags + [node] + words, at: try folder.laptopHost())
  }
}

/// The built-in docker, called by a person.
enum BuiltInDocker {
  /// Runs a command line against an engine, and gives its exit status to leave with.
  static func run(_ arguments: [String], at host: String) -> ExitCode {
    ExitCode(DockerCommandLine.run(arguments, in: terminal(at: host), plugins: [ComposeCommandLine.plugin]))
  }

  /// This terminal, with docker pointed at an engine.
  static func terminal(at host: String) -> TerminalHost {
    Interrupt.watch()
    if host == Terminal.environment("DOCKER_HOST") { return TerminalHost(variables: [:]) }
    // What another engine may have left in the environment must not lead elsewhere.
    return TerminalHost(variables: [
      "DOCKER_HOST": host, "DOCKER_CONTEXT": .none, "DOCKER_TLS": .none, "DOCKER_TLS_VERIFY": .none,
      "DOCKER_CERT_PATH": .none, "DOCKER_API_VERSION": .none,
    ])
  }
}
