import Engine
import EngineTypes
import NIOCore
import Shell
import SimBase
import SimKernel
import SwarmNode
import World

/// Keeps the files that real containers mount on the real engine, and the simulation's copy in step with them (ADR 44).
///
/// All work passes through `queue`. Methods that do not enter it themselves say so.
@RealContainerActor final class RealFileStore {
  let queue: SerialWorkQueue = SerialWorkQueue()
  let sidecar: FileSidecar
  private let engine: RealEngineClient
  private let lab: LabAccess
  private var copies: [LabFileSystem: FileSystemCopy] = [:]
  /// The simulation's files at the server's start. Their acknowledged writes have reached the real engine.
  private var initialFiles: SortedMap<LabFileSystem, FileTree>
  private var nodeNames: [String] = []
  private var paths: [LabPath] = []

  init(_ engine: RealEngineClient, sidecar: FileSidecar, lab: LabAccess, files: SortedMap<LabFileSystem, FileTree>) {
    self.engine = engine
    self.sidecar = sidecar
    self.lab = lab
    initialFiles = files
  }

  func location(of path: LabPath) -> RealLocation {
    engine.root(of: path.fileSystem, nodeNames: nodeNames).appending(path.path)
  }

  private func volume(of fileSystem: LabFileSystem) -> String {
    engine.root(of: fileSystem, nodeNames: nodeNames).volume
  }

  private func makeCopy(of fileSystem: LabFileSystem, files: FileTree) -> FileSystemCopy {
    FileSystemCopy(root: FileSidecar.path(of: location(of: LabPath("/", in: fileSystem))), files: files)
  }

  // MARK: Writing

  /// Sends the simulation's writes to the real engine.
  func write() async throws { try await queue.perform { try await self.writeChanges() } }

  /// Like `write`, for a caller that has entered the queue.
  func writeChanges() async throws {
    let (files, paths, names) = try await lab.run { lab in
      let world = lab.currentWorld
      return (world.copiesOfRealFiles, world.realRecords.paths, world.plan.nodes.map(\.name))
    }
    (self.paths, nodeNames) = (paths, names)
    for (fileSystem, tree) in initialFiles { copies[fileSystem] = makeCopy(of: fileSystem, files: tree) }
    initialFiles = [:]
    for fileSystem in copies.keys where !files.contains(fileSystem) {
      if case .disk = fileSystem { try await erase(fileSystem) }
      copies[fileSystem] = nil
    }
    var firstError: String?
    for (fileSystem, tree) in files {
      let folders = paths.filter { $0.fileSystem == fileSystem }.map(\.path)
      let requests = copies[fileSystem]?.requests(toWrite: tree, in: folders) ?? []
      let replies = try await sidecar.send(requests, using: [volume(of: fileSystem)])
      // A refused write is not tried again. The next refresh shows the file as it is.
      copies[fileSystem]?.synchronized = tree
      copies[fileSystem]?.record(replies, to: requests)
      firstError = firstError ?? replies.lazy.compactMap(\.error).first
    }
    if let firstError { throw RealEngineError(firstError) }
  }

  private func erase(_ fileSystem: LabFileSystem) async throws {
    let root = FileSidecar.path(of: location(of: LabPath("/", in: fileSystem)))
    try await sidecar.perform([FileSidecarRequest(.remove, root)], using: [volume(of: fileSystem)])
  }

  // MARK: Taking over

  /// Moves a path's files to the real engine, unless it owns them already. The caller has entered the queue, and has
  /// called `writeChanges`.
  func takeOver(_ requested: LabPath) async throws {
    let fileSystem = requested.fileSystem
    let isVolume = if case .volume = fileSystem { true } else { false }
    let path = isVolume ? LabPath("/", in: fileSystem) : requested
    if paths.contains(where: { $0.contains(path) }) { return }
    let (files, completed) = try await lab.run { lab in
      let world = lab.currentWorld
      guard let files = world.files(in: fileSystem) else { throw RealEngineError("its volume or machine is gone") }
      guard case .disk(let node) = fileSystem else { return (files, files) }
      return (files, world[HostID(node)].engine.machineFilesForRealContainers)
    }
    // A wiped disk's files are still there if the server was killed before it could remove them.
    if copies[fileSystem] == nil, !isVolume { try await erase(fileSystem) }
    var copy = copies[fileSystem] ?? makeCopy(of: fileSystem, files: files)
    let entries = completed.storedEntries(from: path.path).filter { entryPath, entry in
      !entry.isUnloaded && !paths.contains { $0.contains(LabPath(entryPath, in: fileSystem)) }
    }
    // An earlier release kept a volume's real files apart from those of the node's shell, so both may exist.
    var requests = entries.map { FileSidecarRequest(isVolume ? .add : .write, copy.sidecarPath(of: $0), entry: $1) }
    if isVolume, let root = files.storedEntry(at: "/") {
      requests.removeFirst()
      if FileTree().storedEntry(at: "/")?.hasOwnerAndMode(of: root) == false {
        requests.append(FileSidecarRequest(.setOwnerAndMode, copy.root, entry: root))
      }
    }
    let replies = try await sidecar.perform(requests, using: [volume(of: fileSystem)])
    for (entryPath, _) in entries {
      if let entry = files.storedEntry(at: entryPath) { copy.synchronized.storeEntry(entry, at: entryPath) }
    }
    copy.record(replies, to: requests)
    copies[fileSystem] = copy
    // No container may write there before this is on disk, or a restart would upload the folder over its work.
    paths = try await lab.run { lab in
      lab.apply(.tookOver(path))
      try lab.persist()
      return lab.currentWorld.realRecords.paths
    }
  }

  /// Makes a missing folder, and takes it over. The caller has entered the queue.
  func createFolder(at path: LabPath) async throws {
    try await takeOver(path)
    let folder = FileEntry(.directory, mode: 0o755, modified: .zero)
    let request = FileSidecarRequest(.add, FileSidecar.path(of: location(of: path)), entry: folder)
    try await sidecar.perform([request], using: [volume(of: path.fileSystem)])
  }

  /// Returns what is at a path, from its owner and without following a link. The caller has entered the queue.
  func content(at path: LabPath) async throws -> FileEntry.Content? {
    guard paths.contains(where: { $0.contains(path) }) else {
      let stored = try await lab.run { $0.currentWorld.files(in: path.fileSystem)?.storedEntry(at: path.path)?.content }
      // The folders above one that Docker has created appear in the copy only with its first refresh.
      return stored ?? (paths.contains(where: path.contains) ? .directory : nil)
    }
    let request = FileSidecarRequest(.list, FileSidecar.path(of: location(of: path)), limit: 1)
    let replies = try await sidecar.perform([request], using: [volume(of: path.fileSystem)])
    guard let file = replies.first?.files.first else { return nil }
    return switch file.kind {
    case .directory: .directory
    case .link: .link(file.linkTarget)
    case .file, .special: .unloaded(size: file.size)
    }
  }

  // MARK: Refreshing

  /// Updates the simulation's copy of the paths that `select` returns. Returns the number of bytes copied, or nil if
  /// no path is selected.
  func refresh(_ select: @escaping @Sendable (World) -> [LabPath]) async throws -> Int? {
    // This check keeps a shell that sees no real files from waiting for the queue.
    if try await lab.run({ select($0.currentWorld).isEmpty }) { return nil }
    return try await queue.perform { [self] in
      var byteCount = 0
      // The simulation may write to a folder while it is listed. That write must go first.
      for _ in 0..<3 {
        try await writeChanges()
        let selected = try await lab.run { select($0.currentWorld) }.filter { copies[$0.fileSystem] != nil }
        var isComplete = true
        for path in selected {
          let copied = try await refreshFolder(path, using: Set(selected.map { volume(of: $0.fileSystem) }))
          byteCount += copied ?? 0
          if copied == nil { isComplete = false }
        }
        if isComplete { break }
      }
      return byteCount
    }
  }

  /// Returns the number of bytes copied, or nil if the simulation has a write that the real engine lacks.
  private func refreshFolder(_ folder: LabPath, using volumes: Set<String>) async throws -> Int? {
    let fileSystem = folder.fileSystem
    guard let copy = copies[fileSystem] else { return 0 }
    let request = FileSidecarRequest(.list, copy.sidecarPath(of: folder.path), limit: FileSystemCopy.entryLimit)
    let listing = try await sidecar.perform([request], using: volumes).flatMap(\.files)
    let contents = try await sidecar.send(copy.requests(toLoad: listing), using: volumes)
    let epoch = try await lab.run { $0.epoch }
    let changes = copy.changes(in: folder.path, listing: listing, contents: contents, epoch: epoch)
    let folders = paths.filter { $0.fileSystem == fileSystem }.map(\.path)
    let applied = try await lab.run { lab -> FileTree? in
      guard lab.currentWorld.realRecords.owns(folder), let files = lab.currentWorld.files(in: fileSystem),
        copy.requests(toWrite: files, in: folders).isEmpty
      else { return nil }
      if !changes.isEmpty { lab.apply(.changedFiles(fileSystem, changes)) }
      return lab.currentWorld.files(in: fileSystem)
    }
    guard let applied else { return nil }
    copies[fileSystem]?.synchronized = applied
    copies[fileSystem]?.recordRefresh(of: folder.path, listing: listing, contents: contents)
    return contents.reduce(0) { $0 + $1.bytes.count }
  }
}
