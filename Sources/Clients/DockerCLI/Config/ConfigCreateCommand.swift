import EngineTypes
import SimBase

extension DockerCommandTree {
  static let config = CLICommand.group(
    name: "config", summary: "Manage Swarm configs", requiredRole: .manager,
    subcommands: [
      ConfigCreateCommand.command, SecretOrConfigCommands.configs.inspect, SecretOrConfigCommands.configs.list,
      SecretOrConfigCommands.configs.remove,
    ])
}

/// `docker config create`: creates a config from a file or standard input.
///
/// Source: docker/cli `cli/command/config/create.go`.
enum ConfigCreateCommand {
  static let command = CLICommand(
    use: "create [OPTIONS] CONFIG file|-", short: "Create a config from a file or STDIN", arity: .exactly(2),
    options: [
      CLIOption("label", "l", .labels, "Config labels"), CLIOption("template-driver", nil, "Template driver"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    var spec = GoValue.zero(ofStruct: "swarm.ConfigSpec")
    spec["Name"] = .string(call.arguments[0])
    spec["Labels"] = .goStringMap(call.flags.keyValueMap("label"))
    let path = call.arguments[1]
    do throws(CLIError) {
      spec["Data"] = .bytes(try SecretOrConfigCommands.readFileOrStdin(at: path, in: call.session))
    } catch {
      throw CLIError("Error reading content from \(path.goQuoted): \(error.message)")
    }
    if call.flags.isSet("template-driver") {
      spec["Templating"]["Name"] = .string(call.flags.stringValue("template-driver"))
    }
    call.session.print(try call.session.daemonClient().post("/configs/create", body: spec.json)["ID"].string ?? "")
  }
}
