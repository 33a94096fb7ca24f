import Engine
import Shell
import SimBase
import SimKernel
import SwarmNode

/// A node's volume that is mounted from an NFS or SMB server.
struct NetworkShareMount: Sendable {
  let host: HostID
  let volume: String
  let share: NetworkFileShare
  var server: World.ServerLocation
  /// The path of the shared folder on the server.
  var path: String
  /// The folder's contents at the last sync between the node and the server.
  var synced: FileTree
}

/// Simulates NFS and SMB volumes. A node works on a copy of the shared folder, which is synced with the server before
/// and after each event that the node handles.
///
/// **Differs from Docker:** nothing hangs while the server is unreachable; the node buffers writes and sends them
/// later.
extension World {
  mutating func mountShare(_ share: NetworkFileShare, as volume: String, on host: HostID) throws(ServerConnectionError)
  {
    let server = try locateServer(share.server, from: host)
    if shareMounts.contains(where: { $0.host == host && $0.volume == volume }) { return }
    let path = try resolveExportedSharePath(of: share, at: server)
    let files = serverFiles(storedAt: server).subtree(at: path)
    let mount = NetworkShareMount(host: host, volume: volume, share: share, server: server, path: path, synced: files)
    shareMounts.append(mount)
    showSyncedFiles(of: mount)
  }

  private mutating func showSyncedFiles(of mount: NetworkShareMount) {
    let isReadOnly: Bool =
      if case .node(let server) = mount.server { self[server].engine.exportsReadOnly(mount.path) } else { false }
    nodeSlots[mount.host].node.mutateEngineWithoutEvents { engine in
      engine[mountedShare: mount.volume] = mount.synced
      engine.setShare(mount.volume, isReadOnly: isReadOnly)
    }
  }

  /// Finds the folder that a real container mounts for a share. It works on the server's own files, and needs no copy.
  mutating func locateShare(_ share: NetworkFileShare, as volume: String, on host: HostID) throws(ServerConnectionError)
  {
    let server = try locateServer(share.server, from: host)
    guard let folder = location(ofFolder: try resolveExportedSharePath(of: share, at: server), at: server) else {
      throw ServerConnectionError(reason: "for a real container, the file server must keep this folder in a volume")
    }
    nodeSlots[host].node.mutateEngineWithoutEvents { $0.setFolder(folder, ofShareVolume: volume) }
  }

  /// Uploads a node's writes on NFS and SMB volumes to the file servers, and fetches the servers' current files. A
  /// volume without local writes is skipped unless `fetching` is true.
  mutating func syncFileShareVolumes(of host: HostID, downloadingEvenIfUnmodified fetching: Bool) {
    for index in shareMounts.indices.reversed() where shareMounts[index].host == host {
      var mount = shareMounts[index]
      let own = self[host].engine[mountedShare: mount.volume]
      if let own, fetching || !own.isUnmodifiedCopy(of: mount.synced), reconnectShareIfPossible(&mount) {
        var files = serverFiles(storedAt: mount.server).subtree(at: mount.path)
        if !own.isUnmodifiedCopy(of: mount.synced) {
          files.apply(FileTreeChanges(from: mount.synced, to: own))
          sendWrites(toShare: mount, leadingTo: own)
          writeShareToServer(files, in: mount)
        }
        mount.synced = files
        showSyncedFiles(of: mount)
        shareMounts[index] = mount
      }
      if own != nil, self[host].engine.isVolumeInUse(mount.volume) { continue }
      shareMounts.remove(at: index)
      nodeSlots[host].node.mutateEngineWithoutEvents { $0[mountedShare: mount.volume] = nil }
    }
  }

  func canReachServer(of mount: NetworkShareMount) -> Bool {
    switch mount.server {
    case .outside: !faults.contains(.cut(mount.host))
    case .node(let server): isPoweredOn(server) && canExchangePackets(between: mount.host, and: server)
    case .container(let server, let id):
      self[server].engine.isMainProcessRunning(id) && canExchangePackets(between: mount.host, and: server)
    }
  }

  /// Returns whether the file server of a mounted share is reachable. If the server's container has been replaced,
  /// first points the mount at the new container.
  private mutating func reconnectShareIfPossible(_ mount: inout NetworkShareMount) -> Bool {
    if canReachServer(of: mount) { return true }
    guard case .container = mount.server, let server = try? locateServer(mount.share.server, from: mount.host),
      let path = try? resolveExportedSharePath(of: mount.share, at: server)
    else { return false }
    mount.server = server
    mount.path = path
    return true
  }

  mutating func resolveExportedSharePath(of share: NetworkFileShare, at server: ServerLocation)
    throws(ServerConnectionError)
    -> String
  {
    let requested = FileTree.normalizedPath(share.path)
    var paths: [String]
    switch server {
    case .outside: return FileTree.normalizedPath("/\(share.server.host)\(requested)")
    case .node(let host):
      let exports = self[host].engine.exportedFolders
      paths = exports.filter(\.isRoot).map { $0.path + requested }
      if exports.contains(where: { $0.path == "/" || (requested + "/").hasPrefix($0.path + "/") }) {
        paths.append(requested)
      }
      guard let last = paths.last else { throw ServerConnectionError(reason: "permission denied") }
      // Only a real machine itself knows its folders.
      if hasRealMachine(host) { return FileTree.normalizedPath(last) }
    case .container(let host, let id):
      // File server images export the folders that are mounted into their containers.
      let targets = self[host].engine.container(id)?.mounts.map(\.target).filter { $0 != "/lib/modules" } ?? []
      paths = targets.map { $0 + requested } + [requested]
    }
    let files = serverFiles(storedAt: server)
    guard let path = paths.map(FileTree.normalizedPath).first(where: { $0 != "/" && files.isDirectory($0) }) else {
      throw ServerConnectionError(reason: "no such file or directory")
    }
    return path
  }

  private mutating func serverFiles(storedAt server: ServerLocation) -> FileTree {
    let now = now
    switch server {
    case .outside: return outsideFiles
    case .node(let host): return self[host].engine.machineFiles
    case .container(let host, let id) where self[host].engine.runsOnRealDocker(id):
      var mounted = FileTree()
      for target in (self[host].engine.container(id)?.mounts.map(\.target) ?? []).sorted() {
        guard let source = location(ofFolder: target, at: server), let files = files(in: source.fileSystem) else {
          continue
        }
        mounted.replaceSubtree(with: files.subtree(at: source.path), atPath: target, at: now)
      }
      return mounted
    case .container(let host, let id):
      return nodeSlots[host].node.mutateEngineWithoutEvents { try? $0.files(of: .id(id), at: now) } ?? FileTree()
    }
  }

  /// A file server that is a model writes to its mounts itself.
  private mutating func sendWrites(toShare mount: NetworkShareMount, leadingTo files: FileTree) {
    if realRecords.paths.isEmpty { return }
    if case .container(let host, let id) = mount.server, !self[host].engine.runsOnRealDocker(id) { return }
    guard let folder = location(ofFolder: mount.path, at: mount.server) else { return }
    sendWrites(in: folder, from: mount.synced, to: files)
  }

  private mutating func writeShareToServer(_ tree: FileTree, in mount: NetworkShareMount) {
    wakeProbes(using: .cluster)
    let now = now
    switch mount.server {
    case .outside: outsideFiles.replaceSubtree(with: tree, atPath: mount.path, at: now)
    case .node(let host):
      wakeHealthChecks(of: host)
      nodeSlots[host].node.mutateEngineWithoutEvents {
        $0.machineFiles.replaceSubtree(with: tree, atPath: mount.path, at: now)
      }
      syncNodeAndContainerFiles(afterEventAt: host)
    case .container(let host, let id) where self[host].engine.runsOnRealDocker(id):
      guard let folder = location(ofFolder: mount.path, at: mount.server), let old = files(in: folder.fileSystem) else {
        return
      }
      var new = old
      new.replaceSubtree(with: tree, atPath: folder.path, at: now)
      applyRealChanges(FileTreeChanges(from: old, to: new), to: folder.fileSystem)
    case .container(let host, let id):
      wakeHealthChecks(of: host)
      nodeSlots[host].node.mutateEngineWithoutEvents {
        try? $0.modifyContainerFiles(of: .id(id), at: now) {
          $0.replaceSubtree(with: tree, atPath: mount.path, at: now)
        }
      }
      syncNodeAndContainerFiles(afterEventAt: host)
    }
  }
}
