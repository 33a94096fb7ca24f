import Archives
import Crypto
import Shell
import SimBase

/// Implements `COPY` and `ADD`: copies files from a build context or another image into an image's file tree.
///
/// Source: moby/moby `daemon/builder/dockerfile/copy.go`.
public struct BuildFileCopier: Sendable {
  /// A failed `COPY` or `ADD` in the classic builder.
  public struct CopyError: Error, Hashable, Sendable {
    /// The error message.
    public var message: String

    init(_ message: String) { self.message = message }
  }

  /// The file tree to copy from.
  public var source: FileTree
  /// Whether the source is the build context, from which `.dockerignore` may have excluded files.
  public var isFromContext: Bool
  /// Whether this is an `ADD`, which unpacks archives.
  public var isAddition: Bool
  /// The owner of the copied files; nil for root.
  public var owner: UserIdentity?
  /// Whether files keep their original owners when `owner` is nil.
  public var keepsOwners = false
  /// The permissions of the copied files, in `chmod` syntax.
  public var mode: String?
  /// The patterns of the files to skip.
  public var excluded = DockerIgnoreFile("")

  /// Creates a copy operation that reads from `source`.
  public init(from source: FileTree, isFromContext: Bool, isAddition: Bool, owner: UserIdentity?) {
    self.source = source
    self.isFromContext = isFromContext
    self.isAddition = isAddition
    self.owner = owner
  }

  private var name: String { isAddition ? "ADD" : "COPY" }

  /// Copies the files that match `patterns` to `target`, which may be relative to the working directory. Returns a
  /// digest of the copied content for the build cache, such as `file:…` or `dir:…`.
  public func copyMatchingFilesReturningDigest(
    _ patterns: [String], to target: String, workingDirectory directory: String, into tree: inout FileTree,
    at now: Instant
  ) throws(CopyError) -> String {
    let paths = try resolveSourcePaths(matching: patterns)
    if paths.isEmpty { throw CopyError("\(name) failed: no source files were specified") }
    let saysDirectory = target.hasSuffix("/") || target.hasSuffix("/.") || target == "."
    if paths.count > 1 && !saysDirectory {
      throw CopyError(
        "When using \(name) with more than one source file, the destination must be a directory and end with a /")
    }
    let destination = FileTree.absolutePath(target, from: directory)
    var digests: [String] = []
    for path in paths {
      digests.append(contentDigest(of: path))
      let archive: TarArchive?
      do { archive = try self.archiveToUnpack(at: path) } catch {
        throw CopyError("ADD failed: \(path.dropFirst()): \(error.message)")
      }
      do throws(FileError) {
        try copyEntry(
          path, unpacking: archive, to: destination,
          destinationIsDirectory: saysDirectory || tree.isDirectory(destination),
          into: &tree,
          at: now)
      } catch {
        throw CopyError("\(name) failed: \(error.message.lowercased())")
      }
    }
    return digests.count == 1 ? digests[0] : "multi:" + SHA256.hexDigest(digests.joined(separator: ","))
  }

  /// Copies one path to an absolute target, and returns a digest of the copied content. Errors use BuildKit's wording.
  public func copyPathReturningDigest(
    _ path: String, to target: String, into tree: inout FileTree, at now: Instant
  ) throws(BuildKitError) -> String {
    guard source.exists(path) else {
      throw BuildKitError("failed to compute cache key: failed to calculate checksum: \(path.goQuoted): not found")
    }
    let destination = FileTree.normalizedPath(target)
    let archive: TarArchive?
    do { archive = try self.archiveToUnpack(at: path) } catch {
      throw BuildKitError("cannot unpack \(path): \(error.message)")
    }
    do throws(FileError) {
      try copyEntry(
        path, unpacking: archive, to: destination,
        destinationIsDirectory: target.hasSuffix("/") || tree.isDirectory(destination),
        into: &tree,
        at: now)
    } catch {
      throw BuildKitError("cannot write \(destination): \(error.message.lowercased())")
    }
    return contentDigest(of: path)
  }

  /// Returns the paths that a pattern matches. A path without wildcards is returned even if it does not exist.
  public func matchingPaths(of pattern: String) -> [String] {
    let path = FileTree.normalizedPath("/" + pattern)
    return PathPattern.containsGlobCharacters(pattern) ? source.allPaths.filter(PathPattern(path).matches) : [path]
  }

  private func resolveSourcePaths(matching patterns: [String]) throws(CopyError) -> [String] {
    var paths: [String] = []
    for pattern in patterns {
      if BuildFileCopier.escapesRoot(pattern), isFromContext {
        throw CopyError("\(name) failed: forbidden path outside the build context: \(pattern) ()")
      }
      let path = FileTree.normalizedPath("/" + pattern)
      if PathPattern.containsGlobCharacters(pattern) {
        paths += matchingPaths(of: pattern)
      } else if source.exists(path) {
        paths.append(path)
      } else {
        let hint = isFromContext ? "file not found in build context or excluded by .dockerignore: " : ""
        throw CopyError("\(name) failed: \(hint)stat \(path.dropFirst()): file does not exist")
      }
    }
    return paths
  }

  /// Returns whether a relative path escapes its base directory through `..`.
  public static func escapesRoot(_ path: String) -> Bool {
    var depth = 0
    for part in path.split(separator: "/") where part != "." {
      depth += part == ".." ? -1 : 1
      if depth < 0 { return true }
    }
    return false
  }

  private func copyEntry(
    _ path: String, unpacking archive: TarArchive?, to destination: String, destinationIsDirectory isDirectory: Bool,
    into tree: inout FileTree,
    at now: Instant
  ) throws(FileError) {
    let real = source.realPath(path) ?? path
    guard let entry = source.entryWithoutFollowingLink(real) else { return }
    switch entry.content {
    case .directory:
      // The directory's contents are copied, not the directory itself.
      if !tree.isDirectory(destination) { try makeDirectories(destination, in: &tree, at: now) }
      for below in source.allPaths where below.hasPrefix(real == "/" ? "/" : real + "/") {
        let rest = real == "/" ? below : String(below.dropFirst(real.count))
        if excluded.excludes(rest) { continue }
        try writeEntry(
          source.entryWithoutFollowingLink(below), to: FileTree.normalizedPath(destination + rest), in: &tree, at: now)
      }
    case .file, .unloaded:
      if let archive {
        if !tree.isDirectory(destination) { try makeDirectories(destination, in: &tree, at: now) }
        var unpacking = self
        unpacking.keepsOwners = true
        for item in archive.items {
          let target = FileTree.normalizedPath(destination + item.path)
          if target != "/" {
            try unpacking.writeEntry(FileEntry(item, under: destination, in: tree), to: target, in: &tree, at: now)
          }
        }
        return
      }
      let last = path.split(separator: "/").last.map(String.init) ?? ""
      if excluded.excludes(last) { return }
      let target = isDirectory ? FileTree.normalizedPath(destination + "/" + last) : destination
      try writeEntry(entry, to: target, in: &tree, at: now)
    case .link: break
    }
  }

  /// Returns the tar archive at a source path if the instruction is an `ADD` that should unpack the archive; otherwise
  /// nil.
  private func archiveToUnpack(at path: String) throws(TarArchive.ReadError) -> TarArchive? {
    guard isAddition, let bytes = try? source.read(path), try TarArchive.isArchive(bytes) else { return nil }
    return try TarArchive.decompressAndParse(bytes).archive
  }

  /// Creates a directory and any missing parents. The new directories get the same owner as the copied files.
  private func makeDirectories(_ path: String, in tree: inout FileTree, at now: Instant) throws(FileError) {
    var above = ""
    for part in path.split(separator: "/") {
      above += "/" + part
      if tree.exists(above) { continue }
      try tree.makeDirectory(above, at: now)
      try setOwner(ofPath: above, in: &tree)
    }
  }

  private func writeEntry(
    _ entry: FileEntry?, to path: String, in tree: inout FileTree, at now: Instant
  ) throws(FileError) {
    guard var entry else { return }
    if let mode { entry.mode = FileEntry.applyChmodMode(mode, to: entry.mode) ?? entry.mode }
    let parent = "/" + path.split(separator: "/").dropLast().joined(separator: "/")
    if !tree.isDirectory(parent) { try makeDirectories(parent, in: &tree, at: now) }
    switch entry.content {
    case .directory:
      if !tree.isDirectory(path) { try tree.makeDirectory(path, at: entry.modified) }
      try tree.setMode(of: path, to: entry.mode)
    case .file(let bytes):
      if tree.entryWithoutFollowingLink(path)?.isLink ?? false { try tree.remove(path) }
      try tree.write(path, contents: bytes, mode: entry.mode, at: entry.modified)
    case .link(let goal):
      if tree.entryWithoutFollowingLink(path) != nil { try tree.remove(path, recursive: true) }
      try tree.createSymlink(path, to: goal, at: entry.modified)
    case .unloaded: throw .unloaded
    }
    if keepsOwners, owner == nil { return try tree.setOwner(of: path, user: entry.user, group: entry.group) }
    try setOwner(ofPath: path, in: &tree)
  }

  private func setOwner(ofPath path: String, in tree: inout FileTree) throws(FileError) {
    let user = owner?.userID ?? 0
    let group = owner?.groupID ?? 0
    try tree.setOwner(of: path, user: UInt32(clamping: user), group: UInt32(clamping: group))
  }

  /// Returns a digest of a path's content. Timestamps are excluded, because copying a context changes them.
  private func contentDigest(of path: String) -> String {
    let real = source.realPath(path) ?? path
    let isDirectory = source.isDirectory(real)
    var sha = SHA256()
    let below = isDirectory ? source.allPaths.filter { $0.hasPrefix(real == "/" ? "/" : real + "/") } : []
    for path in [real] + below {
      guard let entry = source.entryWithoutFollowingLink(path) else { continue }
      sha.update("\(path.dropFirst(isDirectory ? real.count : 0)) \(entry.mode) ".utf8)
      if keepsOwners { sha.update("\(entry.user):\(entry.group) ".utf8) }
      switch entry.content {
      case .directory: sha.update("directory\n".utf8)
      case .link(let goal): sha.update("link \(goal)\n".utf8)
      case .file(let bytes):
        sha.update("file \(bytes.count)\n".utf8)
        sha.update(bytes)
      case .unloaded(let size): sha.update("unloaded \(size)\n".utf8)
      }
    }
    return (isDirectory ? "dir:" : "file:") + hexText(sha.finalize())
  }
}

extension FileTree {
  /// All paths in the tree except the root, depth first.
  fileprivate var allPaths: [String] {
    var found: [String] = []
    func collectPaths(under directory: String) {
      for name in (try? listDirectory(directory)) ?? [] {
        let path = directory == "/" ? "/" + name : directory + "/" + name
        found.append(path)
        if entryWithoutFollowingLink(path)?.isDirectory ?? false { collectPaths(under: path) }
      }
    }
    collectPaths(under: "/")
    return found
  }
}

extension FileEntry {
  /// Creates a file entry from an item of an archive that is being unpacked into `tree`.
  fileprivate init(_ item: TarArchive.Item, under root: String, in tree: FileTree) throws(FileError) {
    let content: Content =
      switch item.kind {
      case .file(let bytes): .file(bytes)
      case .directory: .directory
      case .link(let target): .link(target)
      case .hardLink(let target): try tree.contentOfHardLink(to: FileTree.normalizedPath(root + target))
      }
    let date = Timestamp(unixNanoseconds: Duration.seconds(item.modificationSeconds).nanoseconds)
    self.init(content, mode: item.mode, modified: VirtualTimeEpoch.fixed.instant(at: date))
    user = item.user
    group = item.group
  }
}
