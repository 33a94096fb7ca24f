import ArgumentParser
import Dockerd

/// Runs one simulated node in place of Docker's daemon.
struct DockerdCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "dockerd",
    abstract: "Run one node as a process that takes dockerd's arguments, for tests and CI jobs.",
    usage: "swarmlab dockerd <dockerd arguments>",
    discussion: "Example:\n  swarmlab dockerd -H unix:///tmp/node1.sock --data-root /tmp/node1")

  @Argument(parsing: .captureForPassthrough, help: "The arguments for dockerd, which `swarmlab dockerd --help` lists.")
  var arguments: [String] = []

  func run() throws { throw ExitCode(DaemonProcess.run(arguments: arguments)) }
}
