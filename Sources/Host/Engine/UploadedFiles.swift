import Archives
import Crypto
import Shell
import SimBase

/// What the user's own files were when they were last uploaded to the laptop. It is the base of a three-way merge, which
/// tells the user's edits from what containers have written since.
///
/// It is stored among the laptop's files, so that it is rewound, forked and saved with them.
struct UploadedFiles: Archivable {
  private struct Version: Equatable {
    /// The entry's kind, with its digest or its link's target.
    var content: String = ""
    var mode: UInt16 = 0
    var modified: Instant = .zero
  }

  /// Ends the name of the lab's version of a file that the user has changed too.
  static let copySuffix: String = ".lab-copy"
  /// No folder of the user is ever uploaded here.
  private static let recordPath: String = "/var/lib/docker/uploaded-files"
  private static let directory: String = "directory"

  private var versions: SortedMap<String, Version> = [:]

  init() {}

  init(in files: FileTree) {
    self = (try? files.read(Self.recordPath)).flatMap(UploadedFiles.init(archived:)) ?? UploadedFiles()
  }

  mutating func archive(_ a: inout Archive) {
    a.archiveMap(&versions, blankKey: "", blankValue: Version(), key: { $0.field(&$1) }) { a, version in
      a.field(&version.content)
      a.field(&version.mode)
      a.field(&version.modified)
    }
  }

  func contains(_ path: String) -> Bool { versions.contains(path) }

  /// Returns whether a file is as it was uploaded. Every write in the lab gives it another time.
  func isUntouched(_ entry: FileEntry, at path: String) -> Bool { versions[path]?.modified == entry.modified }

  /// Applies to `files` what the user has changed below `root` since the last upload. Where the lab has changed the same
  /// path, its version moves to a name with `copySuffix`. Returns those names.
  mutating func merge(_ upload: TarArchive, under root: String, into files: inout FileTree, at now: Instant) -> [String]
  {
    let items = upload.items.map { (path: FileTree.normalizedPath(root + $0.path), item: $0) }
    removeDeletedPaths(under: root, except: Set(items.map(\.path)), from: &files)
    var copies: [String] = []
    for (path, item) in items {
      let version = Self.version(of: item)
      let earlier = versions[path]
      if version == earlier { continue }
      versions[path] = version
      let own = files.entryWithoutFollowingLink(path)
      let ownContent = own.map { Self.describe($0.content) }
      let keepsMode = version.mode == earlier?.mode
      let isChangedInLab = ownContent != nil && ownContent != earlier?.content && ownContent != version.content
      if isChangedInLab, version.content == earlier?.content {
        // The user has changed only the file's mode or time.
        if !keepsMode { try? files.setMode(of: path, to: version.mode) }
        continue
      }
      if let obstacle = Self.obstacle(to: item, at: path, isChangedInLab: isChangedInLab, in: files) {
        copies += Self.moveAside(obstacle, in: &files)
      } else if own?.isDirectory != item.isDirectory {
        try? files.remove(path)
      }
      var merged = item
      if keepsMode, let own, !own.isLink, own.isDirectory == item.isDirectory { merged.mode = own.mode }
      // A path that is too long or too deep is skipped.
      try? files.extract(merged, under: root, at: now)
    }
    try? files.makeDirectory(FileTree.parentDirectory(of: Self.recordPath), createsParents: true, at: now)
    try? files.write(Self.recordPath, contents: archived(), at: .zero)
    return copies
  }

  /// Removes what the user has deleted, unless the lab has changed it. A folder stays while it holds such a file.
  private mutating func removeDeletedPaths(under root: String, except present: Set<String>, from files: inout FileTree)
  {
    let inside = FileTree.normalizedPath(root) + "/"
    for path in versions.keys.reversed() where path.hasPrefix(inside) && !present.contains(path) {
      let uploaded = versions.removeValue(path)?.content
      let own = files.entryWithoutFollowingLink(path).map { Self.describe($0.content) }
      if own == uploaded { try? files.remove(path) }
    }
  }

  /// Returns the path of the lab's work that an uploaded item would destroy; nil if there is none.
  private static func obstacle(to item: TarArchive.Item, at path: String, isChangedInLab: Bool, in files: FileTree)
    -> String?
  {
    if let own = files.entryWithoutFollowingLink(path) {
      if !own.isDirectory { return isChangedInLab ? path : nil }
      let isEmpty = (try? files.listDirectory(path))?.isEmpty == true
      return item.isDirectory || isEmpty ? nil : path
    }
    var parent = FileTree.parentDirectory(of: path)
    while files.entryWithoutFollowingLink(parent) == nil { parent = FileTree.parentDirectory(of: parent) }
    return files.isDirectory(parent) ? nil : parent
  }

  /// Renames an entry, and returns its new path.
  private static func moveAside(_ path: String, in files: inout FileTree) -> [String] {
    var target = path + copySuffix
    var number = 1
    while files.entryWithoutFollowingLink(target) != nil {
      number += 1
      target = "\(path)\(copySuffix)\(number)"
    }
    return (try? files.move(path, to: target)) == nil ? [] : [target]
  }

  private static func version(of item: TarArchive.Item) -> Version {
    switch item.kind {
    // A folder's time changes with every file in it.
    case .directory: Version(content: directory, mode: item.mode)
    case .file(let bytes): Version(content: describe(.file(bytes)), mode: item.mode, modified: item.modified)
    case .link(let target), .hardLink(let target):
      Version(content: describe(.link(target)), mode: item.mode, modified: item.modified)
    }
  }

  private static func describe(_ content: FileEntry.Content) -> String {
    switch content {
    case .directory: directory
    case .file(let bytes): "file " + hexText(SHA256.digest(bytes))
    case .link(let target): "link " + target
    case .unloaded(let size): "unloaded \(size)"
    }
  }
}
