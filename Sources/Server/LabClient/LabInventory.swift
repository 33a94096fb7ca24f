import EngineAPI
import EngineTypes
import SimBase

/// The data that `diff` compares: a lab's objects by name, each with a few summary fields and its full spec.
package struct LabInventory {
  package struct FieldDifference {
    package let kind: String
    package let name: String
    package let field: String
    /// The field's value in each of the two labs, or nil where it is absent.
    package let values: [String?]
  }

  private typealias Fields = [(name: String, value: String?)]

  private struct SwarmObjectSpec {
    let fields: JSON
    /// The digest of a config's or secret's data.
    let digest: String?
  }

  private static let kinds: [String] = [
    "node", "service", "task", "fault", "network", "volume", "config", "secret", "swarm",
  ]
  /// Maps each summary field to the path in the spec from which its value comes. The map prevents one difference from
  /// being reported twice, as a summary field and as a spec field.
  private static let summarisedPaths: [String: String] = [
    "role": "Spec.Role", "availability": "Spec.Availability", "labels": "Spec.Labels.",
    "replicas": "Spec.Mode.Replicated.Replicas", "image": "Spec.TaskTemplate.ContainerSpec.Image",
  ]
  private var summaries: [String: [String: Fields]] = [:]
  private var specs: [String: [String: SwarmObjectSpec]] = [:]

  /// Builds the inventory from the specs of the swarm's objects and from `scene`, the dashboard's snapshot of the lab.
  /// docs/internals/feed.md describes the snapshot.
  package init(scene: JSON, objects: [JSON]) {
    func rowsSortedByCreationTime(ofKind kind: String) -> [(id: String, row: JSON)] {
      let all = (scene["rows"][kind].fields ?? []).map { (id: $0.key, row: $0.value) }
      return all.sorted { ($0.row["created"].double ?? 0, $0.id) < ($1.row["created"].double ?? 0, $1.id) }
    }
    // If several members have the same name, the newest wins.
    let members = Dictionary(rowsSortedByCreationTime(ofKind: "members").map { ($0.row["node"].string ?? "", $0.row) })
    { $1 }
    for (name, row) in rowsSortedByCreationTime(ofKind: "nodes") {
      let member = members[name] ?? .null
      let runningState = row["frozen"].bool == true ? "frozen" : "up"
      let power = row["up"].bool == true ? runningState : "down"
      summaries["node", default: [:]][name] =
        [("machine", power), ("raft", row["raft"]["role"].string)] + Self.summaryFields(named: ["address"], of: row)
        + [("swarm", power == "down" ? nil : row["swarm"].string)]
        + Self.summaryFields(named: ["role", "status", "availability", "labels"], of: member)
    }
    let tasks = rowsSortedByCreationTime(ofKind: "tasks")
    let running = Dictionary(
      grouping: tasks.filter { $0.row["state"].string == "running" && Self.isDesiredRunning($0.row) }
    ) {
      $0.row["service"].string ?? ""
    }
    for (id, row) in rowsSortedByCreationTime(ofKind: "services") {
      let ports = (row["ports"].array ?? []).map { "\($0["published"].text):\($0["target"].text)" }
      summaries["service", default: [:]][row["name"].string ?? id] =
        Self.summaryFields(named: ["image", "mode", "replicas", "template", "labels"], of: row) + [
          ("running", String(running[id]?.count ?? 0)), ("update", row["update"]["state"].string),
          ("ports", ports.isEmpty ? nil : ports.joined(separator: ", ")), ("id", String(id.prefix(12))),
        ]
    }
    for (id, row) in tasks.filter({ !Self.isDesiredRunning($0.row) }) + tasks.filter({ Self.isDesiredRunning($0.row) })
    {
      summaries["task", default: [:]][row["name"].string ?? id] =
        Self.summaryFields(named: ["state", "node", "image", "error"], of: row) + [("id", String(id.prefix(12)))]
    }
    for (_, row) in rowsSortedByCreationTime(ofKind: "faults") {
      summaries["fault", default: [:]][row["words"].string ?? ""] = [("state", "lasts")]
    }
    let newestMembers = Dictionary(
      rowsSortedByCreationTime(ofKind: "members").map { ($0.row["node"].string ?? "", $0.id) }
    ) { $1 }
    addSpecs(objects, machineNamesByNodeID: Dictionary(newestMembers.map { ($0.value, $0.key) }) { $1 })
  }

  /// Adds the swarm objects' specs to the inventory. `machines` maps each node ID to its machine's name.
  private mutating func addSpecs(_ objects: [JSON], machineNamesByNodeID machines: [String: String]) {
    let names = Dictionary(objects.map { ($0["id"].string ?? "", $0["name"].string ?? "") }) { $1 }
    for object in objects {
      guard let kind = object["kind"].string, let id = object["id"].string,
        var name = kind == "node" ? machines[id] : names[id]
      else { continue }
      // A lab may have several swarms, and each may have an object of this name.
      let plainName = name
      for number in 2... {
        if specs[kind]?[name] == nil { break }
        name = "\(plainName) (\(number))"
      }
      let fields = SpecDifference.replacingIDs(in: object["fields"], by: names)
      specs[kind, default: [:]][name] = SwarmObjectSpec(fields: fields, digest: object["digest"].string)
      if summaries[kind]?[name] == nil { summaries[kind, default: [:]][name] = [("state", "exists")] }
    }
  }

  private static func isDesiredRunning(_ task: JSON) -> Bool { ["ready", "running"].contains(task["desired"].string) }

  private static func summaryFields(named names: [String], of row: JSON) -> Fields {
    names.map { name in
      let value = row[name]
      let text = value.array?.compactMap(\.string).joined(separator: ", ") ?? value.string ?? value.text
      return (name, value == .null || text.isEmpty ? nil : text)
    }
  }

  /// Compares two labs and returns one difference for each field whose values differ. An object that exists in only one
  /// lab is reported as a single difference.
  package func differences(from other: LabInventory) -> [FieldDifference] {
    var found: [FieldDifference] = []
    for kind in Self.kinds {
      let sides = [summaries[kind] ?? [:], other.summaries[kind] ?? [:]]
      for name in Set(sides.flatMap(\.keys)).sorted() {
        let present = sides.compactMap { $0[name] }
        var rows: [FieldDifference] = []
        for field in present[0].prefix(present.count == 2 ? .max : 1) {
          let values = sides.map { $0[name]?.first { $0.name == field.name }?.value }
          if values[0] != values[1] {
            rows.append(FieldDifference(kind: kind, name: name, field: field.name, values: values))
          }
        }
        found += rows
        guard let a = specs[kind]?[name], let b = other.specs[kind]?[name] else { continue }
        let listed = rows.compactMap { Self.summarisedPaths[$0.field] }
        for difference in Self.specDifferences(a, b, hidingSecretDigests: kind == "secret")
        where !listed.contains(where: difference.path.hasPrefix) {
          found.append(FieldDifference(kind: kind, name: name, field: difference.path, values: difference.values))
        }
      }
    }
    return found
  }

  private static func specDifferences(_ a: SwarmObjectSpec, _ b: SwarmObjectSpec, hidingSecretDigests isSecret: Bool)
    -> [SpecDifference]
  {
    let found = SpecDifference.differences(between: a.fields, and: b.fields)
    if a.digest == b.digest { return found }
    // The digest of a short secret would give it away.
    let values: [String?] =
      isSecret ? ["(hidden)", "(different)"] : [a, b].map { "sha256:" + ($0.digest ?? "").prefix(12) }
    return found + [SpecDifference(path: "Spec.Data", values: values)]
  }
}
