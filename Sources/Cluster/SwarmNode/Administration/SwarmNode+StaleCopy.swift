import Engine
import Shell
import SimBase

/// Repairs a node loaded from a lab saved in format version 5. That version could record an outdated copy of Docker's
/// data root as if the user had edited `/var/lib/docker/swarm`.
extension SwarmNode {
  /// Discards the pending edits to `/var/lib/docker/swarm` if they merely reproduce `dataRoot`, an outdated copy of
  /// Docker's data root.
  ///
  /// Returns the directory in which that copy is saved, in case it was a backup that the user meant to restore.
  public mutating func setAsideStaleSwarmDirectory(_ dataRoot: FileTree, at now: Instant) -> String? {
    guard hasFolderEdits, let identity = storedIdentity else { return nil }
    let edited = editedPaths
    let isFromCopy = edited.allSatisfy { path in
      let entry = engine.machineFiles.entry(path)
      // The copy's files have no date.
      return (entry?.modified ?? .zero) == .zero
        && entry == dataRoot.entry(String(path.dropFirst(Engine.dataRoot.count)))
    }
    // Only a user removes the root certificate and then puts the same one back.
    let certificate = SwarmDirectoryLayout.rootCertificate
    let isRestore =
      edited.contains(certificate)
      && (try? engine.machineFiles.read(certificate)) == swarmFileContents(of: certificate, identity: identity)
    guard isFromCopy, !isRestore else { return nil }
    discardEditedSwarmFiles()
    var path = "/var/backups/swarm"
    while engine.machineFiles.exists(path) { path += ".old" }
    engine.machineFiles.replaceSubtree(with: dataRoot.subtree(at: "/swarm"), atPath: path, at: now)
    return path
  }
}
