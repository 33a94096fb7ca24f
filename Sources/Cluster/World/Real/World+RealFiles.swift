import Engine
import Shell
import SimBase
import SimKernel
import SwarmNode

/// The lab's side of the files that real containers mount.
///
/// A path belongs to the simulation until a real program needs it, and to the real engine from then on. The simulation
/// then has a snapshot, which is taken just before it is read (ADR 44).
extension World {
  /// Returns the simulation's files of a file system; nil if its volume or machine has been removed.
  public func files(in fileSystem: LabFileSystem) -> FileTree? {
    switch fileSystem {
    case .disk(let node): machineExists(HostID(node)) ? self[HostID(node)].engine.machineFiles : nil
    case .volume(let node, let name, let created): self[HostID(node)].engine.files(ofVolume: name, createdAt: created)
    case .outsideServers: outsideFiles
    }
  }

  /// The file systems in which the real engine owns a path, without removed ones.
  public var realFileSystems: [LabFileSystem] {
    Set(realRecords.paths.map(\.fileSystem)).filter { files(in: $0) != nil }.sorted()
  }

  /// Returns the real engine's paths on a machine's disk and in its volumes.
  public func realPaths(on host: HostID) -> [LabPath] { realRecords.paths.filter { $0.fileSystem.node == host.index } }

  /// Returns the real engine's paths that a view of a node's files shows. It shows few of a real machine's.
  public func realPaths(shownOn host: HostID) -> [LabPath] {
    let mounted: [LabPath] = realPaths(overlapping: folderMounts.filter { $0.host == host }.map(\.folder))
    return (hasRealMachine(host) ? settingsPaths(ofMachineOf: host) : realPaths(on: host)) + mounted
  }

  /// The real engine's paths among the laptop's own files, into which the user's mounted folders are uploaded.
  public var realPathsOfLaptop: [LabPath] { realPaths(on: laptop).filter { !$0.isInVolume } }

  /// Returns the real engine's paths as the machine's shell names them, without those of removed volumes.
  public func realPathsInShell(of host: HostID) -> [String] {
    realPaths(on: host).filter { files(in: $0.fileSystem) != nil }.map(\.pathInShell)
  }

  /// Returns the real engine's paths that a simulated container shows. A machine's container shows all of that machine.
  public func realPaths(shownIn id: ContainerID, on host: HostID) -> [LabPath] {
    guard !realRecords.paths.isEmpty, let container = self[host].engine.container(id) else { return [] }
    let machine = nodeRepresentedByContainer(id, on: host)
    return (machine.map(realPaths(shownOn:)) ?? [])
      + realPaths(overlapping: mountedPaths(of: container, on: host))
  }

  func realPaths(overlapping paths: [LabPath]) -> [LabPath] {
    realRecords.paths.filter { paths.contains(where: $0.overlaps) }
  }

  /// Returns what a simulated container mounts from real machines, with whether Docker would create each if it is missing.
  package func pathsOnRealMachines(mountedBy id: ContainerID, on host: HostID) -> [(path: LabPath, isCreated: Bool)] {
    guard plan.engine.usesRealMachine, let container = self[host].engine.container(id) else { return [] }
    return container.mounts.compactMap { mount in
      guard !mount.isBindOfEngineFiles, let path = mountedPath(of: mount, on: host),
        case .disk(let node) = path.fileSystem, hasRealMachine(HostID(node))
      else { return nil }
      return (path, mount.kind == .bind && container.createsMissingSource(of: mount))
    }
  }

  /// What the running simulated containers mount of their nodes' own files.
  package var pathsMountedBySimulatedContainers: [LabPath] {
    hosts.filter { $0 != laptop }.flatMap { host in
      let running: [Container] = self[host].engine.containers.filter { $0.state.isRunning && !$0.isReal }
      return running.flatMap(\.mounts).filter { !$0.isBindOfEngineFiles }.compactMap { mountedPath(of: $0, on: host) }
    }
  }

  private func mountedPaths(of container: Container, on host: HostID) -> [LabPath] {
    container.mounts.compactMap { mountedPath(of: $0, on: host) }
  }

  private func mountedPath(of mount: Mount, on host: HostID) -> LabPath? {
    let share = shareMounts.first { $0.host == host && mount.kind == .volume && $0.volume == mount.source }
    if let share { return location(ofFolder: share.path, at: share.server) }
    return self[host].engine.location(of: mount, onNode: host.index).map(followingFolderMounts)
  }

  /// Returns where a file server stores a folder; nil if that is the writable layer of its container.
  func location(ofFolder folder: String, at server: ServerLocation) -> LabPath? {
    switch server {
    case .outside: return LabPath(folder, in: .outsideServers)
    case .node(let host): return LabPath(folder, in: .disk(node: host.index))
    case .container(let host, let id):
      let enclosing = self[host].engine.container(id)?.mounts.filter { FileTree.path(folder, isWithin: $0.target) }
      guard let mount = enclosing?.max(by: { $0.target.count < $1.target.count }) else { return nil }
      return self[host].engine.location(of: mount, onNode: host.index)?
        .appending(String(folder.dropFirst(mount.target.count)))
    }
  }

  mutating func recordTakeover(of path: LabPath) {
    // The paths of removed volumes go here, so that the list does not grow with each container.
    let kept = realRecords.paths.filter { !path.contains($0) && files(in: $0.fileSystem) != nil }
    realRecords.paths = kept + [path]
    shareRealPaths(of: path.fileSystem)
  }

  /// Where a node gets the lab's snapshot of the files that the real engine has lost.
  public static let lostAndFoundFolder: String = "/lost+found"

  /// Returns the files of the lab's snapshot that must not take the place of lost ones. It may be old, and lacks large
  /// files. A node's settings and the project's folder stay, since no container has written them.
  public func remainsOfLostFiles(in fileSystem: LabFileSystem) -> [(path: LabPath, entry: FileEntry)] {
    guard fileSystem != .disk(node: laptop.index), let files = files(in: fileSystem) else { return [] }
    let kept: [LabPath] =
      [Self.projectFolder] + (["/etc"] + Self.machineSettingsPaths).map { LabPath($0, in: fileSystem) }
    let isVolume: Bool = LabPath("/", in: fileSystem).isInVolume
    return files.storedEntries(from: "/").map { (LabPath($0.path, in: fileSystem), $0.entry) }.filter { path, entry in
      guard realRecords.owns(path), !(entry.isDirectory && realRecords.paths.contains(path)) else { return false }
      return isVolume || entry.modified > .zero && !kept.contains { $0.contains(path) }
    }
  }

  /// Makes the simulation the owner of a file system again, without the files that real containers had there.
  mutating func takeBackFiles(of fileSystem: LabFileSystem) {
    var (removals, remains) = (FileTreeChanges(), FileTreeChanges())
    for (path, entry) in files(in: fileSystem)?.storedEntries(from: "/") ?? [] where entry.isUnloaded {
      removals.setEntry(nil, at: path)
    }
    for (path, entry) in remainsOfLostFiles(in: fileSystem) {
      removals.setEntry(nil, at: path.path)
      var kept: FileEntry = entry
      kept.modified = max(entry.modified, now)
      if !entry.isUnloaded { remains.setEntry(kept, at: Self.lostAndFoundFolder + path.pathInShell) }
    }
    applyRealChanges(removals, to: fileSystem)
    realRecords.paths.removeAll { $0.fileSystem == fileSystem }
    applyRealChanges(remains, to: fileSystem.node.map { .disk(node: $0) } ?? fileSystem)
    shareRealPaths(of: fileSystem)
  }

  private mutating func shareRealPaths(of fileSystem: LabFileSystem) {
    if let node = fileSystem.node { shareRealLabFacts(with: HostID(node)) }
  }

  /// Gives up the real engine's files of a machine whose disk is erased.
  mutating func dropRealPaths(on host: HostID) { realRecords.paths.removeAll { $0.fileSystem.node == host.index } }

  /// Changes the snapshot of real files, and sends nothing.
  mutating func applyRealChanges(_ changes: FileTreeChanges, to fileSystem: LabFileSystem) {
    guard files(in: fileSystem) != nil else { return }
    switch fileSystem {
    case .disk(let node): changeDisk(of: HostID(node)) { $0.nodeSlots[HostID(node)].node.applyFileChanges(changes) }
    case .volume(let node, let name, _):
      let now = now
      wakeHealthChecks(of: HostID(node))
      wakeProbes(using: .cluster)
      nodeSlots[HostID(node)].node.mutateEngineWithoutEvents { $0.applyChanges(changes, toVolume: name, at: now) }
      syncFolderMounts()
    case .outsideServers:
      outsideFiles.apply(changes)
      syncFolderMounts()
    }
  }
}
