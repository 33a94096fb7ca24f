import DockerCLI
import EngineTypes
import GoTemplate
import SimBase

/// A row of `docker-machine ls`, with the fields that `--format` templates can access.
///
/// Source: docker/machine v0.16.2 `commands/ls.go` (`HostListItem`).
struct MachineListRow {
  /// The row as a Go struct for templates.
  let value: GoValue

  /// Builds a machine's row, querying its engine for the version. `host` is the value of `DOCKER_HOST`.
  init(_ machine: DockerMachine, among all: [DockerMachine], host: String, in inventory: DockerMachineManager) {
    let begin = inventory.engine.now
    var version = "Unknown"
    var failure = ""
    if machine.isRunning {
      do throws(CLIError) { version = "v" + (try inventory.engineVersion(of: machine)) } catch {
        failure = error.message
      }
    }
    let document = MachineConfigBuilder(machine: machine, store: inventory.store).json["HostOptions"]
    let isActive = machine.isActive(dockerHost: host)
    let milliseconds = (inventory.engine.now.unixNanoseconds - begin.unixNanoseconds) / 1_000_000
    value = MachineListRow.makeRowGoStruct([
      ("Name", .string(machine.name)), ("Active", .string(isActive ? "*" : "-")), ("ActiveHost", .bool(isActive)),
      ("ActiveSwarm", .bool(false)), ("DriverName", .string(machine.driver)),
      ("State", .named("state.State", .string(machine.state.rawValue))), ("URL", .string(machine.url)),
      ("SwarmOptions", MachineListRow.makeGoStruct(from: document["SwarmOptions"], typeName: "swarm.Options")),
      ("Swarm", .string(MachineListRow.swarmMasterName(of: machine, among: all))),
      ("EngineOptions", MachineListRow.makeGoStruct(from: document["EngineOptions"], typeName: "engine.Options")),
      ("Error", .string(failure)),
      ("DockerVersion", .string(version)), ("ResponseTime", .duration(.milliseconds(milliseconds))),
    ])
  }

  /// The column titles of `docker-machine ls`, keyed by field name. Running the `--format` template on this map
  /// produces the header line.
  static let headers = GoValue.goStringMap(
    SortedMap([
      ("Name", "NAME"), ("Active", "ACTIVE"), ("ActiveHost", "ACTIVE_HOST"), ("ActiveSwarm", "ACTIVE_SWARM"),
      ("DriverName", "DRIVER"), ("State", "STATE"), ("URL", "URL"), ("SwarmOptions", "SWARM_OPTIONS"),
      ("Swarm", "SWARM"), ("EngineOptions", "ENGINE_OPTIONS"), ("Error", "ERRORS"), ("DockerVersion", "DOCKER"),
      ("ResponseTime", "RESPONSE"),
    ]))

  private static func makeRowGoStruct(_ fields: [(name: String, value: GoValue)]) -> GoValue {
    let type = GoStruct(name: "commands.HostListItem", fields: fields.map { GoStruct.Field($0.name, .any) })
    return .record(type, fields.map(\.value))
  }

  /// Converts a JSON object of options into a Go struct whose field names are its keys.
  private static func makeGoStruct(from document: JSON, typeName name: String) -> GoValue {
    let fields = document.fields ?? []
    let type = GoStruct(name: name, fields: fields.map { GoStruct.Field($0.key, .any) })
    return .pointer(.structure(type), .record(type, fields.map { GoValue(untyped: $0.value) }))
  }

  /// Returns the name of the master machine that has the same discovery URL as `machine`. This concerns standalone
  /// Swarm, the predecessor of swarm mode.
  private static func swarmMasterName(of machine: DockerMachine, among all: [DockerMachine]) -> String {
    let discovery = machine.flags.stringValue("swarm-discovery")
    if discovery.isEmpty { return "" }
    let master = all.last { $0.flags.boolValue("swarm-master") && $0.flags.stringValue("swarm-discovery") == discovery }
    return (master?.name ?? "") + (machine.flags.boolValue("swarm-master") ? " (master)" : "")
  }
}
