import Compose
import DockerCLI
import Engine
import EngineTypes
import OSSupport
import SimBase

/// The nodes that a compose file asks for.
struct ComposeNodes {
  /// The nodes' names and what their engines are started with, in the order of the file.
  let nodes: [(name: String, daemon: DaemonFlags)]
  /// The services that are no nodes.
  let others: [String]

  init(at path: String) throws {
    let host = TerminalHost(variables: [:])
    // It may be the built-in file. What is not Unicode is refused here, with its line.
    host.substitutes[host.absolute(path)] = Array(try UserFile(path: path).readYAML().utf8)
    let services: [JSON.Field]
    do { services = try ComposeCommandLine.services(of: path, project: "lab", in: host) } catch {
      throw LabError.refused("\(error.message)\nCorrect that in \(path); docker compose says the same.")
    }
    let engines = services.filter { Self.isNode($0.value["image"].string ?? "") }
    if engines.isEmpty {
      throw LabError.refused("\(path) has no service of image docker:dind: there is no node in it.")
    }
    others = services.map(\.key).filter { name in !engines.contains { $0.key == name } }
    nodes = try engines.map { service in
      let name = service.value["container_name"].string ?? service.key
      return (name, try Self.flags(service.value["command"].array?.compactMap(\.string) ?? [], of: name))
    }
  }

  private static func flags(_ words: [String], of name: String) throws -> DaemonFlags {
    do { return try DaemonFlags(words) } catch { throw LabError.refused("service \(name): \(error.text)") }
  }

  /// `docker:dind`, and its versions: `docker:28-dind`, `docker:28.5.2-dind-rootless`.
  private static func isNode(_ image: String) -> Bool {
    var name = image
    for prefix in ["docker.io/", "library/"] where name.hasPrefix(prefix) { name.removeFirst(prefix.count) }
    return name.hasPrefix("docker:") && name.dropFirst(7).split(separator: "-").contains("dind")
  }
}
