import SimBase

/// An in-memory file system with value semantics: the disk of a container, a node or the simulated client machine.
///
/// Entries are stored in one sorted map by absolute path, so copies are cheap and listing a directory is a prefix scan.
/// Paths must be absolute; `.`, `..` and symbolic links are resolved. Permissions are enforced while `user` is set.
///
/// **Differs from Docker:** no inodes, so a hard link is a copy, and an open descriptor does not follow a renamed file.
public struct FileTree: Sendable, Equatable {
  /// The entries by absolute path. Invariant: the root exists, and every entry's parent is a directory in this map.
  var entries: SortedMap<String, FileEntry>
  /// The paths of the read-only mount points. A path prefixed with `!` is writable even though it lies below a
  /// read-only mount point. This property is not archived.
  public var readOnly: [String] = []
  /// The free disk space in bytes; nil if unlimited. Not archived, and ignored by `==`.
  public var freeSpace: Int?
  /// The `umask` of the process that is using the tree.
  var creationMask: UInt16 = FileTree.defaultCreationMask
  static let defaultCreationMask: UInt16 = 0o022
  /// The user whose permissions apply; nil for unrestricted access. Not archived, and ignored by `==`.
  var user: UserIdentity?
  /// The virtual files in `/proc` and `/sys`, which stored entries override. Not archived, and ignored by `==`.
  public var kernel: ProcAndSysFiles?
  /// The writes since `startRecordingWrites()`; nil while writes are not recorded. Not archived, and ignored by `==`.
  var writeLog: Shared<WriteLog>?

  /// Creates a tree that contains only the root directory.
  public init() {
    entries = SortedMap([("/", FileEntry(.directory, mode: 0o755, modified: .zero))])
  }

  /// An empty tree. It is a temporary placeholder for a variable whose tree has been moved out.
  static let none = FileTree(entries: SortedMap())

  private init(entries: SortedMap<String, FileEntry>) { self.entries = entries }

  /// Two trees are equal if they have the same entries and the same read-only paths.
  public static func == (a: FileTree, b: FileTree) -> Bool { a.entries == b.entries && a.readOnly == b.readOnly }

  // MARK: Reading

  private func storedOrVirtualEntry(_ resolvedPath: String) -> FileEntry? {
    if let entry = entries[resolvedPath] { return entry }
    return ProcAndSysFiles.isUnderProcOrSys(resolvedPath) ? kernel?.make().entries[resolvedPath] : nil
  }

  /// Returns the entry at `path`, following symbolic links, or nil if there is none.
  public func entry(_ path: String) -> FileEntry? {
    guard let real = try? resolveSymlinks(path) else { return nil }
    return storedOrVirtualEntry(real)
  }

  /// Returns the entry at `path` without following a final symbolic link, or nil if there is none.
  public func entryWithoutFollowingLink(_ path: String) -> FileEntry? {
    guard let real = try? resolveSymlinks(path, followingFinalSymlink: false) else { return nil }
    return storedOrVirtualEntry(real)
  }

  /// Returns whether `path` exists, following symbolic links.
  public func exists(_ path: String) -> Bool { entry(path) != nil }

  /// Returns whether `path` is a directory, following symbolic links.
  public func isDirectory(_ path: String) -> Bool { entry(path)?.isDirectory ?? false }

  /// Returns the contents of the file at `path`.
  public func read(_ path: String) throws(FileError) -> [UInt8] {
    let real = try resolveSymlinks(path)
    try checkAccess(.read, to: real)
    guard let entry = storedOrVirtualEntry(real) else { throw .notFound }
    guard case .file(let bytes) = entry.content else { throw entry.isUnloaded ? .unloaded : .isDirectory }
    return bytes
  }

  /// Returns the text of the file at `path`, or nil if it cannot be read. Invalid UTF-8 is replaced.
  public func readText(_ path: String) -> String? {
    guard let bytes = try? read(path) else { return nil }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Returns the names in the directory at `path`, sorted bytewise.
  public func listDirectory(_ path: String) throws(FileError) -> [String] {
    let real = try resolveSymlinks(path)
    guard let entry = storedOrVirtualEntry(real) else { throw .notFound }
    guard entry.isDirectory else { throw .notDirectory }
    try checkAccess(.read, to: real)
    let names = storedNames(in: real)
    guard ProcAndSysFiles.isUnderProcOrSys(real + "/"), let shown = try? kernel?.make().listDirectory(real) else {
      return names
    }
    return (names + shown.filter { !names.contains($0) }).sorted()
  }

  func storedNames(in resolvedPath: String) -> [String] {
    let prefixLength: Int = resolvedPath == "/" ? 1 : resolvedPath.count + 1
    return descendantPaths(of: resolvedPath).map { String($0.dropFirst(prefixLength)) }.filter { !$0.contains("/") }
  }

  /// Returns the path with all symbolic links resolved, or nil if it does not exist.
  public func realPath(_ path: String) -> String? {
    guard let real = try? resolveSymlinks(path), storedOrVirtualEntry(real) != nil else { return nil }
    return real
  }

  /// Recursively lists the files under `path`. A relative `path` is resolved against `directory`.
  func listFilesRecursively(at path: String, relativeTo directory: String) -> [String] {
    let absolute = FileTree.absolutePath(path, from: directory)
    guard isDirectory(absolute) else { return [path] }
    return ((try? listDirectory(absolute)) ?? []).flatMap {
      listFilesRecursively(at: path.hasSuffix("/") ? path + $0 : path + "/" + $0, relativeTo: directory)
    }
  }

  // MARK: Writing

  /// Replaces the contents of the file at `path`, creating the file if needed.
  public mutating func write(
    _ path: String, contents bytes: [UInt8], mode: UInt16? = nil, at now: Instant
  ) throws(FileError) {
    let real = try resolvePathForWriting(path)
    switch entries[real]?.content {
    case .directory: throw .isDirectory
    case .file, .unloaded:
      try checkAccess(.write, to: real)
      try accountForSizeChange(ofBytes: bytes.count - entries[existing: real].storedByteCount)
      entries.update(real) { entry in
        entry.content = .file(bytes)
        entry.modified = now
        if let mode { entry.mode = mode }
      }
      logWrite(.content, at: real)
    case .link, nil:
      try insertEntry(FileEntry(.file(bytes), mode: mode ?? 0o666 & ~creationMask, modified: now), at: real)
    }
  }

  /// Replaces a file's contents with the checks that apply when another file is renamed to `path`.
  mutating func replaceFile(_ path: String, contents bytes: [UInt8], at now: Instant) throws(FileError) {
    try checkRemovable(try resolveSymlinks(path))
    let writer = user.take()
    defer { user = writer }
    try write(path, contents: bytes, at: now)
  }

  /// Appends bytes to the file at `path`, creating the file if needed.
  public mutating func append(_ path: String, contents bytes: [UInt8], at now: Instant) throws(FileError) {
    let real = try resolvePathForWriting(path)
    guard let entry = entries[real] else {
      return try insertEntry(FileEntry(.file(bytes), mode: 0o666 & ~creationMask, modified: now), at: real)
    }
    if entry.isDirectory { throw .isDirectory }
    if entry.isUnloaded { throw .unloaded }
    try checkAccess(.write, to: real)
    try accountForSizeChange(ofBytes: bytes.count)
    entries.update(real) { entry in
      entry.content.append(bytes)
      entry.modified = now
    }
    logWrite(.content, at: real)
  }

  /// Creates a directory. With `parents`, it behaves like `mkdir -p`.
  public mutating func makeDirectory(
    _ path: String, createsParents parents: Bool = false, mode: UInt16 = 0o755, at now: Instant
  ) throws(FileError) {
    if parents {
      if entry(FileTree.normalizedPath(path))?.isDirectory == true { return }
      var prefix = ""
      for part in FileTree.normalizedPath(path).split(separator: "/") {
        prefix += "/" + part
        guard let there = entry(prefix) else {
          let real = try resolvePathForWriting(prefix)
          try insertEntry(FileEntry(.directory, mode: mode, modified: now), at: real)
          continue
        }
        if !there.isDirectory { throw .notDirectory }
      }
      return
    }
    let real = try resolvePathForWriting(path)
    if entries.contains(real) { throw .exists }
    try insertEntry(FileEntry(.directory, mode: mode, modified: now), at: real)
  }

  /// Creates a symbolic link at `path` that points to `target`.
  public mutating func createSymlink(_ path: String, to target: String, at now: Instant) throws(FileError) {
    let real = try resolveSymlinks(path, followingFinalSymlink: false)
    if entries.contains(real) { throw .exists }
    _ = try resolvePathForWriting(path, followingFinalSymlink: false)
    try insertEntry(FileEntry(.link(target), mode: 0o777, modified: now), at: real)
  }

  /// Removes the entry at `path`. A non-empty directory requires `recursive`.
  public mutating func remove(_ path: String, recursive: Bool = false) throws(FileError) {
    let real = try resolveSymlinks(path, followingFinalSymlink: false)
    guard let entry = entries[real] else { throw .notFound }
    if real == "/" { throw .notPermitted }
    try checkRemovable(real)
    if entry.isDirectory {
      let inside = descendantPaths(of: real)
      if !inside.isEmpty && !recursive { throw .notEmpty }
      for key in inside where user != nil { try checkAccess(.write, to: FileTree.parentDirectory(of: key)) }
      for key in inside { removeEntry(key) }
    }
    removeEntry(real)
  }

  /// Moves `source` to `target`, replacing an existing file or empty directory.
  public mutating func move(_ source: String, to target: String) throws(FileError) {
    let from = try resolveSymlinks(source, followingFinalSymlink: false)
    guard let entry = entries[from] else { throw .notFound }
    try checkRemovable(from)
    let to = try resolvePathForWriting(target, followingFinalSymlink: false)
    if from == to { return }
    try checkAccess(.write, to: FileTree.parentDirectory(of: to))
    if to.hasPrefix(from + "/") { throw .invalid }
    let moved = [from] + descendantPaths(of: from)
    if moved.contains(where: { entries[existing: $0].isUnloaded }) { throw .unloaded }
    if let there = entries[to] {
      if there.isDirectory && !descendantPaths(of: to).isEmpty { throw .notEmpty }
      if there.isDirectory && !entry.isDirectory { throw .isDirectory }
      removeEntry(to)
    }
    for key in moved {
      let newKey = to + key.dropFirst(from.count)
      entries[newKey] = entries.removeValue(key)
      logWrite(.content, at: key)
      logWrite(.content, at: newKey)
    }
  }

  /// Sets the permission bits of the entry at `path`.
  public mutating func setMode(of path: String, to mode: UInt16) throws(FileError) {
    let real = try resolveSymlinks(path)
    try checkWritable(real)
    if !currentUserOwns(real) { throw .notPermitted }
    guard entries.contains(real) else { throw .notFound }
    entries[existing: real].mode = mode
    logWrite(.attributes, at: real)
  }

  /// Sets the owner and group of the entry at `path`, without following a final symbolic link.
  public mutating func setOwner(of path: String, user: UInt32, group: UInt32) throws(FileError) {
    let real = try resolveSymlinks(path, followingFinalSymlink: false)
    try checkWritable(real)
    if !mayChangeOwner(of: real, to: user, group: group) { throw .notPermitted }
    let found: Void? = entries.update(real) {
      $0.user = user
      $0.group = group
    }
    if found == nil { throw .notFound }
    logWrite(.attributes, at: real)
  }

  // MARK: Disk space

  /// The overhead of each entry in bytes (its inode), so that many small files also fill a disk.
  private static var entrySize: Int { 512 }
  /// The number of bytes of disk space that are reserved for creating entries, so that an empty file can still be
  /// created on a full disk.
  private static var reservedForEntries: Int { 65_536 }
  /// The maximum length of a path in bytes. Source: Linux `include/uapi/linux/limits.h` (`PATH_MAX`).
  private static var longestPath: Int { 4_095 }

  /// Returns the disk usage in bytes of the entries whose paths satisfy the predicate.
  public func diskUsage(where isIncluded: (String) -> Bool = { _ in true }) -> Int {
    entries.reduce(0) { $0 + (isIncluded($1.key) ? FileTree.diskUsage($1.value, at: $1.key) : 0) }
  }

  private static func diskUsage(_ entry: FileEntry, at resolvedPath: String) -> Int {
    entrySize + resolvedPath.utf8.count + entry.storedByteCount
  }

  /// The free space for file contents in bytes; nil if unlimited.
  var freeSpaceForContent: Int? { freeSpace.map { max($0 - FileTree.reservedForEntries, 0) } }

  /// Adjusts the free space when a file grows or shrinks. Throws if the disk is full.
  private mutating func accountForSizeChange(ofBytes count: Int) throws(FileError) {
    if count > 0, let available = freeSpaceForContent, count > available { throw .noSpace }
    freeSpace = freeSpace.map { $0 - count }
  }

  mutating func insertEntry(_ entry: FileEntry, at resolvedPath: String) throws(FileError) {
    var entry = entry
    if let user {
      let directory = FileTree.parentDirectory(of: resolvedPath)
      try checkAccess(.write, to: directory)
      entry.user = UInt32(clamping: user.userID)
      entry.group = UInt32(clamping: user.groupID)
      // Overwriting a virtual kernel file needs its parent directory as a stored entry.
      if !entries.contains(directory) {
        try insertEntry(FileEntry(.directory, mode: 0o755, modified: .zero), at: directory)
      }
    }
    let bytes = entry.storedByteCount
    let beside = FileTree.diskUsage(entry, at: resolvedPath) - bytes
    if let available = freeSpace, beside > available { throw .noSpace }
    try accountForSizeChange(ofBytes: bytes)
    freeSpace = freeSpace.map { $0 - beside }
    entries[resolvedPath] = entry
    logWrite(.content, at: resolvedPath)
  }

  mutating func removeEntry(_ resolvedPath: String) {
    guard let entry = entries.removeValue(resolvedPath) else { return }
    logWrite(.content, at: resolvedPath)
    if let available = freeSpace { freeSpace = available + FileTree.diskUsage(entry, at: resolvedPath) }
  }

  /// Updates the modification time of `path`, creating an empty file if it does not exist.
  public mutating func touch(_ path: String, at now: Instant) throws(FileError) {
    let real = try resolvePathForWriting(path)
    if !currentUserOwns(real) { try checkAccess(.write, to: real) }
    if entries.update(real, { $0.modified = now }) == nil { try append(path, contents: [], at: now) }
    logWrite(.attributes, at: real)
  }

  // MARK: Paths

  /// Removes repeated slashes, `.` and `..` from a path, without resolving symbolic links.
  public static func normalizedPath(_ path: String) -> String {
    isNormalizedPath(path) ? path : cleanPath("/" + path)
  }

  /// Returns true if the path is certainly normalized; false means that it may not be. This quick check lets callers
  /// skip splitting the path into components, which costs more than the file lookup itself.
  private static func isNormalizedPath(_ path: String) -> Bool {
    let slash = UInt8(ascii: "/")
    let dot = UInt8(ascii: ".")
    var path = path
    return path.withUTF8 { bytes in
      var last: UInt8 = 0
      for byte in bytes {
        if last == slash, byte == slash || byte == dot { return false }
        last = byte
      }
      return bytes.first == slash && last != slash
    }
  }

  /// Returns the parent directory of a path.
  public static func parentDirectory(of path: String) -> String {
    if isNormalizedPath(path), let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) {
      return slash == path.startIndex ? "/" : String(path[..<slash])
    }
    return "/" + path.split(separator: "/").dropLast().joined(separator: "/")
  }

  /// Resolves `path` against `directory` and normalizes it.
  public static func absolutePath(_ path: String, from directory: String) -> String {
    normalizedPath(path.hasPrefix("/") ? path : directory + "/" + path)
  }

  func descendantPaths(of resolvedPath: String) -> [String] {
    let prefix = resolvedPath == "/" ? "/" : resolvedPath + "/"
    var keys: [String] = []
    for (key, _) in entries.entries(from: prefix) {
      guard key.hasPrefix(prefix) else { break }
      if key != resolvedPath { keys.append(key) }
    }
    return keys
  }

  /// Resolves a path for writing. Its parent directory must exist, but the file need not.
  private func resolvePathForWriting(_ path: String, followingFinalSymlink followingLast: Bool = true)
    throws(FileError)
    -> String
  {
    let real = try resolveSymlinks(path, followingFinalSymlink: followingLast)
    try checkWritable(real)
    if real.utf8.count > FileTree.longestPath { throw .nameTooLong }
    if real.utf8.count > InputLimits.pathLevels,
      real.utf8.count(where: { $0 == UInt8(ascii: "/") }) > InputLimits.pathLevels
    {
      throw .nameTooLong
    }
    guard real != "/", let slash = real.lastIndex(of: "/") else { return real }
    let parent = slash == real.startIndex ? "/" : String(real[..<slash])
    guard let directory = storedOrVirtualEntry(parent) else { throw .notFound }
    if !directory.isDirectory { throw .notDirectory }
    return real
  }

  /// Resolves the symbolic links in a path. The path need not exist.
  private func resolveSymlinks(_ path: String, followingFinalSymlink followingLast: Bool = true) throws(FileError)
    -> String
  {
    // Fast path: most paths contain no link, so one lookup is enough.
    let plain = FileTree.normalizedPath(path)
    let stored = entries[plain]
    if let entry = stored, !followingLast || !entry.isLink { return plain }
    if plain.utf8.count > FileTree.longestPath { throw .nameTooLong }
    // A new name in an existing directory contains no link either.
    if path == plain, stored == nil, entries[FileTree.parentDirectory(of: plain)]?.isDirectory == true {
      return plain
    }
    var rest = path.split(separator: "/").map(String.init)
    var done: [String] = []
    var hops = 0
    while !rest.isEmpty {
      let part = rest.removeFirst()
      if part == "." { continue }
      if part == ".." {
        _ = done.popLast()
        continue
      }
      let here = "/" + (done + [part]).joined(separator: "/")
      let entry = entries[here]
      guard case .link(let target)? = entry?.content, followingLast || !rest.isEmpty else {
        if let entry, !entry.isDirectory, !rest.isEmpty { throw .notDirectory }
        done.append(part)
        continue
      }
      hops += 1
      if hops > 40 { throw .linkLoop }
      if target.hasPrefix("/") { done = [] }
      rest = target.split(separator: "/").map(String.init) + rest
    }
    return "/" + done.joined(separator: "/")
  }
}

extension FileTree: Archivable {
  /// Encodes or decodes all entries, in path order.
  public mutating func archive(_ a: inout Archive) {
    if a.isReading { self = FileTree.none }
    encodeOrDecodeChanges(&a, since: FileTree.none)
  }

  /// Writes the difference between `old` and this tree to the archive: the removed, added and changed entries. If the
  /// archive is being decoded instead, reads that difference and applies it to this tree.
  public mutating func encodeOrDecodeChanges(_ a: inout Archive, since old: FileTree) {
    a.archiveMapChanges(
      of: &entries, since: old.entries, blankKey: "", blankValue: FileEntry(.directory, mode: 0, modified: .zero),
      key: { $0.field(&$1) }, value: { $1.archive(&$0) })
  }
}
