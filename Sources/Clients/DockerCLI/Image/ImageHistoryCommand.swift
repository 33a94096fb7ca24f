import EngineTypes
import SimBase

/// `docker history`: lists the layers of an image.
///
/// Source: docker/cli `cli/command/image/history.go`, `formatter_history.go`.
enum ImageHistoryCommand {
  static let command = CLICommand(
    use: "history [OPTIONS] IMAGE", short: "Show the history of an image",
    aliases: ["docker image history", "docker history"], arity: .exactly(1),
    options: [
      CLIOption("human", "H", .bool, default: "true", "Print sizes and dates in human readable format"),
      CLIOption("quiet", "q", .bool, "Only show image IDs"),
      CLIOption("no-trunc", nil, .bool, "Don't truncate output"), SharedCLIFlags.tableFormat,
      CLIOption(
        "platform", nil,
        "Show history for the given platform. Formatted as \"os[/arch[/variant]]\" (e.g., \"linux/amd64\")"
      ),
    ], run: run)

  private static let listing = ListCommandFormatter(
    headers: [
      ("ID", "IMAGE"), ("CreatedSince", "CREATED"), ("CreatedAt", "CREATED AT"), ("CreatedBy", "CREATED BY"),
      ("Size", "SIZE"), ("Comment", "COMMENT"),
    ],
    table: "{{.ID}}\t{{.CreatedSince}}\t{{.CreatedBy}}\t{{.Size}}\t{{.Comment}}")

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    try call.checkPlatformFlag(ofImages: call.arguments)
    let layers = try call.session.daemonClient().get("/images/\(pathEscaped(call.arguments[0]))/history").array ?? []
    let isTruncated = !call.flags.boolValue("no-trunc")
    let isHuman = call.flags.boolValue("human")
    let now = call.session.now
    let rows = layers.map { layer in
      let created = Timestamp(unixNanoseconds: (layer["Created"].int ?? 0) * 1_000_000_000)
      let id = layer["Id"].string ?? ""
      let size = layer["Size"].int ?? 0
      let by = (layer["CreatedBy"].string ?? "").replacing("\t", with: " ")
      let stamp = created.unixNanoseconds == 0 ? "" : created.rfc3339
      let age = created.unixNanoseconds <= 0 ? "N/A" : formatAgeSince(created, now: now) + " ago"
      return TableRow(
        "image.historyContext",
        [
          ("ID", .string(isTruncated ? truncatedID(id) : id)), ("CreatedAt", .string(stamp)),
          ("CreatedSince", .string(isHuman ? age : stamp)),
          ("CreatedBy", .string(isTruncated ? truncateWithEllipsis(by, toColumns: 45) : by)),
          ("Size", .string(isHuman ? formatDecimalSize(Double(size), digits: 3) : String(size))),
          ("Comment", .string(layer["Comment"].string ?? "")),
        ])
    }
    let format = call.flags.stringValue("format")
    var listing = listing
    if !isHuman { listing.table = listing.table.replacing("CreatedSince", with: "CreatedAt") }
    call.session.write(try listing.formatRows(rows, format: format, quiet: call.flags.boolValue("quiet")))
  }
}
