extension FileTree {
  /// Returns the content for an entry that simulates a hard link. A file tree has no inodes, so the content is a copy.
  /// A large executable such as busybox gets a symbolic link instead, to avoid storing it once for each name.
  public func contentOfHardLink(to path: String) throws(FileError) -> FileEntry.Content {
    guard let entry = entryWithoutFollowingLink(path) else { throw .notFound }
    return entry.size > 65_536 && entry.mode & 0o111 != 0 ? .link(path) : entry.content
  }
}
