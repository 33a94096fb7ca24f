import Shell
import SimBase

/// Migrates labs saved in storage format 5. That format kept a copy of a node's `/var/lib/docker`, as a shell had last
/// seen it, in the volume mounted at that path in the node's container.
extension Engine {
  /// Returns the copy of `/var/lib/docker` that a lab saved in storage format 5 kept in a node container's volume, if
  /// that copy may have overwritten the node's files. That could happen when the container was restarted. An anonymous
  /// volume is also emptied.
  public mutating func extractLegacyDataRootCopy(of id: ContainerID) -> FileTree? {
    guard let container = self.container(id),
      let mount = container.mounts.first(where: { $0.kind == .volume && $0.target == Engine.dataRoot }),
      let volume = disk.volumes[mount.source], volume.files.isDirectory("/swarm")
    else { return nil }
    if volume.isAnonymous { disk.volumes[existing: volume.name].files = FileTree() }
    let wasRestarted = container.log.firstLineNumber(notBefore: container.state.startedAt ?? .zero) > 0
    return wasRestarted ? volume.files : nil
  }
}
