import EngineTypes

/// `docker stack ps`: lists the tasks of a stack.
///
/// Source: docker/cli `cli/command/stack/ps.go`.
enum StackPsCommand {
  static let command = CLICommand(
    use: "ps [OPTIONS] STACK", short: "List the tasks in the stack", arity: .exactly(1),
    options: TaskTablePrinter.options + [
      SharedCLIFlags.tableFormat, CLIOption("quiet", "q", .bool, "Only display task IDs"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let namespace = try StackNamespace(call.arguments[0])
    var filters = call.flags.filters()
    filters.add(key: "label", value: "\(StackNamespace.label)=\(namespace.name)")
    let tasks = try call.session.daemonClient().get("/tasks", query: filters.query).array ?? []
    if tasks.isEmpty { throw CLIError("nothing found in stack: \(namespace.name)") }
    try TaskTablePrinter(call, isTruncated: !call.flags.boolValue("no-trunc")).print(tasks)
  }
}
