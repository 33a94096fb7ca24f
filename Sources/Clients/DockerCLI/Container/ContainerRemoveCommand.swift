import EngineTypes
import SimBase

/// `docker rm`: removes containers.
///
/// Source: docker/cli `cli/command/container/rm.go`.
enum ContainerRemoveCommand {
  static let command = CLICommand(
    use: "rm [OPTIONS] CONTAINER [CONTAINER...]", short: "Remove one or more containers",
    aliases: ["docker container rm", "docker container remove", "docker rm"], otherNames: ["remove"],
    arity: .atLeast(1),
    options: [
      CLIOption("volumes", "v", .bool, "Remove anonymous volumes associated with the container"),
      CLIOption("link", "l", .bool, "Remove the specified link"),
      CLIOption("force", "f", .bool, "Force the removal of a running container (uses SIGKILL)"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    var query = URLQueryParameters()
    for (flag, key) in [("volumes", "v"), ("link", "link"), ("force", "force")] where call.flags.boolValue(flag) {
      query[key] = "1"
    }
    var failures = CLIErrorCollector()
    for argument in call.arguments {
      let name = String(argument.drop { $0 == "/" })
      if name.isEmpty {
        failures.record(CLIError("Container name cannot be empty"))
        continue
      }
      do throws(CLIError) {
        try call.session.daemonClient().delete("/containers/\(pathEscaped(name))", query: query)
        call.session.print(argument)
      } catch {
        // With `--force`, a missing container is not an error.
        if call.flags.boolValue("force"), error.isNotFound {
          call.session.printError(error.message)
        } else {
          failures.record(error)
        }
      }
    }
    try failures.throwIfAny()
  }
}
