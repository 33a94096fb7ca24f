import Shell
import SimBase

/// Keeps the files of a mount apart from those of the mounts inside it. A container's tree shows them all.
extension FileTree {
  /// Returns what a container has left in a mount's source. At other mount points, that is what was last seen there.
  func contents(of mount: Mount, shadowedAt mountPoints: [String], lastSeen: FileTree) -> FileTree {
    var tree: FileTree = subtree(at: mount.target)
    for path in mount.relativePaths(ofInner: mountPoints) {
      if lastSeen.exists(path) || tree.isDirectory(path) {
        tree.replaceSubtree(with: lastSeen.subtree(at: path), atPath: path, at: .zero)
      } else {
        try? tree.remove(path)  // A secret or config may not be in the tree just now.
      }
    }
    return tree
  }

  /// Shows a source's files at a mount's target, except at the mount points inside it.
  mutating func show(_ source: FileTree, in mount: Mount, keeping mountPoints: [String], at now: Instant) {
    let paths: [String] = mount.relativePaths(ofInner: mountPoints).map { Self.normalizedPath(mount.target + $0) }
    let kept: [FileTree] = paths.map(subtree)
    replaceSubtree(with: source, atPath: mount.target, at: now)
    for (path, tree) in zip(paths, kept) { replaceSubtree(with: tree, atPath: path, at: now) }
  }
}

extension Mount {
  fileprivate func relativePaths(ofInner mountPoints: [String]) -> [String] {
    if mountPoints.count < 2, mountPoints.first ?? target == target { return [] }
    let folder: String = FileTree.normalizedPath(target)
    return mountPoints.map { FileTree.normalizedPath($0) }.filter { $0.hasPrefix(folder + "/") }
      .map { String($0.dropFirst(folder.count)) }
  }
}
