import ArgumentParser
import Classroom
import OSSupport

/// The options of `up` that serve a lab on a chosen address.
struct LabGatewayOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Serve the dashboard and published ports here, under a key, until Ctrl+C stops the lab. In a container, write 0.0.0.0. "
        + "(default port: 8700)", valueName: "address[:port]"))
  var listen: String?
  @Option(
    help: ArgumentHelp(
      "With --listen: serve a node's Engine API on this port, to clients with the lab's certificate. Can be repeated. "
        + "(default node: the first)", valueName: "[node=]port"))
  var dockerPort: [String] = []
  @Option(
    help: ArgumentHelp(
      "With --listen: open this published TCP port to everyone who reaches that address, without a key. Can be repeated.",
      valueName: "port"))
  var publish: [UInt16] = []

  var address: ListenAddress? { listen.flatMap { ListenAddress($0) } }
  var dockerPorts: [(node: String?, port: Int)] { dockerPort.compactMap(Self.parsePort) }

  func validate() throws {
    if let listen, address == nil {
      throw ValidationError("--listen \(listen): write an IP address with or without a port, such as 0.0.0.0:8700.")
    }
    if listen == nil, !publish.isEmpty {
      throw ValidationError("--publish needs --listen. Without it, every published port already answers on localhost.")
    }
    if let port = publish.first(where: { $0 == 0 || $0 == 2_375 }) {
      throw ValidationError(
        "--publish \(port): name a port that a service publishes. For a node's API, use --docker-port.")
    }
    for text in dockerPort {
      if listen == nil { throw ValidationError("--docker-port needs --listen, which gives the address.") }
      guard let parsed = Self.parsePort(text) else {
        throw ValidationError("--docker-port \(text): write a port, or a node and a port, such as worker1=2377.")
      }
      if parsed.port == 2_375 {
        throw ValidationError("--docker-port \(text): the nodes use 2375 themselves. Take 2376.")
      }
      do { try parsed.node.map { try LabNameRules.validate($0, objectKind: "node") } } catch {
        throw ValidationError("--docker-port \(text): \(error)")
      }
    }
  }

  private static func parsePort(_ text: String) -> (node: String?, port: Int)? {
    let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    return parts.last.flatMap { UInt16($0) }.map { (parts.count == 2 ? String(parts[0]) : nil, Int($0)) }
  }
}
