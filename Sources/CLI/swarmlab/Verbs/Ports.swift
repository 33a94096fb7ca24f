import ArgumentParser
import Control
import EngineTypes
import LabClient

/// Shows where a lab's nodes can be reached from the laptop.
struct Ports: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ports", abstract: "Show how to reach the nodes and the published ports from here.")

  @OptionGroup var lab: LabOption
  @Flag(help: "Print JSON.") var json = false

  func run() throws {
    let ports = try lab.client().get("/ports")
    if json { return Terminal.say(ports["nodes"].text) }
    NodeText.show(ports)
    let rows = Ports.published(ports)
    if rows.isEmpty { return }
    Terminal.say("")
    Terminal.table([["NODE", "PUBLISHED", "ANSWERS HERE ON", "LEADS TO"]] + rows)
  }

  /// A row for each port of each node.
  private static func published(_ document: JSON) -> [[String]] {
    (document["nodes"].array ?? []).flatMap { node in
      (node["ports"].array ?? []).map { port in
        let places = (port["answersOn"].array ?? []).compactMap(\.string)
        let number = "\(port["port"].int ?? 0)/\(port["protocol"].string ?? "")"
        return [
          node["name"].string ?? "", "\(node["address"].string ?? ""):\(number)",
          places.isEmpty ? "-" : places.joined(separator: ", "), port["leadsTo"].string ?? "-",
        ]
      }
    }
  }
}
