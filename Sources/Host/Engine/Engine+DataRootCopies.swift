import Shell
import SimBase

/// Migrates older saved labs (storage format 5). In those labs, each node's container had a volume at
/// `/var/lib/docker`. The volume held a copy of the node's directory from the last time that a shell accessed it.
extension Engine {
  /// Returns the copy of `/var/lib/docker` that older saved labs (storage format 5) kept in a volume of a node's
  /// container. If that volume is anonymous, it is emptied.
  ///
  /// Returns nil unless the container has been restarted, because only a restart could have overwritten the node's
  /// files with the copy.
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
