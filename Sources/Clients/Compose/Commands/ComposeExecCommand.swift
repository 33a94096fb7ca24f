import DockerCLI
import EngineTypes
import SimBase

/// `docker compose exec`: runs a command in a service's container through `docker exec`.
///
/// Source: docker/compose `cmd/compose/exec.go`, `pkg/compose/exec.go`.
enum ComposeExecCommand {
  static let command = ComposeCommand(
    use: "exec [OPTIONS] SERVICE COMMAND [ARGS...]", short: "Execute a command in a running container",
    minimumArgumentCount: 2,
    options: [
      CLIOption("detach", "d", .bool, "Detached mode: Run command in the background"),
      CLIOption("env", "e", .texts, "Set environment variables"),
      CLIOption("index", nil, .int, "Index of the container if service has multiple replicas"),
      CLIOption(
        "no-tty", "T", .bool,
        "Disable pseudo-TTY allocation. By default 'docker compose exec' allocates a TTY."
      ).withDefaultValueNote("(default true)"),
      CLIOption("privileged", nil, .bool, "Give extended privileges to the process"),
      CLIOption("user", "u", "Run the command as this user"),
      CLIOption("workdir", "w", "Path to workdir directory for this command"),
      CLIOption("interactive", "i", .bool, default: "true", hidden: true, "Keep STDIN open even if not attached"),
      CLIOption("tty", "t", .bool, default: "true", hidden: true, "Allocate a pseudo-TTY"),
    ], endsFlagsAtArgument: true, run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let flags = call.flags
    let project = try call.projectName()
    let replica = try call.engine.findRunningContainer(
      of: call.arguments[0], in: project.lowercased(), number: Int(flags.intValue("index")))
    var arguments: [String] = []
    // By default a TTY is allocated only if standard output is a terminal.
    let hasTerminal = flags.isSet("no-tty") ? !flags.boolValue("no-tty") : call.session.host.isTerminal(.output)
    if hasTerminal { arguments.append("--tty") }
    if flags.boolValue("interactive") { arguments.append("--interactive") }
    for switched in ["detach", "privileged"] where flags.boolValue(switched) { arguments.append("--" + switched) }
    for key in ["user", "workdir"] where flags.isSet(key) { arguments += ["--" + key, flags.stringValue(key)] }
    for variable in flags.allValues("env") { arguments += ["--env", variable] }
    try call.session.runCommand(
      ContainerExecCommand.command, path: "docker exec",
      arguments: arguments + [replica.id] + call.arguments.dropFirst())
  }
}
