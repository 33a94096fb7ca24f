import EngineTypes
import SimBase

extension CapturedSwarm {
  struct ValidationError: Error {
    let reason: String
  }

  /// Keeps the known fields of a document, and checks their types, the limits of a lab and the references between objects.
  init(validating plain: JSON, hidingWith redactor: Redactor? = nil) throws(ValidationError) {
    do { document = try CaptureSchema.file.filter(plain, hidingWith: redactor) } catch {
      throw ValidationError(reason: "\(error.path) has the wrong type")
    }
    for key in ["nodes", "services", "tasks"] { try require(!document[key].isNull, "it has no list of \(key)") }
    try require(nodes.count <= InputLimits.nodes, "it has more than the limit of \(InputLimits.nodes) nodes")
    let replicas = services.reduce(0) { $0 + abs($1["Spec"]["Mode"]["Replicated"]["Replicas"].double ?? 0) }
    try require(
      max(replicas, Double(tasks.count)) <= Double(InputLimits.tasks),
      "it has more than the limit of \(InputLimits.tasks) tasks")
    try require(
      history.count + (attachments?.count ?? 0) <= InputLimits.tasks,
      "it has more than the limit of \(InputLimits.tasks) ended tasks and attachments")
    try require(
      nodes.contains { $0["Description"]["Hostname"].string == managerName && $0["Spec"]["Role"] == "manager" },
      "it has no manager called '\(managerName)'")
    try checkTasks()
    try checkServices()
  }

  /// Returns the networks of a service's spec. Old clients put them outside the task template.
  static func networkAttachments(of spec: JSON) -> [JSON] {
    spec["TaskTemplate"]["Networks"].array ?? spec["Networks"].array ?? []
  }

  private func checkTasks() throws(ValidationError) {
    let nodeIDs = try uniqueIDs(of: "nodes")
    let serviceIDs = try uniqueIDs(of: "services")
    for task in tasks + history {
      let node = task["NodeID"].string ?? ""
      try require(node.isEmpty || nodeIDs.contains(node), "task \(task["ID"].text) is on an unknown node")
      try require(serviceIDs.contains(task["ServiceID"].string ?? ""), "task \(task["ID"].text) has an unknown service")
    }
  }

  private func checkServices() throws(ValidationError) {
    let networkIDs = try uniqueIDs(of: "networks", key: "Id")
    let secretIDs = try uniqueIDs(of: "secrets")
    let configIDs = try uniqueIDs(of: "configs")
    for spec in services.map({ $0["Spec"] }) {
      try require(spec["Name"].string?.isEmpty == false, "a service has no name")
      let container = spec["TaskTemplate"]["ContainerSpec"]
      let uses: [(kind: String, ids: [JSON], known: Set<String>)] = [
        ("network", Self.networkAttachments(of: spec).map { $0["Target"] }, networkIDs),
        ("secret", (container["Secrets"].array ?? []).map { $0["SecretID"] }, secretIDs),
        ("config", (container["Configs"].array ?? []).map { $0["ConfigID"] }, configIDs),
      ]
      for (kind, ids, known) in uses {
        try require(
          ids.allSatisfy { known.contains($0.string ?? "") }, "service \(spec["Name"].text) uses an unknown \(kind)")
      }
    }
  }

  private func uniqueIDs(of list: String, key: String = "ID") throws(ValidationError) -> Set<String> {
    let objects = document[list].array ?? []
    let ids = Set(objects.compactMap { $0[key].string })
    try require(ids.count == objects.count, "one of its \(list) has no ID of its own")
    return ids
  }

  private func require(_ condition: Bool, _ reason: @autoclosure () -> String) throws(ValidationError) {
    if !condition { throw ValidationError(reason: reason()) }
  }
}
