import EngineTypes
import SimBase

/// `docker stack services`: lists the services of a stack.
///
/// Source: docker/cli `cli/command/stack/services.go`.
enum StackServicesCommand {
  static let command = CLICommand(
    use: "services [OPTIONS] STACK", short: "List the services in the stack", arity: .exactly(1),
    options: [SharedCLIFlags.quietIDs, SharedCLIFlags.tableFormat, SharedCLIFlags.filter], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let namespace = try StackNamespace(call.arguments[0])
    var filters = call.flags.filters()
    filters.add(key: "label", value: "\(StackNamespace.label)=\(namespace.name)")
    var query = filters.query
    let isQuiet = call.flags.boolValue("quiet")
    if !isQuiet { query["status"] = "true" }
    let services = try call.session.daemonClient().get("/services", query: query).array ?? []
    if services.isEmpty { return call.session.printError("Nothing found in stack: \(namespace.name)") }
    let rows = services.sorted(naturallyBy: { $0["Spec"]["Name"].string ?? "" }).map(ServiceListCommand.makeTableRow)
    let format = call.listOutputFormat(configKey: "servicesFormat")
    call.session.write(try ServiceListCommand.listing.formatRows(rows, format: format, quiet: isQuiet))
  }
}
