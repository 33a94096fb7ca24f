import Engine
import OSSupport
import Simulation
import World

/// What `up --dockerd 'NODES=FLAGS'` says: which nodes' engines are started with which flags. `NODES` is a name or a
/// pattern (`worker*`).
enum NodeFlags {
  /// The flags of one node: those it has by itself, then those of each option that means it.
  static func flags(of node: String, added options: [String], to own: DaemonFlags) throws -> DaemonFlags {
    var words = own.words
    for option in options {
      let (pattern, flags) = try split(option)
      if FaultParser.matches(pattern, node) { words += DaemonFlags.words(flags) }
    }
    do { return try DaemonFlags(words) } catch {
      throw LabError.malformed("--dockerd for \(node): \(error.text). `swarmlab dockerd --help` lists the flags.")
    }
  }

  /// Refuses an option that means no node at all.
  static func check(_ options: [String], name names: [String]) throws {
    for option in options {
      let pattern = try split(option).pattern
      if !names.contains(where: { FaultParser.matches(pattern, $0) }) {
        throw LabError.malformed(
          "--dockerd \(option): no node is called '\(pattern)'. There is \(names.prefix(12).joined(separator: ", ")).")
      }
    }
  }

  private static func split(_ option: String) throws -> (pattern: String, flags: String) {
    guard let equals = option.firstIndex(of: "="), equals != option.startIndex else {
      throw LabError.malformed("--dockerd \(option): write it as 'worker1=--label disk=ssd'.")
    }
    return (String(option[..<equals]), String(option[option.index(after: equals)...]))
  }
}
