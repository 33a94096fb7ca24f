import EngineTypes
import SimBase

/// `docker secret create`: creates a secret from a file or standard input.
///
/// Source: docker/cli `cli/command/secret/create.go`.
enum SecretCreateCommand {
  static let command = CLICommand(
    use: "create [OPTIONS] SECRET [file|-]", short: "Create a secret from a file or STDIN as content",
    arity: .between(1, 2),
    options: [
      CLIOption("label", "l", .labels, "Secret labels"), CLIOption("driver", "d", "Secret driver"),
      CLIOption("template-driver", nil, "Template driver"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    var spec = GoValue.zero(ofStruct: "swarm.SecretSpec")
    spec["Name"] = .string(call.arguments[0])
    spec["Labels"] = .goStringMap(call.flags.keyValueMap("label"))
    let driver = call.flags.stringValue("driver")
    if !driver.isEmpty {
      if call.arguments.count > 1 { throw CLIError("When using secret driver secret data must be empty") }
      spec["Driver"]["Name"] = .string(driver)
    } else {
      guard call.arguments.count > 1 else { throw CLIError("secret file is required") }
      spec["Data"] = .bytes(try SecretOrConfigCommands.readFileOrStdin(at: call.arguments[1], in: call.session))
    }
    if call.flags.isSet("template-driver") {
      spec["Templating"]["Name"] = .string(call.flags.stringValue("template-driver"))
    }
    call.session.print(try call.session.daemonClient().post("/secrets/create", body: spec.json)["ID"].string ?? "")
  }
}
