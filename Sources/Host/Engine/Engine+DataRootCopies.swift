import Shell
import SimBase

/// Migrates labs that were saved in storage format 5. In that format, each node's container had a volume at
/// `/var/lib/docker`. The volume held a copy of that directory of the node, made when a shell last accessed it.
extension Engine {
  /// Returns the copy of a node's `/var/lib/docker` that a lab saved in storage format 5 kept in a volume of the node's
  /// container. Empties that volume if it is anonymous.
  ///
  /// Returns nil if the container was never restarted. Only a restart could have overwritten the node's files with the
  /// copy.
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
