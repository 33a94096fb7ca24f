import SimBase

/// A file system as a value: what a container, a node or a lab's laptop has on its disk.
///
/// Entries are kept in one table by absolute path, so a copy costs nothing and the children of a directory are a prefix
/// scan. Paths given to it are absolute; `.` and `..` and symbolic links are followed on the way. Owners and modes
/// count while it has a `user`.
///
/// **Differs from Docker:** no inodes, so a hard link is a copy, and a file that is renamed while open is open no more.
public struct FileTree: Sendable, Equatable {
  /// Invariant: every entry's parent is a directory in the table; the root is always there.
  var entries: Table<String, FileEntry>
  /// Paths at and below which nothing may change, while what is mounted there is for reading only. One with a `!` before it is
  /// below such a path, and may change all the same. Not archived.
  public var readOnly: [String] = []
  /// How many bytes may be added before its disk is full; nil where nobody counts. Not archived, and no part of what it is.
  public var room: Int?
  /// Who uses it now; nil for the machine itself, which may do all. Not archived, and no part of what it is.
  var user: UserIdentity?
  /// What lies beneath its own entries in `/proc` and `/sys`. Not archived, and no part of what it is.
  public var kernel: KernelFiles?
  /// What was written since `recordWrites`; nil while nothing is recorded. Not archived, and ignored by `==`.
  var writeLog: Table<String, WriteKind>?

  /// A tree with nothing but its root.
  public init() {
    entries = Table([("/", FileEntry(.directory, mode: 0o755, modified: .zero))])
  }

  /// A stand-in that holds nothing at all, while the real tree is elsewhere.
  static let none = FileTree(entries: Table())

  private init(entries: Table<String, FileEntry>) { self.entries = entries }

  /// The same files, under the same protection.
  public static func == (a: FileTree, b: FileTree) -> Bool { a.entries == b.entries && a.readOnly == b.readOnly }

  // MARK: Looking

  private func find(_ real: String) -> FileEntry? {
    entries[real] ?? (KernelFiles.covers(real) ? kernel?.make().entries[real] : nil)
  }

  /// The entry at `path`, links followed; nil if there is none.
  public func entry(_ path: String) -> FileEntry? {
    guard let real = try? resolve(path) else { return nil }
    return find(real)
  }

  /// The entry at `path` itself: a link is not followed. Nil if there is none.
  public func linkEntry(_ path: String) -> FileEntry? {
    guard let real = try? resolve(path, followingLast: false) else { return nil }
    return find(real)
  }

  /// Whether there is anything at `path`, links followed.
  public func exists(_ path: String) -> Bool { entry(path) != nil }

  /// Whether there is a directory at `path`, links followed.
  public func isDirectory(_ path: String) -> Bool { entry(path)?.isDirectory ?? false }

  /// The bytes of the file at `path`.
  public func read(_ path: String) throws(FileError) -> [UInt8] {
    let real = try resolve(path)
    try check(.read, real)
    guard let entry = find(real) else { throw .notFound }
    guard case .file(let bytes) = entry.content else { throw .isDirectory }
    return bytes
  }

  /// The text of the file at `path`; nil if there is no such file. Bytes that are not UTF-8 are replaced.
  public func text(_ path: String) -> String? {
    guard let bytes = try? read(path) else { return nil }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// The names in the directory at `path`, in the order of their bytes.
  public func list(_ path: String) throws(FileError) -> [String] {
    let real = try resolve(path)
    guard let entry = find(real) else { throw .notFound }
    guard entry.isDirectory else { throw .notDirectory }
    try check(.read, real)
    let prefix = real == "/" ? "/" : real + "/"
    var names: [String] = []
    for (key, _) in entries.from(prefix) {
      guard key.hasPrefix(prefix) else { break }
      let name = key.dropFirst(prefix.count)
      if !name.isEmpty && !name.contains("/") { names.append(String(name)) }
    }
    guard KernelFiles.covers(prefix), let shown = try? kernel?.make().list(real) else { return names }
    return (names + shown.filter { !names.contains($0) }).sorted()
  }

  /// The path with all links followed; nil if nothing is there.
  public func realPath(_ path: String) -> String? {
    guard let real = try? resolve(path), find(real) != nil else { return nil }
    return real
  }

  /// The files at and below `path`, named as seen from `directory`: for programs that walk.
  func filesBelow(_ path: String, from directory: String) -> [String] {
    let absolute = FileTree.absolute(path, from: directory)
    guard isDirectory(absolute) else { return [path] }
    return ((try? list(absolute)) ?? []).flatMap {
      filesBelow(path.hasSuffix("/") ? path + $0 : path + "/" + $0, from: directory)
    }
  }

  // MARK: Changing

  /// Makes the file at `path` hold these bytes, and makes the file if need be.
  public mutating func write(
    _ path: String, _ bytes: [UInt8], mode: UInt16? = nil, at now: Instant
  ) throws(FileError) {
    let real = try place(path)
    switch entries[real]?.content {
    case .directory: throw .isDirectory
    case .file(let before):
      try check(.write, real)
      try use(bytes.count - before.count)
      entries.update(real) { entry in
        entry.content = .file(bytes)
        entry.modified = now
        if let mode { entry.mode = mode }
      }
      log(.content, at: real)
    case .link, nil: try add(FileEntry(.file(bytes), mode: mode ?? 0o644, modified: now), at: real)
    }
  }

  /// Adds bytes to the end of the file at `path`, and makes the file if need be.
  public mutating func append(_ path: String, _ bytes: [UInt8], at now: Instant) throws(FileError) {
    let real = try place(path)
    guard let entry = entries[real] else { return try write(path, bytes, at: now) }
    if entry.isDirectory { throw .isDirectory }
    try check(.write, real)
    try use(bytes.count)
    entries.update(real) { entry in
      entry.content.append(bytes)
      entry.modified = now
    }
    log(.content, at: real)
  }

  /// Makes a directory; with `parents`, those above it too, and one that is there already is no error.
  public mutating func makeDirectory(
    _ path: String, parents: Bool = false, mode: UInt16 = 0o755, at now: Instant
  ) throws(FileError) {
    if parents {
      var prefix = ""
      for part in FileTree.normal(path).split(separator: "/") {
        prefix += "/" + part
        guard let there = entry(prefix) else {
          try add(FileEntry(.directory, mode: mode, modified: now), at: try place(prefix))
          continue
        }
        if !there.isDirectory { throw .notDirectory }
      }
      return
    }
    let real = try place(path)
    if entries.contains(real) { throw .exists }
    try add(FileEntry(.directory, mode: mode, modified: now), at: real)
  }

  /// Makes a symbolic link at `path` to `target`.
  public mutating func link(_ path: String, to target: String, at now: Instant) throws(FileError) {
    let real = try resolve(path, followingLast: false)
    if entries.contains(real) { throw .exists }
    _ = try place(path, followingLast: false)
    try add(FileEntry(.link(target), mode: 0o777, modified: now), at: real)
  }

  /// Takes away what is at `path`; a directory that is not empty only with `recursive`.
  public mutating func remove(_ path: String, recursive: Bool = false) throws(FileError) {
    let real = try resolve(path, followingLast: false)
    guard let entry = entries[real] else { throw .notFound }
    if real == "/" { throw .notPermitted }
    try checkRemovable(real)
    if entry.isDirectory {
      let inside = subtree(real)
      if !inside.isEmpty && !recursive { throw .notEmpty }
      for key in inside where user != nil { try check(.write, FileTree.directory(of: key)) }
      for key in inside { drop(key) }
    }
    drop(real)
  }

  /// Moves what is at `source` to `target`, which it replaces if that is a file.
  public mutating func move(_ source: String, to target: String) throws(FileError) {
    let from = try resolve(source, followingLast: false)
    guard let entry = entries[from] else { throw .notFound }
    try checkRemovable(from)
    let to = try place(target, followingLast: false)
    if from == to { return }
    try check(.write, FileTree.directory(of: to))
    if to.hasPrefix(from + "/") { throw .invalid }
    if let there = entries[to] {
      if there.isDirectory && !subtree(to).isEmpty { throw .notEmpty }
      if there.isDirectory && !entry.isDirectory { throw .isDirectory }
      drop(to)
    }
    for key in [from] + subtree(from) {
      let newKey = to + key.dropFirst(from.count)
      entries[newKey] = entries.removeValue(key)
      log(.content, at: key)
      log(.content, at: newKey)
    }
  }

  /// Changes the mode of what is at `path`.
  public mutating func setMode(_ path: String, _ mode: UInt16) throws(FileError) {
    let real = try resolve(path)
    try checkWritable(real)
    if !owns(real) { throw .notPermitted }
    if entries.update(real, { $0.mode = mode }) == nil { throw .notFound }
    log(.attributes, at: real)
  }

  /// Changes who owns what is at `path`; a link itself, not what it points to.
  public mutating func setOwner(_ path: String, user: UInt32, group: UInt32) throws(FileError) {
    let real = try resolve(path, followingLast: false)
    try checkWritable(real)
    if !mayGive(real, to: user, group) { throw .notPermitted }
    let found: Void? = entries.update(real) { ($0.user, $0.group) = (user, group) }
    if found == nil { throw .notFound }
    log(.attributes, at: real)
  }

  // MARK: Room

  /// What an entry takes beside its bytes: an inode with its name. Small files fill a disk as well.
  private static var entrySize: Int { 512 }
  /// What bytes leave to entries: on a full disk a file can still be made, and stays empty.
  private static var entryShare: Int { 65_536 }
  /// Source: Linux `include/uapi/linux/limits.h` (`PATH_MAX`).
  private static var longestPath: Int { 4_095 }

  /// How many bytes its entries take, or those of them whose paths count.
  public func size(where counts: (String) -> Bool = { _ in true }) -> Int {
    entries.reduce(0) { $0 + (counts($1.key) ? FileTree.size($1.value, at: $1.key) : 0) }
  }

  private static func size(_ entry: FileEntry, at real: String) -> Int {
    let size = entrySize + real.utf8.count
    return if case .file(let bytes) = entry.content { size + bytes.count } else { size }
  }

  /// How many bytes files may grow by; nil where nobody counts.
  var roomForBytes: Int? { room.map { max($0 - FileTree.entryShare, 0) } }

  /// Counts the bytes that a file grows or shrinks by.
  private mutating func use(_ count: Int) throws(FileError) {
    if count > 0, let roomForBytes, count > roomForBytes { throw .noSpace }
    room = room.map { $0 - count }
  }

  private mutating func add(_ entry: FileEntry, at real: String) throws(FileError) {
    var entry = entry
    if let user {
      let directory = FileTree.directory(of: real)
      try check(.write, directory)
      (entry.user, entry.group) = (UInt32(clamping: user.userID), UInt32(clamping: user.groupID))
      // What is written over a file of the kernel's needs a directory of the tree's own.
      if !entries.contains(directory) { try add(FileEntry(.directory, mode: 0o755, modified: .zero), at: directory) }
    }
    let bytes = if case .file(let bytes) = entry.content { bytes.count } else { 0 }
    let beside = FileTree.size(entry, at: real) - bytes
    if let room, beside > room { throw .noSpace }
    try use(bytes)
    room = room.map { $0 - beside }
    entries[real] = entry
    log(.content, at: real)
  }

  private mutating func drop(_ real: String) {
    guard let entry = entries.removeValue(real) else { return }
    log(.content, at: real)
    if let room { self.room = room + FileTree.size(entry, at: real) }
  }

  /// Marks what is at `path` as changed now; makes an empty file if there is nothing.
  public mutating func touch(_ path: String, at now: Instant) throws(FileError) {
    let real = try place(path)
    if !owns(real) { try check(.write, real) }
    if entries.update(real, { $0.modified = now }) == nil { try write(path, [], at: now) }
    log(.attributes, at: real)
  }

  // MARK: Paths

  /// The path without doubled slashes, `.` and `..`: links are not looked at.
  public static func normal(_ path: String) -> String {
    if isNormal(path) { return path }
    var parts: [Substring] = []
    for part in path.split(separator: "/") {
      if part == ".." { _ = parts.popLast() } else if part != "." { parts.append(part) }
    }
    return "/" + parts.joined(separator: "/")
  }

  /// Whether a path surely is so already, as most are: to take one apart costs more than to find its file.
  private static func isNormal(_ path: String) -> Bool {
    let (slash, dot) = (UInt8(ascii: "/"), UInt8(ascii: "."))
    var last: UInt8 = 0
    for byte in path.utf8 {
      if last == slash, byte == slash || byte == dot { return false }
      last = byte
    }
    return path.utf8.first == slash && last != slash
  }

  /// The directory that a path is in.
  public static func directory(of path: String) -> String {
    "/" + path.split(separator: "/").dropLast().joined(separator: "/")
  }

  /// `path` as an absolute one, seen from `directory`.
  public static func absolute(_ path: String, from directory: String) -> String {
    normal(path.hasPrefix("/") ? path : directory + "/" + path)
  }

  private func subtree(_ real: String) -> [String] {
    let prefix = real == "/" ? "/" : real + "/"
    var keys: [String] = []
    for (key, _) in entries.from(prefix) {
      guard key.hasPrefix(prefix) else { break }
      if key != real { keys.append(key) }
    }
    return keys
  }

  /// The key that `path` names for writing: its directory must be there, the file need not.
  private func place(_ path: String, followingLast: Bool = true) throws(FileError) -> String {
    let real = try resolve(path, followingLast: followingLast)
    try checkWritable(real)
    if real.utf8.count > FileTree.longestPath { throw .nameTooLong }
    if real.utf8.count > InputLimits.pathLevels,
      real.utf8.count(where: { $0 == UInt8(ascii: "/") }) > InputLimits.pathLevels
    {
      throw .nameTooLong
    }
    guard real != "/", let slash = real.lastIndex(of: "/") else { return real }
    let parent = slash == real.startIndex ? "/" : String(real[..<slash])
    guard let directory = find(parent) else { throw .notFound }
    if !directory.isDirectory { throw .notDirectory }
    return real
  }

  /// The key that `path` names, links followed; nothing need be there.
  private func resolve(_ path: String, followingLast: Bool = true) throws(FileError) -> String {
    // Most paths have no link: one look-up then answers.
    let plain = FileTree.normal(path)
    if let entry = entries[plain], !followingLast || !entry.isLink { return plain }
    if plain.utf8.count > FileTree.longestPath { throw .nameTooLong }
    // Nor has a new name in a real directory.
    if path == plain, entries[plain] == nil, entries[FileTree.directory(of: plain)]?.isDirectory == true {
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
      guard case .link(let target)? = entries[here]?.content, followingLast || !rest.isEmpty else {
        if let entry = entries[here], !entry.isDirectory, !rest.isEmpty { throw .notDirectory }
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
  /// The entries in the order of their paths.
  public mutating func archive(_ a: inout Archive) {
    if a.isReading { self = FileTree.none }
    archiveChanges(&a, since: FileTree.none)
  }

  /// The entries that are gone, new or changed since an earlier copy; when reading, the tree takes them in.
  public mutating func archiveChanges(_ a: inout Archive, since old: FileTree) {
    a.changes(
      of: &entries, since: old.entries, "", FileEntry(.directory, mode: 0, modified: .zero),
      key: { $0.field(&$1) }, value: { $1.archive(&$0) })
  }
}
