import Applications
import Capture
import ClusterControl
import DockerCLI
import EngineTransport
import EngineTypes
import OSSupport
import SimBase
import SimKernel
import SwarmManager
import SwarmModel

/// Creates the networks, secrets, configs and services of a captured swarm. One that the lab refuses is reported.
extension SwarmRestorer {
  mutating func createNetworks() throws(ExperimentError) {
    // The captured swarm may have another ingress network, or none, and may use its subnet for something else.
    try call("DELETE", "/networks/ingress")
    try letManagerSettle()
    // A network that gets a subnet from the pool must not take that of a later one.
    let networks =
      source.swarm.networks.filter { $0["Driver"] == "overlay" }
      + source.swarm.networks.filter { $0["Driver"] != "overlay" }
    for network in networks {
      let name = network["Name"].string ?? ""
      let id = network["Id"].string ?? ""
      if ["host", "bridge"].contains(name) {
        ids[id] = name
        continue
      }
      var body = network.keeping("Name", "Internal", "Attachable", "Ingress", "Labels")
      body[field: "Driver"] = "overlay"
      if network["Driver"] == "overlay" {
        let subnets = (network["IPAM"]["Config"].array ?? []).filter { $0["Subnet"].string?.contains(":") == false }
        let options = (network["Options"].fields ?? []).filter { !$0.key.hasSuffix(".vxlanid_list") }
        body[field: "IPAM"] = ["Config": .array(subnets)]
        body[field: "Options"] = .object(options)
        if network["EnableIPv6"] == true { gaps.append("the network \(name) has no IPv6 here") }
      } else {
        gaps.append("the network \(name) has the driver \(network["Driver"].string ?? ""); here it is an overlay")
      }
      ids[id] = try create("network", body)
    }
    try letManagerSettle()
  }

  mutating func createSecretsAndConfigs() throws(ExperimentError) {
    for (kind, objects) in [("secret", source.swarm.secrets), ("config", source.swarm.configs)] {
      for object in objects {
        var body = object["Spec"].keeping("Name", "Labels", "Data", "Templating")
        if body["Data"].isNull { body[field: "Data"] = .string(Base64.encode(HiddenValue.unknownSecret)) }
        ids[object["ID"].string ?? ""] = try create(kind, body)
      }
    }
  }

  mutating func create(_ service: CapturedService) throws(ExperimentError) {
    var body = translatingIDs(in: service.object["Spec"])
    let previous = service.object["PreviousSpec"]
    let tasks: [JSON] = service.tasks.map { task in
      [
        "Slot": .int(task.slot), "NodeID": task.node.flatMap { ids[$0] }.map(JSON.string) ?? .null,
        "State": .string(task.state.apiName), "DesiredState": .string(task.desiredState.apiName),
        "Image": .string(task.image), "OutdatedFields": .array(task.outdatedFields.map(JSON.string)),
        "FinalSchedulerError": task.finalSchedulerError.map(JSON.string) ?? .null,
        "HasPreviousSpec": .bool(task.hasPreviousSpec), "IsStarved": .bool(task.isStarved),
        "Error": task.failure.map { .string($0.error) } ?? .null,
        "ExitCode": task.failure?.exitCode.map { .int(Int64($0)) } ?? .null,
      ]
    }
    body[field: RestoredServiceState.key] = [
      "Tasks": .array(tasks), "Ports": service.object["Endpoint"]["Ports"],
      "UpdateState": service.restoredUpdateState.map(JSON.string) ?? .null,
      "PreviousSpec": previous.isNull ? .null : translatingIDs(in: previous),
    ]
    _ = try create("service", body)
  }

  /// Starts a container for each one that was attached to a network, so that the network and the address are in use.
  mutating func attachContainers() {
    for (index, attachment) in (source.swarm.attachments ?? []).enumerated() {
      guard let node = plan.cluster.nodes.firstIndex(where: { $0.capturedID == attachment["NodeID"].string }),
        let link = attachment["NetworksAttachments"].array?.first, let network = ids[link["Network"]["ID"].string ?? ""]
      else { continue }
      let address = link["Addresses"].strings.first { !$0.contains(":") }.map { ["--ip=" + $0.prefix { $0 != "/" }] }
      let options = ["--detach", "--name=attached-\(index + 1)", "--network=" + network] + (address ?? [])
      do {
        try plan.makeCLIHost(on: backend.makeEngineClient(at: HostID(node)))
          .runDocker(["run"] + options + ["busybox", "sleep", "infinity"])
      } catch {
        gaps.append(
          "a container on \(plan.cluster.nodes[node].name) is not attached to its network here: \(error.reason)")
      }
    }
  }

  /// Returns a spec with the lab's IDs. The rest stays as it was captured, so that the lab's manager judges every field.
  private func translatingIDs(in spec: JSON) -> JSON {
    var result = spec
    var template = spec["TaskTemplate"]
    var container = template["ContainerSpec"]
    container[field: "Secrets"] = translating("SecretID", in: container["Secrets"])
    container[field: "Configs"] = translating("ConfigID", in: container["Configs"])
    template[field: "ContainerSpec"] = container
    template[field: "Networks"] = translating("Target", in: template["Networks"])
    result[field: "TaskTemplate"] = template
    result[field: "Networks"] = translating("Target", in: spec["Networks"])
    return result
  }

  /// Replaces the captured ID under `key` in each element of a list with the lab's.
  private func translating(_ key: String, in list: JSON) -> JSON? {
    guard var elements = list.array else { return nil }
    for (index, element) in elements.enumerated() {
      if let id = ids[element[key].string ?? ""] { elements[index][field: key] = .string(id) }
    }
    return .array(elements)
  }

  /// Creates an object and returns its ID. Returns nil, and reports why, if the lab refuses it.
  private mutating func create(_ kind: String, _ body: JSON) throws(ExperimentError) -> String? {
    // Without a version in the path, the leader reads every field that its release knows.
    let request = EngineRequest(
      "POST", "/\(kind)s/create", headers: [HTTPHeader("Content-Type", "application/json")], body: Array(body.text.utf8)
    )
    let name = "the \(kind) \(body["Name"].string ?? "")"
    let response: EngineResponse
    do { response = try backend.makeEngineClient(at: Self.leader).send(request) } catch {
      throw .cannotTell("\(name.printable) could not be restored: \(error.reason)")
    }
    let answer = (try? JSON.parse(response.body)) ?? .null
    if response.status >= 400 { gaps.append("\(name) is not restored: \(answer["message"].string ?? "refused")") }
    return answer.field("ID").string
  }
}

extension JSON {
  fileprivate func keeping(_ keys: String...) -> JSON { .object((fields ?? []).filter { keys.contains($0.key) }) }
}
