import Engine
import Foundation
import OSSupport
import Shell
import SimBase
import Testing

@testable import RealContainers

/// The simulation's snapshot of a folder and a real folder, joined by the file sidecar's own code.
@Suite(.enabled(if: LocalSidecar.canRun)) final class RealFileSystemTests {
  private let root: String
  private let sidecar: LocalSidecar
  private var files = FileTree()
  /// The files before the changes that `write` sends next.
  private var earlier = FileTree()
  private var real: RealFileSystem

  init() throws {
    root = (FileManager.default.temporaryDirectory.path + "/" + UUID().uuidString).resolvingLinks
    try Files.makeFolder(root + "/data")
    sidecar = try LocalSidecar(in: root)
    real = RealFileSystem(root: root)
    refresh()
  }

  deinit { try? FileManager.default.removeItem(atPath: root) }

  private var requests: [FileSidecarRequest] {
    RealFileWrite.writes(in: LabPath("/", in: .outsideServers), from: earlier, to: files).compactMap(real.request(for:))
  }

  private func write() {
    // Only root may give files to another user.
    for (path, _) in files.storedEntries(from: "/data") {
      try? files.setOwner(of: path, user: getuid(), group: getgid())
    }
    let requests = requests
    let replies = requests.map(sidecar.answer)
    #expect(replies.compactMap(\.error) == [])
    earlier = files
    real.record(replies, to: requests)
  }

  /// Returns the number of bytes that were read.
  @discardableResult
  private func refresh(entryLimit: Int = FolderSnapshot.entryLimit) -> Int {
    let listing = sidecar.answer(real.request(toList: "/data", limit: entryLimit)).files
    let contents = real.requests(toRead: listing).map(sidecar.answer)
    let folder = LabPath("/data", in: .outsideServers)
    files.apply(real.snapshot(of: folder, listing: listing, contents: contents, epoch: .fixed).changes(to: files))
    earlier = files
    return contents.reduce(0) { $0 + $1.bytes.count }
  }

  private var realListing: [String] {
    let manager = FileManager.default
    return (manager.subpaths(atPath: root + "/data") ?? []).map { name in
      let path = "\(root)/data/\(name)"
      if let target = try? manager.destinationOfSymbolicLink(atPath: path) { return "/data/\(name) -> \(target)" }
      let mode = (try? manager.attributesOfItem(atPath: path))?[.posixPermissions] as? Int ?? 0
      let text = Files.isFolder(path) ? "folder" : String(decoding: (try? Files.read(path)) ?? [], as: UTF8.self)
      return "/data/\(name) \(mode) \(text)"
    }.sorted()
  }

  private var copiedListing: [String] {
    files.storedEntries(from: "/data").dropFirst().map { path, entry in
      if case .link(let target) = entry.content { return "\(path) -> \(target)" }
      return "\(path) \(entry.mode) \(entry.isDirectory ? "folder" : files.readText(path) ?? "unloaded")"
    }.sorted()
  }

  @Test("random changes on either side arrive on the other", arguments: 1...8 as ClosedRange<UInt64>)
  func randomChanges(seed: UInt64) {
    var rng = SeededRNG(seed: seed, label: "files")
    var changeCounts = [0, 0]
    for step in 1...120 {
      func randomPath() -> String {
        "/data" + (0...rng.int(in: 0..<2)).map { _ in "/" + ["a", "b", "c"][rng.int(in: 0..<3)] }.joined()
      }
      let (path, other, action, side) = (randomPath(), randomPath(), rng.int(in: 0..<7), rng.int(in: 0..<2))
      let before = realListing
      let text = Array(String(repeating: "x", count: step).utf8)
      if side == 0 { changeCopy(action, path, other, text) } else { changeRealFolder(action, path, other, text) }
      let expected = side == 0 ? copiedListing : realListing
      write()
      refresh()
      #expect(realListing == expected && copiedListing == expected, "seed \(seed), step \(step)")
      if expected != before { changeCounts[side] += 1 }
    }
    #expect(changeCounts.allSatisfy { $0 >= 3 }, "\(changeCounts)")
  }

  /// A change that is impossible, such as a write below a file, is one more input.
  private func changeCopy(_ action: Int, _ path: String, _ other: String, _ text: [UInt8]) {
    switch action {
    case 0: try? files.write(path, contents: text, at: .zero)
    case 1: try? files.append(path, contents: text, at: .zero)
    case 2: try? files.makeDirectory(path, at: .zero)
    case 3: try? files.remove(path, recursive: true)
    case 4: try? files.move(path, to: other)
    case 5: try? files.createSymlink(path, to: "none/further", at: .zero)
    default: try? files.setMode(of: path, to: 0o750)
    }
  }

  private func changeRealFolder(_ action: Int, _ path: String, _ other: String, _ text: [UInt8]) {
    switch action {
    case 0, 1: try? Data(text).write(to: URL(fileURLWithPath: root + path))
    case 2: mkdir(root + path, 0o755)
    case 3: try? FileManager.default.removeItem(atPath: root + path)
    case 4: rename(root + path, root + other)
    case 5: symlink("none/further", root + path)
    default: chmod(root + path, 0o700)
    }
  }

  @Test("a removal spares what a real program has changed or added") func removal() throws {
    try Files.makeFolder(root + "/data/in")
    for name in ["same", "changed"] { try Files.write([1], to: "\(root)/data/in/\(name)") }
    refresh()
    for name in ["changed", "new"] { try Files.write([2], to: "\(root)/data/in/\(name)") }
    try files.remove("/data/in", recursive: true)
    _ = requests.map(sidecar.answer)
    #expect(Files.allEntryNames(in: root + "/data/in").sorted() == ["changed", "new"])
  }

  @Test("an append keeps what a real program has appended since the last refresh") func appends() throws {
    try files.write("/data/log", contents: Array("one ".utf8), at: .zero)
    write()
    try Data("one real ".utf8).write(to: URL(fileURLWithPath: root + "/data/log"))
    try files.append("/data/log", contents: Array("shell".utf8), at: .zero)
    write()
    refresh()
    #expect(files.readText("/data/log") == "one real shell")
  }

  @Test("of a large folder only the small files are read, and an unchanged file is not read again")
  func largeFolder() throws {
    try Files.write(Array("small".utf8), to: root + "/data/settings")
    try Files.write([], to: root + "/data/table")
    #expect(truncate(root + "/data/table", 1 << 30) == 0)
    #expect(refresh() == 5)
    #expect(refresh() == 0)
    #expect(files.readText("/data/settings") == "small" && files.entry("/data/table")?.size == 1 << 30)
    #expect(throws: FileError.unloaded) { try self.files.read("/data/table") }
    #expect(throws: FileError.unloaded) { try self.files.move("/data", to: "/other") }
    #expect(FileTree(archived: files.archived()) == files)
    try files.setMode(of: "/data/table", to: 0o640)
    write()
    refresh()
    #expect(files.entry("/data/table").map { [$0.size, Int($0.mode)] } == [1 << 30, 0o640])
  }

  @Test("what the simulation has written stays readable in a large folder") func ownFileInLargeFolder() throws {
    try Files.write([], to: root + "/data/table")
    #expect(truncate(root + "/data/table", 1 << 30) == 0)
    let bytes = [UInt8](repeating: 7, count: 2 * FolderSnapshot.smallFileBytes)
    try files.write("/data/own", contents: bytes, at: .zero)
    write()
    #expect(refresh() == 0)
    #expect(files.entry("/data/own")?.content == .file(bytes))
  }

  @Test("a folder beyond the limit of entries says so, and keeps its files") func unlistedFolder() throws {
    try Files.makeFolder(root + "/data/many")
    for name in 1...9 { try Files.write([], to: "\(root)/data/many/\(name)") }
    refresh(entryLimit: 5)
    #expect(try files.listDirectory("/data/many") == [FolderSnapshot.unlistedEntriesName])
    #expect(throws: FileError.unloaded) { try self.files.move("/data/many", to: "/data/moved") }
    write()
    #expect(Files.allEntryNames(in: root + "/data/many").count == 9)
  }

  @Test("a file of several megabytes passes whole in both directions") func largeFile() throws {
    let bytes = Array(String(repeating: "0123456", count: 500_000).utf8)
    try files.write("/data/large", contents: bytes, at: .zero)
    write()
    let isWhole = sidecar.answer(FileSidecarRequest(.read, root + "/data/large", limit: bytes.count)).bytes == bytes
    #expect(isWhole)
    #expect(sidecar.answer(FileSidecarRequest(.read, root + "/data/large", limit: bytes.count - 1)).error != nil)
  }

  @Test("a name that is not UTF-8 is reported, and goes with its folder") func invalidName() throws {
    try Files.makeFolder(root + "/data/odd")
    #expect(mkdir((root + "/data/odd/").utf8.map { CChar(truncatingIfNeeded: $0) } + [~0, 0], 0o755) == 0)
    refresh()
    #expect(try files.listDirectory("/data/odd") == [FolderSnapshot.unlistedEntriesName])
    #expect(sidecar.answer(FileSidecarRequest(.removeTree, root + "/data/odd")).error == nil)
    #expect(!Files.exists(root + "/data/odd"))
  }

  @Test("no request follows a link") func links() throws {
    try Files.makeFolder(root + "/outside")
    try Files.write([1], to: root + "/outside/key")
    symlink(root + "/outside", root + "/data/link")
    var entry = FileEntry(.file([2]), mode: 0o600, modified: .zero)
    (entry.user, entry.group) = (getuid(), getgid())
    let path = root + "/data/link/key"
    #expect(sidecar.answer(FileSidecarRequest(.list, path, limit: 9)).files.isEmpty)
    #expect(sidecar.answer(FileSidecarRequest(.read, path, limit: 9)).error != nil)
    #expect(sidecar.answer(FileSidecarRequest(.write, path, entry: entry)).error != nil)
    for removed in [path, root + "/data/link"] { _ = sidecar.answer(FileSidecarRequest(.removeTree, removed)) }
    #expect(try Files.read(root + "/outside/key") == [1])
  }

  @Test("a file that both sides had before the first mount is kept in both versions") func conflict() throws {
    try Files.write([1], to: root + "/data/dump")
    var entry = FileEntry(.file([2]), mode: 0o600, modified: .zero)
    (entry.user, entry.group) = (getuid(), getgid())
    _ = sidecar.answer(FileSidecarRequest(.add, root + "/data/dump", entry: entry))
    #expect(try ["dump", "dump.orig"].map { try Files.read("\(root)/data/\($0)") } == [[1], [2]])
  }
}
