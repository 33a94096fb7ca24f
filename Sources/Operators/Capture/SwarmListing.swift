import EngineTypes
import SimBase

/// A manager's lists of objects, before anything in them is hidden.
struct SwarmListing {
  let nodes: [JSON]
  let services: [JSON]
  var networks: [JSON]
  var secrets: [JSON] = []
  var configs: [JSON] = []
  /// The lists that a gateway forbids: `secrets`, `configs` or both.
  var forbiddenLists: [String] = []
  var tasks: [JSON] = []
  /// The tasks that attach plain containers to networks; nil if the manager does not list them.
  var attachments: [JSON]?

  /// The most tasks that a capture's history holds.
  private static let historyLimit: Int = 50_000

  /// Names an object that differs from an earlier listing, such as `service web`; nil if none does.
  func firstChange(since earlier: SwarmListing) -> String? {
    let before = earlier.states
    let after = states
    let changed = (after.keys + before.keys).first { before[$0]?.state != after[$0]?.state }
    return changed.flatMap { after[$0] ?? before[$0] }?.name
  }

  /// What must hold still of each object, by ID. A node's version does not: it rises when a task brings a network there.
  private var states: SortedMap<String, (name: String, state: JSON)> {
    var result = SortedMap<String, (name: String, state: JSON)>()
    func add(_ kind: String, id: JSON, name: JSON, state: JSON) {
      result[id.text] = ("\(kind) \(name.string ?? "")", state)
    }
    for node in nodes {
      add(
        "node", id: node["ID"], name: node["Description"]["Hostname"], state: [node["Spec"], node["Status"]["State"]])
    }
    for network in networks where network["Scope"] == "swarm" {
      add("network", id: network["Id"], name: network["Name"], state: true)
    }
    for (kind, objects) in [("service", services), ("secret", secrets), ("config", configs)] {
      for object in objects {
        add(kind, id: object["ID"], name: object["Spec"]["Name"], state: [object["Version"], object["Spec"]])
      }
    }
    return result
  }

  /// Divides the tasks. Current are those that are meant to run, and the last ended task of each slot that has no
  /// running one. Those of removed services and nodes, and of a job's earlier runs, are left out.
  var dividedTasks: (current: [JSON], history: [JSON]) {
    let iterations = SortedMap(services.map { ($0["ID"].text, $0["JobStatus"]["JobIteration"]["Index"].int ?? 0) })
    let nodeIDs = Set(nodes.map { $0["ID"].string } + [nil, ""])
    var slots = SortedMap<String, [JSON]>()
    for task in tasks where task["DesiredState"] != "remove" && nodeIDs.contains(task["NodeID"].string) {
      guard iterations[task["ServiceID"].text] == task["JobIteration"]["Index"].int ?? 0 else { continue }
      let slot = task["Slot"].isNull ? task["NodeID"] : task["Slot"]
      slots[task["ServiceID"].text + slot.text, default: []].append(task)
    }
    var current: [JSON] = []
    var history: [JSON] = []
    for slot in slots.values {
      let wanted = slot.filter { $0["DesiredState"] != "shutdown" }
      let ended = Self.oldestFirst(slot.filter { $0["DesiredState"] == "shutdown" })
      let currentCount = wanted.contains { $0["Status"]["State"] == "running" } ? 0 : 1
      current += wanted + ended.suffix(currentCount)
      history += ended.dropLast(currentCount)
    }
    return (current, Array(Self.oldestFirst(history).suffix(Self.historyLimit)))
  }

  private static func oldestFirst(_ tasks: [JSON]) -> [JSON] {
    let times = tasks.map { $0["CreatedAt"].string ?? "" }
    return tasks.indices.sorted { times[$0] < times[$1] }.map { tasks[$0] }
  }

  /// Describes the secrets or configs that services use, from their references. `kind` is `Secret` or `Config`.
  func objectsInUse(ofKind kind: String) -> [JSON] {
    var objects = SortedMap<String, JSON>()
    for reference in services.flatMap({ $0["Spec"]["TaskTemplate"]["ContainerSpec"][kind + "s"].array ?? [] }) {
      let id = reference[kind + "ID"]
      objects[id.text] = ["ID": id, "Spec": ["Name": reference[kind + "Name"]]]
    }
    return objects.map(\.value)
  }

  /// Describes a network from a task that is attached to it; nil if there is no such task.
  func networkOfTasks(id: String) -> JSON? {
    let attached = tasks.lazy.flatMap { $0["NetworksAttachments"].array ?? [] }.map { $0["Network"] }
    guard let network = attached.first(where: { $0["ID"].string == id }) else { return nil }
    return ["Name": network["Spec"]["Name"], "Scope": "swarm", "Driver": network["DriverState"]["Name"]]
  }

  /// Returns a line for each thing that the manager could not tell, or that the capture leaves out.
  func blindSpots(images: [JSON], includesConfigs: Bool) -> [String] {
    var lines: [String] = [
      "The nodes' volumes and files, and what runs outside of services.",
      "The real use of CPU and memory, and how long programs take to start.",
    ]
    func addLine(_ text: String, naming objects: [JSON]) {
      let names = Set(objects.compactMap(\.string)).sorted()
      let rest = names.count > 5 ? " and \(names.count - 5) more" : ""
      if !names.isEmpty { lines.append("\(text): \(names.prefix(5).joined(separator: ", "))\(rest).") }
    }
    if !secrets.isEmpty { lines.append("The content of secrets.") }
    for list in forbiddenLists {
      lines.append("The labels and content of \(list), and those that no service uses: listing them is forbidden.")
    }
    if !configs.isEmpty, !includesConfigs, !forbiddenLists.contains("configs") {
      lines.append("The content of configs, such as a proxy's routes; `capture --with-configs` adds it.")
    }
    addLine(
      "The ports and health checks of images that the manager lacks",
      naming: images.filter { $0["config"].isNull }.map { $0["reference"] })
    addLine(
      "What still runs on nodes that are down",
      naming: nodes.filter { $0["Status"]["State"] != "ready" }.map { $0["Description"]["Hostname"] })
    let unfinished: [JSON] = ["updating", "paused", "rollback_started", "rollback_paused"]
    addLine(
      "The earlier spec of services whose update is unfinished",
      naming: services.filter { unfinished.contains($0["UpdateStatus"]["State"]) }.map { $0["Spec"]["Name"] })
    if attachments == nil { lines.append("The containers that are attached to networks: listing them failed.") }
    return lines
  }
}
