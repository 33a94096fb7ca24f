import Archives
import LabFiles
import OSSupport
import Shell
import SimBase

/// A student's files on their way into a lab. An upload and a grading prepare them in the same way.
struct StudentProject {
  /// The files, folders and links, whose paths begin with a slash.
  private(set) var items: [TarArchive.Item] = []
  /// The scripts that were changed so that Linux can run them.
  private(set) var convertedScripts: [String] = []
  /// The first name in a zip file that is in an unknown encoding, with `?` for all but ASCII. Such a project is not used.
  private(set) var unreadableName: String?
  private let byteLimit: Int
  private var byteCount: Int = 0

  private static let mostItems: Int = 5_000
  /// What tools and systems put beside a student's work. `project-upload.js` has the same list.
  private static let ignoredNames: Set<Substring> = [
    ".git", ".venv", "node_modules", "__pycache__", "__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini",
  ]

  init(byteLimit: Int) { self.byteLimit = byteLimit }

  var fileCount: Int { items.count { !$0.isDirectory } }

  static func isIgnored(_ path: String) -> Bool {
    path.split(separator: "/").contains { ignoredNames.contains($0) || $0.hasPrefix("._") }
  }

  /// Returns the folders with the packages of Python's virtual environments, whatever those are called.
  static func packageFolders(amongPaths paths: [String]) -> [String] {
    paths.filter { $0.hasSuffix("/pyvenv.cfg") }.flatMap { path in
      ["lib", "lib64", "Lib"].map { path.dropLast("pyvenv.cfg".count) + $0 }
    }
  }

  // MARK: Adding files

  /// Throws unless the project has room for one more file of this size.
  func requireRoom(forBytes size: Int, at path: String) throws(LabError) {
    let remedy = "Leave out data, dependencies and built files."
    if items.count >= Self.mostItems { throw .refused("it has more than \(Self.mostItems) files. \(remedy)") }
    if byteCount + size > byteLimit {
      throw .refused("with \(path.dropFirst()), it is larger than the limit of \(byteLimit >> 20) MiB. \(remedy)")
    }
  }

  mutating func add(_ original: TarArchive.Item) throws(LabError) {
    if original.path == "/" || Self.isIgnored(original.path) { return }
    var item = TarArchive.Item(path: original.path, kind: original.kind, mode: original.isDirectory ? 0o755 : 0o644)
    if case .hardLink(let target) = item.kind {
      guard let source = items.last(where: { $0.path == target }) else {
        throw .refused("\(item.path.dropFirst()) is a hard link to a file that is left out. Pack it as a zip file.")
      }
      item.kind = source.kind
    }
    guard case .file(let bytes) = item.kind else {
      try requireRoom(forBytes: 0, at: item.path)
      return items.append(item)
    }
    try requireRoom(forBytes: bytes.count, at: item.path)
    byteCount += bytes.count
    if original.mode & 0o100 != 0 { item.mode = 0o755 }
    // Neither Windows nor a browser keeps the right to execute, and Git for Windows checks scripts out with CRLF.
    if let script = Self.scriptForLinux(bytes, at: item.path) {
      if script != bytes { convertedScripts.append(String(item.path.dropFirst())) }
      item.kind = .file(script)
      item.mode = 0o755
    }
    items.append(item)
  }

  mutating func add(_ all: [TarArchive.Item]) throws(LabError) {
    let packages: [String] = Self.packageFolders(amongPaths: all.map(\.path))
    for item in all where !item.path.isWithin(anyOf: packages) { try add(item) }
  }

  /// Adds the members of a zip file, or of a tar file that may be compressed.
  mutating func addArchive(_ bytes: [UInt8], codePage: CodePage?) throws(LabError) {
    do {
      if ZipArchive.isArchive(bytes) { return try addMembers(of: ZipArchive(bytes) { codePage?.decode($0) }) }
      guard try TarArchive.isArchive(bytes) else {
        throw LabError.refused("it is neither a zip file nor a tar file. Pack the project's folder as one of them.")
      }
      // What is ignored has to be unpacked too.
      try add(TarArchive.decompressAndParse(bytes, limit: 4 * byteLimit).archive.items)
    } catch let error as TarArchive.ReadError {
      throw .refused(error.message + ".")
    } catch { throw .refused("\(error)") }
  }

  private mutating func addMembers(of archive: ZipArchive) throws {
    let packages: [String] = Self.packageFolders(amongPaths: archive.members.map(\.path))
    for member in archive.members where !Self.isIgnored(member.path) && !member.path.isWithin(anyOf: packages) {
      if member.isNameGuessed {
        unreadableName = String(member.path.dropFirst().map { $0.isASCII ? $0 : "?" }).printable
        return
      }
      try requireRoom(forBytes: member.size, at: member.path)
      try add(archive.unpack(member))
    }
  }

  /// Returns a script without a byte order mark and with line feeds, or nil if the file is no script.
  private static func scriptForLinux(_ bytes: [UInt8], at path: String) -> [UInt8]? {
    // A script in a code page keeps its bytes, since a shell takes any.
    let text: ArraySlice<UInt8> = (bytes.convertedFromMarkedUTF16 ?? bytes).trimmingPrefix([UInt8].utf8Mark)
    guard text.starts(with: "#!".utf8) || path.lowercased().hasSuffix(".sh") else { return nil }
    // An installer may carry binary data after its commands.
    if text.contains(0) { return bytes }
    var script: [UInt8] = []
    for byte in text {
      while byte == UInt8(ascii: "\n"), script.last == UInt8(ascii: "\r") { script.removeLast() }
      script.append(byte)
    }
    return script
  }

  // MARK: Placing

  /// The name of the folder that holds everything else; nil if there is none.
  var enclosingFolder: String? {
    guard let name = items.first?.path.split(separator: "/").first else { return nil }
    let holdsAll = items.allSatisfy { ($0.isDirectory ? $0.path + "/" : $0.path).hasPrefix("/\(name)/") }
    return holdsAll ? String(name) : nil
  }

  /// Moves everything out of the `enclosingFolder`.
  mutating func removeEnclosingFolder() { if let enclosingFolder { self = contents(of: "/" + enclosingFolder) } }

  /// Returns what lies in one of the project's folders, as a project of its own.
  func contents(of folder: String) -> StudentProject {
    var inner: StudentProject = self
    inner.items = items.filter { $0.path.hasPrefix(folder + "/") }
    for index in inner.items.indices { inner.items[index].path.removeFirst(folder.count) }
    inner.convertedScripts = convertedScripts.filter { ("/" + $0).hasPrefix(folder + "/") }.map {
      String($0.dropFirst(folder.count))
    }
    return inner
  }

  func hasFile(at relativePath: String) -> Bool { items.contains { $0.path == "/" + relativePath && !$0.isDirectory } }

  /// Adds a link for each name in a relative path that the project has only in another letter case, and returns the names.
  mutating func addLinksForOtherLetterCase(along relativePath: String) -> [(link: String, original: String)] {
    var added: [(link: String, original: String)] = []
    var folder: String = ""
    for name in relativePath.split(separator: "/").map(String.init) {
      let present: [String] = contents(of: folder).items.map { String($0.path.dropFirst().prefix { $0 != "/" }) }
      guard let original = present.first(where: { $0.lowercased() == name.lowercased() }) else { break }
      if !present.contains(name) {
        items.append(TarArchive.Item(path: folder + "/" + name, kind: .link(original), mode: 0o777))
        added.append((name, original))
      }
      folder += "/" + original
    }
    return added
  }

  /// Writes the whole project into a folder of a machine, or nothing.
  func write(to folder: String, in files: MachineFileSystem) throws(LabError) {
    var path = folder
    let failure = files.changeFilesReturningError { tree, now throws(FileError) in
      // Links come last, so that no file is written through one.
      for item in items.filter({ !$0.isLink }) + items.filter(\.isLink) {
        path = folder + item.path
        try tree.extract(item, under: folder, at: now)
      }
    }
    if let failure { throw .refused("\(path): \(failure)") }
  }
}

extension TarArchive.Item {
  fileprivate var isLink: Bool { if case .link = kind { true } else { false } }
}

extension String {
  func isWithin(anyOf folders: [String]) -> Bool { folders.contains { FileTree.path(self, isWithin: $0) } }
}
