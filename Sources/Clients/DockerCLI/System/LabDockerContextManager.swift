import EngineTypes

/// Creates and removes the Docker contexts of one lab. Each context that it creates has a metadata field that
/// identifies the lab. Contexts without that field are never changed.
package struct LabDockerContextManager {
  private static let ownerField: String = "swarmlab.lab"
  private let owner: String
  private let store: DockerContextStore

  package init(of owner: String, on host: any CLIHost) {
    self.owner = owner
    store = DockerContextStore(session: CLISession(host: host, globals: GlobalOptions()))
  }

  /// Creates a context, or updates the context of that name if this lab owns it.
  package func saveContext(_ name: String, host: String, description: String, makesCurrent isCurrent: Bool)
    throws(CLIError)
  {
    if store.loadMetadata(of: name).map(isOwnedByThisLab) != true {
      try ContextCommands.checkNameIsAvailable(name, in: store.session)
    }
    var record = ContextCommands.makeContextMetadata(of: name, host: host)
    record[field: "Metadata"] = .object([JSON.Field(Self.ownerField, .string(owner))])
    try ContextCommands.writeContextMetadata(record, as: name, description: description, in: store.session)
    if isCurrent { try store.setCurrentContext(name) }
  }

  /// Removes all contexts that this lab owns. If one of them is current, Docker reverts to its default context.
  package func removeAllOwnedContexts() throws(CLIError) {
    for name in store.records.filter(isOwnedByThisLab).compactMap({ $0["Name"].string }) {
      try store.removeContext(named: name)
    }
  }

  private func isOwnedByThisLab(_ record: JSON) -> Bool { record["Metadata"][Self.ownerField].string == owner }
}
