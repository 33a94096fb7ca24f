extension FileTree {
  /// Returns the content that simulates a hard link. A tree has no inodes, so this is a copy, except that a large
  /// executable such as busybox gets a symbolic link, to avoid storing it once for each name.
  public func contentOfHardLink(to path: String) throws(FileError) -> FileEntry.Content {
    guard let entry = entryWithoutFollowingLink(path) else { throw .notFound }
    return entry.size > 65_536 && entry.mode & 0o111 != 0 ? .link(path) : entry.content
  }
}
