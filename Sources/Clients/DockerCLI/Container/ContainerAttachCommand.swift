import EngineTypes

/// `docker attach`: attaches to a running container's standard streams.
///
/// Source: docker/cli `cli/command/container/attach.go`.
package enum ContainerAttachCommand {
  package static let command = CLICommand(
    use: "attach [OPTIONS] CONTAINER",
    short: "Attach local standard input, output, and error streams to a running container",
    aliases: ["docker container attach", "docker attach"], arity: .exactly(1),
    options: [
      CLIOption("no-stdin", nil, .bool, "Do not attach STDIN"),
      CLIOption("sig-proxy", nil, .bool, default: "true", "Proxy all received signals to the process"),
      ContainerExecCommand.detachKeys,
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    let name = call.arguments[0]
    let wait = try engine.openStream(method: "POST", path: "/containers/\(pathEscaped(name))/wait")
    let container = try engine.get("/containers/\(pathEscaped(name))/json")
    if container["State"]["Running"].bool != true {
      throw CLIError("You cannot attach to a stopped container, start it first")
    }
    if container["State"]["Paused"].bool == true {
      throw CLIError("You cannot attach to a paused container, unpause it first")
    }
    if container["State"]["Restarting"].bool == true {
      throw CLIError("You cannot attach to a restarting container, wait until it is running")
    }
    let config = container["Config"]
    var attachment = ContainerStreamAttacher(
      id: container["Id"].string ?? "", hasInput: !call.flags.boolValue("no-stdin") && config["OpenStdin"].bool == true,
      hasOutput: true, hasErrors: true, isTerminal: config["Tty"].bool == true)
    attachment.forwardsInterrupt = call.flags.boolValue("sig-proxy")
    let status = try attachment.relayStreamsReturningExitStatus(
      attachment.openAttachStream(in: call.session), waitResponse: wait, in: call.session)
    if status != 0 { throw CLIError("", status: status) }
  }
}
