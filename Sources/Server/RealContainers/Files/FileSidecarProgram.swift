import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The program that runs in a lab's file sidecar. It lists, reads and writes the lab's volumes on the real engine, as
/// the requests on its standard input ask, and makes no decisions.
public enum FileSidecarProgram {
  /// The executable path that makes swarmlab run this program.
  public static let path: String = "/swarmlab-files"

  /// Answers requests until standard input is closed.
  public static func run() -> Never {
    umask(0)
    var frames = StreamFrameCodec()
    var buffer = [UInt8](repeating: 0, count: 1 << 20)
    while case let count = read(0, &buffer, buffer.count), count > 0 {
      for frame in frames.decode(Array(buffer[..<count])) {
        guard let request = FileSidecarRequest(archived: frame.bytes) else { exit(2) }
        let reply = StreamFrameCodec.encodeFrame(streamType: 0, payload: answer(request).archived())
        do { try writeAll(reply, to: 1) } catch { exit(1) }
      }
    }
    exit(0)
  }

  static func answer(_ request: FileSidecarRequest) -> FileSidecarReply {
    do { return try perform(request) } catch { return FileSidecarReply(error: "\(request.file.path): \(error)") }
  }

  private static func perform(_ request: FileSidecarRequest) throws(RealEngineError) -> FileSidecarReply {
    var file = request.file
    let isWrite = [.write, .add, .append].contains(request.operation)
    let existing = try isInRealFolders(file.path, creatingMissing: isWrite) ? status(of: file.path) : nil
    switch request.operation {
    case .list: return FileSidecarReply(files: existing.map { list(from: $0, limit: file.size) } ?? [])
    case .remove:
      if let existing { try remove(existing) }
      return FileSidecarReply()
    case .read:
      guard let existing, existing.kind == .file, existing.size <= file.size else {
        throw RealEngineError("it has changed since it was listed")
      }
      return FileSidecarReply(files: [existing], bytes: try readFile(file.path, limit: file.size))
    case .setOwnerAndMode: if let existing { try setOwnerAndMode(of: file, isLink: existing.kind == .link) }
    case .append: try writeFile(request.bytes, as: file, flags: O_APPEND)
    case .write: try replace(existing, with: file, bytes: request.bytes)
    case .add where existing == nil: try replace(nil, with: file, bytes: request.bytes)
    case .add:
      if file.kind == .directory { return FileSidecarReply() }
      file.path += ".orig"
      try replace(status(of: file.path), with: file, bytes: request.bytes)
    }
    return FileSidecarReply(files: [status(of: file.path)].compactMap(\.self))
  }

  /// Returns whether all folders above a path exist, and none is a link.
  private static func isInRealFolders(_ path: String, creatingMissing: Bool) throws(RealEngineError) -> Bool {
    var folder = ""
    for name in path.split(separator: "/").dropLast() {
      folder += "/" + name
      let kind = status(of: folder)?.kind
      if kind == .directory { continue }
      guard creatingMissing else { return false }
      if kind != nil { throw RealEngineError("\(folder) is not a directory") }
      try check(mkdir(folder, 0o755))
    }
    return true
  }

  // MARK: Reading

  private static func status(of path: String) -> RealFileStatus? {
    var facts = stat()
    guard lstat(path, &facts) == 0 else { return nil }
    #if canImport(Darwin)
      let (modified, changed) = (facts.st_mtimespec, facts.st_ctimespec)
    #else
      let (modified, changed) = (facts.st_mtim, facts.st_ctim)
    #endif
    var file = RealFileStatus(
      path: path, mode: UInt16(facts.st_mode & 0o7777), user: facts.st_uid, group: facts.st_gid,
      size: Int(facts.st_size), modifiedNanoseconds: nanoseconds(modified), changedNanoseconds: nanoseconds(changed))
    switch facts.st_mode & S_IFMT {
    case S_IFDIR: file.kind = .directory
    case S_IFREG: file.kind = .file
    case S_IFLNK:
      var target = [CChar](repeating: 0, count: Int(PATH_MAX))
      let count = max(0, readlink(path, &target, target.count))
      file.kind = .link
      file.linkTarget = String(decoding: target[..<count].map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    default: file.kind = .special
    }
    return file
  }

  /// A program may give a file any date, so the result is limited to the years 1970 to 2242.
  private static func nanoseconds(_ time: timespec) -> Int64 {
    Int64(min(max(time.tv_sec, 0), 1 << 33)) * 1_000_000_000 + Int64(time.tv_nsec)
  }

  private static func list(from root: RealFileStatus, limit: Int) -> [RealFileStatus] {
    var files = [root]
    var index = 0
    while index < files.count {
      defer { index += 1 }
      guard files[index].kind == .directory else { continue }
      let folder = files[index].path
      let names = Files.allEntryNames(in: folder)
      let entries = files.count + names.count > limit ? [] : names.sorted().compactMap { status(of: folder + "/" + $0) }
      // A name that is not UTF-8 cannot be examined.
      files[index].isUnlisted = entries.isEmpty && !names.isEmpty || names.contains { $0.contains("\u{FFFD}") }
      files += entries
    }
    return files
  }

  private static func readFile(_ path: String, limit: Int) throws(RealEngineError) -> [UInt8] {
    let descriptor = try check(open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK))
    defer { close(descriptor) }
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: min(limit + 1, 1 << 16))
    while case let count = try check(read(descriptor, &buffer, buffer.count)), count > 0 {
      bytes += buffer[..<count]
      if bytes.count > limit { throw RealEngineError("it has grown since it was listed") }
    }
    return bytes
  }

  // MARK: Writing

  private static func replace(_ existing: RealFileStatus?, with file: RealFileStatus, bytes: [UInt8])
    throws(RealEngineError)
  {
    let isKept = existing?.kind == file.kind && file.kind != .link
    if let existing, !isKept { try remove(existing) }
    switch file.kind {
    case .directory: if !isKept { try check(mkdir(file.path, 0o700)) }
    case .link: try check(symlink(file.linkTarget, file.path))
    case .file, .special: return try writeFile(bytes, as: file, flags: O_TRUNC)
    }
    try setOwnerAndMode(of: file, isLink: file.kind == .link)
  }

  private static func writeFile(_ bytes: [UInt8], as file: RealFileStatus, flags: Int32) throws(RealEngineError) {
    let descriptor = try check(open(file.path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | flags, 0o600))
    defer { close(descriptor) }
    try writeAll(bytes, to: descriptor)
    try setOwnerAndMode(of: file, isLink: false)
  }

  private static func writeAll(_ bytes: [UInt8], to descriptor: Int32) throws(RealEngineError) {
    var written = 0
    while written < bytes.count {
      written += try check(bytes[written...].withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) })
    }
  }

  /// The mode comes second, because a change of owner clears its set-user-ID bit.
  private static func setOwnerAndMode(of file: RealFileStatus, isLink: Bool) throws(RealEngineError) {
    try check(lchown(file.path, file.user, file.group))
    if !isLink { try check(chmod(file.path, mode_t(file.mode))) }
  }

  private static func remove(_ file: RealFileStatus) throws(RealEngineError) {
    guard file.kind == .directory else {
      try check(unlink(file.path))
      return
    }
    for name in Files.allEntryNames(in: file.path) {
      if let entry = status(of: file.path + "/" + name) { try remove(entry) }
    }
    try check(rmdir(file.path))
  }

  /// Returns a system call's result, or throws its error.
  @discardableResult
  private static func check<Result: SignedInteger>(_ result: Result) throws(RealEngineError) -> Result {
    if result < 0 { throw RealEngineError(String(cString: strerror(errno))) }
    return result
  }
}
