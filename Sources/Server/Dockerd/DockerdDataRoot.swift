import LabStore
import OSSupport
import SimBase
import SwarmNode
import World

/// A daemon's `--data-root`, which holds its persistent state. Only one daemon can use it at a time.
///
/// | Path | Holds |
/// |---|---|
/// | `engine-id` | the engine's UUID |
/// | `swarmlab/` | images, containers, volumes and networks, as a `StateFile`; the lock |
/// | `swarm/raft/` | the node's swarm state, in the same form |
/// | `swarm/certificates/` | its `CertificateFileWriter` |
final class DockerdDataRoot {
  /// The engine's UUID.
  let engineID: String
  /// The node's persistent state, as of the last read or write.
  private(set) var disk = PersistedNodeState.new

  private let path: String
  private var lock: FileLock?
  /// The open state files to which changes are appended, one for each section of the node's disk. If a section has no
  /// open file, its whole state is written instead.
  private var files: [PersistedNodeState.DiskSection: StateFile] = [:]
  private var credentials: NodeCredentials?

  /// Returns the error for a second daemon that uses the same data root.
  static func makeAlreadyInUseError(_ path: String) -> LabError {
    .refused("failed to start daemon: another daemon has the data root \(path). Give each its own with --data-root.")
  }

  /// Creates the folder if needed, locks it and reads the node's disk.
  init(_ path: String) throws(LabError) {
    self.path = path
    if ["image", "network/files", "swarm/docker-state.json"].contains(where: { Files.exists(path + "/" + $0) }) {
      throw .refused(
        "failed to start daemon: \(path) is the data root of a real Docker. Name another with --data-root.")
    }
    try Files.makeFolder(path + "/swarmlab")
    if FileLock.isHeld(atPath: path + "/swarmlab/lock") { throw DockerdDataRoot.makeAlreadyInUseError(path) }
    lock = try FileLock(waitingFor: path + "/swarmlab/lock")
    engineID = try DockerdDataRoot.readOrCreateEngineID(at: path + "/engine-id")
    for half in PersistedNodeState.DiskSection.allCases { try readStateFile(half) }
  }

  /// Whether the data root has been deleted.
  var isRemoved: Bool { lock?.isRemoved ?? true }

  /// Writes a node's changes to disk. A deleted data root is not recreated.
  func persist(_ node: SwarmNode, in world: World) throws(LabError) {
    if isRemoved { return }
    let fresh = node.persistedState
    do {
      for half in PersistedNodeState.DiskSection.allCases where !fresh.isUnchanged(half, since: disk) {
        try writeStateFile(half, of: fresh)
      }
    } catch {
      files = [:]
      throw error
    }
    let hasLeft = disk.isInSwarm && !fresh.isInSwarm
    disk = fresh
    let certificates = CertificateFileWriter(folder: path + "/swarm/certificates")
    if hasLeft { try Files.remove(certificates.folder) }
    if let shown = node.credentials, shown != credentials {
      try certificates.write(shown, in: world)
      credentials = shown
    }
  }

  /// Syncs all files and releases the lock.
  func close(onError report: (LabError) -> Void) {
    for file in files.values {
      do throws(LabError) { try file.sync() } catch { report(error) }
    }
    files = [:]
    lock = nil
  }

  private static func readOrCreateEngineID(at path: String) throws(LabError) -> String {
    if !Files.exists(path) {
      let groups = [4, 2, 2, 2, 6].map { hexText((0..<$0).map { _ in UInt8.random(in: 0 ... .max) }) }
      try Files.write(Array(groups.joined(separator: "-").utf8), to: path, flushesToDisk: false)
    }
    return String(decoding: try Files.read(path), as: UTF8.self).trimmed()
  }

  private func folder(of part: PersistedNodeState.DiskSection) -> String {
    path + (part == .engine ? "/swarmlab" : "/swarm/raft")
  }

  private func readStateFile(_ part: PersistedNodeState.DiskSection) throws(LabError) {
    let file = folder(of: part) + "/disk"
    let bodies = BlobStore(folder(of: part) + "/blobs")
    if !Files.exists(file) { return }
    let content: StateFile.ReadableContents?
    do { content = try StateFile.read(file, bodies: bodies) } catch {
      guard case .damaged = error else { throw error }
      content = nil
    }
    guard let content, content.damage == nil, content.lost.isEmpty,
      disk.tryRestoreFromChanges(content.changes, into: part)
    else {
      throw .refused(
        "failed to start daemon: \(file) is damaged. Put \(folder(of: part)) back from a copy, or remove it to start without "
          + "what it holds.")
    }
    if content.repaired.isEmpty { bodies.removeUnusedBlobs() }
  }

  private func writeStateFile(_ part: PersistedNodeState.DiskSection, of persistedNode: PersistedNodeState)
    throws(LabError)
  {
    if let file = files[part], !file.needsCompaction {
      return try file.appendChanges(
        serverState: PersistedLabServerState(), changes: persistedNode.encodeChanges(in: part, since: disk))
    }
    let folder = folder(of: part)
    try Files.makeFolder(folder)
    let file = files[part] ?? StateFile(folder + "/disk", bodies: BlobStore(folder + "/blobs", retainsWhileInUse: true))
    try file.writeFullState(
      serverState: PersistedLabServerState(),
      simulationState: persistedNode.encodeChanges(in: part, since: PersistedNodeState()))
    files[part] = file
  }
}
