import EngineTypes
import Shell
import SimBase

/// A mount of a real container, with the place where its node has the files.
public struct RealMount: Sendable {
  public enum Source: Sendable {
    /// A tmpfs of the container's own.
    case memory
    /// A path of the node. `createsFolder` says whether a missing one is created, as `-v` does.
    case nodePath(String, createsFolder: Bool)
    /// A local volume without options.
    case volume(Volume)
    /// A volume with `type=tmpfs`.
    case memoryVolume(Volume)
    /// A volume with `o=bind`, which is this folder of the node.
    case folderVolume(Volume, String)
    /// An NFS or SMB volume. Its folder is nil until the node has reached the server.
    case share(Volume, LabPath?)
  }

  public var mount: Mount
  public var source: Source

  public init(_ mount: Mount, from source: Source) {
    self.mount = mount
    self.source = source
  }
}

extension Engine {
  func realMounts(of container: Container) -> [RealMount] {
    container.mounts.map { requested in
      var mount = requested
      if mount.kind == .bind, memory.readOnlyHostPaths.contains(where: mount.bindsPath(within:)) {
        mount.isReadOnly = true
      }
      return RealMount(mount, from: realSource(of: mount, in: container))
    }
  }

  private func realSource(of mount: Mount, in container: Container) -> RealMount.Source {
    if mount.kind == .bind { return .nodePath(mount.source, createsFolder: container.createsMissingSource(of: mount)) }
    guard mount.kind == .volume, let volume = disk.volumes[mount.source] else { return .memory }
    return switch storage(ofVolume: volume.name) {
    case .own, .unmountable: .volume(volume)
    case .memory: .memoryVolume(volume)
    case .folder(let path): .folderVolume(volume, path)
    case .share: .share(volume, memory.real.shareFolders[volume.name])
    }
  }

  /// Returns where a mount of a simulated container has its files; nil if they are in memory or on a file server.
  public func location(of mount: Mount, onNode node: Int) -> LabPath? {
    if mount.kind == .bind {
      return LabPath(disk.machineFiles.realPath(mount.source) ?? mount.source, in: .disk(node: node))
    }
    guard mount.kind == .volume, let volume = disk.volumes[mount.source] else { return nil }
    return switch storage(ofVolume: volume.name) {
    case .own: LabPath(mount.normalizedSubpath, in: volume.fileSystem(onNode: node))
    case .folder(let path): LabPath(path + mount.normalizedSubpath, in: .disk(node: node))
    case .memory, .share, .unmountable: nil
    }
  }

  /// Records which folder of a file server a volume shows, for the real containers that mount it.
  public mutating func setFolder(_ folder: LabPath, ofShareVolume name: String) {
    memory.real.shareFolders[name] = folder
  }

  /// Returns the files of a local volume; nil if the volume has been removed.
  public func files(ofVolume name: String, createdAt created: Instant) -> FileTree? {
    disk.volumes.read(name) { $0.created == created ? $0.files : nil }
  }

  /// Applies what real containers have written to the lab's snapshot of a volume.
  public mutating func applyChanges(_ changes: FileTreeChanges, toVolume name: String, at now: Instant) {
    recordChangeOfMountedFiles(at: now)
    disk.volumes.update(name) { $0.files.apply(changes) }
  }

  /// The machine's files as a real program needs them. A simulated machine leaves two of them empty.
  public var machineFilesForRealContainers: FileTree {
    var files = disk.machineFiles
    let contents = [("/etc/hostname", Array((hostname + "\n").utf8)), ("/etc/localtime", Self.utcZoneFile)]
    for (path, bytes) in contents {
      guard var entry = files.storedEntry(at: path), entry.content == .file([]) else { continue }
      entry.content = .file(bytes)
      files.storeEntry(entry, at: path)
    }
    return files
  }

  /// The time zone UTC as a TZif file of version 2: one type of local time, and no transitions. Source: RFC 8536 §3.
  private static let utcZoneFile: [UInt8] = {
    let counts: [UInt8] = [0, 0, 0, 0, 1, 4].flatMap { [0, 0, 0, $0] }
    let header: [UInt8] = Array("TZif2".utf8) + [UInt8](repeating: 0, count: 15) + counts
    let data: [UInt8] = [UInt8](repeating: 0, count: 6) + Array("UTC\0".utf8)
    return [header, data, header, data, Array("\nUTC0\n".utf8)].flatMap(\.self)
  }()
}

extension Volume {
  public func fileSystem(onNode node: Int) -> LabFileSystem { .volume(node: node, name: name, created: created) }
}

extension Container {
  /// Returns whether Docker creates a missing source of a bind mount, as it does for `-v` and `bind-create-src`.
  package func createsMissingSource(of mount: Mount) -> Bool {
    let requested = host.value.mounts ?? []
    return !requested.contains { $0.source == mount.source && !$0.details.switches.contains("CreateMountpoint") }
  }
}

extension Mount {
  private static let nodeSocketPaths: [String] = ["/var/run/docker.sock", "/run/docker.sock"]
  private static let engineDataPaths: [String] = [
    "/var/lib/docker", "/var/lib/docker/containers", "/var/lib/docker/volumes",
  ]
  /// The folders that a lab's machine has without their content.
  private static let sketchedFolders: [String] = ["/dev", "/etc/ssl", "/lib/modules", "/usr/share/zoneinfo"]

  /// Returns whether a path is the root folder, or lies in `/proc` or `/sys`.
  public static func isSystemFolder(_ path: String) -> Bool {
    guard let topFolder = FileTree.normalizedPath(path).split(separator: "/").first else { return true }
    return topFolder == "proc" || topFolder == "sys"
  }

  /// Whether this mount binds the node's Docker socket.
  public var isBindOfNodeSocket: Bool {
    kind == .bind && Self.nodeSocketPaths.contains(FileTree.normalizedPath(source))
  }

  /// Whether this mount binds a folder that holds the node's Docker socket.
  public var isBindOfSocketFolder: Bool {
    kind == .bind && Self.nodeSocketPaths.contains(FileTree.normalizedPath(source + "/docker.sock"))
  }

  /// Whether this mount binds all logs or volumes of the node's engine, as log collectors and Portainer's agent do.
  public var isBindOfEngineData: Bool {
    kind == .bind && Self.engineDataPaths.contains(FileTree.normalizedPath(source))
  }

  public var isBindOfContainerLogs: Bool { bindsPath(within: Engine.dataRoot + "/containers") }

  public var isReadOnlyBindOfRoot: Bool { kind == .bind && isReadOnly && FileTree.normalizedPath(source) == "/" }

  /// Returns whether this mount binds devices, certificates, modules or time zones, and the user has put none there.
  public func isBindOfSketchedPath(in machineFiles: FileTree) -> Bool {
    guard Self.sketchedFolders.contains(where: bindsPath(within:)) else { return false }
    return machineFiles.storedEntries(from: FileTree.normalizedPath(source)).allSatisfy { path, entry in
      entry.isDirectory || entry.content == EnginePersistentState.freshMachine.storedEntry(at: path)?.content
    }
  }

  /// Whether this mount binds what the node's kernel or engine provides, and no file of its disk.
  public var isBindOfEngineFiles: Bool {
    let isOfEngine = isBindOfNodeSocket || isBindOfSocketFolder || bindsPath(within: Engine.dataRoot)
    return isOfEngine || isBindOfKernelFiles || kind == .bind && Self.isSystemFolder(source)
  }

  /// Whether this mount binds devices or modules, which are those of the user's machine on a node's real machine too.
  public var isBindOfKernelFiles: Bool { ["/dev", "/lib/modules"].contains(where: bindsPath(within:)) }

  fileprivate func bindsPath(within folder: String) -> Bool {
    kind == .bind && FileTree.path(FileTree.normalizedPath(source), isWithin: folder)
  }
}
