import Engine
import Shell
import SimBase

/// Repairs a node loaded from a lab file in save format 5. Because of a bug in that format, an outdated copy of
/// Docker's data root could be mistaken for the user's edits to `/var/lib/docker/swarm`.
extension SwarmNode {
  /// Discards the pending edits to `/var/lib/docker/swarm` if they are identical to the files in `dataRoot`, an
  /// outdated copy of Docker's data root.
  ///
  /// The copy is saved to a separate directory, because it may be a backup that the user meant to restore. Returns the
  /// path of that directory.
  public mutating func setAsideStaleCopyReturningPath(_ dataRoot: FileTree, at now: Instant) -> String? {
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
