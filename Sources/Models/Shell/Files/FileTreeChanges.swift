import SimBase

/// A set of writes to a file tree, which can be applied even if the tree has changed since.
public struct FileTreeChanges: Sendable, Equatable, Archivable {
  /// The new entries by path; nil marks a removed path.
  var entries: SortedMap<String, FileEntry?> = [:]
  /// Changes of mode, owner or modification time, by path. They leave the content of the file or directory unchanged.
  var attributes: SortedMap<String, FileAttributes> = [:]

  public init() {}

  /// Computes the writes that change `old` into `new`.
  public init(from old: FileTree, to new: FileTree) {
    new.entries.forEachChange(since: old.entries) { path, before, after in
      if before != after { entries[path] = .some(after) }
    }
  }

  /// Creates the changes that copy into `tree` every entry of `other` that `tree` lacks.
  public init(adding other: FileTree, to tree: FileTree) {
    for (path, entry) in other.entries where tree.entries[path] == nil { entries[path] = entry }
  }

  public var isEmpty: Bool { entries.isEmpty && attributes.isEmpty }

  /// Returns whether any changed path is the given directory, or lies above or below it.
  public func hasChange(overlapping directory: String) -> Bool {
    (entries.keys + attributes.keys).contains { FileTree.pathsOverlap($0, directory) }
  }

  public mutating func archive(_ a: inout Archive) {
    var list = entries.map { (path: $0.key, entry: $0.value) }
    a.archiveArray(&list, blank: ("", nil)) { a, item in
      var isThere = item.entry != nil
      var entry = item.entry ?? FileEntry(.directory, mode: 0, modified: .zero)
      a.field(&item.path)
      a.field(&isThere)
      if isThere { entry.archive(&a) }
      item.entry = isThere ? entry : nil
    }
    entries = SortedMap(list.map { ($0.path, $0.entry) })
    // Journals before format 6 end here.
    if a.isReading ? a.isAtEnd : attributes.isEmpty { return }
    a.archiveMap(
      &attributes, blankKey: "", blankValue: FileAttributes(), key: { $0.field(&$1) }, value: { $1.archive(&$0) })
  }
}

extension FileTree {
  /// Applies changes. A path that can no longer exist, for example below a regular file, is skipped.
  public mutating func apply(_ changes: FileTreeChanges) {
    for (name, entry) in changes.entries {
      let path = FileTree.normalizedPath(name)
      let parent = FileTree.parentDirectory(of: path)
      if let entry { try? makeDirectory(parent, createsParents: true, at: entry.modified) }
      guard path != "/", entries[parent]?.isDirectory == true else { continue }
      if entry?.isDirectory != true, entries.contains(path) { try? remove(path, recursive: true) }
      entries[path] = entry
      logWrite(.content, at: path)
    }
    for (path, attributes) in changes.attributes where entries.contains(path) {
      attributes.apply(to: &entries[existing: path])
      logWrite(.attributes, at: path)
    }
  }

  /// Whether two absolute paths are the same, or one is below the other.
  public static func pathsOverlap(_ first: String, _ second: String) -> Bool {
    let first = normalizedPath(first)
    let second = normalizedPath(second)
    return first == "/" || second == "/" || (first + "/").hasPrefix(second + "/") || second.hasPrefix(first + "/")
  }

  /// Copies into this tree every entry that was added or changed between `base` and `other`.
  ///
  /// If that overwrites different content, the old entry is backed up as `PATH.orig`. No backup is made if the old
  /// entry is the same as in `pristine`.
  public mutating func mergeChangedEntries(
    from other: FileTree, changedSince base: FileTree, skippingBackupIfEqualTo pristine: FileTree
  ) {
    var changes = FileTreeChanges()
    for case (let path, let entry?) in FileTreeChanges(from: base, to: other).entries {
      changes.entries[path] = entry
      guard let old = entries[path], old.content != entry.content, old != pristine.entries[path] else { continue }
      try? move(path, to: path + ".orig")
    }
    apply(changes)
  }

  /// Returns whether this tree is an unmodified copy of `other`, in constant time.
  public func isUnmodifiedCopy(of other: FileTree) -> Bool { entries.sharesStorage(with: other.entries) }
}
