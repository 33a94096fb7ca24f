import EngineTypes

/// `docker network inspect`: prints the details of networks.
enum NetworkInspectCommand {
  static let command = CLICommand(
    use: "inspect [OPTIONS] NETWORK [NETWORK...]", short: "Display detailed information on one or more networks",
    arity: .atLeast(1),
    options: [InspectOutputPrinter.formatOption, CLIOption("verbose", "v", .bool, "Verbose output for diagnostics")],
    run: { (call: CommandInvocation) throws(CLIError) in
      let query: URLQueryParameters = call.flags.boolValue("verbose") ? ["verbose": "true"] : [:]
      try InspectOutputPrinter.printObjects(
        call.arguments, format: call.flags.stringValue("format"), exitStatusIfBadFormat: 64, in: call.session
      ) { (name: String) throws(CLIError) in
        try InspectOutputPrinter.InspectedObject(
          document: call.session.daemonClient().getRaw("/networks/\(pathEscaped(name))", query: query),
          as: "network.Inspect")
      }
    })
}
