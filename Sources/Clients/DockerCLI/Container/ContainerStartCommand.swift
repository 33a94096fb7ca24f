import EngineTypes

/// `docker start`: starts containers that have stopped.
///
/// Source: docker/cli `cli/command/container/start.go`.
enum ContainerStartCommand {
  static let command = CLICommand(
    use: "start [OPTIONS] CONTAINER [CONTAINER...]", short: "Start one or more stopped containers",
    aliases: ["docker container start", "docker start"], arity: .atLeast(1),
    options: [
      CLIOption("attach", "a", .bool, "Attach STDOUT/STDERR and forward signals"),
      CLIOption("interactive", "i", .bool, "Attach container's STDIN"), ContainerExecCommand.detachKeys,
      CLIOption("checkpoint", nil, hidden: true, "Restore from this checkpoint"),
      CLIOption("checkpoint-dir", nil, hidden: true, "Use a custom checkpoint storage directory"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    for flag in ["checkpoint", "checkpoint-dir"] where call.flags.isSet(flag) {
      throw CLIError("\"--\(flag)\" is only supported on a Docker daemon with experimental features enabled")
    }
    let engine = call.session.daemonClient()
    if call.flags.boolValue("attach") || call.flags.boolValue("interactive") {
      if call.arguments.count > 1 { throw CLIError("you cannot start and attach multiple containers at once") }
      return try startAttached(call, engine: engine)
    }
    var failed: [String] = []
    for name in call.arguments {
      do throws(CLIError) {
        try engine.post("/containers/\(pathEscaped(name))/start")
        call.session.print(name)
      } catch {
        call.session.printError(error.message)
        failed.append(name)
      }
    }
    if !failed.isEmpty { throw CLIError("Error: failed to start containers: \(failed.joined(separator: ", "))") }
  }

  private static func startAttached(_ invocation: CommandInvocation, engine: DaemonClient) throws(CLIError) {
    let container = try engine.get("/containers/\(pathEscaped(invocation.arguments[0]))/json")
    let config = container["Config"]
    let attachment = ContainerStreamAttacher(
      id: container["Id"].string ?? "",
      hasInput: invocation.flags.boolValue("interactive") && config["OpenStdin"].bool == true,
      hasOutput: true, hasErrors: true, isTerminal: config["Tty"].bool == true)
    let removesItself = container["HostConfig"]["AutoRemove"].bool == true
    let status = try attachment.attachAndRunReturningExitStatus(
      waitCondition: removesItself ? "removed" : "next-exit", in: invocation.session
    ) {
      () throws(CLIError) in try engine.post("/containers/\(attachment.id)/start")
    }
    if status != 0 { throw CLIError("", status: status) }
  }
}
