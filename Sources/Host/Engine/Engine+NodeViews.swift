import Shell
import SimBase

/// A node's file system as it appears inside the container that represents the node. This view is never saved, and only
/// individual writes to it are copied back to the node.
struct NodeContainerFileSystemView: Sendable {
  /// The node's files when the view was created.
  let source: FileTree
  /// The files that the container sees: the node's files (`source`), the files that the engine generates, and any later
  /// writes made in the container.
  var files: FileTree
  /// The programs and certificates that come from the container's image. They appear in `files` but do not exist on the
  /// node. Nil until first accessed.
  var imageFiles: FileTreeChanges?

  init(_ source: FileTree) {
    self.source = source
    files = source
  }

  /// Returns whether the node has its own modified version of a file, such as `/etc/hosts`, that the engine would
  /// otherwise generate for the container.
  func overridesSystemFile(_ path: String) -> Bool {
    source.readText(path) != EnginePersistentState.freshMachine.readText(path)
  }
}

/// Manages the file systems of the containers that represent nodes.
///
/// The files belong to the node. Its container works on a copy, and the writes to that copy are recorded and then
/// applied to the node.
extension Engine {
  /// Replaces the files that a node container sees with a fresh view of its node's file system.
  public mutating func setNodeFileView(to files: FileTree, in id: ContainerID) {
    guard let number = disk.numbers[id] else { return }
    let isFirst = !memory.nodeViews.contains(id)
    memory.nodeViews[id] = NodeContainerFileSystemView(files)
    if isFirst { migrateFilesToNode(of: number) }
  }

  /// Returns whether the files that a node's container sees were created from exactly this version of the node's file
  /// system.
  public func isNodeFileViewCurrent(withNodeFiles files: FileTree, in id: ContainerID) -> Bool {
    memory.nodeViews[id]?.source.isUnmodifiedCopy(of: files) == true
  }

  public mutating func removeNodeView(of id: ContainerID) { memory.nodeViews[id] = nil }

  public var hasNodeWrites: Bool { !memory.nodeWrites.isEmpty }

  /// Removes and returns the pending writes made through node containers, oldest first.
  public mutating func drainNodeFileWrites() -> [(container: ContainerID, changes: FileTreeChanges)] {
    defer { memory.nodeWrites = [] }
    return memory.nodeWrites
  }

  /// Synchronizes the mounts of a node's container with that node's files, even if no process is accessing them.
  public mutating func syncNodeMounts(of id: ContainerID, at now: Instant) {
    guard memory.nodeViews.contains(id), let number = disk.numbers[id], !activeMounts(of: number).isEmpty else {
      return
    }
    storeEditedFiles(takeFilesForEditing(of: number, at: now), of: number, at: now)
  }

  /// Returns the mounts that a container's processes see. In a container that represents a node, mounts over Docker's
  /// data directory (`/var/lib/docker`) are left out.
  func activeMounts(of containerNumber: ContainerNumber) -> [Mount] {
    let container = disk.containers[existing: containerNumber]
    guard memory.nodeViews.contains(container.id) else { return container.mounts }
    return container.mounts.filter { !Engine.overlapsDataRoot($0.target) }
  }

  /// Removes and returns the node's files as its container sees them, so that a process can modify them, and starts
  /// recording the writes. Returns nil if the container does not represent a node.
  mutating func takeNodeFilesForEditing(of containerNumber: ContainerNumber) -> FileTree? {
    let container = disk.containers[existing: containerNumber]
    guard var view = memory.nodeViews[container.id] else { return nil }
    if view.imageFiles == nil || memory.running[containerNumber]?.hasStaleFiles == true {
      let isOverridden = view.overridesSystemFile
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

  /// Stores a node container's files again after a process has modified them, and queues the recorded writes to be
  /// applied to the node.
  mutating func storeEditedNodeFiles(_ checkedOutFiles: FileTree, of id: ContainerID) {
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

  /// Moves files from a node container's own file tree to the node that it represents. Such files exist if they were
  /// copied in before the node was created, or if the lab was saved before storage format 5.
  private mutating func migrateFilesToNode(of containerNumber: ContainerNumber) {
    memory.seenMounts[containerNumber] = nil
    let container = disk.containers[existing: containerNumber]
    guard let own = container.files, var files = memory.nodeViews[container.id]?.source else { return }
    disk.containers[existing: containerNumber].files = nil
    files.startRecordingWrites()
    files.mergeChangedEntries(
      from: own, changedSince: initialFileSystem(of: containerNumber), pristine: EnginePersistentState.freshMachine)
    memory.nodeWrites.append((container.id, files.takeRecordedWrites()))
    memory.nodeViews[container.id] = NodeContainerFileSystemView(files)
  }
}
