import Engine
import Shell
import SimBase
import World

/// Gives the simulation snapshots of real folders.
extension RealFileStore {
  /// Takes a snapshot of the paths that `select` returns. Returns false if it selects none.
  func tryTakeSnapshots(_ select: @escaping @Sendable (World) -> [LabPath]) async throws -> Bool {
    // This check keeps a reader of no real files from waiting for the queue.
    if try await lab.run({ select($0.currentWorld).isEmpty }) { return false }
    try await queue.perform { [self] in
      // The simulation may write to a folder while it is listed. That write must go first.
      for _ in 0..<3 {
        try await synchronize()
        let folders: [LabPath] = try await lab.run { select($0.currentWorld) }.filter(owns)
        if try await tryApply(snapshots(of: folders)) { break }
      }
    }
    return true
  }

  /// Reads folders. The caller has entered the queue.
  func snapshots(of folders: [LabPath]) async throws -> [FolderSnapshot] {
    let readable: [(folder: LabPath, real: RealFileSystem)] = folders.compactMap { folder in
      fileSystems[folder.fileSystem].map { (folder, $0) }
    }
    let listings = try await sidecar.perform(readable.map { $0.real.request(toList: $0.folder.path) })
    let epoch = try await lab.run { $0.epoch }
    var snapshots: [FolderSnapshot?] = []
    for (folder, listing) in zip(readable.map(\.folder), listings.map(\.files)) {
      let contents = try await sidecar.send(fileSystems[folder.fileSystem]?.requests(toRead: listing) ?? [])
      snapshots.append(
        fileSystems[folder.fileSystem]?.snapshot(of: folder, listing: listing, contents: contents, epoch: epoch))
    }
    return snapshots.compactMap(\.self)
  }

  /// Returns false if the simulation has a write that a snapshot lacks.
  private func tryApply(_ snapshots: [FolderSnapshot]) async throws -> Bool {
    try await lab.run { lab in
      var isComplete: Bool = true
      for snapshot in snapshots {
        let fileSystem: LabFileSystem = snapshot.folder.fileSystem
        if lab.hasFileWrites(in: fileSystem) {
          isComplete = false
        } else if let changes = lab.currentWorld.changes(toShow: snapshot), !changes.isEmpty {
          lab.apply(.changedFiles(fileSystem, changes))
        }
      }
      return isComplete
    }
  }
}

extension World {
  /// Returns nil if the folder is no longer the real engine's. What a node has mounted in it stays.
  fileprivate func changes(toShow snapshot: FolderSnapshot) -> FileTreeChanges? {
    let fileSystem: LabFileSystem = snapshot.folder.fileSystem
    guard realRecords.owns(snapshot.folder), let files = files(in: fileSystem) else { return nil }
    return snapshot.changes(to: files) { path in
      followingFolderMounts(LabPath(path, in: fileSystem)) != LabPath(path, in: fileSystem)
    }
  }
}
