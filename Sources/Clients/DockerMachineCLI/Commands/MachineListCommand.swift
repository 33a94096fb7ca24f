import DockerCLI
import GoTemplate

/// `docker-machine ls`: lists the machines with their driver, state, URL and Docker version.
///
/// Source: docker/machine v0.16.2 `commands/ls.go`.
enum MachineListCommand {
  static let command = MachineCommand(
    name: "ls", usage: "List machines",
    flags: [
      MachineFlagDefinition(.bool, "quiet", "q", usage: "Enable quiet mode"),
      MachineFlagDefinition(.list, "filter", usage: "Filter output based on conditions provided"),
      MachineFlagDefinition(.int, "timeout", "t", standard: "10", usage: "Timeout in seconds, default to 10s"),
      MachineFlagDefinition(.text, "format", "f", usage: "Pretty-print machines using a Go template"),
    ], run: run)

  private static let standard =
    "table {{ .Name }}\t{{ .Active }}\t{{ .DriverName}}\t{{ .State }}\t{{ .URL }}\t{{ .Swarm }}\t{{ .DockerVersion }}\t"
    + "{{ .Error}}"

  private static func run(_ call: MachineInvocation) throws(CLIError) {
    let filters = try MachineFilters(call.flags.allValues("filter"))
    let all = try call.inventory.listMachines()
    let machines = try filters.matchingMachines(of: all)
    if call.flags.boolValue("quiet") {
      for machine in machines { call.session.print(machine.name) }
      return
    }
    var format = call.flags.stringValue("format")
    if format.isEmpty { format = standard }
    let isTable = format.hasPrefix("table")
    format = trimmingSpaces(isTable ? String(format.dropFirst(5)) : format)
    format = format.replacing("\\t", with: "\t").replacing("\\n", with: "\n")
    var output = ""
    defer { call.session.write(isTable ? TabWriter(minimum: 5, padding: 3).alignTabSeparatedColumns(output) : output) }
    do throws(TemplateError) {
      let template = try Template(format + "\n", functions: NoCustomTemplateFunctions())
      if isTable { output += try template.execute(on: MachineListRow.headers) }
      for machine in machines {
        let row = MachineListRow(
          machine, among: all, host: call.session.host.environmentVariable("DOCKER_HOST") ?? "", in: call.inventory)
        output += try template.execute(on: row.value)
      }
    } catch {
      throw CLIError(error.message)
    }
  }
}

/// An empty function set: the templates of `ls` have only Go's built-in functions.
private struct NoCustomTemplateFunctions: TemplateFunctionProvider {
  let names: [String] = []
  func result(of call: TemplateFunctionCall) throws(TemplateFunctionError) -> GoValue { .none }
}
