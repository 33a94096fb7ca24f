import EngineTypes
import SimBase
import SwarmModel

extension Node {
  /// Decodes what constraints and the scheduler look at, for a tool that examines a node.
  package init(examining json: JSON) {
    self.init()
    id = NodeID(json["ID"].string ?? "") ?? id
    role = json["Spec"]["Role"] == "manager" ? .manager : .worker
    spec.desiredRole = role
    spec.annotations.labels = json["Spec"]["Labels"].labels
    spec.availability = [.pause, .drain].first { $0.apiName == json["Spec"]["Availability"].string } ?? .active
    status.state =
      [.ready, .down, .disconnected].first { $0.apiName == json["Status"]["State"].string } ?? .unknown
    status.message = json["Status"]["Message"].string ?? ""
    status.addr = json["Status"]["Addr"].string ?? ""
    description = Self.decodeDescription(
      json["Description"], hostname: json["Description"]["Hostname"].string ?? json["ID"].string ?? "")
  }

  private static func decodeDescription(_ json: JSON, hostname: String) -> NodeDescription {
    var description = NodeDescription()
    description.hostname = hostname
    description.architecture = json["Platform"]["Architecture"].string ?? ""
    description.os = json["Platform"]["OS"].string ?? ""
    description.engineVersion = json["Engine"]["EngineVersion"].string ?? ""
    description.engineLabels = json["Engine"]["Labels"].labels
    description.plugins = (json["Engine"]["Plugins"].array ?? []).map {
      EnginePlugin(type: $0["Type"].string ?? "", name: $0["Name"].string ?? "")
    }
    description.resources.nanoCPUs = json["Resources"]["NanoCPUs"].int ?? 0
    description.resources.memoryBytes = json["Resources"]["MemoryBytes"].int ?? 0
    description.resources.generic = (json["Resources"]["GenericResources"].array ?? []).map { resource in
      let discrete = resource["DiscreteResourceSpec"]
      if let kind = discrete["Kind"].string { return .discrete(kind: kind, value: discrete["Value"].int ?? 0) }
      return .named(kind: resource["NamedResourceSpec"]["Kind"].string ?? "", value: "")
    }
    return description
  }
}

extension JSON {
  package var labels: Labels { Labels((fields ?? []).map { ($0.key, $0.value.string ?? "") }) }
}
