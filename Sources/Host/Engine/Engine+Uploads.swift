import Archives
import EngineTypes
import Shell
import SimBase

/// The user's own files, which containers on the laptop mount.
///
/// **Differs from Docker:** a container's writes stay in the lab, and never reach the user's folder.
extension Engine {
  /// Merges the user's file or folder at `path` with what containers have written there.
  public mutating func mergeUploadedFiles(_ upload: TarArchive, under path: String, at now: Instant) {
    var uploaded = UploadedFiles(in: disk.machineFiles)
    let earlier: FileTree = disk.machineFiles
    let copies = uploaded.merge(upload, under: path, into: &disk.machineFiles, at: now)
    if config.real != nil {
      // A file's `.lab-copy` may lie beside the uploaded path.
      let root = Mount(.bind, source: "/", target: "/")
      sendToRealDocker(.changedMount(root, old: earlier, new: disk.machineFiles))
    }
    for copy in copies where !copy.hasPrefix(path + "/") { show(copy, besideMountsOf: path, at: now) }
    for id in memory.nodeViews.keys { syncNodeFilesWithMounts(of: id, at: now) }
  }

  /// Returns whether the user's file or folder at `path` has ever been uploaded.
  public func hasUploadedFiles(at path: String) -> Bool {
    UploadedFiles(in: disk.machineFiles).contains(FileTree.normalizedPath(path))
  }

  /// A sentence for each file that both the user and the lab have changed, for as long as the lab's version is there.
  public var uploadConflicts: [String] {
    filesOnlyInLab.filter { $0.path.includes(UploadedFiles.copySuffix) }.map { container, path in
      "\(container): a file was changed both here and in your folder. Your version has its name, and the lab's is \(path)"
    }
  }

  /// Says which containers hold work that the user's folder lacks.
  var uploadGaps: [Gap] {
    var firstPaths: SortedMap<String, String> = [:]
    for (container, path) in filesOnlyInLab where !firstPaths.contains(container) { firstPaths[container] = path }
    return firstPaths.map { container, path in
      Gap(.ignoredSetting, "writes such as \(path) do not reach your folder; `docker cp` fetches them", of: container)
    }
  }

  /// The files in uploaded mounts that were written in the lab, by their paths in each container.
  private var filesOnlyInLab: [(container: String, path: String)] {
    guard config.hostsMachines else { return [] }
    let uploaded = UploadedFiles(in: disk.machineFiles)
    var found: [(container: String, path: String)] = []
    for (number, container) in disk.containers {
      for mount in container.mounts where mount.kind == .bind && !mount.isReadOnly {
        let source = FileTree.normalizedPath(mount.source)
        guard uploaded.contains(source) else { continue }
        for path in [""] + disk.machineFiles.subtree(at: source).paths {
          guard let entry = disk.machineFiles.entryWithoutFollowingLink(source + path), !entry.isDirectory else {
            continue
          }
          if !uploaded.isUntouched(entry, at: source + path) { found.append((container.name, mount.target + path)) }
        }
        let copy = mount.target + UploadedFiles.copySuffix
        if readFile(at: copy, in: number) != nil { found.append((container.name, copy)) }
      }
    }
    return found
  }

  /// Gives containers the lab's version of a file that they mount alone, since it lies outside that mount.
  private mutating func show(_ copy: String, besideMountsOf source: String, at now: Instant) {
    let version = disk.machineFiles.subtree(at: copy)
    let suffix = copy.dropFirst(FileTree.normalizedPath(source).count)
    for container in disk.containers.values {
      for mount in container.mounts where mount.kind == .bind && mount.source == source {
        try? modifyContainerFiles(of: .id(container.id), at: now) {
          $0.replaceSubtree(with: version, atPath: mount.target + suffix, at: now)
        }
      }
    }
  }
}
