import Shell
import SimBase

/// A node's file system as seen inside its container. The view is never persisted or copied back as a whole.
struct NodeFileView: Sendable {
  /// The node's files when the view was created.
  let source: FileTree
  /// `source` plus the container's generated files and later writes through the container.
  var files: FileTree
  /// The image's programs and certificates, which are in `files` but not on the node. Nil until first accessed.
  var imageFiles: FileChanges?

  init(_ source: FileTree) {
    self.source = source
    files = source
  }

  /// Returns whether the node has changed a file that the engine would otherwise generate for the container.
  func overridesSystemFile(_ path: String) -> Bool { source.readText(path) != EngineDisk.freshMachine.readText(path) }
}

/// The file systems of node containers.
///
/// The node owns the files. Its container gets a view, and writes to the view are recorded and sent to the node.
extension Engine {
  /// Replaces the files that a node container sees with a fresh view of its node's file system.
  public mutating func setNodeFileView(to files: FileTree, in id: ContainerID) {
    guard let number = disk.numbers[id] else { return }
    let isFirst = !memory.nodeViews.contains(id)
    memory.nodeViews[id] = NodeFileView(files)
    if isFirst { migrateFilesToNode(of: number) }
  }

  /// Returns whether a node container's view of its node's file system was created from exactly these files.
  public func isNodeFileView(basedOn files: FileTree, in id: ContainerID) -> Bool {
    memory.nodeViews[id]?.source.isCopy(of: files) == true
  }

  public mutating func removeNodeView(of id: ContainerID) { memory.nodeViews[id] = nil }

  public var hasNodeWrites: Bool { !memory.nodeWrites.isEmpty }

  /// Removes and returns the pending writes made through node containers, oldest first.
  public mutating func drainNodeWrites() -> [(container: ContainerID, changes: FileChanges)] {
    defer { memory.nodeWrites = [] }
    return memory.nodeWrites
  }

  /// Synchronizes a node's files with its container's mounts, even if no process is accessing them.
  public mutating func syncNodeMounts(of id: ContainerID, at now: Instant) {
    guard memory.nodeViews.contains(id), let number = disk.numbers[id], !activeMounts(of: number).isEmpty else {
      return
    }
    checkInFiles(checkOutFiles(of: number, at: now), of: number, at: now)
  }

  /// Returns the mounts that a container's processes see. In a node container, mounts over the data root are ignored.
  func activeMounts(of containerNumber: ContainerNumber) -> [Mount] {
    let container = disk.containers[existing: containerNumber]
    guard memory.nodeViews.contains(container.id) else { return container.mounts }
    return container.mounts.filter { !Engine.overlapsDataRoot($0.target) }
  }

  /// Takes out a node container's view of its node's files for one process step, and starts recording writes to it.
  /// Returns nil if the container is not a node.
  mutating func checkOutNodeView(of containerNumber: ContainerNumber) -> FileTree? {
    let container = disk.containers[existing: containerNumber]
    guard var view = memory.nodeViews[container.id] else { return nil }
    if view.imageFiles == nil || memory.running[containerNumber]?.hasStaleFiles == true {
      let isOverridden = view.overridesSystemFile
      writeSystemFiles(of: containerNumber, into: &view.files, at: container.created, except: isOverridden)
    }
    if view.imageFiles == nil {
      let hasPrograms = view.files.exists("/bin/busybox")
      let missing = hasPrograms ? FileChanges() : FileChanges(adding: initialFiles(of: containerNumber), to: view.files)
      view.files.apply(missing)
      view.imageFiles = missing
    }
    memory.nodeViews[container.id] = view
    view.files.recordWrites()
    return view.files
  }

  /// Stores the view after a process step and queues the step's writes for the node.
  mutating func checkInNodeView(_ checkedOutFiles: FileTree, of id: ContainerID) {
    var files = checkedOutFiles
    let writes = files.takeWrites()
    if writes.isEmpty { return }
    // Copy the image's files to the node before the first write, since that write may delete one of them.
    if let imageFiles = memory.nodeViews[id]?.imageFiles, !imageFiles.isEmpty {
      memory.nodeWrites.append((id, imageFiles))
    }
    memory.nodeWrites.append((id, writes))
    memory.nodeViews[id]?.files = files
    memory.nodeViews[id]?.imageFiles = FileChanges()
  }

  /// Sends a node the files that were copied into its container before the node existed, or before lab format 5.
  private mutating func migrateFilesToNode(of containerNumber: ContainerNumber) {
    memory.seenMounts[containerNumber] = nil
    let container = disk.containers[existing: containerNumber]
    guard let own = container.files, var files = memory.nodeViews[container.id]?.source else { return }
    disk.containers[existing: containerNumber].files = nil
    files.recordWrites()
    files.mergeChangedEntries(
      from: own, changedSince: initialFiles(of: containerNumber), pristine: EngineDisk.freshMachine)
    memory.nodeWrites.append((container.id, files.takeWrites()))
    memory.nodeViews[container.id] = NodeFileView(files)
  }
}
