import SimBase

/// The difference between two states of a file tree. It can be applied to a tree that others have changed meanwhile.
public struct FileChanges: Sendable, Equatable, Archivable {
  /// By path; nil for what was removed.
  var entries: Table<String, FileEntry?> = [:]

  public init() {}

  public init(from old: FileTree, to new: FileTree) {
    new.entries.changes(since: old.entries) { path, before, after in
      if before != after { entries[path] = .some(after) }
    }
  }

  public var isEmpty: Bool { entries.isEmpty }

  public mutating func archive(_ a: inout Archive) {
    var list = entries.map { (path: $0.key, entry: $0.value) }
    a.list(&list, ("", nil)) { a, item in
      var (isThere, entry) = (item.entry != nil, item.entry ?? FileEntry(.directory, mode: 0, modified: .zero))
      a.field(&item.path)
      a.field(&isThere)
      if isThere { entry.archive(&a) }
      item.entry = isThere ? entry : nil
    }
    entries = Table(list.map { ($0.path, $0.entry) })
  }
}

extension FileTree {
  /// Applies changes. A path that cannot exist any more, below a file say, is left out.
  public mutating func apply(_ changes: FileChanges) {
    for (name, entry) in changes.entries {
      let path = FileTree.normal(name)
      let parent = FileTree.directory(of: path)
      if let entry { try? makeDirectory(parent, parents: true, at: entry.modified) }
      guard path != "/", entries[parent]?.isDirectory == true else { continue }
      if entry?.isDirectory != true { try? remove(path, recursive: true) }
      entries[path] = entry
    }
  }

  /// Takes over what another tree has beyond `base`. What it replaces is kept as `PATH.orig`, unless
  /// `fresh` has it too.
  public mutating func adopt(_ other: FileTree, beyond base: FileTree, fresh: FileTree) {
    var changes = FileChanges()
    for case (let path, let entry?) in FileChanges(from: base, to: other).entries {
      changes.entries[path] = entry
      guard let old = entries[path], old.content != entry.content, old != fresh.entries[path] else { continue }
      try? move(path, to: path + ".orig")
    }
    apply(changes)
  }

  /// Adds what another tree has and this one lacks.
  public mutating func fill(from other: FileTree) {
    var changes = FileChanges()
    for (path, entry) in other.entries where entries[path] == nil { changes.entries[path] = entry }
    apply(changes)
  }

  /// Whether it is an unchanged copy of another tree. Takes constant time.
  public func isCopy(of other: FileTree) -> Bool { entries.isShared(with: other.entries) }
}
