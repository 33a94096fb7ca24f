import LabFiles
import SimBase

/// The healthy swarm that an incident breaks.
package struct IncidentApplication: Sendable {
  var nodes: InitialLabNodes
  var managerCount: Int
  /// The facts of each service: `service`, `role` and `image`, and those of `replicas`, `tasks`, `network`, `published`,
  /// `target`, `health` and `home` that apply.
  var services: [Placeholders]
  /// The values of `application-setup` and `node-list`, and those that replace the frame's.
  var values: Placeholders

  /// Requests and causes keep to this many managers and as many workers, so that a check of a large swarm is quick.
  private static let probedNodeCount: Int = 5

  package init(nodes: InitialLabNodes, managerCount: Int, services: [Placeholders], values: Placeholders) {
    self.nodes = nodes
    self.managerCount = managerCount
    self.services = services
    self.values = values
  }

  /// Returns the shop, with the names that a seed gives it.
  static func builtIn(seed: UInt64) -> IncidentApplication {
    let template: IncidentFrame.Application = IncidentFrame.builtIn.shop
    var random = SeededRNG(seed: seed, label: "incident application")
    let values = template.choices.draw(using: &random).merging(template.values) { own, _ in own }
    let services = template.services.map { $0.mapValues { $0.filled(with: values) } }
    return IncidentApplication(
      nodes: .formed(managers: 3, workers: 3), managerCount: 3, services: services, values: values)
  }

  var hasStackFile: Bool { values["deploy"] != nil }
  var managers: [String] { nodes.all.prefix(managerCount).map(\.name) }
  var workers: [String] { nodes.all.dropFirst(managerCount).map(\.name) }
  var probedNodes: [String] { Array(managers.prefix(Self.probedNodeCount) + workers.prefix(Self.probedNodeCount)) }

  /// The values that describe the swarm as a whole.
  var placeholders: Placeholders {
    func list(_ entry: (Placeholders) -> String?) -> String { services.compactMap(entry).joined(separator: " ") }
    func pairs(_ value: (Placeholders) -> String?) -> String {
      list { service in value(service).map { service["service", default: ""] + "=" + $0 } }
    }
    let ports = services.compactMap { $0["published"] }.prefix(3)
    let addresses = nodes.all.filter { probedNodes.contains($0.name) }.map(\.address)
    var all = values.merging(IncidentFrame.builtIn.values) { own, _ in own }
    all["manager"] = managers[0]
    all["manager-address"] = nodes.all[0].address
    all["managers"] = managers.joined(separator: " ")
    all["workers"] = workers.joined(separator: " ")
    all["probed-nodes"] = probedNodes.joined(separator: " ")
    all["firewalls"] = nodes.all.map { "[root@\($0.name) ~]# <firewall>" }.joined(separator: "\n")
    all["urls"] = ports.flatMap { port in probedNodes.map { "\($0):\(port)" } }.joined(separator: " ")
    all["first-url"] = ports.first.map { "\(managers[0]):\($0)" }
    // For `grep -E`. No port has the number 0.
    all["own-ports"] = (["0"] + services.compactMap { $0["published"] }).joined(separator: "|")
    all["customer-urls"] = addresses.flatMap { address in ports.map { "\(address):\($0)" } }.joined(separator: " ")
    all["services"] = list { $0["service"] }
    all["checked-services"] = list { $0["health"] == nil ? nil : $0["service"] }
    all["wanted"] = pairs { $0["replicas"] ?? $0["tasks"] }
    all["images"] = pairs { $0["image"].map(Self.repository) }
    all["homes"] = pairs { $0["home"] }
    all["service-table"] = (["<table-heading>", "|---|---|---|---|---|"] + services.map(Self.tableRow))
      .joined(separator: "\n")
    return all
  }

  static func repository(ofImage image: String) -> String { String(image.prefix { $0 != ":" }) }

  private static func tableRow(of service: Placeholders) -> String {
    let cells = [
      service["service"], service["replicas"] ?? service["tasks"], service["health"].map { _ in "✓" }, service["home"],
      service["image"],
    ]
    return "| " + cells.map { $0.map { "`\($0)`" } ?? "" }.joined(separator: " | ") + " |"
  }
}
