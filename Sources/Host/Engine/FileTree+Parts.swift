import Shell
import SimBase

extension FileTree {
  /// The reserved path under which a `FileTree` that represents a single file, instead of a directory, stores that
  /// file.
  static var singleFilePath: String { "/\u{1}" }

  /// Returns a copy of the file or directory at `path` as a separate tree; an empty tree if the path does not exist.
  package func subtree(at path: String) -> FileTree {
    var tree = FileTree()
    if let entry = entry(path), case .file(let bytes) = entry.content {
      try? tree.write(FileTree.singleFilePath, contents: bytes, mode: entry.mode, at: entry.modified)
      tree.copyPermissions(from: entry, to: FileTree.singleFilePath)
    } else if let entry = entry(path), entry.isUnloaded {
      tree.storeEntry(entry, at: FileTree.singleFilePath)
    } else if let entry = entry(path) {
      copyDirectoryContents(from: path, into: &tree, at: "/")
      tree.copyPermissions(from: entry, to: "/")
    }
    return tree
  }

  /// Replaces whatever is at `path` with the contents of `tree`.
  package mutating func replaceSubtree(with tree: FileTree, atPath path: String, at now: Instant) {
    if let entry = tree.entry(FileTree.singleFilePath), case .file(let bytes) = entry.content {
      makeParentDirectory(of: path, at: now)
      try? write(path, contents: bytes, mode: entry.mode, at: entry.modified)
      return copyPermissions(from: entry, to: path)
    }
    if let entry = tree.entry(FileTree.singleFilePath) { return storeEntry(entry, at: path) }
    if path != "/" { try? remove(path, recursive: true) }
    try? makeDirectory(path, createsParents: true, at: now)
    tree.copyDirectoryContents(from: "/", into: &self, at: path)
    if let root = tree.entry("/") { copyPermissions(from: root, to: path) }
  }

  private mutating func copyPermissions(from entry: FileEntry, to path: String) {
    try? setMode(of: path, to: entry.mode)
    try? setOwner(of: path, user: entry.user, group: entry.group)
  }

  /// All paths except the root, with parents before their children.
  var paths: [String] {
    var found: [String] = []
    var open = ["/"]
    while let directory = open.popLast() {
      for name in (try? listDirectory(directory)) ?? [] {
        let path = directory == "/" ? "/" + name : directory + "/" + name
        found.append(path)
        if entryWithoutFollowingLink(path)?.isDirectory ?? false { open.append(path) }
      }
    }
    return found
  }

  private mutating func makeParentDirectory(of path: String, at now: Instant) {
    try? makeDirectory(FileTree.parentDirectory(of: path), createsParents: true, at: now)
  }

  private func copyDirectoryContents(from source: String, into tree: inout FileTree, at target: String) {
    for name in (try? listDirectory(source)) ?? [] {
      let from = source == "/" ? "/" + name : source + "/" + name
      let to = target == "/" ? "/" + name : target + "/" + name
      guard let entry = entryWithoutFollowingLink(from) else { continue }
      switch entry.content {
      case .file(let bytes): try? tree.write(to, contents: bytes, mode: entry.mode, at: entry.modified)
      case .link(let goal): try? tree.createSymlink(to, to: goal, at: entry.modified)
      case .unloaded: if let folder = tree.realPath(target) { tree.storeEntry(entry, at: folder + "/" + name) }
      case .directory:
        try? tree.makeDirectory(to, mode: entry.mode, at: entry.modified)
        copyDirectoryContents(from: from, into: &tree, at: to)
      }
      if entry.user != 0 || entry.group != 0 { try? tree.setOwner(of: to, user: entry.user, group: entry.group) }
    }
  }
}
