import Engine
import OSSupport
import Simulation
import World

/// Parses `up --dockerd 'NODES=FLAGS'`, which gives dockerd flags to some nodes. `NODES` is a name or a pattern (`worker*`).
enum DockerdOptionParser {
  /// Returns a node's dockerd flags: `baseFlags`, followed by the flags of each `--dockerd` option whose pattern
  /// matches the node's name.
  static func daemonFlags(ofNode node: String, dockerdOptions options: [String], baseFlags own: DaemonFlags) throws
    -> DaemonFlags
  {
    var arguments = own.arguments
    for option in options {
      let (pattern, flags) = try splitPatternAndFlags(option)
      if FaultParser.matchesGlob(pattern: pattern, name: node) { arguments += DaemonFlags.splitArguments(flags) }
    }
    do { return try DaemonFlags(arguments: arguments) } catch {
      throw LabError.malformed("--dockerd for \(node): \(error.text). `swarmlab dockerd --help` lists the flags.")
    }
  }

  /// Throws if an option matches no node.
  static func validateNodePatterns(_ options: [String], nodeNames names: [String]) throws {
    for option in options {
      let pattern = try splitPatternAndFlags(option).pattern
      if !names.contains(where: { FaultParser.matchesGlob(pattern: pattern, name: $0) }) {
        throw LabError.malformed(
          "--dockerd \(option): no node is called '\(pattern)'. The nodes are \(names.prefix(12).joined(separator: ", "))."
        )
      }
    }
  }

  private static func splitPatternAndFlags(_ option: String) throws -> (pattern: String, flags: String) {
    guard let equals = option.firstIndex(of: "="), equals != option.startIndex else {
      throw LabError.malformed("--dockerd \(option): write it as 'worker1=--label disk=ssd'.")
    }
    return (String(option[..<equals]), String(option[option.index(after: equals)...]))
  }
}
