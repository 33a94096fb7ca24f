import Archives
import SimBase

/// **Differs from Docker:** times are told as if the world had begun with 2026, since a checksum covers them and the world
/// knows no dates.
extension TarArchive {
  /// Adds a file, a directory or a link of a tree.
  public mutating func add(_ path: String, _ entry: FileEntry) {
    let seconds = Epoch.fixed.date(entry.modified).unixNanoseconds / 1_000_000_000
    var item = Item(path: path, kind: Item.Kind(entry.content), mode: entry.mode, seconds: seconds)
    (item.user, item.group) = (entry.user, entry.group)
    add(item)
  }
}

extension TarArchive.Item.Kind {
  fileprivate init(_ content: FileEntry.Content) {
    switch content {
    case .directory: self = .directory
    case .link(let target): self = .link(target)
    case .file(let bytes): self = .file(bytes)
    }
  }
}

extension TarArchive.Item {
  /// When the thing was last changed, by the world's clock.
  public var modified: Instant {
    Epoch.fixed.instant(Timestamp(unixNanoseconds: Duration.seconds(seconds).nanoseconds))
  }
}

extension FileTree {
  /// Unpacks one thing; directories on the way are made, a file in its place is replaced. Who owns it in the archive
  /// owns it here only where that is asked for.
  public mutating func put(
    _ item: TarArchive.Item, under root: String, keepingOwner: Bool = false, at now: Instant
  ) throws(FileError) {
    let path = FileTree.normal(root + item.path)
    if path == "/" { return }
    let parent = FileTree.directory(of: path)
    if !isDirectory(parent) { try makeDirectory(parent, parents: true, at: now) }
    switch item.kind {
    case .directory:
      if !isDirectory(path) { try makeDirectory(path, parents: true, at: now) }
      try setMode(path, item.mode)
    case .file(let bytes):
      if linkEntry(path)?.isLink ?? false { try remove(path) }
      try write(path, bytes, mode: item.mode, at: item.modified)
    case .link(let target):
      if linkEntry(path) != nil { try remove(path) }
      try link(path, to: target, at: item.modified)
    case .hardLink(let target):
      var copy = item
      copy.kind = TarArchive.Item.Kind(try contentOfHardLink(to: FileTree.normal(root + target)))
      try put(copy, under: root, at: now)
    }
    if keepingOwner { try setOwner(path, user: item.user, group: item.group) }
  }
}
