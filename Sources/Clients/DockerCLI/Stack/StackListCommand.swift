import EngineTypes
import SimBase

/// `docker stack ls`: lists the swarm's stacks, found by the labels of their services.
///
/// Source: docker/cli `cli/command/stack/list.go`.
enum StackListCommand {
  static let command = CLICommand(
    use: "ls [OPTIONS]", short: "List stacks", aliases: ["docker stack ls", "docker stack list"],
    otherNames: ["list"], options: [SharedCLIFlags.tableFormat], run: run)

  private static let listing = ListCommandFormatter(
    headers: [("Name", "NAME"), ("Services", "SERVICES")], table: "{{.Name}}\t{{.Services}}")

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let filters = APIListFilters(("label", StackNamespace.label))
    var counts = SortedMap<String, Int>()
    for service in try call.session.daemonClient().get("/services", query: filters.query).array ?? [] {
      guard let name = service["Spec"]["Labels"][StackNamespace.label].string else { continue }
      counts[name, default: 0] += 1
    }
    let rows = counts.map { name, count in
      TableRow("formatter.stackContext", [("Name", .string(name)), ("Services", .string(String(count)))])
    }
    let sorted = rows.sorted(naturallyBy: { $0.member("Name", arguments: [])?.string ?? "" })
    call.session.write(try listing.formatRows(sorted, format: call.flags.stringValue("format"), quiet: false))
  }
}
