import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import SwarmNode

/// Gives a node of a real lab the mounts of its `docker:dind` container. Their files stay the laptop's, so the node's
/// machine, its containers and other nodes all use the same ones.
extension World {
  /// A machine cannot boot with other files in place of these.
  private static let unmountableTargets: [String] = ["/bin", "/etc", "/lib", "/run", "/sbin", "/usr", "/var/run"]

  mutating func mountFoldersOfContainer(on host: HostID) {
    guard plan.engine.real != nil, let container = fleet.container(of: host) else { return }
    let now: Instant = now
    nodeSlots[laptop].node.mutateEngineWithoutEvents { $0.populateVolumes(ofNodeContainer: container, at: now) }
    for mount in mountsOfContainer(of: host) where canAttach(mount) && !isAttached(mount) { attach(mount) }
  }

  /// A sentence for each mount of a running node's container that the node does not have.
  package var unattachedContainerMounts: [String] {
    machines.filter(isPoweredOn).flatMap(mountsOfContainer(of:)).filter { !isAttached($0) }.map {
      "\(plan.nodes[$0.host.index].name): it has its own \($0.target), in place of its container's mount"
    }
  }

  /// The outermost comes first.
  private func mountsOfContainer(of host: HostID) -> [FolderMount] {
    guard let container = fleet.container(of: host) else { return [] }
    let engine: Engine = self[laptop].engine
    let mounts: [FolderMount] = engine.mounts(ofNodeContainer: container).compactMap { mount in
      guard !mount.isBindOfEngineFiles, let folder = engine.location(of: mount, onNode: laptop.index) else {
        return nil
      }
      return FolderMount(
        host: host, target: FileTree.normalizedPath(mount.target), folder: folder, source: mount.source)
    }
    return mounts.sorted { $0.target < $1.target }
  }

  private func isAttached(_ mount: FolderMount) -> Bool { folderMounts.contains { $0.pathOnNode == mount.pathOnNode } }

  /// In a lab of 1.4, real containers have written to the node's own copy of such a folder. A mount would hide that data.
  private func canAttach(_ mount: FolderMount) -> Bool {
    if Self.unmountableTargets.contains(mount.target) { return false }
    return !realRecords.paths.contains { mount.pathOnNode.contains($0) && !Self.machineSettingsPaths.contains($0.path) }
  }
}
