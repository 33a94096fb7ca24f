import Engine
import EngineAPI
import EngineTypes
import Shell
import SimBase
import SimKernel
import SwarmNode

/// Synchronizes a node's files with read-only copies of them, called views.
///
/// Shells and the editor each get a view. So does the container that represents the node, for `docker exec` and `docker
/// cp`. All writes go through `applyFileChanges(_:to:)`, so a stale view cannot change the node.
///
/// The swarm state and volumes under `/var/lib/docker` are expensive to generate. A container's view includes them only
/// while a process may read them.
extension World {
  /// Returns a node's files as a shell on that node would see them. Works even while the node is down. The result is
  /// cached until the files change.
  public mutating func files(of host: HostID) -> FileTree {
    let disk = self[host].persistedState
    if let known = shownFiles[host], disk.hasSameShellVisibleFiles(as: known.disk) { return known.files }
    let files = self[host].filesForShell
    shownFiles[host] = (files, disk)
    return files
  }

  mutating func applyFileChanges(_ changes: FileTreeChanges, to host: HostID) {
    changeDisk(of: host) { $0.store(changes, on: host) }
  }

  /// Runs a change of a node's files, and tells all that depends on them.
  mutating func changeDisk(of host: HostID, _ change: (inout World) -> Void) {
    wakeHealthChecks(of: host)
    wakeProbes(using: .cluster)
    change(&self)
    syncNodeAndContainerFiles(afterEventAt: host)
    if !folderMounts.isEmpty { syncFolderMounts() }
  }

  private mutating func store(_ changes: FileTreeChanges, on host: HostID) {
    sendingWrites(to: fileSystemsWithRealFiles(on: host)) { $0.nodeSlots[host].node.applyFileChanges(changes) }
  }

  mutating func changeFiles(of host: HostID, _ change: (inout FileTree) -> Void) {
    var files = files(of: host)
    files.startRecordingWrites()
    change(&files)
    applyFileChanges(files.takeRecordedWrites(), to: host)
  }

  /// Synchronizes files between nodes and the containers that represent them, after `host` has handled an event.
  ///
  /// If `host` is the simulated client machine, writes made inside those containers are applied to the nodes. If `host`
  /// is a node, the files shown in its container are refreshed.
  mutating func syncNodeAndContainerFiles(afterEventAt host: HostID) {
    if host == laptop { return applyFileWritesFromNodeContainers() }
    guard let viewed = nodeSlots[host].filesInView,
      !viewed.isUnmodifiedCopy(of: nodeSlots[engineOf: host].machineFiles),
      let container = fleet.container(of: host)
    else { return }
    refreshNodeFiles(of: host, shownIn: container)
  }

  /// Updates the files shown in the container that represents a node. Also synchronizes writes between the node and
  /// that container's mounts.
  mutating func refreshNodeFiles(of host: HostID, shownIn container: ContainerID) {
    copyNodeFiles(of: host, intoContainer: container)
    applyReadOnlyMounts(to: host)
    let now = now
    nodeSlots[laptop].node.mutateEngineWithoutEvents { $0.syncNodeFilesWithMounts(of: container, at: now) }
    applyFileWritesFromNodeContainers()
  }

  /// Erases a machine's own disk. What is mounted into it is no part of that, and appears on the empty disk again.
  mutating func wipeDiskKeepingMounts(of host: HostID) {
    let container: ContainerID? = fleet.container(of: host)
    folderMounts.removeAll { $0.host == host }
    // The container's earlier view would make the missing files look deleted by the machine.
    if let container { nodeSlots[laptop].node.mutateEngineWithoutEvents { $0.removeNodeFileCopy(of: container) } }
    mutateNodeAndScheduleEffects(host, cause: 0) { slot, _, _ in slot.node.wipeDisk() }
    dropRealPaths(on: host)
    if let container { refreshNodeFiles(of: host, shownIn: container) }
  }

  /// Returns the paths that are mounted read-only into a node, or from a read-only export. Its prompts and containers
  /// must not write there.
  public func readOnlyPaths(of host: HostID) -> [String] {
    let exported: [FolderMount] = folderMounts.filter { mount in
      guard mount.host == host, let server = mount.folder.fileSystem.node, !mount.folder.isInVolume else {
        return false
      }
      return self[HostID(server)].engine.exportsReadOnly(mount.folder.path)
    }
    guard hasLaptop, let container = fleet.container(of: host) else { return exported.map(\.target) }
    return exported.map(\.target) + self[laptop].engine.readOnlyMountTargets(of: container)
  }

  mutating func applyReadOnlyMounts(to host: HostID) {
    let paths = readOnlyPaths(of: host)
    if hasLaptop, let container = fleet.container(of: host),
      !paths.isEmpty || !self[host].engine.readOnlyHostPaths.isEmpty
    {
      nodeSlots[laptop].node.mutateEngineWithoutEvents { $0.setReadOnlyPaths(paths, ofNodeContainer: container) }
    }
    if paths == self[host].engine.readOnlyHostPaths { return }
    nodeSlots[host].node.mutateEngineWithoutEvents { $0.readOnlyHostPaths = paths }
  }

  /// Makes the swarm state and the volumes under `/var/lib/docker` visible in the container that represents a node.
  mutating func exposeDockerDataRoot(in container: ContainerID) {
    guard let host = fleet.machines[container] else { return }
    let files = files(of: host)
    if self[laptop].engine.isNodeFileCopyCurrent(comparedTo: files, in: container) { return }
    nodeSlots[laptop].node.mutateEngineWithoutEvents { $0.setNodeFileCopy(to: files, in: container) }
  }

  /// Prepares for a `docker cp` or `docker export` request that reads from a container that represents a node. The
  /// node's `/var/lib/docker` is made visible in that container.
  mutating func exposeDockerDataRoot(forCopyRequest call: EngineAPICall) {
    guard case .container(let call) = call else { return }
    switch call {
    case .statPath(let name, _), .getArchive(let name, _), .putArchive(let name, _, _, _), .export(let name):
      if let container = try? self[laptop].engine.container(.typed(name)) { exposeDockerDataRoot(in: container.id) }
    default: break
    }
  }

  /// Moves an outdated copy of a node's swarm state to a backup path, and records a notice for the user.
  ///
  /// Older versions of swarmlab, which wrote lab folder format 5, could leave such a copy in the volume of the node's
  /// container. See `SwarmNode.moveOutdatedSwarmStateAside`.
  mutating func moveOutdatedSwarmStateAside(of host: HostID, in container: ContainerID) {
    guard let copy = nodeSlots[laptop].node.mutateEngineWithoutEvents({ $0.extractLegacyDataRootCopy(of: container) }),
      let path = nodeSlots[host].node.backUpAndDiscardStaleSwarmFiles(matching: copy, at: now)
    else { return }
    migrationNotices.append(
      "\(plan.nodes[host.index].name) keeps its newer swarm state: an earlier swarmlab had put an outdated copy of "
        + "/var/lib/docker/swarm in its place. That copy is now in \(path) on the node.")
  }

  private mutating func copyNodeFiles(of host: HostID, intoContainer container: ContainerID) {
    let files = self[host].engine.machineFiles
    nodeSlots[host].filesInView = files
    nodeSlots[laptop].node.mutateEngineWithoutEvents { $0.setNodeFileCopy(to: files, in: container) }
  }

  private mutating func applyFileWritesFromNodeContainers() {
    guard self[laptop].engine.hasNodeWrites else { return }
    for (container, changes) in nodeSlots[laptop].node.mutateEngineWithoutEvents({ $0.drainNodeFileWrites() }) {
      guard let host = fleet.machines[container] else { continue }
      store(changes, on: host)
      copyNodeFiles(of: host, intoContainer: container)
    }
  }
}
