import EngineTypes
import SimBase

/// The `ls`, `inspect` and `rm` commands, which are the same for secrets and configs.
///
/// Source: docker/cli `cli/command/secret`, `cli/command/config`.
struct SecretOrConfigCommands: Sendable {
  /// The object type that the commands act on: `secret` or `config`.
  var kind: String
  /// The name of the Go struct type that `--format` templates receive for a secret or a config.
  var type: String

  static let secrets = SecretOrConfigCommands(kind: "secret", type: "swarm.Secret")
  static let configs = SecretOrConfigCommands(kind: "config", type: "swarm.Config")

  private var isSecret: Bool { kind == "secret" }
  private var title: String { kind.uppercased() }

  var list: CLICommand {
    CLICommand(
      use: "ls [OPTIONS]", short: "List \(kind)s", aliases: ["docker \(kind) ls", "docker \(kind) list"],
      otherNames: ["list"],
      options: [SharedCLIFlags.quietIDs, SharedCLIFlags.tableFormat, SharedCLIFlags.filter],
      run: { (call: CommandInvocation) throws(CLIError) in try runList(call) })
  }

  var inspect: CLICommand {
    CLICommand(
      use: "inspect [OPTIONS] \(title) [\(title)...]", short: "Display detailed information on one or more \(kind)s",
      arity: .atLeast(1), options: [InspectOutputPrinter.formatOption, SharedCLIFlags.pretty],
      run: { (call: CommandInvocation) throws(CLIError) in try runInspect(call) })
  }

  var remove: CLICommand {
    CLICommand(
      use: "rm \(title) [\(title)...]", short: "Remove one or more \(kind)s",
      aliases: ["docker \(kind) rm", "docker \(kind) remove"], otherNames: ["remove"], arity: .atLeast(1),
      run: { (call: CommandInvocation) throws(CLIError) in
        try call.forEachArgument { (name: String) throws(CLIError) in
          try call.session.daemonClient().delete("/\(kind)s/\(pathEscaped(name))")
          call.session.print(name)
        }
      })
  }

  /// Reads a file, or standard input for `-`. Throws if the data is empty.
  static func readFileOrStdin(at path: String, in session: CLISession) throws(CLIError) -> [UInt8] {
    let location = path == "-" ? "STDIN" : path
    let bytes: [UInt8]
    if path == "-" {
      bytes = try session.host.readAllInput(as: .data)
    } else {
      do throws(HostFileError) {
        bytes = try session.host.readFile(session.host.absolutePath(path), as: .data)
      } catch {
        throw CLIError("error reading from \(path): open \(path): \(error.reason)")
      }
    }
    if bytes.isEmpty { throw CLIError("error reading from \(location): data is empty") }
    return bytes
  }

  private func runList(_ call: CommandInvocation) throws(CLIError) {
    let objects = try call.session.daemonClient().get("/\(kind)s", query: call.flags.filters().query).array ?? []
    let now = call.session.now
    let rows = objects.sorted(naturallyBy: { $0["Spec"]["Name"].string ?? "" }).map { object in
      let labels = parseLabelMap(object["Spec"]["Labels"])
      func formatAge(ofField field: String) -> GoValue {
        .string(formatAgeSince(parseGoTime(object[field].string ?? ""), now: now) + " ago")
      }
      var fields: [(String, GoValue)] = [
        ("ID", .string(object["ID"].string ?? "")), ("Name", .string(object["Spec"]["Name"].string ?? "")),
        ("CreatedAt", formatAge(ofField: "CreatedAt")), ("UpdatedAt", formatAge(ofField: "UpdatedAt")),
        ("Labels", .string(formatLabelList(labels))),
      ]
      if isSecret { fields.append(("Driver", .string(object["Spec"]["Driver"]["Name"].string ?? ""))) }
      return TableRow("\(kind).\(kind)Context", fields, labels: labels)
    }
    let listing = ListCommandFormatter(
      headers: [
        ("ID", "ID"), ("Name", "NAME"), ("Driver", "DRIVER"), ("CreatedAt", "CREATED"), ("UpdatedAt", "UPDATED"),
        ("Labels", "LABELS"),
      ],
      table: "{{.ID}}\t{{.Name}}\t\(isSecret ? "{{.Driver}}\t" : ""){{.CreatedAt}}\t{{.UpdatedAt}}")
    let format = call.listOutputFormat(configKey: "\(kind)Format")
    call.session.write(try listing.formatRows(rows, format: format, quiet: call.flags.boolValue("quiet")))
  }

  private func runInspect(_ call: CommandInvocation) throws(CLIError) {
    let format = try call.inspectOutputFormat()
    func fetchObject(_ name: String) throws(CLIError) -> InspectOutputPrinter.InspectedObject {
      try InspectOutputPrinter.InspectedObject(
        document: call.session.daemonClient().getRaw("/\(kind)s/\(pathEscaped(name))"), as: type)
    }
    let pretty = { (object: GoValue) in isSecret ? formatPrettySecret(object) : formatPrettyConfig(object) }
    try InspectPrettyPrinter.printObjects(call, format: format, lookUpObject: fetchObject, formatPretty: pretty)
  }

  private func formatCreatedAndUpdatedDates(of object: GoValue, gapAfterTitle gap: String) -> String {
    func formatDateLine(title: String, field: String) -> String {
      guard case .time(let date) = object[field] else { return "" }
      return title + gap + formatPrettyDate(date)
    }
    return formatDateLine(title: "Created at:", field: "CreatedAt") + "\n"
      + formatDateLine(title: "Updated at:", field: "UpdatedAt")
  }

  private func formatLabelLines(_ object: GoValue) -> String {
    object["Spec"]["Labels"].textMap.map { " - \($0.key)\($0.value.isEmpty ? "" : "=" + $0.value)\n" }.joined()
  }

  private func formatPrettySecret(_ secret: GoValue) -> String {
    "ID:              \(secret["ID"].printed)\nName:              \(secret["Spec"]["Name"].printed)\n"
      + (secret["Spec"]["Labels"].isTrue ? "Labels:\n" + formatLabelLines(secret) : "")
      + "Driver:            \(secret["Spec"]["Driver"]["Name"].printed)\n"
      + formatCreatedAndUpdatedDates(of: secret, gapAfterTitle: "        ")
  }

  private func formatPrettyConfig(_ config: GoValue) -> String {
    var data = ""
    if case .bytes(let bytes) = config["Spec"]["Data"] { data = String(decoding: bytes, as: UTF8.self) }
    return "ID:\t\t\t\(config["ID"].printed)\nName:\t\t\t\(config["Spec"]["Name"].printed)\n"
      + (config["Spec"]["Labels"].isTrue ? "Labels:\n" + formatLabelLines(config) : "")
      + formatCreatedAndUpdatedDates(of: config, gapAfterTitle: "            \t")
      + "\nData:\n" + data
  }
}
