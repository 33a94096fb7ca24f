import EngineTypes
import SimBase

/// The merged Compose files of a stack, for tools that examine the stack before it is deployed.
package struct MergedStackDefinition: Sendable {
  package let name: String
  /// The services in long syntax, keyed by their full names in the swarm. The other sections are keyed the same way.
  package let services: SortedMap<String, JSON>
  package let networks: SortedMap<String, JSON>
  package let volumes: SortedMap<String, JSON>
  package let secrets: SortedMap<String, JSON>
  package let configs: SortedMap<String, JSON>

  /// Loads the files as `docker stack deploy` does, and throws the same errors.
  package init(_ name: String, files: [String], in host: any CLIHost) throws(CLIError) {
    let namespace = try StackNamespace(name)
    let file = try MergedStackFile(files, in: CLISession(host: host, globals: GlobalOptions()))
    try file.checkImages()
    func keyedByFullName(_ entries: SortedMap<String, JSON>) -> SortedMap<String, JSON> {
      SortedMap(entries.map { (namespace.fullName(of: $0.value, key: $0.key), $0.value) })
    }
    self.name = name
    services = SortedMap(file.services.map { (namespace.prefixedName($0.key), $0.value) })
    networks = keyedByFullName(file.networks)
    volumes = keyedByFullName(file.volumes)
    secrets = keyedByFullName(file.secrets)
    configs = keyedByFullName(file.configs)
  }
}
