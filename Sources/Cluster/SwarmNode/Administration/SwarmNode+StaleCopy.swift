import Engine
import Shell
import SimBase

/// Repairs a node that was loaded from an old lab file (save format 5). That format had a bug: an outdated copy of
/// Docker's data root could be mistaken for the user's edits to `/var/lib/docker/swarm`.
extension SwarmNode {
  /// Discards the pending edits to `/var/lib/docker/swarm` if they came from `dataRoot`, an outdated copy of Docker's
  /// data root. The edits came from it if the files are identical.
  ///
  /// The copy may be a backup that the user meant to restore, so it is saved to a separate directory. Returns the path
  /// of that directory, or nil if nothing was discarded.
  public mutating func backUpAndDiscardStaleSwarmFiles(matching dataRoot: FileTree, at now: Instant) -> String? {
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
