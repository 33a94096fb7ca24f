import Crypto
import EngineTypes
import SimBase

extension DockerCommandTree {
  static let context = CLICommand.group(
    name: "context", summary: "Manage contexts",
    subcommands: [
      ContextCommands.create, ContextUpdateImportExportCommands.export, ContextUpdateImportExportCommands.import,
      ContextCommands.inspect,
      ContextCommands.list, ContextCommands.remove, ContextCommands.show, ContextUpdateImportExportCommands.update,
      ContextCommands.use,
    ])
}

/// `docker context`: manages named engine endpoints.
///
/// Source: docker/cli `cli/command/context`. **Differs from Docker:** no TLS material.
enum ContextCommands {
  static let show = CLICommand(
    use: "show", short: "Print the name of the current context",
    run: { (call: CommandInvocation) throws(CLIError) in call.session.print(call.session.contextName) })

  static let list = CLICommand(
    use: "ls [OPTIONS]", short: "List contexts", aliases: ["docker context ls", "docker context list"],
    otherNames: ["list"],
    options: [
      SharedCLIFlags.tableFormat, CLIOption("quiet", "q", .bool, "Only show context names"),
    ], run: runList)

  static let use = CLICommand(
    use: "use CONTEXT", short: "Set the current docker context", arity: .any, run: runUse)

  static let create = CLICommand(
    use: "create [OPTIONS] CONTEXT", short: "Create a context",
    long: longHelp(summary: "Create a context", subcommand: "create"),
    arity: .exactly(1),
    options: [
      CLIOption("description", nil, "Description of the context"),
      CLIOption(
        "docker", nil, .pairs, shows: "[]",
        "set the docker endpoint"),
      CLIOption("from", nil, "create context from a named context"),
    ], run: runCreate)

  static let remove = CLICommand(
    use: "rm CONTEXT [CONTEXT...]", short: "Remove one or more contexts",
    aliases: ["docker context rm", "docker context remove"], otherNames: ["remove"], arity: .atLeast(1),
    options: [CLIOption("force", "f", .bool, "Force the removal of a context in use")], run: runRemove)

  static let inspect = CLICommand(
    use: "inspect [OPTIONS] [CONTEXT] [CONTEXT...]", short: "Display detailed information on one or more contexts",
    arity: .any, options: [InspectOutputPrinter.formatOption], run: runInspect)

  /// Returns the long help of a command that takes a `--docker` endpoint.
  static func longHelp(summary short: String, subcommand verb: String) -> String {
    """
    \(short)

    Docker endpoint config:

    NAME                DESCRIPTION
    from                Copy named context's Docker endpoint configuration
    host                Docker endpoint on which to connect
    ca                  Trust certs signed only by this CA
    cert                Path to TLS certificate file
    key                 Path to TLS key file
    skip-tls-verify     Skip TLS certificate validation

    Example:

    $ docker context \(verb) my-context --description "some description" --docker \
    "host=tcp://myserver:2376,ca=~/ca-file,cert=~/cert-file,key=~/key-file"
    """
  }

  private static let defaultDescription = "Current DOCKER_HOST based configuration"

  private static func runList(_ call: CommandInvocation) throws(CLIError) {
    let session = call.session
    let store = DockerContextStore(session: session)
    let current = session.contextName
    var rows = [
      makeTableRow(
        name: "default", description: defaultDescription, host: session.defaultAddress, isCurrent: current == "default")
    ]
    for record in store.records {
      let name = record["Name"].string ?? ""
      let host = record["Endpoints"]["docker"]["Host"].string ?? ""
      rows.append(
        makeTableRow(
          name: name, description: record["Metadata"]["Description"].string ?? "", host: host,
          isCurrent: current == name))
    }
    let listing = ListCommandFormatter(
      headers: [
        ("Name", "NAME"), ("Current", ""), ("Description", "DESCRIPTION"), ("DockerEndpoint", "DOCKER ENDPOINT"),
        ("Error", "ERROR"),
      ],
      table: "{{.Name}}{{if .Current}} *{{end}}\t{{.Description}}\t{{.DockerEndpoint}}\t{{.Error}}", quiet: "{{.Name}}")
    let sorted = rows.sorted(naturallyBy: { $0.member("Name", arguments: [])?.string ?? "" })
    session.write(
      try listing.formatRows(sorted, format: call.flags.stringValue("format"), quiet: call.flags.boolValue("quiet")))
    if session.host.environmentVariable("DOCKER_HOST")?.isEmpty == false, session.globals.context == nil {
      session.printError(
        "Warning: DOCKER_HOST environment variable overrides the active context. To use a context, either set the"
          + " global --context flag, or unset DOCKER_HOST environment variable.")
    }
  }

  private static func makeTableRow(name: String, description: String, host: String, isCurrent: Bool) -> TableRow {
    TableRow(
      "formatter.clientContextContext",
      [
        ("Name", .string(name)), ("Current", .bool(isCurrent)), ("Description", .string(description)),
        ("DockerEndpoint", .string(host)), ("Error", ""),
      ])
  }

  private static func runUse(_ call: CommandInvocation) throws(CLIError) {
    let session = call.session
    // This is the only command that reports a wrong argument count in cobra's own wording.
    guard call.arguments.count == 1, let name = call.arguments.first else {
      throw CLIError("accepts 1 arg(s), received \(call.arguments.count)")
    }
    if name != "default" { _ = try loadExistingContext(named: name, in: session) }
    try DockerContextStore(session: session).setCurrentContext(name)
    session.print(name)
    session.printError("Current context is now \(name.goQuoted)")
    if name != "default", session.host.environmentVariable("DOCKER_HOST")?.isEmpty == false {
      session.printError(
        "Warning: DOCKER_HOST environment variable overrides the active context. To use \(name.goQuoted), either set"
          + " the global --context flag, or unset DOCKER_HOST environment variable.")
    }
  }

  /// Returns a context's metadata. Throws if the context does not exist.
  static func loadExistingContext(named name: String, in session: CLISession) throws(CLIError) -> JSON {
    let store = DockerContextStore(session: session)
    if let record = store.loadMetadata(of: name) { return record }
    throw CLIError(
      "context \(name.goQuoted): context not found: open \(store.metadataPath(of: name)): no such file or directory")
  }

  private static func runCreate(_ call: CommandInvocation) throws(CLIError) {
    let session = call.session
    let name = call.arguments[0]
    try checkNameIsAvailable(name, in: session)
    var copy = makeContextMetadata(of: name, host: engineAddress(of: call))
    if call.flags.isSet("docker") {
      if call.flags.isSet("from") { throw CLIError("cannot use --docker flag when --from is set") }
    } else if case let source = call.flags.valueIfGiven("from") ?? session.contextName, source != "default" {
      copy = try loadExistingContext(named: source, in: session)
    } else {
      copy[field: "Metadata"] = ["Description": .string(defaultDescription)]
    }
    try writeContextMetadata(copy, as: name, description: call.flags.stringValue("description"), in: session)
    session.print(name)
    session.printError("Successfully created context \(name.goQuoted)")
  }

  /// Throws if `name` is not a valid context name.
  static func validateContextName(_ name: String) throws(CLIError) {
    if name == "default" { throw CLIError("\"default\" is a reserved context name") }
    func isAlphanumeric(_ c: Character) -> Bool { c.isASCII && (c.isLetter || c.isNumber) }
    guard name.count > 1, let first = name.first, isAlphanumeric(first),
      name.allSatisfy({ isAlphanumeric($0) || "_.+-".contains($0) })
    else {
      throw CLIError(
        "context name \(name.goQuoted) is invalid, names are validated against regexp"
          + " \"^[a-zA-Z0-9][a-zA-Z0-9_.+-]+$\""
      )
    }
  }

  /// Throws if `name` is not a valid context name or is already in use.
  static func checkNameIsAvailable(_ name: String, in session: CLISession) throws(CLIError) {
    try validateContextName(name)
    if DockerContextStore(session: session).loadMetadata(of: name) != nil {
      throw CLIError("context \(name.goQuoted) already exists")
    }
  }

  /// Returns the engine address from `--docker`, or the default address.
  static func engineAddress(of invocation: CommandInvocation) -> String {
    parseKeyValuePairs(invocation.flags.stringValue("docker").split(separator: ",").map(String.init))["host"]
      ?? invocation.session.defaultAddress
  }

  /// Returns the `meta.json` contents for a new context.
  static func makeContextMetadata(of name: String, host: String) -> JSON {
    [
      "Name": .string(name), "Metadata": [:],
      "Endpoints": ["docker": ["Host": .string(host), "SkipTLSVerify": false]],
    ]
  }

  /// Writes a context's `meta.json`, replacing its description if one is given. Other fields are preserved, because the
  /// user's real Docker CLI may have written them.
  static func writeContextMetadata(_ record: JSON, as name: String, description: String = "", in session: CLISession)
    throws(CLIError)
  {
    var (record, metadata) = (record, JSON.object(record["Metadata"].fields ?? []))
    if !description.isEmpty { metadata[field: "Description"] = .string(description) }
    record[field: "Name"] = .string(name)
    record[field: "Metadata"] = metadata
    do throws(HostFileError) {
      try session.host.replaceFile(
        DockerContextStore(session: session).metadataPath(of: name), contents: Array(record.text.utf8))
    } catch {
      throw CLIError(error.reason)
    }
  }

  private static func runRemove(_ call: CommandInvocation) throws(CLIError) {
    let store = DockerContextStore(session: call.session)
    try call.forEachArgument { (name: String) throws(CLIError) in
      if name == "default" { throw CLIError("context \"default\" cannot be removed") }
      let isForced = call.flags.boolValue("force")
      if name == call.session.contextName, !isForced {
        throw CLIError("context \(name.goQuoted) is in use, set -f flag to force remove")
      }
      if !isForced, store.loadMetadata(of: name) == nil { throw CLIError("context \(name.goQuoted) does not exist") }
      try store.removeContext(named: name)
      call.session.print(name)
    }
  }

  private static func runInspect(_ call: CommandInvocation) throws(CLIError) {
    let session = call.session
    let names = call.arguments.isEmpty ? [session.contextName] : call.arguments
    try InspectOutputPrinter.printObjects(names, format: call.flags.stringValue("format"), in: session) {
      (name: String) throws(CLIError) in
      let isDefault = name == "default"
      let record: JSON =
        isDefault
        ? ["Endpoints": ["docker": ["Host": .string(session.defaultAddress), "SkipTLSVerify": false]]]
        : try loadExistingContext(named: name, in: session)
      let folder = isDefault ? "<IN MEMORY>" : session.configFolder + "/contexts"
      let id = SHA256.hexDigest(name)
      let document: JSON = [
        "Name": .string(name), "Metadata": record["Metadata"].isNull ? [:] : record["Metadata"],
        "Endpoints": record["Endpoints"], "TLSMaterial": [:],
        "Storage": [
          "MetadataPath": .string(isDefault ? folder : "\(folder)/meta/\(id)"),
          "TLSPath": .string(isDefault ? folder : "\(folder)/tls/\(id)"),
        ],
      ]
      return InspectOutputPrinter.InspectedObject(
        typed: InspectJSONToGoValueConverter.makeGoValue(document, fieldName: "context.contextWithTLSListing"), raw: nil
      )
    }
  }
}
