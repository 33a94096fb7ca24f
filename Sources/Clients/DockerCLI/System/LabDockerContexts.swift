import EngineTypes

/// The Docker contexts of one lab. A field in their metadata names the owner; contexts without it are never changed.
package struct LabDockerContexts {
  private static let ownerField: String = "swarmlab.lab"
  private let owner: String
  private let store: DockerContextStore

  package init(of owner: String, on host: any CLIHost) {
    self.owner = owner
    store = DockerContextStore(session: CLISession(host: host, globals: GlobalOptions()))
  }

  /// Creates a context, or updates the owner's context of that name.
  package func saveContext(_ name: String, host: String, description: String, isCurrent: Bool) throws(CLIError) {
    if store.loadMetadata(of: name).map(isOwned) != true {
      try ContextCommands.checkNameIsAvailable(name, store.session)
    }
    var record = ContextCommands.makeContextMetadata(of: name, host: host)
    record[field: "Metadata"] = .object([JSON.Field(Self.ownerField, .string(owner))])
    try ContextCommands.writeContextMetadata(record, as: name, description: description, in: store.session)
    if isCurrent { try store.setCurrentContext(name) }
  }

  /// Removes all of the owner's contexts. If one is current, Docker reverts to its default context.
  package func removeAll() throws(CLIError) {
    for name in store.records.filter(isOwned).compactMap({ $0["Name"].string }) { try store.remove(name) }
  }

  private func isOwned(_ record: JSON) -> Bool { record["Metadata"][Self.ownerField].string == owner }
}
