import Engine
import EngineTypes
import Shell
import SimBase

/// A real folder at one moment, for the simulation to read.
///
/// A folder of at most `wholeFolderBytes` is read whole. Of a larger one, such as a database's, it has only small files
/// near the top, and those that the simulation has written. The others appear with their names and sizes.
struct FolderSnapshot: Sendable {
  static let wholeFolderBytes: Int = 16 << 20
  static let smallFileBytes: Int = 64 << 10
  static let smallFilesTotalBytes: Int = 1 << 20
  static let entryLimit: Int = 20_000
  /// The name of the unreadable file that stands for the entries of a folder beyond `entryLimit`.
  static let unlistedEntriesName: String = "(more files)"

  let folder: LabPath
  fileprivate var entries: [String: FileEntry] = [:]

  /// Returns the changes that give a tree this folder, apart from the paths that `isHidden`.
  func changes(to files: FileTree, isHidden: (String) -> Bool = { _ in false }) -> FileTreeChanges {
    var changes = FileTreeChanges()
    for (path, _) in files.storedEntries(from: folder.path) where entries[path] == nil && path != "/" && !isHidden(path)
    {
      changes.setEntry(nil, at: path)
    }
    for (path, entry) in entries where !isHidden(path) {
      let old: FileEntry? = files.storedEntry(at: path)
      let isSame: Bool = old?.content == entry.content && (entry.isLink || old?.hasOwnerAndMode(of: entry) == true)
      if !isSame { changes.setEntry(entry, at: path) }
    }
    return changes
  }
}

/// A snapshot takes two round trips: a listing, and then the files that are not known yet.
extension RealFileSystem {
  func request(toList folder: String, limit: Int = FolderSnapshot.entryLimit) -> FileSidecarRequest {
    FileSidecarRequest(.list, sidecarPath(of: folder), limit: limit)
  }

  func requests(toRead listing: [RealFileStatus]) -> [FileSidecarRequest] {
    // A file may grow before it is read.
    wantedFiles(in: listing).filter { knownFiles[$0.path]?.status != $0 }.map {
      FileSidecarRequest(.read, $0.path, limit: $0.size + FolderSnapshot.smallFileBytes)
    }
  }

  /// `contents` answer `requests(toRead:)`.
  mutating func snapshot(
    of folder: LabPath, listing: [RealFileStatus], contents: [FileSidecarReply], epoch: VirtualTimeEpoch
  )
    -> FolderSnapshot
  {
    let unchanged: Set<String> = Set(wantedFiles(in: listing).filter { knownFiles[$0.path]?.status == $0 }.map(\.path))
    let listed: String = sidecarPath(of: folder.path)
    knownFiles = knownFiles.filter { unchanged.contains($0.key) || !FileTree.path($0.key, isWithin: listed) }
    for reply in contents {
      guard let file = reply.files.first else { continue }
      knownFiles[file.path] = KnownFile(status: file, bytes: reply.bytes, isWrittenHere: false)
    }
    var snapshot = FolderSnapshot(folder: folder)
    for file in listing {
      let path: String = path(ofSidecarPath: file.path)
      let modified: Instant = epoch.instant(at: Timestamp(unixNanoseconds: file.modifiedNanoseconds))
      var entry = FileEntry(content(of: file), mode: file.mode, modified: modified)
      (entry.user, entry.group) = (file.user, file.group)
      snapshot.entries[path] = entry
      guard file.isUnlisted else { continue }
      let marker: String = FileTree.normalizedPath(path + "/" + FolderSnapshot.unlistedEntriesName)
      snapshot.entries[marker] = FileEntry(.unloaded(size: 0), mode: 0o444, modified: modified)
    }
    return snapshot
  }

  private func wantedFiles(in listing: [RealFileStatus]) -> [RealFileStatus] {
    let files: [RealFileStatus] = listing.filter { $0.kind == .file }
    let size: Int = files.reduce(0) { $0 + min($1.size, FolderSnapshot.wholeFolderBytes + 1) }
    if size <= FolderSnapshot.wholeFolderBytes { return files }
    var total: Int = 0
    let small: [RealFileStatus] = files.filter { $0.size <= FolderSnapshot.smallFileBytes }.prefix { file in
      total += file.size
      return total <= FolderSnapshot.smallFilesTotalBytes
    }
    return small + files.filter { file in knownFiles[file.path].map { $0.isWrittenHere && $0.status == file } ?? false }
  }

  private func content(of file: RealFileStatus) -> FileEntry.Content {
    switch file.kind {
    case .directory: .directory
    case .link: .link(file.linkTarget)
    case .special: .unloaded(size: 0)
    case .file: knownFiles[file.path].map { .file($0.bytes) } ?? .unloaded(size: file.size)
    }
  }
}
