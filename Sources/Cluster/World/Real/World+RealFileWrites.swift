import Engine
import Shell
import SimBase
import SimKernel
import SwarmNode

/// Sends the simulation's writes to the files that the real engine owns (ADR 44).
///
/// A write is sent once, from the place where it is made. A snapshot and a mount's mirror send nothing.
extension World {
  /// Sends what one step has done to a folder's files, as far as the real engine owns them.
  mutating func sendWrites(in folder: LabPath, from old: FileTree, to new: FileTree) {
    var writes: [RealFileWrite] = RealFileWrite.writes(in: folder, from: old, to: new)
    for index in writes.indices { writes[index].path = followingFolderMounts(writes[index].path) }
    let real: [RealFileWrite] = writes.filter { realRecords.owns($0.path) }
    if !real.isEmpty { realActions.append((HostID(folder.fileSystem.node ?? 0), .writeFiles(real))) }
  }

  /// Runs a step that writes to these file systems, and sends its writes.
  mutating func sendingWrites(to fileSystems: [LabFileSystem], _ step: (inout World) -> Void) {
    let earlier: [FileTree?] = fileSystems.map(files(in:))
    step(&self)
    for (fileSystem, old) in zip(fileSystems, earlier) {
      guard let old, let new = files(in: fileSystem) else { continue }
      sendWrites(in: LabPath("/", in: fileSystem), from: old, to: new)
    }
  }

  /// Returns where a write to a node's files may reach the real engine. Its disk may lead there by a mount.
  func fileSystemsWithRealFiles(on host: HostID) -> [LabFileSystem] {
    if realRecords.paths.isEmpty { return [] }
    return [.disk(node: host.index)] + realPaths(on: host).filter(\.isInVolume).map(\.fileSystem)
  }
}
