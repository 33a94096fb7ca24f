import ArgumentParser
import EngineTypes
import LabClient
import LabStore
import OSSupport
import SimBase

/// Compares two running labs.
struct Diff: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "diff", abstract: "List the nodes, services, tasks and faults that differ between two running labs.",
    discussion: "Things are matched by name. The exit status is 0 whether or not something differs.")

  @Argument(help: "One lab.") var a: String
  @Argument(help: "The other.") var b: String
  @Flag(help: "Print JSON.") var json: Bool = false

  func run() throws {
    let differences = try facts(of: a).differences(from: facts(of: b))
    if json {
      let rows = differences.map { row -> JSON in
        [
          "kind": .string(row.kind), "name": .string(row.name), "field": .string(row.field),
          "a": row.values[0].map(JSON.string) ?? .null, "b": row.values[1].map(JSON.string) ?? .null,
        ]
      }
      return Terminal.say((["a": .string(a), "b": .string(b), "differences": .array(rows)] as JSON).text)
    }
    if differences.isEmpty {
      return Terminal.say("Labs \(a) and \(b) have the same nodes, services, tasks and faults.")
    }
    let rows = differences.map { ([$0.kind, $0.name, $0.field] + $0.values.map { $0 ?? "-" }).map(\.printable) }
    Terminal.table([["KIND", "NAME", "FIELD", a, b]] + rows)
  }

  private func facts(of name: String) throws -> LabFacts {
    try LabName.check(name, "lab")
    return LabFacts(scene: try ControlClient(LabFolders.current().existing(name)).get("/scene"))
  }
}
