/// Runs `inspect` for the object types that support `--pretty`: nodes, services, secrets and configs.
///
/// Source: docker/cli `cli/command/node/inspect.go`, `cli/command/service/inspect.go`.
enum InspectPrettyPrinter {
  /// Prints the objects named on the command line. If the format is `pretty`, they are printed in human-readable form,
  /// and nothing is printed unless all are found. Other formats are passed to `InspectOutputPrinter`.
  static func printObjects(
    _ call: CommandInvocation, format: String,
    lookUpObject find: (String) throws(CLIError) -> InspectOutputPrinter.InspectedObject,
    formatPretty pretty: (GoValue) throws(CLIError) -> String
  ) throws(CLIError) {
    guard format == "pretty" else {
      return try InspectOutputPrinter.printObjects(call.arguments, format: format, in: call.session, find: find)
    }
    var output = ""
    for name in call.arguments { output += try pretty(try find(name).typed ?? .none) + "\n" }
    call.session.write(output)
  }
}

extension CommandInvocation {
  /// Returns `pretty` if `--pretty` is set, and otherwise the value of `--format`.
  func inspectOutputFormat() throws(CLIError) -> String {
    if flags.boolValue("pretty") { return "pretty" }
    let format = flags.stringValue("format")
    if format.hasPrefix("pretty"), format != "pretty" {
      throw CLIError("cannot supply extra formatting options to the pretty template")
    }
    return format
  }
}
