import EngineTypes
import SimBase

/// What the files of a stack come to, for tools that look at a stack before it is deployed.
package struct StackDescription: Sendable {
  package let name: String
  /// Entries in their long forms, by the names that they have in the swarm.
  package let services: Table<String, JSON>
  package let networks: Table<String, JSON>
  package let volumes: Table<String, JSON>
  package let secrets: Table<String, JSON>
  package let configs: Table<String, JSON>

  /// Reads the files as `docker stack deploy` does, and refuses them in its words.
  package init(_ name: String, files: [String], in host: any CLIHost) throws(Failure) {
    let namespace = try StackNamespace(name)
    let file = try ComposeFile(files, in: Session(host: host, globals: GlobalOptions()))
    try file.checkImages()
    func named(_ entries: Table<String, JSON>) -> Table<String, JSON> {
      Table(entries.map { (namespace.name(of: $0.value, $0.key), $0.value) })
    }
    self.name = name
    services = Table(file.services.map { (namespace.scoped($0.key), $0.value) })
    (networks, volumes) = (named(file.networks), named(file.volumes))
    (secrets, configs) = (named(file.secrets), named(file.configs))
  }
}
