import ArgumentParser
import ClusterControl
import EngineTypes
import LabClient

/// Shows the local addresses at which a lab's nodes and published ports answer.
struct ListPortsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ports", abstract: "Show the local addresses of the nodes and their published ports.",
    discussion: "Example:\n  swarmlab ports")

  @OptionGroup var lab: LabNameOption
  @Flag(help: "Print JSON.") var json = false

  func run() throws {
    let ports = try lab.makeControlClient().get("/ports")
    if json { return CommandLineIO.printLine(ports["nodes"].text) }
    NodeTablePrinter.printNodes(ports)
    let rows = ListPortsCommand.publishedPortRows(ports)
    if rows.isEmpty { return }
    CommandLineIO.printLine("")
    CommandLineIO.printTable([["NODE", "PUBLISHED", "ANSWERS HERE ON", "LEADS TO"]] + rows)
  }

  /// Returns a table row for each published port of each node.
  private static func publishedPortRows(_ document: JSON) -> [[String]] {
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
