import EngineTypes

/// `docker container inspect`: prints the details of containers.
enum ContainerInspectCommand {
  static let command = CLICommand(
    use: "inspect [OPTIONS] CONTAINER [CONTAINER...]",
    short: "Display detailed information on one or more containers", arity: .atLeast(1),
    options: [InspectOutputPrinter.formatOption, CLIOption("size", "s", .bool, "Display total file sizes")],
    run: { (call: CommandInvocation) throws(CLIError) in
      let query: URLQueryParameters = call.flags.boolValue("size") ? ["size": "1"] : [:]
      try InspectOutputPrinter.printObjects(
        call.arguments, format: call.flags.stringValue("format"), exitStatusIfBadFormat: 64, in: call.session
      ) { (name: String) throws(CLIError) in
        InspectOutputPrinter.InspectedObject(
          ordered: try call.session.daemonClient().getRaw("/containers/\(pathEscaped(name))/json", query: query),
          named: "container.InspectResponse")
      }
    })
}

extension InspectOutputPrinter.InspectedObject {
  /// Creates the object from an engine's JSON response, keeping the order of its fields. A `--format` template runs on
  /// the response converted to a Go value, or on the raw JSON if that fails.
  init(ordered document: [UInt8], named name: String) {
    self.init(
      typed: (try? JSON.parse(document)).map { InspectJSONToGoValueConverter.makeGoValue($0, fieldName: name) },
      raw: document)
  }
}
