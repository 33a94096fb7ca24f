import Shell
import SimBase

/// Where a local volume stores its files, given its options. Source: moby/moby `daemon/volume/local/local_unix.go`
/// (`mount`).
enum VolumeStorage: Equatable {
  case own
  /// The volume is a bind mount (`o=bind`) of this host directory.
  case folder(String)
  /// The volume is held in memory (`type=tmpfs`).
  case memory
  case share(NetworkFileShare)
  /// Mounting the volume fails with this error message.
  case unmountable(String)
}

extension Engine {
  /// Whether host paths and external servers are simulated, as they are in a lab. Under `swarmlab dockerd` this is
  /// false: they are the real paths and servers of the user's machine.
  var isInLab: Bool { config.isConnectedToLab && config.daemon.hosted == nil }

  func storage(ofVolume name: String) -> VolumeStorage {
    // Earlier builds stored every volume's files in the volume itself. A volume that has such files keeps doing so.
    guard let options = disk.volumes.read(name, { $0.options }) ?? nil, let type = options["type"], isInLab,
      disk.volumes[existing: name].files == FileTree()
    else { return .own }
    let device = options["device"] ?? ""
    if (options["o"] ?? "").split(separator: ",").contains(where: { $0 == "bind" || $0 == "rbind" }) {
      return .folder(FileTree.normalizedPath(device))
    }
    if let share = NetworkFileShare(volumeOptions: options) { return .share(share) }
    if type == "tmpfs" { return .memory }
    if type.hasPrefix("nfs") { return .unmountable("invalid argument") }
    return .unmountable(device.hasPrefix("/dev/") ? "no such file or directory" : "no such device")
  }

  func files(ofVolume name: String) -> FileTree {
    switch storage(ofVolume: name) {
    case .own: disk.volumes[name]?.files ?? FileTree()
    case .folder(let path): disk.machineFiles.subtree(at: path)
    case .memory, .share, .unmountable: memory.mountedFiles[name] ?? FileTree()
    }
  }

  mutating func setFiles(_ tree: FileTree, ofVolume name: String, at now: Instant) {
    recordChangeOfMountedFiles(at: now)
    switch storage(ofVolume: name) {
    case .own: disk.volumes.update(name) { $0.files = tree }
    case .folder(let path):
      if disk.machineFiles.exists(path) { disk.machineFiles.replaceSubtree(with: tree, atPath: path, at: now) }
    case .memory, .share, .unmountable: memory.mountedFiles.update(name) { $0 = tree }
    }
  }

  /// Mounts a container's local volumes, and throws if one cannot be mounted. Network shares are mounted by `World`.
  mutating func mountVolumes(of containerNumber: ContainerNumber) throws(EngineError) {
    for mount in disk.containers[existing: containerNumber].mounts where mount.kind == .volume {
      switch storage(ofVolume: mount.source) {
      // Only the real engine knows all folders that real containers have made.
      case .folder(let path) where !disk.hostPathExists(path) && !runsOnRealDocker(containerNumber):
        if config.usesRealMachine { continue }
        throw mountError(volume: mount.source, reason: "no such file or directory")
      case .unmountable(let reason): throw mountError(volume: mount.source, reason: reason)
      case .memory where !isVolumeInUse(mount.source): memory.mountedFiles[mount.source] = FileTree()
      default: break
      }
    }
  }

  /// Returns whether a running or starting container uses a volume.
  public func isVolumeInUse(_ volume: String) -> Bool {
    memory.running.keys.contains { number in
      disk.containers.read(number) { $0.mounts.contains { $0.kind == .volume && $0.source == volume } } == true
    }
  }

  /// This machine's copy of the files in a mounted NFS or SMB volume; nil if the volume is not mounted. `World` keeps
  /// the copy in sync with the file server.
  public subscript(mountedShare volume: String) -> FileTree? {
    get { memory.mountedFiles[volume] }
    set { memory.mountedFiles[volume] = newValue }
  }

  public func mountError(volume name: String, reason: String) -> EngineError {
    let volume = disk.volumes[existing: name]
    let settings = (volume.options?["o"] ?? "").split(separator: ",")
    let data = settings.filter { !["bind", "rbind", "ro", "rw", "noatime", "defaults"].contains($0) }
      .map { $0.hasPrefix("password=") ? "password=********" : $0 }
    let details =
      (settings.contains("bind") ? ", flags: 0x1000" : "")
      + (data.isEmpty ? "" : ", data: " + data.joined(separator: ","))
    return .system(
      "error while mounting volume '\(volume.mountpoint)': failed to mount local volume: "
        + "mount \(volume.options?["device"] ?? ""):\(volume.mountpoint)\(details): \(reason)")
  }

  /// The directories that the machine exports over NFS. `isRoot` is true for the NFSv4 root (`fsid=0`).
  /// An export is read-only unless some client has the option `rw`. Source: exports(5).
  public var exportedFolders: [(path: String, isRoot: Bool, isReadOnly: Bool)] {
    (disk.machineFiles.readText("/etc/exports") ?? "").split(whereSeparator: \.isNewline).compactMap { line in
      guard let path = line.split(whereSeparator: \.isWhitespace).first, path.first == "/" else { return nil }
      let isWritable: Bool = line.split { $0.isWhitespace || "(),-".contains($0) }.dropFirst().contains("rw")
      return (FileTree.normalizedPath(String(path)), line.includes("fsid=0"), !isWritable)
    }
  }

  /// Returns whether the innermost export around a folder takes no writes.
  public func exportsReadOnly(_ folder: String) -> Bool {
    let around = exportedFolders.filter { FileTree.path(folder, isWithin: $0.path) }
    let innermost: String? = around.map(\.path).max { $0.count < $1.count }
    return innermost != nil && around.allSatisfy { $0.path != innermost || $0.isReadOnly }
  }

  /// Records whether the server of a mounted NFS volume takes writes.
  public mutating func setShare(_ volume: String, isReadOnly: Bool) {
    memory.readOnlyShares[volume] = isReadOnly ? true : nil
  }

  func isReadOnlyShare(_ volume: String) -> Bool {
    guard memory.mountedFiles.contains(volume) else { return false }
    let options: String = disk.volumes[volume]?.options?["o"] ?? ""
    return memory.readOnlyShares.contains(volume) || options.split(separator: ",").contains("ro")
  }
}
