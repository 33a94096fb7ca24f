import Engine
import EngineTypes
import OSSupport
import Shell
import SimBase
import World

/// Tells a volume that was removed from the real engine from one whose files a program has deleted.
///
/// A node's volume is marked by the lab's label, and a disk by its folder, which no container mounts.
extension RealFileStore {
  /// Makes a file system's volume or folder, before the first of its paths moves there. The caller has entered the queue.
  func createMark(of fileSystem: LabFileSystem) async throws {
    try await engine.findOrCreateVolume(named: volume(of: fileSystem))
    if !isInDiskVolume(fileSystem) { return }
    let path = rootPath(of: fileSystem)
    var requests = [FileSidecarRequest(.write, path, entry: FileEntry(.directory, mode: 0o755, modified: .zero))]
    // These files are those of a wipe that a kill has interrupted, or of a lost volume that has come back.
    if let earlier = try await root(of: fileSystem), earlier.isUnlisted {
      var rename = FileSidecarRequest(.rename, path)
      rename.file.linkTarget = "\(path).before-\(earlier.changedNanoseconds)"
      requests.insert(rename, at: 0)
      CurrentProcess.log("a disk's earlier files are set aside on the real engine, in \(rename.file.linkTarget)")
    }
    try await sidecar.perform(requests)
  }

  /// Gives each file system whose mark is gone back to the simulation. The caller has entered the queue.
  func recoverLostFileSystems() async throws {
    let used = Set(paths.map(\.fileSystem)).sorted()
    if used.isEmpty { return }
    let areHeld = await sidecar.isRunning(with: Set(used.map(volume(of:))))
    let listed = areHeld ? nil : try await engine.listVolumes()
    for fileSystem in used where try await isLost(fileSystem, among: listed) {
      try await lab.run { try $0.takeBackFiles(of: fileSystem) }
      fileSystems[fileSystem] = nil
      paths.removeAll { $0.fileSystem == fileSystem }
    }
  }

  /// `volumes` is nil if they have been in the sidecar since the last check.
  private func isLost(_ fileSystem: LabFileSystem, among volumes: [JSON]?) async throws -> Bool {
    let name = volume(of: fileSystem)
    let found = volumes?.first { $0["Name"].string == name }
    if volumes != nil, found == nil { return true }
    if isInDiskVolume(fileSystem) { return try await root(of: fileSystem) == nil }
    guard let found, found["Labels"][RealEngineClient.ownerLabel].string != engine.owner else { return false }
    // Somebody has made the volume again. If it has files, they come from a backup.
    if try await root(of: fileSystem)?.isUnlisted == true { return false }
    try await sidecar.release(name)
    try await engine.requestIgnoringNotFound(method: "DELETE", target: "/volumes/" + name)
    return true
  }

  private func root(of fileSystem: LabFileSystem) async throws -> RealFileStatus? {
    try await sidecar.status(of: lastingLocation(of: LabPath("/", in: fileSystem)))
  }
}
