import EngineTypes
import SimBase

/// `docker search`: searches Docker Hub for images.
///
/// Source: docker/cli `cli/command/registry/search.go`, `formatter_search.go`.
enum ImageSearchCommand {
  static let command = CLICommand(
    use: "search [OPTIONS] TERM", short: "Search Docker Hub for images", arity: .exactly(1),
    options: [
      SharedCLIFlags.filter, CLIOption("format", nil, "Pretty-print search using a Go template"),
      CLIOption("limit", nil, .int, "Max number of search results"),
      CLIOption("no-trunc", nil, .bool, "Don't truncate output"),
    ], run: run)

  private static let listing = ListCommandFormatter(
    headers: [
      ("Name", "NAME"), ("Description", "DESCRIPTION"), ("StarCount", "STARS"), ("IsOfficial", "OFFICIAL"),
      ("IsAutomated", "AUTOMATED"),
    ],
    table: "{{.Name}}\t{{.Description}}\t{{.StarCount}}\t{{.IsOfficial}}")

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    var query = call.flags.filters().query
    query["term"] = call.arguments[0]
    if call.flags.intValue("limit") > 0 { query["limit"] = String(call.flags.intValue("limit")) }
    let login = HTTPHeader(
      "X-Registry-Auth", RegistryCredentialLookup(session: call.session).authHeader(for: "docker.io"))
    let answer = try call.session.daemonClient().send(
      method: "GET", path: "/images/search", query: query, headers: [login])
    let found = (try? JSON.parse(answer.body))?.array ?? []
    let rows = found.map { image in
      let text = (image["description"].string ?? "").replacing("\n", with: " ").replacing("\r", with: " ")
      func formatFlagAsOKOrBlank(field key: String) -> GoValue { .string(image[key].bool == true ? "[OK]" : "") }
      return TableRow(
        "registry.searchContext",
        [
          ("Name", .string(image["name"].string ?? "")),
          ("Description", .string(call.flags.boolValue("no-trunc") ? text : truncateWithEllipsis(text, toColumns: 45))),
          ("StarCount", .string(String(image["star_count"].int ?? 0))),
          ("IsOfficial", formatFlagAsOKOrBlank(field: "is_official")),
          ("IsAutomated", formatFlagAsOKOrBlank(field: "is_automated")),
        ])
    }
    call.session.write(try listing.formatRows(rows, format: call.flags.stringValue("format"), quiet: false))
  }
}
