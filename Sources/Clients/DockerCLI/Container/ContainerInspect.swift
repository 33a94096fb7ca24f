import EngineTypes

/// `docker container inspect`: prints the details of containers.
enum ContainerInspect {
  static let command = Command(
    use: "inspect [OPTIONS] CONTAINER [CONTAINER...]",
    short: "Display detailed information on one or more containers", arity: .atLeast(1),
    options: [Inspector.formatOption, Option("size", "s", .bool, "Display total file sizes")],
    run: { (call: Invocation) throws(CLIError) in
      let query: Query = call.flags.isOn("size") ? ["size": "1"] : [:]
      try Inspector.run(
        call.arguments, format: call.flags.text("format"), badFormatStatus: 64, in: call.session
      ) { (name: String) throws(CLIError) in
        Inspector.Element(
          ordered: try call.session.engine().getRaw("/containers/\(pathEscaped(name))/json", query),
          named: "container.InspectResponse")
      }
    })
}

extension Inspector.Element {
  /// Wraps an engine response. Templates run first against its typed form, which keeps the field order.
  init(ordered document: [UInt8], named name: String) {
    self.init(typed: (try? JSON.parse(document)).map { InspectDocument.value($0, named: name) }, raw: document)
  }
}
