import DockerCLI
import EngineTypes
import SimBase

/// `docker compose ls`: lists the Compose projects on an engine.
///
/// Source: docker/compose `cmd/compose/list.go`, `pkg/compose/ls.go`.
enum ComposeListCommand {
  static let command = ComposeCommand(
    use: "ls [OPTIONS]", short: "List running compose projects",
    options: [
      CLIOption("all", "a", .bool, "Show all stopped Compose projects"),
      CLIOption("filter", nil, .filter, "Filter output based on conditions provided"),
      CLIOption("format", nil, default: "table", "Format the output. Values: [table | json]"),
      CLIOption("quiet", "q", .bool, "Only display project names"),
    ], run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    if let word = call.arguments.first { throw CLIError("unknown command \(word.goQuoted) for \"docker compose ls\"") }
    let wanted = call.flags.filters()
    if let other = wanted.pairs.first(where: { $0.key != "name" }) { throw CLIError("invalid filter '\(other.key)'") }
    var query = APIListFilters(("label", ComposeLabel.project), ("label", ComposeLabel.hash)).query
    if call.flags.boolValue("all") { query["all"] = "1" }
    var projects = SortedMap<String, [ComposeContainer]>()
    for container in try call.engine.get("/containers/json", query: query).array ?? [] {
      let replica = ComposeContainer(container)
      projects[replica.labelValue(ComposeLabel.project), default: []].append(replica)
    }
    let names = wanted.values(forKey: "name")
    let rows = projects.filter { row in names.isEmpty || names.contains { row.key.includes($0) } }.map {
      name, replicas in
      var states = SortedMap<String, Int>()
      var files: [String] = []
      for replica in replicas {
        states[replica.state, default: 0] += 1
        for file in replica.labelValue(ComposeLabel.files).split(separator: ",").map(String.init)
        where !files.contains(file) {
          files.append(file)
        }
      }
      return [name, states.map { "\($0.key)(\($0.value))" }.joined(separator: ", "), files.joined(separator: ",")]
    }
    if call.flags.boolValue("quiet") {
      for row in rows { call.session.print(row[0]) }
      return
    }
    try call.printRows(rows, headers: ["NAME", "STATUS", "CONFIG FILES"], jsonKeys: ["Name", "Status", "ConfigFiles"])
  }
}

extension ComposeInvocation {
  /// Prints rows as a table or as a JSON array, according to `--format`.
  ///
  /// Source: docker/compose `cmd/formatter/formatter.go`, `pretty.go`.
  func printRows(_ rows: [[String]], headers: [String], jsonKeys keys: [String]) throws(CLIError) {
    switch flags.stringValue("format") {
    case "table", "pretty", "":
      let lines = ([headers] + rows).map { $0.joined(separator: "\t") + "\n" }
      session.write(TabWriter(minimum: 20, padding: 3).alignTabSeparatedColumns(lines.joined()))
    case "json":
      let objects = rows.map { row in JSON.object(zip(keys, row).map { .init($0, .string($1)) }) }
      session.print(JSON.array(objects).goText)
    case let other: throw CLIError("format value \(other.goQuoted) could not be parsed: parsing failed")
    }
  }
}
