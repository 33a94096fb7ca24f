import Shell

/// A write of the simulation to one entry that the real engine owns (ADR 44).
public struct RealFileWrite: Sendable, Equatable {
  public var path: LabPath
  /// The entry as the writer has seen it; nil if there was none.
  public let old: FileEntry?
  /// Nil for a removal.
  public let new: FileEntry?

  /// Returns the writes that change the files of a folder, in an order in which a real file system takes them.
  public static func writes(in folder: LabPath, from old: FileTree, to new: FileTree) -> [RealFileWrite] {
    var (removals, others): ([RealFileWrite], [RealFileWrite]) = ([], [])
    new.forEachChangedEntry(since: old) { path, old, new in
      let target: LabPath = path == FileTree.singleFilePath ? folder : folder.appending(path)
      let write = RealFileWrite(path: target, old: old, new: new)
      if new == nil { removals.append(write) } else { others.append(write) }
    }
    return removals.reversed() + others
  }
}
