import EngineTypes
import SimBase

/// The merged Compose files of a stack, for tools that examine the stack before it is deployed.
package struct MergedStackDefinition: Sendable {
  package let name: String
  /// The Compose file version, such as `3.8`.
  package let version: String
  /// The services in the order of their names: each one's entry in long syntax, and the spec that docker would send.
  package let services: [(entry: JSON, spec: JSON)]
  package let networks: SortedMap<String, JSON>
  package let volumes: SortedMap<String, JSON>
  package let secrets: SortedMap<String, JSON>
  package let configs: SortedMap<String, JSON>
  /// Why docker refuses one of the services, whose spec then has only its image and ports; nil if it takes them all.
  package private(set) var refusal: String?
  /// The files as `docker stack config` prints them.
  package let document: JSON
  /// The full swarm name of each network, volume, secret and config. The outer key is the file's section, and the inner
  /// key is the object's key in that section.
  private var fullNames: SortedMap<String, SortedMap<String, String>> = [:]

  /// The keys of a service that docker says it ignores.
  package static var ignoredServiceKeys: [String] { UnsupportedServiceKeyChecker.ignoredKeys }

  /// Loads the files as `docker stack deploy` does, and throws the same errors.
  package init(_ name: String, files: [String], in host: any CLIHost) throws(CLIError) {
    let namespace = try StackNamespace(name)
    let file = try MergedStackFile(files, in: CLISession(host: host, globals: GlobalOptions()))
    let converter = StackServiceConverter(namespace: namespace, file: file, session: nil)
    try file.validateImageReferences()
    func keyedByFullName(_ entries: SortedMap<String, JSON>) -> SortedMap<String, JSON> {
      SortedMap(entries.map { (namespace.fullName(ofDefinition: $0.value, key: $0.key), $0.value) })
    }
    self.name = name
    version = file.version
    document = StackConfigCommand.makeComposeDocument(file)
    var converted: [(entry: JSON, spec: JSON)] = []
    var firstRefusal: String?
    for (key, entry) in file.services {
      do { converted.append((entry, try converter.makeServiceSpec(name: key, definition: entry).json)) } catch {
        firstRefusal = firstRefusal ?? "service \(key): \(error.message.trimmingPrefix("service \(key): "))"
        let outline: JSON = ["image": entry["image"], "ports": entry["ports"]]
        converted.append((entry, try converter.makeServiceSpec(name: key, definition: outline).json))
      }
    }
    services = converted
    refusal = firstRefusal
    networks = keyedByFullName(file.networks)
    volumes = keyedByFullName(file.volumes)
    secrets = keyedByFullName(file.secrets)
    configs = keyedByFullName(file.configs)
    for section in MergedStackFile.sections {
      let entries = file[keyPath: section.entries]
      fullNames[section.kind + "s"] = SortedMap(
        entries.map { ($0.key, namespace.fullName(ofDefinition: $0.value, key: $0.key)) })
    }
  }

  /// Returns the keys in a section of the file, such as `volumes`.
  package func keys(inSection section: String) -> [String] { fullNames[section]?.keys ?? [] }

  /// Returns the name in the swarm of the network, volume, secret or config with this key.
  package func fullName(ofKey key: String, inSection section: String) -> String {
    fullNames[section]?[key] ?? "\(name)_\(key)"
  }
}
