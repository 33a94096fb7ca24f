import EngineTypes
import SimBase

/// What `diff` compares of a lab: its nodes, services, tasks and faults by name, each with a few fields as text.
package struct LabFacts {
  package struct Difference {
    package let kind: String
    package let name: String
    package let field: String
    /// In the one lab and in the other; nil where it has none.
    package let values: [String?]
  }

  private typealias Fields = [(name: String, value: String?)]

  private static let kinds: [String] = ["node", "service", "task", "fault"]
  private var things: [String: [String: Fields]] = [:]

  /// From the rows of a scene (docs/FEED.md).
  package init(scene: JSON) {
    func rows(_ kind: String) -> [(id: String, row: JSON)] {
      let all = (scene["rows"][kind].fields ?? []).map { (id: $0.key, row: $0.value) }
      return all.sorted { ($0.row["created"].double ?? 0, $0.id) < ($1.row["created"].double ?? 0, $1.id) }
    }
    // Where several have one name, the newest counts.
    let members = Dictionary(rows("members").map { ($0.row["node"].string ?? "", $0.row) }) { $1 }
    for (name, row) in rows("nodes") {
      let member = members[name] ?? .null
      let power = row["up"].bool != true ? "down" : row["frozen"].bool == true ? "frozen" : "up"
      things["node", default: [:]][name] =
        [("machine", power), ("raft", row["raft"]["role"].string)] + Self.fields(["address"], of: row)
        + [("swarm", power == "down" ? nil : row["swarm"].string)]
        + Self.fields(["role", "status", "availability", "labels"], of: member)
    }
    let tasks = rows("tasks")
    let running = Dictionary(grouping: tasks.filter { $0.row["state"].string == "running" && Self.isWanted($0.row) }) {
      $0.row["service"].string ?? ""
    }
    for (id, row) in rows("services") {
      let ports = (row["ports"].array ?? []).map { "\($0["published"].text):\($0["target"].text)" }
      things["service", default: [:]][row["name"].string ?? id] =
        Self.fields(["image", "mode", "replicas", "template", "labels"], of: row) + [
          ("running", String(running[id]?.count ?? 0)), ("update", row["update"]["state"].string),
          ("ports", ports.isEmpty ? nil : ports.joined(separator: ", ")), ("id", String(id.prefix(12))),
        ]
    }
    for (id, row) in tasks.filter({ !Self.isWanted($0.row) }) + tasks.filter({ Self.isWanted($0.row) }) {
      things["task", default: [:]][row["name"].string ?? id] =
        Self.fields(["state", "node", "image", "error"], of: row) + [("id", String(id.prefix(12)))]
    }
    for (_, row) in rows("faults") { things["fault", default: [:]][row["words"].string ?? ""] = [("state", "lasts")] }
  }

  private static func isWanted(_ task: JSON) -> Bool { ["ready", "running"].contains(task["desired"].string) }

  private static func fields(_ names: [String], of row: JSON) -> Fields {
    names.map { name in
      let value = row[name]
      let text = value.array?.compactMap(\.string).joined(separator: ", ") ?? value.string ?? value.text
      return (name, value == .null || text.isEmpty ? nil : text)
    }
  }

  /// A row for each field that differs; of a thing that only one lab has, for its first field.
  package func differences(from other: LabFacts) -> [Difference] {
    var found: [Difference] = []
    for kind in Self.kinds {
      let sides = [things[kind] ?? [:], other.things[kind] ?? [:]]
      for name in Set(sides.flatMap(\.keys)).sorted() {
        let present = sides.compactMap { $0[name] }
        for (index, field) in present[0].enumerated().prefix(present.count == 2 ? .max : 1) {
          let values = sides.map { $0[name]?[index].value }
          if values[0] != values[1] {
            found.append(Difference(kind: kind, name: name, field: field.name, values: values))
          }
        }
      }
    }
    return found
  }
}
