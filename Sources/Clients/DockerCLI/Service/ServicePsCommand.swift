import EngineTypes

/// `docker service ps`: lists the tasks of services.
///
/// Source: docker/cli `cli/command/service/ps.go`.
enum ServicePsCommand {
  static let command = CLICommand(
    use: "ps [OPTIONS] SERVICE [SERVICE...]", short: "List the tasks of one or more services", arity: .atLeast(1),
    options: TaskTablePrinter.options + [
      SharedCLIFlags.taskFormat, CLIOption("quiet", "q", .bool, "Only display task IDs"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    var byID = APIListFilters()
    var byName = APIListFilters()
    for name in call.arguments {
      byID.add(key: "id", value: name)
      byName.add(key: "name", value: name)
    }
    let found = try engine.get("/services", query: byID.query).array ?? []
    let named = try engine.get("/services", query: byName.query).array ?? []
    var filters = call.flags.filters()
    var failures = CLIErrorCollector()
    for name in call.arguments {
      do throws(CLIError) {
        if let id = try findServiceID(name, idMatches: found, nameMatches: named) {
          filters.add(key: "service", value: id)
        } else {
          failures.record(CLIError("no such service: \(name)"))
        }
      } catch {
        failures.record(error)
      }
    }
    if !filters.contains("service") { return try failures.throwIfAny() }
    if filters.contains("node") {
      let nodes = filters.values(forKey: "node")
      filters.remove("node")
      for node in nodes { filters.add(key: "node", value: try resolveNodeReference(node, engine: engine)) }
    }
    let tasks = try engine.get("/tasks", query: filters.query).array ?? []
    let isTruncated = !call.flags.boolValue("no-trunc") && !call.flags.boolValue("quiet")
    try TaskTablePrinter(call, isTruncated: isTruncated).print(tasks)
    try failures.throwIfAny()
  }

  /// Returns the ID of the service that `name` identifies, or nil if there is none. `name` is tried as a full ID, then
  /// as a service name, then as an ID prefix.
  private static func findServiceID(_ name: String, idMatches byID: [JSON], nameMatches byName: [JSON]) throws(CLIError)
    -> String?
  {
    if let exact = byID.first(where: { $0["ID"].string == name }) { return exact["ID"].string }
    if let exact = byName.first(where: { $0["Spec"]["Name"].string == name }) { return exact["ID"].string }
    let prefixed = byID.filter { ($0["ID"].string ?? "").hasPrefix(name) }
    if prefixed.count > 1 { throw CLIError("multiple services found with provided prefix: \(name)") }
    return prefixed.first?["ID"].string
  }
}
