/// `docker volume inspect`: prints the details of volumes.
enum VolumeInspectCommand {
  static let command = CLICommand(
    use: "inspect [OPTIONS] VOLUME [VOLUME...]", short: "Display detailed information on one or more volumes",
    arity: .atLeast(1), options: [InspectOutputPrinter.formatOption],
    run: { (call: CommandInvocation) throws(CLIError) in
      try InspectOutputPrinter.printObjects(
        call.arguments, format: call.flags.stringValue("format"), exitStatusIfBadFormat: 64, in: call.session
      ) { (name: String) throws(CLIError) in
        try InspectOutputPrinter.InspectedObject(
          document: call.session.daemonClient().getRaw("/volumes/\(pathEscaped(name))"), as: "volume.Volume")
      }
    })
}
