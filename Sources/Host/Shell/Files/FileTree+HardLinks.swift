extension FileTree {
  /// What stands for another name of a file. A tree has no inodes, so that is a copy. A large program under many names
  /// (busybox) would be stored as often, and gets a symbolic link instead.
  public func contentOfHardLink(to path: String) throws(FileError) -> FileEntry.Content {
    guard let entry = linkEntry(path) else { throw .notFound }
    return entry.size > 65_536 && entry.mode & 0o111 != 0 ? .link(path) : entry.content
  }
}
