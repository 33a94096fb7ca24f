import Engine
import Shell
import SimBase
import SimKernel
import SwarmNode

/// A folder of another node or of the laptop, or the lab's project folder, that a node shows at a path of its own.
package struct FolderMount: Sendable {
  package let host: HostID
  package let target: String
  package let folder: LabPath
  /// The folder as `mount` names it, such as `10.0.0.1:/pool`.
  let source: String
  /// The two file systems when their changes were last passed on.
  var seenOnNode: FileTree = FileTree()
  var seenOnServer: FileTree = FileTree()

  var pathOnNode: LabPath { LabPath(target, in: .disk(node: host.index)) }
}

/// Keeps the nodes' mounted folders equal to their sources. Each write is passed on before the next event.
///
/// **Differs from Docker:** nothing hangs while the server is unreachable. The node keeps its writes, and sends them later.
extension World {
  /// Where the file servers outside the lab have the project folder. No host has such a name.
  package static let projectFolder: LabPath = LabPath("/.project", in: .outsideServers)
  /// Holds what each mount hides, under the mount's path. A boot thereby finds the mounts that it must take away.
  private static let hiddenFolders: String = "/var/lib/swarmlab/hidden"

  /// Returns where a path of a node's disk has its files.
  package func followingFolderMounts(_ path: LabPath) -> LabPath {
    let enclosing = folderMounts.filter { $0.pathOnNode.contains(path) }
    guard let mount = enclosing.last else { return path }
    return mount.folder.appending(String(path.path.dropFirst(mount.target.count)))
  }

  /// Returns whether a node has a mount from its boot on, and for good: the project, or a mount of its container.
  package func isBootMount(_ mount: FolderMount) -> Bool {
    mount.folder == Self.projectFolder || mount.folder.fileSystem.node == laptop.index
  }

  mutating func mountProject(on host: HostID) {
    guard let path = plan.projectPath else { return }
    try? outsideFiles.makeDirectory(Self.projectFolder.path, createsParents: true, at: now)
    attach(FolderMount(host: host, target: path, folder: Self.projectFolder, source: "project"))
  }

  mutating func attach(_ mount: FolderMount) {
    let now = now
    changeMachineFiles(of: mount.host) { files in
      for path in [Self.hiddenFolders, mount.target] { try? files.makeDirectory(path, createsParents: true, at: now) }
      try? files.move(mount.target, to: Self.hiddenFolders + "/" + PercentEncoding.encode(mount.target))
      try? files.makeDirectory(mount.target, at: now)
    }
    folderMounts.append(mount)
    passServerChanges(ofMountAt: folderMounts.count - 1)
    applyReadOnlyMounts(to: mount.host)
    writeMountTable(of: mount.host)
  }

  /// Takes a mount away, and shows what it has hidden.
  mutating func detachFolder(at target: String, on host: HostID) {
    folderMounts.removeAll { $0.host == host && $0.target == target }
    applyReadOnlyMounts(to: host)
    let hidden = Self.hiddenFolders + "/" + PercentEncoding.encode(target)
    let now = now
    changeMachineFiles(of: host) { files in
      guard files.exists(hidden) else { return }
      try? files.remove(target, recursive: true)
      try? files.makeDirectory(FileTree.parentDirectory(of: target), createsParents: true, at: now)
      try? files.move(hidden, to: target)
    }
    writeMountTable(of: host)
  }

  mutating func remountFoldersAtBoot(on host: HostID) {
    folderMounts.removeAll { $0.host == host }
    let hiddenNames: [String] = (try? self[host].engine.machineFiles.listDirectory(Self.hiddenFolders)) ?? []
    for name in hiddenNames { detachFolder(at: PercentEncoding.decodeText(name), on: host) }
    mountProject(on: host)
    mountFoldersOfContainer(on: host)
    mountTableEntriesAtBoot(on: host)
  }

  mutating func syncFolderMounts() {
    for index in folderMounts.indices where hasNodeChanged(folderMounts[index]) && isConnected(folderMounts[index]) {
      passNodeChanges(ofMountAt: index)
    }
    for index in folderMounts.indices where hasServerChanged(folderMounts[index]) && isConnected(folderMounts[index]) {
      passServerChanges(ofMountAt: index)
      applyReadOnlyMounts(to: folderMounts[index].host)
    }
  }

  private func hasNodeChanged(_ mount: FolderMount) -> Bool {
    !mount.seenOnNode.isUnmodifiedCopy(of: nodeSlots[engineOf: mount.host].machineFiles)
  }

  private func hasServerChanged(_ mount: FolderMount) -> Bool {
    files(in: mount.folder.fileSystem)?.isUnmodifiedCopy(of: mount.seenOnServer) == false
  }

  private func isConnected(_ mount: FolderMount) -> Bool {
    guard isPoweredOn(mount.host) else { return false }
    guard let server = mount.folder.fileSystem.node.map({ HostID($0) }), server != mount.host else { return true }
    if server == laptop { return true }
    return isPoweredOn(server) && canExchangePackets(between: mount.host, and: server)
  }

  private mutating func passNodeChanges(ofMountAt index: Int) {
    let mount = folderMounts[index]
    let files = self[mount.host].engine.machineFiles
    let changes = files.changes(in: mount.target, since: mount.seenOnNode, movedTo: mount.folder.path)
    folderMounts[index].seenOnNode = files
    if changes.isEmpty { return }
    switch mount.folder.fileSystem {
    case .outsideServers: outsideFiles.apply(changes)
    case .disk(let server): changeMachineFiles(of: HostID(server)) { $0.apply(changes) }
    case .volume: applyRealChanges(changes, to: mount.folder.fileSystem)
    }
  }

  private mutating func passServerChanges(ofMountAt index: Int) {
    let mount = folderMounts[index]
    guard let files = files(in: mount.folder.fileSystem) else { return }
    let changes = files.changes(in: mount.folder.path, since: mount.seenOnServer, movedTo: mount.target)
    if !changes.isEmpty { changeMachineFiles(of: mount.host) { $0.apply(changes) } }
    folderMounts[index].seenOnServer = files
    folderMounts[index].seenOnNode = self[mount.host].engine.machineFiles
  }

  /// Returns a node's mounts as `mount` lists them.
  func mountTable(of host: HostID) -> String {
    let lines: [String] = folderMounts.filter { $0.host == host }.map { mount in
      "\(mount.source) on \(mount.target) type \(isBootMount(mount) ? "vboxsf" : "nfs4") (rw)\n"
    }
    return lines.joined()
  }

  private mutating func writeMountTable(of host: HostID) {
    let (table, now) = (Array(mountTable(of: host).utf8), now)
    changeMachineFiles(of: host) { try? $0.write(Engine.folderMountsPath, contents: table, at: now) }
  }

  private mutating func changeMachineFiles(of host: HostID, _ change: (inout FileTree) -> Void) {
    wakeHealthChecks(of: host)
    wakeProbes(using: .cluster)
    nodeSlots[host].node.mutateEngineWithoutEvents { change(&$0.machineFiles) }
    syncNodeAndContainerFiles(afterEventAt: host)
  }
}

extension FileTree {
  /// Returns the changes in a folder as those of another one. The folder itself is never removed.
  fileprivate func changes(in folder: String, since old: FileTree, movedTo other: String) -> FileTreeChanges {
    var changes = FileTreeChanges()
    forEachChangedEntry(since: old) { path, _, entry in
      guard FileTree.path(path, isWithin: folder), path != folder || entry != nil else { return }
      changes.setEntry(entry, at: other + path.dropFirst(folder.count))
    }
    return changes
  }
}
