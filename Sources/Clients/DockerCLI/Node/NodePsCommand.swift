import EngineTypes

/// `docker node ps`: lists the tasks on the named nodes, or on the current node by default.
///
/// Source: docker/cli `cli/command/node/ps.go`.
enum NodePsCommand {
  static let command = CLICommand(
    use: "ps [OPTIONS] [NODE...]", short: "List tasks running on one or more nodes, defaults to current node",
    arity: .any,
    options: TaskTablePrinter.options + [
      SharedCLIFlags.taskFormat, CLIOption("quiet", "q", .bool, "Only display task IDs"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    var tasks: [JSON] = []
    var failures = CLIErrorCollector()
    // The filter accumulates across nodes, so earlier nodes' tasks are listed repeatedly, as in the real CLI.
    var filters = call.flags.filters()
    for name in call.arguments.isEmpty ? ["self"] : call.arguments {
      do throws(CLIError) {
        let node = try engine.get("/nodes/\(pathEscaped(try resolveNodeReference(name, engine: engine)))")
        filters.add(key: "node", value: node["ID"].string ?? "")
        tasks += try engine.get("/tasks", query: filters.query).array ?? []
      } catch {
        failures.record(error)
      }
    }
    if !(tasks.isEmpty && !failures.all.isEmpty) {
      try TaskTablePrinter(call, isTruncated: !call.flags.boolValue("no-trunc")).print(tasks)
    }
    try failures.throwIfAny()
  }
}
