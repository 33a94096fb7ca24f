import Shell
import SimBase
import Testing

@Suite struct HomeTests {
  private static let homes = ["/root", "/home/ada", "/home/bob"]

  private func node() throws -> FileTree {
    var files = FileTree()
    for path in Self.homes + ["root", "ada", "bob"].map(LoginHome.recordPath) {
      try files.makeDirectory(path, createsParents: true, at: .zero)
    }
    return files
  }

  @Test func rootAndALoginFindEachOthersFilesButTwoLoginsDoNot() throws {
    var files = try node()
    try files.write("/root/r", contents: Array("root".utf8), at: .zero)
    try files.write("/home/ada/a", contents: Array("ada".utf8), at: .zero)
    #expect(["/home/ada/r", "/root/a", "/home/bob/a"].map(files.readText) == ["root", "ada", nil])
    #expect(try Self.homes.map { try files.listDirectory($0) } == [["a", "r"], ["a"], []])
  }

  @Test func aBorrowedFolderStaysWholeWhenItIsChanged() throws {
    var files = try node()
    try files.makeDirectory("/home/ada/app", at: .zero)
    try files.write("/home/ada/app/old", contents: [1], at: .zero)
    try files.createSymlink("/home/ada/current", to: "app", at: .zero)
    try files.write("/root/current/new", contents: [2], at: .zero)
    #expect(try files.listDirectory("/root/app") == ["new", "old"])
    #expect(try files.listDirectory("/home/ada/app") == ["old"])
  }

  @Test(arguments: UInt64(1)...20) func aWriteChangesOneHomeAndItsRecordRepeatsIt(seed: UInt64) throws {
    var rng = SeededRNG(seed: seed, label: "homes")
    var files = try node()
    var writes = 0
    for step in UInt8(0)..<100 {
      let home = Self.homes[rng.int(in: 0..<3)]
      let paths = (0..<2).map { _ in home + ["/a", "/b", "/a/x", "/b/x"][rng.int(in: 0..<4)] }
      var replayed = files
      files.startRecordingWrites()
      switch rng.int(in: 0..<7) {
      case 0: try? files.write(paths[0], contents: [step], at: .zero)
      case 1: try? files.append(paths[0], contents: [step], at: .zero)
      case 2: try? files.makeDirectory(paths[0], createsParents: step.isMultiple(of: 2), at: .zero)
      case 3: try? files.move(paths[0], to: paths[1])
      case 4: try? files.setMode(of: paths[0], to: 0o700)
      case 5: try? files.touch(paths[0], at: .zero)
      default:
        try? files.remove(paths[0], recursive: true)
        #expect(!files.exists(paths[0]))
      }
      let changes = FileTreeChanges(from: replayed, to: files)
      if !changes.isEmpty { writes += 1 }
      #expect(!Self.homes.contains { $0 != home && changes.hasChange(overlapping: $0) })
      replayed.apply(files.takeRecordedWrites())
      #expect(!FileTreeChanges(from: replayed, to: files).hasChange(overlapping: home))
    }
    #expect(writes > 10)
  }
}
