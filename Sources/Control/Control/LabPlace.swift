/// Where a command runs.
public enum LabPlace: Sendable, Hashable, Comparable {
  /// The machine that the lab itself runs on, which has the lab's own verbs.
  case laptop
  /// A node by its name.
  case node(String)

  /// The name for people.
  public var name: String {
    switch self {
    case .laptop: "laptop"
    case .node(let name): name
    }
  }

  /// What stands before a command there: `node1#`.
  package var prompt: String { name + (self == .laptop ? "$" : "#") }

  /// The laptop first, then nodes by name.
  public static func < (a: LabPlace, b: LabPlace) -> Bool {
    switch (a, b) {
    case (.laptop, .node): true
    case (.node(let one), .node(let other)): one < other
    default: false
    }
  }

  /// The error for a node that is not one of these; nil where it is.
  package func lack(among nodes: [String]) -> String? {
    if self == .laptop || nodes.contains(name) { return nil }
    return "there is no node \(name): the lab has \(nodes.isEmpty ? "none" : nodes.joined(separator: ", "))"
  }
}
