import EngineTypes

/// `docker image inspect`: prints the details of images.
enum ImageInspectCommand {
  static let command = CLICommand(
    use: "inspect [OPTIONS] IMAGE [IMAGE...]", short: "Display detailed information on one or more images",
    arity: .atLeast(1),
    options: [
      InspectOutputPrinter.formatOption,
      CLIOption(
        "platform", nil,
        """
        Inspect a specific platform of the multi-platform image.
        If the image or the server is not multi-platform capable, \
        the command will error out if the platform does not match.
        'os[/arch[/variant]]': Explicit platform (eg. linux/amd64)
        """
      ),
    ],
    run: { (call: CommandInvocation) throws(CLIError) in
      try call.checkPlatformFlag(ofImages: call.arguments)
      try InspectOutputPrinter.printObjects(
        call.arguments, format: call.flags.stringValue("format"), exitStatusIfBadFormat: 64, in: call.session
      ) { (name: String) throws(CLIError) in
        InspectOutputPrinter.InspectedObject(
          ordered: try call.session.daemonClient().getRaw("/images/\(pathEscaped(name))/json"),
          named: "image.InspectResponse"
        )
      }
    })
}
