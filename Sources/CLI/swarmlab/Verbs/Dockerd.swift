import ArgumentParser
import Dockerd

/// A stand-in for Docker's daemon.
struct Dockerd: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "dockerd", abstract: "One node as a process with dockerd's arguments, for tests and CI jobs.",
    usage: "swarmlab dockerd <dockerd's own arguments>")

  @Argument(parsing: .captureForPassthrough, help: "`swarmlab dockerd --help` lists them.") var arguments: [String] = []

  func run() throws { throw ExitCode(DaemonProcess.run(arguments)) }
}
