import ArgumentParser
import EngineTypes
import LabClient
import LabStore
import OSSupport
import SimBase

/// Compares two running labs.
struct DiffLabsCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "diff", abstract: "List what differs between two running labs.",
    discussion: """
      Compares nodes, services, tasks, faults, networks, cluster volumes, configs, secrets and the swarm's settings, with \
      their whole specs. Objects are matched by name, and a secret's data is never printed. The exit status is 0 whether \
      or not something differs.

      Example:
        swarmlab diff lab other
      """)

  @Argument(help: "The name of the first lab.") var a: String
  @Argument(help: "The name of the second lab.") var b: String
  @Flag(help: "Print JSON.") var json: Bool = false

  func run() throws {
    let differences = try fetchInventory(ofLab: a).differences(from: fetchInventory(ofLab: b))
    if json {
      let rows = differences.map { row -> JSON in
        [
          "kind": .string(row.kind), "name": .string(row.name), "field": .string(row.field),
          "a": row.values[0].map(JSON.string) ?? .null, "b": row.values[1].map(JSON.string) ?? .null,
        ]
      }
      return CommandLineIO.printLine((["a": .string(a), "b": .string(b), "differences": .array(rows)] as JSON).text)
    }
    if differences.isEmpty {
      return CommandLineIO.printLine("Labs \(a) and \(b) have the same nodes, services, tasks and faults.")
    }
    let rows = differences.map { ([$0.kind, $0.name, $0.field] + $0.values.map { $0 ?? "-" }).map(\.printable) }
    CommandLineIO.printTable([["KIND", "NAME", "FIELD", a, b]] + rows)
  }

  private func fetchInventory(ofLab name: String) throws -> LabInventory {
    try LabNameRules.validate(name, objectKind: "lab")
    let client = try LabControlSocketClient(LabFolderLocator.current().existingLab(named: name))
    return LabInventory(scene: try client.get("/scene"), objects: try client.get("/specs").array ?? [])
  }
}
