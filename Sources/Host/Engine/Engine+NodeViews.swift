import Shell
import SimBase
import Workloads

/// An in-memory copy of a node's file system, used by the container that represents the node. The copy is never saved.
/// Every write to it is also applied to the node's own file system.
struct NodeFileSystemCopy: Sendable {
  /// The node's files when the view was created.
  let source: FileTree
  /// The files that the container sees: the node's files (`source`), the files that the engine generates, and any later
  /// writes made in the container.
  var files: FileTree
  /// The programs and certificates that come from the container's image. They are visible in the container but are not
  /// part of the node's own files. Nil until first accessed.
  var imageFiles: FileTreeChanges?

  init(_ source: FileTree) {
    self.source = source
    files = source
  }

  /// Returns whether the node has its own modified version of a system file, such as `/etc/hosts`. If it does, the
  /// container sees that version instead of a generated one.
  func nodeHasModifiedFile(at path: String) -> Bool {
    source.readText(path) != EnginePersistentState.freshMachine.readText(path)
  }
}

/// Manages the files of the `docker:dind` containers that represent swarm nodes.
///
/// Each such container works on a copy of its node's file system. Writes to the copy are recorded and then applied to
/// the node's own files.
extension Engine {
  /// Gives the container that represents a node a fresh copy of the node's file system, `files`.
  public mutating func setNodeFileCopy(to files: FileTree, in id: ContainerID) {
    guard let number = disk.numbers[id] else { return }
    let isFirst = !memory.nodeViews.contains(id)
    memory.nodeViews[id] = NodeFileSystemCopy(files)
    if isFirst { moveContainerFilesToNode(of: number) }
  }

  /// Returns whether the copy of a node's file system that its container uses is up to date. It is up to date if it was
  /// copied from `files`, the node's current files.
  public func isNodeFileCopyCurrent(comparedTo files: FileTree, in id: ContainerID) -> Bool {
    memory.nodeViews[id]?.source.isUnmodifiedCopy(of: files) == true
  }

  public mutating func removeNodeFileCopy(of id: ContainerID) { memory.nodeViews[id] = nil }

  public var hasNodeWrites: Bool { !memory.nodeWrites.isEmpty }

  /// Removes and returns the pending writes made through node containers, oldest first.
  public mutating func drainNodeFileWrites() -> [(container: ContainerID, changes: FileTreeChanges)] {
    defer { memory.nodeWrites = [] }
    return memory.nodeWrites
  }

  /// Synchronizes a node's files with the mounts of the container that represents the node. Without this call, they are
  /// synchronized only when a process in the container accesses files.
  public mutating func syncNodeFilesWithMounts(of id: ContainerID, at now: Instant) {
    guard memory.nodeViews.contains(id), let number = disk.numbers[id], !activeMounts(of: number).isEmpty else {
      return
    }
    checkInFiles(checkOutFiles(of: number, at: now), of: number, at: now)
  }

  /// Returns the mounts that a container's processes see. In a real lab, a node has its container's mounts itself.
  func activeMounts(of containerNumber: ContainerNumber) -> [Mount] {
    let container = disk.containers[existing: containerNumber]
    guard memory.nodeViews.contains(container.id) else { return container.mounts }
    return config.real == nil ? mounts(ofNodeContainer: container.id) : []
  }

  /// Returns the mounts of a container that represents a node, without those that would hide `/var/lib/docker`.
  public func mounts(ofNodeContainer id: ContainerID) -> [Mount] {
    container(id)?.mounts.filter { !Engine.overlapsDataRoot($0.target) } ?? []
  }

  /// Fills the empty volumes of a container that represents a node from its image, which has the node's certificates.
  public mutating func populateVolumes(ofNodeContainer id: ContainerID, at now: Instant) {
    guard let number = disk.numbers[id] else { return }
    let image: FileTree = initialFileSystem(of: number)
    for mount in mounts(ofNodeContainer: id) { populateVolumeIfEmpty(mount, fromImageFiles: image, at: now) }
  }

  /// Returns what a user's build has added to the image of a container that represents a node.
  public func builtEntries(ofNodeContainer id: ContainerID) -> [(path: String, entry: FileEntry)] {
    guard let image = container(id).flatMap({ disk.images[$0.image] }), !image.isReal,
      image.layers.allSatisfy({ $0.content != nil })
    else { return [] }
    let base: FileTree = config.library.value.persona(named: image.persona, tag: image.personaTag).initialFileTree()
    return FileTree(image.layers).storedEntries(from: "/").filter {
      base.storedEntry(at: $0.path)?.content != $0.entry.content
    }
  }

  /// Returns the targets of the read-only mounts of a container that represents a node.
  public func readOnlyMountTargets(of id: ContainerID) -> [String] {
    mounts(ofNodeContainer: id).filter(\.isReadOnly).map { FileTree.normalizedPath($0.target) }
  }

  /// On a node's own engine, the paths that are mounted read-only into the node. A write there could not last.
  public var readOnlyHostPaths: [String] {
    get { memory.readOnlyHostPaths }
    set { memory.readOnlyHostPaths = newValue }
  }

  /// Keeps the processes of a container that represents a node from writing where the node cannot.
  public mutating func setReadOnlyPaths(_ paths: [String], ofNodeContainer id: ContainerID) {
    memory.readOnlyNodePaths[id] = paths.isEmpty ? nil : paths
  }

  /// Returns where a container's bind mounts show the `readOnlyHostPaths`.
  func readOnlyPaths(inheritedBy mounts: [Mount]) -> [String] {
    memory.readOnlyHostPaths.flatMap { path in
      mounts.filter { $0.kind == .bind }.compactMap { mount -> String? in
        let source = FileTree.normalizedPath(mount.source)
        if (source + "/").hasPrefix(path + "/") { return FileTree.normalizedPath(mount.target) }
        guard source == "/" || path.hasPrefix(source + "/") else { return nil }
        return FileTree.normalizedPath(mount.target + "/" + path.dropFirst(source.count))
      }
    }
  }

  /// Takes the file tree of a container that represents a node out of the engine, so that a process can modify it.
  /// Writes to the tree are recorded from then on. Returns nil for any other container.
  mutating func checkOutNodeFiles(of containerNumber: ContainerNumber) -> FileTree? {
    let container = disk.containers[existing: containerNumber]
    guard var view = memory.nodeViews[container.id] else { return nil }
    if view.imageFiles == nil || memory.running[containerNumber]?.simulated?.hasStaleFiles == true {
      let isOverridden = view.nodeHasModifiedFile
      writeSystemFiles(of: containerNumber, into: &view.files, at: container.created, except: isOverridden)
    }
    if view.imageFiles == nil {
      let hasPrograms = view.files.exists("/bin/busybox")
      let missing =
        hasPrograms
        ? FileTreeChanges() : FileTreeChanges(adding: initialFileSystem(of: containerNumber), to: view.files)
      view.files.apply(missing)
      view.imageFiles = missing
    }
    memory.nodeViews[container.id] = view
    view.files.startRecordingWrites()
    return view.files
  }

  /// Stores the modified file tree of a container that represents a node. Also queues the modifications, so that they
  /// are later applied to the node's own file system.
  mutating func checkInNodeFiles(_ checkedOutFiles: FileTree, of id: ContainerID) {
    var files = checkedOutFiles
    let writes = files.takeRecordedWrites()
    if writes.isEmpty { return }
    // Copy the image's files to the node before the first write, since that write may delete one of them.
    if let imageFiles = memory.nodeViews[id]?.imageFiles, !imageFiles.isEmpty {
      memory.nodeWrites.append((id, imageFiles))
    }
    memory.nodeWrites.append((id, writes))
    memory.nodeViews[id]?.files = files
    memory.nodeViews[id]?.imageFiles = FileTreeChanges()
  }

  /// Moves any files stored in the container that represents a node into the node's own file system.
  ///
  /// Such files exist in only two cases: they were copied in before the node was created, or the lab was saved in a
  /// storage format older than 5.
  private mutating func moveContainerFilesToNode(of containerNumber: ContainerNumber) {
    memory.seenMounts[containerNumber] = nil
    let container = disk.containers[existing: containerNumber]
    guard let own = container.files, var files = memory.nodeViews[container.id]?.source else { return }
    disk.containers[existing: containerNumber].files = nil
    files.startRecordingWrites()
    files.mergeChangedEntries(
      from: own, changedSince: initialFileSystem(of: containerNumber),
      skippingBackupIfEqualTo: EnginePersistentState.freshMachine)
    memory.nodeWrites.append((container.id, files.takeRecordedWrites()))
    memory.nodeViews[container.id] = NodeFileSystemCopy(files)
  }
}
