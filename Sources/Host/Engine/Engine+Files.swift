import EngineTypes
import Shell
import SimBase
import Workloads

/// A secret or config file mounted into a container. It is held in memory only.
public struct SecretOrConfigFile: Sendable, Hashable {
  /// The file's path inside the container.
  public var path: String
  public var bytes: [UInt8]
  /// The file's permission bits.
  public var mode: UInt16
  /// The owner's user ID.
  public var user: UInt32
  /// The owner's group ID.
  public var group: UInt32
  /// The ID of the secret or config, which names the file on the machine.
  public var objectID: String = ""

  public init(
    _ path: String, _ bytes: [UInt8], mode: UInt16 = 0o444, user: UInt32 = 0, group: UInt32 = 0
  ) {
    self.path = path
    self.bytes = bytes
    self.mode = mode
    self.user = user
    self.group = group
  }
}

/// A path that differs between a container and its image, as in `docker diff`.
public struct FileChange: Sendable, Hashable {
  /// The kind of change. The raw values are those of Docker's API.
  public enum Kind: Int, Sendable, Hashable {
    case changed = 0
    case added = 1
    case deleted = 2
  }

  public var path: String
  public var kind: Kind

  public init(path: String, kind: Kind) {
    self.path = path
    self.kind = kind
  }
}

/// Container file systems: the image's files, the container's changes, its mounts and the files that the engine
/// generates.
///
/// A container gets its own file tree only when a shell or a user first accesses it, so idle containers cost nothing.
/// Mounts are copied in before a process runs and copied out afterwards, so two containers that share a volume see each
/// other's writes whenever either of them runs.
extension Engine {
  /// The host's file system, which is the source of bind mounts.
  public var machineFiles: FileTree {
    get { disk.machineFiles }
    set {
      disk.machineFiles = newValue
      memory.fileUse = nil
    }
  }

  package func hasBindSource(_ path: String) -> Bool { disk.hostPathExists(path) }

  /// Mounts secret and config files into a container. Call this before the container starts.
  public mutating func mountSecretsAndConfigs(_ files: [SecretOrConfigFile], into id: ContainerID) {
    if let number = disk.numbers[id], !files.isEmpty { memory.injectedFiles[number] = files }
  }

  /// Returns a container's file system, including its mounts.
  public mutating func files(of key: ContainerReference, at now: Instant) throws(EngineError) -> FileTree {
    let number = try findContainerWithSimulatedFiles(key)
    let files = checkOutFiles(of: number, at: now)
    checkInFiles(files, of: number, at: now)
    return files
  }

  /// Modifies a container's file system from outside, as `docker cp` does.
  public mutating func modifyContainerFiles<Result>(
    of key: ContainerReference, at now: Instant, _ body: (inout FileTree) throws(FileError) -> Result
  ) throws -> Result {
    let number = try findContainerWithSimulatedFiles(key)
    var files = checkOutFiles(of: number, at: now)
    defer { checkInFiles(files, of: number, at: now) }
    recordChange(of: number)
    return try body(&files)
  }

  /// Returns the differences between a container's files and its image, sorted by path.
  public mutating func fileChanges(of key: ContainerReference, at now: Instant) throws(EngineError) -> [FileChange] {
    let number = try findContainerWithSimulatedFiles(key)
    let image = initialFileSystem(of: number)
    let container = disk.containers[existing: number]
    let own = writableLayerFiles(of: number).map { $0.changes(since: image, where: container.isInWritableLayer) } ?? []
    var changes = SortedMap(
      (createdMountPointPaths(of: container, missingFrom: image).map { ($0, .added) }) + own.map { ($0.path, $0.kind) })
    FileTree.markParentDirectoriesChanged(in: &changes)
    return changes.map { FileChange(path: $0.key, kind: $0.value) }
  }

  private func findContainerWithSimulatedFiles(_ key: ContainerReference) throws(EngineError) -> ContainerNumber {
    let number = try findContainerNumber(key)
    if runsOnRealDocker(number) { throw .real("the files of container \(key.description) are on the real engine") }
    return number
  }

  /// Returns the directories that the engine had to create as mount points because the image lacks them. The result is
  /// empty if the container has never started.
  private func createdMountPointPaths(of container: Container, missingFrom image: FileTree) -> [String] {
    if container.state.startedAt == nil { return [] }
    var made: [String] = []
    for target in container.mounts.map(\.target) {
      var path = FileTree.normalizedPath(target)
      while path != "/" && image.entryWithoutFollowingLink(path) == nil {
        made.append(path)
        path = FileTree.parentDirectory(of: path)
      }
    }
    return made
  }

  /// Returns the file tree that a container writes to, or nil if the container's files have never been accessed. A
  /// container that represents a node writes to that node's file tree.
  func writableLayerFiles(of containerNumber: ContainerNumber) -> FileTree? {
    let container = disk.containers[existing: containerNumber]
    return memory.nodeViews[container.id]?.files ?? container.files
  }

  /// Returns the contents of a file in a container, including mounts, secrets and configs; nil if it does not exist.
  func readFile(at path: String, in containerNumber: ContainerNumber) -> [UInt8]? {
    let path = FileTree.normalizedPath(path)
    let resolved = FileTree.followingRunLink(path)
    if let file = memory.injectedFiles[containerNumber]?.first(where: { FileTree.followingRunLink($0.path) == resolved }
    ) {
      return file.bytes
    }
    return locateFile(at: path, in: containerNumber).flatMap { $0.tree.regularFileContents($0.path) }
  }

  /// Returns the permissions of a file in a container or its mounts; nil if it is not there, or is a secret or config.
  func fileMode(at path: String, in containerNumber: ContainerNumber) -> UInt16? {
    locateFile(at: FileTree.normalizedPath(path), in: containerNumber).flatMap { $0.tree.entry($0.path)?.mode }
  }

  /// Returns the files that hold a container's normalized path, and its path among them.
  private func locateFile(at path: String, in containerNumber: ContainerNumber) -> (tree: FileTree, path: String)? {
    let container = disk.containers[existing: containerNumber]
    if let mount = container.innermostMount(containing: path) {
      let source = mountSourceFiles(of: mount)
      if path == mount.target, source.exists(FileTree.singleFilePath) { return (source, FileTree.singleFilePath) }
      // An empty volume shows the image's files at its mount point.
      if source != FileTree() || mount.kind != .volume { return (source, "/" + path.dropFirst(mount.target.count)) }
    }
    return (writableLayerFiles(of: containerNumber) ?? memory.freshFiles[container.image]).map { ($0, path) }
  }

  /// Lists a directory in a container, including mounts, secrets and configs; nil if it does not exist.
  func listDirectory(at path: String, of containerNumber: ContainerNumber) -> [String]? {
    let path = FileTree.normalizedPath(path)
    let container = disk.containers[existing: containerNumber]
    var names = try? (writableLayerFiles(of: containerNumber) ?? memory.freshFiles[container.image])?.listDirectory(
      path)
    if let mount = container.innermostMount(containing: path) {
      let source = mountSourceFiles(of: mount)
      if source.exists(FileTree.singleFilePath) { return nil }
      if source != FileTree() || mount.kind != .volume {
        names = try? source.listDirectory("/" + path.dropFirst(mount.target.count).drop { $0 == "/" })
      }
    }
    let prefix = path == "/" ? path : path + "/"
    let added =
      (container.mounts.map(\.target)
      + (memory.injectedFiles[containerNumber] ?? []).map { FileTree.normalizedPath($0.path) })
      .filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count).prefix { $0 != "/" }) }
    return added.isEmpty ? names : SortedMap(((names ?? []) + added).map { ($0, true) }).keys
  }

  mutating func initialFileSystem(of containerNumber: ContainerNumber) -> FileTree {
    let image = disk.containers[existing: containerNumber].image
    if let known = memory.freshFiles[image] { return known }
    var fresh =
      disk.images[image].map { initialFileSystem(of: $0) } ?? persona(of: containerNumber).value.initialFileTree()
    if isNodeContainer(containerNumber) { addDindTLSCertificates(to: &fresh) }
    memory.freshFiles[image] = fresh
    return fresh
  }

  /// Returns the initial file system of a container created from `image`.
  public func initialFileSystem(of image: Image) -> FileTree {
    if let known = memory.freshFiles[image.id] { return known }
    guard image.layers.allSatisfy({ $0.content != nil }) else {
      return config.library.value.persona(named: image.persona, tag: image.personaTag).initialFileTree()
    }
    return FileTree(image.layers)
  }

  // MARK: Checking files out and in around a process step

  /// Moves a container's file tree out of the engine so that the caller can modify it. Its mounts and generated files
  /// are refreshed first. The caller must return the tree by calling `checkInFiles`.
  mutating func checkOutFiles(of containerNumber: ContainerNumber, at now: Instant) -> FileTree {
    let nodeView = checkOutNodeFiles(of: containerNumber)
    var files =
      nodeView ?? disk.containers[existing: containerNumber].files.take() ?? initialFileSystem(of: containerNumber)
    let mounts = activeMounts(of: containerNumber)
    var seen = memory.seenMounts[containerNumber] ?? []
    for mount in mounts.dropFirst(seen.count) { populateVolumeIfEmpty(mount, fromImageFiles: files, at: now) }
    for (index, mount) in mounts.enumerated() {
      let source = mountSourceFiles(of: mount)
      // A tmpfs mount has no other writers, so it never needs refreshing.
      if index < seen.count && (mount.kind == .tmpfs || seen[index] == source) { continue }
      var merged = source
      if nodeView != nil, index < seen.count, !mount.isReadOnly {
        // The node itself may have written there too.
        let written: FileTree = files.contents(of: mount, shadowedAt: mounts.map(\.target), lastSeen: seen[index])
        merged.apply(FileTreeChanges(from: seen[index], to: written))
      }
      files.show(merged, in: mount, keeping: mounts.prefix(seen.count).map(\.target), at: now)
      if index < seen.count { seen[index] = source } else { seen.append(source) }
    }
    if !mounts.isEmpty { memory.seenMounts[containerNumber] = seen }
    if nodeView == nil, memory.running[containerNumber]?.simulated?.hasStaleFiles ?? true {
      writeSystemFiles(of: containerNumber, into: &files, at: now)
      // Docker creates a working directory that the image lacks.
      let workingDirectory = disk.containers[existing: containerNumber].config.value.workingDirectory
      try? files.makeDirectory(workingDirectory, createsParents: true, at: now)
    }
    for file in memory.injectedFiles[containerNumber] ?? [] {
      let parent = FileTree.parentDirectory(of: file.path)
      try? files.makeDirectory(parent, createsParents: true, at: now)
      try? files.write(file.path, contents: file.bytes, mode: file.mode, at: now)
      try? files.setOwner(of: file.path, user: file.user, group: file.group)
      files.readOnly.append(files.realPath(file.path) ?? FileTree.normalizedPath(file.path))
    }
    let targets: [(path: String, isReadOnly: Bool)] = mounts.map { mount in
      let isReadOnly: Bool = mount.isReadOnly || mount.kind == .volume && isReadOnlyShare(mount.source)
      return (files.realPath(mount.target) ?? FileTree.normalizedPath(mount.target), isReadOnly)
    }
    files.readOnly += targets.filter(\.isReadOnly).map(\.path)
    files.readOnly += readOnlyPaths(inheritedBy: mounts)
    if nodeView != nil {
      files.readOnly += memory.readOnlyNodePaths[disk.containers[existing: containerNumber].id] ?? []
    }
    if disk.containers[existing: containerNumber].host.value.isReadOnly {
      // Writable mounts stay writable on a read-only root. Source: moby/moby `daemon/oci_linux.go` (`withMounts`).
      let open = ["/dev"] + targets.filter { !$0.isReadOnly }.map(\.path)
      files.readOnly += ["/"] + open.map { "!" + $0 }
    }
    let isDiskFull = machineFaults(in: disk.containers[existing: containerNumber].id).isDiskFull
    files.freeSpace = isDiskFull ? 0 : config.fileSpace - usedDiskBytes()
    return files
  }

  /// Stores a container's file tree after it was edited. Changes below a mount point are also written to the innermost
  /// volume or host path that is mounted there.
  mutating func checkInFiles(_ checkedOutFiles: FileTree, of containerNumber: ContainerNumber, at now: Instant) {
    var files = checkedOutFiles
    let isDiskFull = machineFaults(in: disk.containers[existing: containerNumber].id).isDiskFull
    if let room = files.freeSpace { memory.fileUse = isDiskFull ? nil : config.fileSpace - room }
    files.freeSpace = nil
    files.readOnly = []
    files.kernel = nil
    let id = disk.containers[existing: containerNumber].id
    let mounts: [Mount] = activeMounts(of: containerNumber)
    let mountPoints: [String] = mounts.map(\.target) + (memory.injectedFiles[containerNumber] ?? []).map(\.path)
    for (index, mount) in mounts.enumerated() where !mount.isReadOnly && mount.kind != .tmpfs {
      let seen: FileTree? = memory.seenMounts[containerNumber]?[index]
      let tree: FileTree = files.contents(of: mount, shadowedAt: mountPoints, lastSeen: seen ?? FileTree())
      if tree == seen { continue }
      if config.real != nil, let seen { sendToRealDocker(.changedMount(mount, old: seen, new: tree)) }
      memory.seenMounts.update(containerNumber) { $0[index] = tree }
      switch mount.kind {
      case .volume where mount.normalizedSubpath == "/": setFiles(tree, ofVolume: mount.source, at: now)
      case .volume:
        var whole = sourceFilesIgnoringSubpath(of: mount)
        whole.replaceSubtree(with: tree, atPath: mount.normalizedSubpath, at: now)
        setFiles(whole, ofVolume: mount.source, at: now)
      case .bind:
        recordChangeOfMountedFiles(at: now)
        let source = disk.machineFiles.realPath(mount.source) ?? mount.source
        disk.machineFiles.replaceSubtree(with: tree, atPath: source, at: now)
      case .tmpfs, .npipe, .image: break
      }
    }
    for file in memory.injectedFiles[containerNumber] ?? [] { try? files.remove(file.path) }
    if memory.nodeViews.contains(id) { return checkInNodeFiles(files, of: id) }
    disk.containers[existing: containerNumber].files = files
  }

  private mutating func usedDiskBytes() -> Int {
    if let known = memory.fileUse { return known }
    var use = disk.machineFiles.diskUsage() + disk.volumes.reduce(0) { $0 + $1.value.files.diskUsage() }
    for (number, container) in disk.containers {
      guard let own = container.files else { continue }
      // Exclude the image's files, and mounts, which were counted at their source.
      use += max(0, own.diskUsage(where: container.isInWritableLayer) - initialFileSystem(of: number).diskUsage())
    }
    memory.fileUse = use
    return use
  }

  /// Discards the cached disk usage after files are deleted, so that it is recomputed. If the disk is at most half
  /// full, the cached value is kept to save time. It may then be too high, which is harmless.
  mutating func invalidateCachedDiskUsage() {
    if let use = memory.fileUse, use > config.fileSpace / 2 { memory.fileUse = nil }
  }

  /// Returns the files that a mount exposes; for a tmpfs, its initial contents.
  func mountSourceFiles(of mount: Mount) -> FileTree {
    switch mount.kind {
    case .bind: return disk.bindMountSourceFiles(at: mount.source, hostname: hostname)
    case .volume, .image:
      let whole = sourceFilesIgnoringSubpath(of: mount)
      return mount.details.subpath.isEmpty ? whole : whole.subtree(at: mount.normalizedSubpath)
    case .tmpfs, .npipe: return mount.emptyTmpfs
    }
  }

  /// Returns all files of the volume or image behind a mount, ignoring its subpath.
  func sourceFilesIgnoringSubpath(of mount: Mount) -> FileTree {
    mount.kind == .image
      ? (try? findImage(mount.source)).map { initialFileSystem(of: $0) } ?? FileTree() : files(ofVolume: mount.source)
  }

  /// Populates an empty volume with the image's files at its mount point.
  mutating func populateVolumeIfEmpty(_ mount: Mount, fromImageFiles files: FileTree, at now: Instant) {
    guard mount.kind == .volume, !mount.isNoCopy, mount.details.subpath.isEmpty,
      // The snapshot of a real volume may be empty although the volume is not.
      !realLab.realPaths.contains(Volume.mountpoint(ofVolumeNamed: mount.source)),
      sourceFilesIgnoringSubpath(of: mount) == FileTree()
    else { return }
    let tree = files.subtree(at: mount.target)
    if tree != FileTree() { setFiles(tree, ofVolume: mount.source, at: now) }
  }
}

extension FileTree {
  /// In Debian's and Alpine's images, /var/run is a link to /run.
  fileprivate static func followingRunLink(_ path: String) -> String {
    let path = normalizedPath(path)
    return path.hasPrefix("/var/run/") ? String(path.dropFirst("/var".count)) : path
  }

  /// Returns the contents of a regular file, or nil if there is none at `path`.
  fileprivate func regularFileContents(_ path: String) -> [UInt8]? {
    guard let entry = entry(path), case .file(let bytes) = entry.content else { return nil }
    return bytes
  }

  /// Returns the differences from an older tree, sorted by path. Only paths that satisfy the predicate are compared.
  func changes(since before: FileTree, where isIncluded: (String) -> Bool = { _ in true }) -> [FileChange] {
    var changes = SortedMap<String, FileChange.Kind>()
    for path in paths where isIncluded(path) {
      if let old = before.entryWithoutFollowingLink(path) {
        if let new = entryWithoutFollowingLink(path), new.differs(from: old) { changes[path] = .changed }
      } else {
        changes[path] = .added
      }
    }
    for path in before.paths where entryWithoutFollowingLink(path) == nil && isIncluded(path) {
      changes[path] = .deleted
    }
    FileTree.markParentDirectoriesChanged(in: &changes)
    return changes.map { FileChange(path: $0.key, kind: $0.value) }
  }

  /// Marks every parent directory of a changed path as changed too. Docker reports the same, because OverlayFS copies
  /// parent directories into the writable layer.
  fileprivate static func markParentDirectoriesChanged(in changes: inout SortedMap<String, FileChange.Kind>) {
    for path in changes.keys {
      var above = parentDirectory(of: path)
      while above != "/" && !changes.contains(above) {
        changes[above] = .changed
        above = parentDirectory(of: above)
      }
    }
  }
}

extension FileEntry {
  fileprivate func differs(from other: FileEntry) -> Bool {
    content != other.content || mode != other.mode || user != other.user || group != other.group
  }
}

extension Container {
  /// Returns the innermost mount that contains `path`, with its target normalized.
  fileprivate func innermostMount(containing path: String) -> Mount? {
    mounts.compactMap { given in
      var mount = given
      mount.target = FileTree.normalizedPath(given.target)
      return path == mount.target || path.hasPrefix(mount.target + "/") ? mount : nil
    }.max { $0.target.count < $1.target.count }
  }

  /// Returns whether a path belongs to the container's writable layer rather than to a mount or a generated file.
  func isInWritableLayer(_ path: String) -> Bool {
    let others =
      mounts.flatMap { [$0.target, FileTree.followingRunLink($0.target)] } + [
        "/etc/hostname", "/etc/hosts", "/etc/resolv.conf",
      ]
    if ProcAndSysFiles.isUnderProcOrSys(path) || path.hasPrefix("/dev/shm/") { return false }
    return !others.contains { path == $0 || path.hasPrefix($0 + "/") }
  }
}
