import Shell
import SimBase

/// The machine's files as its shell sees them: with its name, and with its volumes under `/var/lib/docker`.
extension Engine {
  public var filesForShell: FileTree {
    var files = disk.machineFiles
    if files.text("/etc/hostname") == "" { try? files.write("/etc/hostname", Array((hostname + "\n").utf8), at: .zero) }
    for volume in shownVolumes { files.graft(volume.files, at: volume.mountpoint, at: volume.created) }
    return files
  }

  /// Stores what a shell has made of the files that it was shown.
  public mutating func store(_ written: FileTree, shown: FileTree) {
    var files = written
    for volume in shownVolumes where shown.exists(volume.mountpoint) {
      let tree = written.subtree(at: volume.mountpoint)
      if tree != shown.subtree(at: volume.mountpoint) { disk.volumes[existing: volume.name].files = tree }
      try? files.remove(FileTree.directory(of: volume.mountpoint), recursive: true)
    }
    if files != disk.machineFiles { machineFiles = files }
  }

  private var shownVolumes: [Volume] {
    volumes.filter {
      storage(ofVolume: $0.name) == .own && !disk.machineFiles.exists(FileTree.directory(of: $0.mountpoint))
    }
  }
}

extension EngineDisk {
  /// Whether a shell would see the same files as on an earlier copy.
  public func showsSameFiles(as old: EngineDisk) -> Bool {
    machineFiles.isCopy(of: old.machineFiles) && volumes.isShared(with: old.volumes)
  }
}
