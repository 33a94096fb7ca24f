import Shell
import SimBase

/// Migrates labs saved in storage format 5. In that format, the volume at a node container's `/var/lib/docker` held a
/// copy of the files that a shell had last seen in that directory.
extension Engine {
  /// Returns the legacy copy of `/var/lib/docker` if it may have overwritten the node's files, which happened when the
  /// container was restarted. Empties the volume if it is anonymous.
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
