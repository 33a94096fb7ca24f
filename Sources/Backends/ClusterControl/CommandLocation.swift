/// The machine on which a command runs: the user's client machine (the "laptop") or a swarm node.
public enum CommandLocation: Sendable, Hashable, Comparable {
  /// The machine that hosts the lab, where the user types `swarmlab` commands.
  case laptop
  /// A node, identified by its host name.
  case node(String)

  /// The machine's name in prompts and messages.
  public var name: String {
    switch self {
    case .laptop: "laptop"
    case .node(let name): name
    }
  }

  /// The machine's shell prompt, such as `node1#`.
  package var prompt: String { name + (self == .laptop ? "$" : "#") }

  /// Orders the laptop first, then the nodes by name.
  public static func < (a: CommandLocation, b: CommandLocation) -> Bool {
    switch (a, b) {
    case (.laptop, .node): true
    case (.node(let one), .node(let other)): one < other
    default: false
    }
  }

  /// Returns an error message if this is a node that is not in `nodes`, and nil otherwise.
  package func unknownNodeMessage(among nodes: [String]) -> String? {
    if self == .laptop || nodes.contains(name) { return nil }
    return "there is no node \(name): the lab has \(nodes.isEmpty ? "none" : nodes.joined(separator: ", "))"
  }
}
