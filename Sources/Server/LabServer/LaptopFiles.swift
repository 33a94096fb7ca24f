import Archives
import Crypto
import EngineTypes
import LabStore
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The laptop's own files, as containers on its Docker see them: `-v ./stack:/stack`.
///
/// A bind names a folder of the laptop. Before a request that may look into it, the folder is read, and what has changed
/// becomes a request of the server's own: so it is part of the history, and a replay needs no laptop. Nothing is ever
/// written back. What is no user's, `/proc` or `/usr`, stays that of the simulated machine.
final class LaptopFiles {
  /// What was last shown of each source, by the moments and sizes of its files.
  private var shown: [String: [UInt8]] = [:]
  private let log: (String) -> Void
  /// The lab's folder, where it has one.
  private var folder: LabFolder?
  /// Sources of which the log has said that they are too much.
  private var told: Set<String> = []

  /// Sources that the user's own requests have named.
  private lazy var named = Set(
    (folder.flatMap { try? JSON.parse(Files.read($0.mountsPath)).array } ?? []).compactMap(\.string))

  private static let mostBytes = 32 << 20
  private static let mostFiles = 5_000
  private static let systems = [
    "/bin", "/boot", "/dev", "/etc", "/lib", "/lib64", "/proc", "/run", "/sbin", "/sys", "/usr", "/var/lib/docker",
    "/var/log", "/var/run",
  ]

  init(log: @escaping (String) -> Void) { self.log = log }

  /// What has to be shown before a request, given the sources that the laptop's containers have already.
  func requests(before request: EngineRequest, binds: () -> [String]) -> [EngineRequest] {
    guard LaptopFiles.mayLook(request), request.header(EngineRequest.promptHeader) == nil else { return [] }
    let old = hasPrompts ? binds().filter(named.contains) : binds()
    let sources = Set(old + LaptopFiles.sources(in: request)).filter(LaptopFiles.isUsers)
    name(sources)
    return sources.sorted().compactMap(update)
  }

  /// Begins in a lab's folder. What was mounted before any desk came is the user's own, whichever build served him.
  func open(_ folder: LabFolder, binds: [String]) {
    self.folder = folder
    if !hasPrompts { name(Set(binds.filter(LaptopFiles.isUsers))) }
  }

  /// The world was replaced by one that may have seen other files.
  func forgetShown() { shown = [:] }

  /// Once a desk has been at the lab, a stranger's lab file may have made containers, too.
  private var hasPrompts: Bool { folder.map { Files.exists($0.progressPath) } ?? false }

  private func name(_ sources: Set<String>) {
    guard let folder, !named.isSuperset(of: sources) else { return }
    named.formUnion(sources)
    do throws(LabError) {
      try Files.write(Array(JSON.array(named.map(JSON.string)).text.utf8), to: folder.mountsPath, synced: false)
    } catch {
      log("the list of bind-mounted paths is not saved, so they may not be updated after the next `up`: \(error)")
    }
  }

  /// Whether a request may make a container look at its files.
  private static func mayLook(_ request: EngineRequest) -> Bool {
    let path = request.target.prefix { $0 != "?" }
    if request.method == "GET" { return path.hasSuffix("/archive") }
    if request.method != "POST" { return false }
    return path.hasSuffix("/containers/create") || ["/start", "/restart", "/exec"].contains { path.hasSuffix($0) }
  }

  /// The sources that a new container is to have.
  private static func sources(in request: EngineRequest) -> [String] {
    guard request.target.includes("/containers/create"), let body = try? JSON.parse(request.body) else { return [] }
    let host = body["HostConfig"]
    let binds = (host["Binds"].array ?? []).compactMap(\.string).map { String($0.prefix { $0 != ":" }) }
    let mounts = (host["Mounts"].array ?? []).filter { $0["Type"].string == "bind" }.compactMap { $0["Source"].string }
    return binds + mounts
  }

  private static func isUsers(_ path: String) -> Bool {
    path.hasPrefix("/") && path.contains { $0 != "/" && $0 != "." }
      && !systems.contains { path == $0 || path.hasPrefix($0 + "/") }
  }

  /// The request that shows a source as it is now; nil where it is as it was, or is not there.
  private func update(_ source: String) -> EngineRequest? {
    var reader = FolderReader(mostBytes: LaptopFiles.mostBytes, mostFiles: LaptopFiles.mostFiles)
    guard reader.look(at: source) else {
      if reader.isFull, told.insert(source).inserted {
        log(
          "\(source) is not shown to containers: it holds more than \(LaptopFiles.mostFiles) files or "
            + "\(LaptopFiles.mostBytes >> 20) MiB. Mount a smaller folder.")
      }
      return nil
    }
    if shown[source] == reader.mark { return nil }
    shown[source] = reader.mark
    let path = DateRewriting.percentEncoded(source)
    return EngineRequest("PUT", "/lab/files?path=\(path)", body: reader.archive().bytes)
  }
}

/// Reads a file, or a folder with all that is in it.
private struct FolderReader {
  private struct Found {
    var path: String
    var name: String
    var facts: stat
  }

  private let mostBytes: Int
  private let mostFiles: Int
  private var found: [Found] = []
  private var bytes = 0
  /// Whether there was more than may be read.
  private(set) var isFull = false
  /// What tells one state of it from another.
  private(set) var mark: [UInt8] = []

  init(mostBytes: Int, mostFiles: Int) { (self.mostBytes, self.mostFiles) = (mostBytes, mostFiles) }

  /// Finds what is there; false where nothing is, or too much.
  mutating func look(at path: String) -> Bool {
    look(path, as: "")
    if isFull || found.isEmpty { return false }
    var text = ""
    for one in found {
      let time = one.facts.modified
      text += "\(one.name)\u{0}\(one.facts.st_mode) \(one.facts.st_size) \(one.facts.st_ino) \(time)\n"
    }
    mark = SHA256.digest(text.utf8)
    return true
  }

  private mutating func look(_ path: String, as name: String) {
    var facts = stat()
    guard !isFull, lstat(path, &facts) == 0 else { return }
    let kind = facts.st_mode & S_IFMT
    // Sockets, pipes and devices are no files that could be shown.
    guard [S_IFREG, S_IFDIR, S_IFLNK].contains(kind) else { return }
    if kind == S_IFREG { bytes += Int(facts.st_size) }
    found.append(Found(path: path, name: name, facts: facts))
    if bytes > mostBytes || found.count > mostFiles { return isFull = true }
    if kind != S_IFDIR { return }
    for child in Files.allNames(in: path).sorted() { look(path + "/" + child, as: name + "/" + child) }
  }

  func archive() -> TarArchive {
    var archive = TarArchive()
    for one in found {
      let kind: TarArchive.Item.Kind
      switch one.facts.st_mode & S_IFMT {
      case S_IFDIR: kind = .directory
      case S_IFLNK: kind = .link(FolderReader.target(of: one.path))
      default:
        // What goes between two looks, or may not be read, is left out.
        guard let bytes = try? Files.read(one.path) else { continue }
        kind = .file(bytes)
      }
      archive.add(
        TarArchive.Item(
          path: "." + one.name, kind: kind, mode: UInt16(one.facts.st_mode & 0o7777),
          seconds: one.facts.modified / 1_000_000_000))
    }
    return archive
  }

  private static func target(of path: String) -> String {
    var buffer = [CChar](repeating: 0, count: 4_096)
    let count = readlink(path, &buffer, buffer.count)
    return String(decoding: buffer.prefix(max(0, count)).map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}

extension stat {
  /// When it was last changed, in nanoseconds since 1970.
  fileprivate var modified: Int64 {
    #if canImport(Darwin)
      Int64(st_mtimespec.tv_sec) * 1_000_000_000 + Int64(st_mtimespec.tv_nsec)
    #else
      Int64(st_mtim.tv_sec) * 1_000_000_000 + Int64(st_mtim.tv_nsec)
    #endif
  }
}
