import DockerCLI
import EngineTypes
import GoTemplate

/// `docker-machine inspect`: prints a machine's configuration as JSON or through a template.
///
/// Source: docker/machine v0.16.2 `commands/inspect.go`.
enum MachineInspectCommand {
  static let command = MachineCommand(
    name: "inspect", usage: "Inspect information about a machine", description: MachineCommand.oneName,
    flags: [MachineFlagDefinition(.text, "format", "f", usage: "Format the output using the given go template.")]
  ) { (call) throws(CLIError) in
    if call.arguments.count > 1 { throw call.usageError("Error: Expected one machine name as an argument") }
    let document = MachineConfigBuilder(machine: try call.targetMachine(), store: call.session.store).json
    let format = call.flags.stringValue("format")
    if format.isEmpty { return call.session.print(indentedJSON(Array(document.text.utf8))) }
    let template: Template
    do throws(TemplateError) {
      template = try Template(format, functions: MachineInspectTemplateFunctions())
    } catch {
      throw CLIError("template parsing error: \(error.message)")
    }
    do throws(TemplateError) {
      call.session.print(try template.execute(on: GoValue(untyped: document)))
    } catch {
      throw CLIError(error.message)
    }
  }
}

/// The template functions that `docker-machine inspect` adds to Go's built-in ones.
struct MachineInspectTemplateFunctions: TemplateFunctionProvider {
  let names = ["json", "prettyjson"]

  func result(of call: TemplateFunctionCall) throws(TemplateFunctionError) -> GoValue {
    let text = try call.singleArgument().json.text
    return .string(call.name == "json" ? text : indentedJSON(Array(text.utf8)))
  }
}
