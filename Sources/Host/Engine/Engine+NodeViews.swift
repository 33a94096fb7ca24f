import Shell
import SimBase

/// What the container of a node shows of the node's files. It is never stored, and never sent back to the node.
struct NodeView: Sendable {
  /// The files as the node showed them.
  let source: FileTree
  /// Those, with what the container adds and what has been written through it since.
  var files: FileTree
  /// The image's programs and certificates, which `files` has and the node lacks. Nil until a process has looked.
  var imageFiles: FileChanges?

  init(_ source: FileTree) {
    self.source = source
    files = source
  }

  /// Whether the node has its own version of a file that an engine otherwise writes into its containers.
  func overrides(_ path: String) -> Bool { source.text(path) != EngineDisk.freshMachine.text(path) }
}

/// The files of containers that are machines.
///
/// The node owns them. Its container gets a view, and the writes of its processes are recorded and sent to the node.
extension Engine {
  /// Gives a container a new view of its node's files.
  public mutating func showNodeFiles(_ files: FileTree, in id: ContainerID) {
    guard let number = disk.numbers[id] else { return }
    let isFirst = !memory.nodeViews.contains(id)
    memory.nodeViews[id] = NodeView(files)
    if isFirst { handOverFiles(of: number) }
  }

  /// Whether a container's view was made of exactly these files.
  public func showsNodeFiles(_ files: FileTree, in id: ContainerID) -> Bool {
    memory.nodeViews[id]?.source.isCopy(of: files) == true
  }

  public mutating func removeNodeView(of id: ContainerID) { memory.nodeViews[id] = nil }

  public var hasNodeWrites: Bool { !memory.nodeWrites.isEmpty }

  /// Takes out what was written through the containers of nodes, oldest first.
  public mutating func drainNodeWrites() -> [(container: ContainerID, changes: FileChanges)] {
    defer { memory.nodeWrites = [] }
    return memory.nodeWrites
  }

  /// Passes writes on between a node and what is mounted into its container, whether or not a process looks at them.
  public mutating func syncNodeMounts(of id: ContainerID, at now: Instant) {
    guard memory.nodeViews.contains(id), let number = disk.numbers[id], !activeMounts(of: number).isEmpty else {
      return
    }
    putFiles(takeFiles(number, at: now), number, at: now)
  }

  /// The mounts that a container's processes see. A node's data root is its own, whatever is mounted there.
  func activeMounts(of number: ContainerNumber) -> [Mount] {
    let container = disk.containers[existing: number]
    guard memory.nodeViews.contains(container.id) else { return container.mounts }
    return container.mounts.filter { !Engine.overlapsDataRoot($0.target) }
  }

  /// The view for one step of a process, which records its writes. Nil if the container is not a node's.
  mutating func takeNodeView(of number: ContainerNumber) -> FileTree? {
    let container = disk.containers[existing: number]
    guard var view = memory.nodeViews[container.id] else { return nil }
    if view.imageFiles == nil || memory.running[number]?.hasStaleFiles == true {
      let isOverridden = view.overrides
      writeSystemFiles(number, &view.files, at: container.created, except: isOverridden)
    }
    if view.imageFiles == nil {
      let hasPrograms = view.files.exists("/bin/busybox")
      let missing = hasPrograms ? FileChanges() : FileChanges(adding: freshFiles(of: number), to: view.files)
      view.files.apply(missing)
      view.imageFiles = missing
    }
    memory.nodeViews[container.id] = view
    view.files.recordWrites()
    return view.files
  }

  /// Takes the view back after the step, and queues the step's writes for the node.
  mutating func putNodeView(_ taken: FileTree, of id: ContainerID) {
    var files = taken
    let writes = files.takeWrites()
    if writes.isEmpty { return }
    // The image's files become the node's with the first write, which may be the removal of one of them.
    if let imageFiles = memory.nodeViews[id]?.imageFiles, !imageFiles.isEmpty {
      memory.nodeWrites.append((id, imageFiles))
    }
    memory.nodeWrites.append((id, writes))
    memory.nodeViews[id]?.files = files
    memory.nodeViews[id]?.imageFiles = FileChanges()
  }

  /// Sends a node what was copied into its container before the node existed, or was written there before format 5.
  private mutating func handOverFiles(of number: ContainerNumber) {
    memory.seenMounts[number] = nil
    let container = disk.containers[existing: number]
    guard let own = container.files, var files = memory.nodeViews[container.id]?.source else { return }
    disk.containers[existing: number].files = nil
    files.recordWrites()
    files.adopt(own, beyond: freshFiles(of: number), fresh: EngineDisk.freshMachine)
    memory.nodeWrites.append((container.id, files.takeWrites()))
    memory.nodeViews[container.id] = NodeView(files)
  }
}
