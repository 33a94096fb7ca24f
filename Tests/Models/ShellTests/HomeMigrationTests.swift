import Shell
import SimBase
import Testing

@Suite struct HomeMigrationTests {
  /// A disk as 1.4 stored it. Each file holds its own path, and is newer than those before it.
  private func storedDisk(with paths: [String]) throws -> FileTree {
    var files = FileTree()
    for user in ["root", "ada", "bob"] {
      try files.makeDirectory(LoginHome.path(of: user), createsParents: true, at: .zero)
      try files.makeDirectory("/var/lib/logins/" + user, createsParents: true, at: .zero)
    }
    for (age, path) in paths.enumerated() {
      let now = Instant.zero + .seconds(Int64(age))
      try files.makeDirectory(FileTree.parentDirectory(of: path), createsParents: true, at: now)
      try files.write(path, contents: Array(path.utf8), at: now)
    }
    return files
  }

  @Test func eachHomeKeepsWhatItHasShown() throws {
    var files = try storedDisk(with: [
      "/root/shared", "/root/own", "/home/ada/own", "/home/ada/stack", "/home/bob/stack", "/home/ada/app/page",
      "/home/ada/gone", "/var/lib/logins/root/gone",
    ])
    files.storeBorrowedFiles()
    #expect(files.readText("/root/stack") == "/home/bob/stack")
    #expect(files.readText("/root/app/page") == "/home/ada/app/page")
    #expect(files.readText("/root/own") == "/root/own")
    #expect(files.readText("/root/gone") == nil)
    #expect(files.readText("/home/ada/own") == "/home/ada/own")
    #expect(files.readText("/home/bob/shared") == "/root/shared")
    #expect(files.readText("/home/bob/app/page") == nil)
  }

  @Test func laterFilesStayInTheirOwnHome() throws {
    var files = try storedDisk(with: [])
    #expect(files.hasBorrowingHomes)
    files.storeBorrowedFiles()
    try files.write("/home/ada/stack", contents: [1], at: .zero)
    #expect(!files.hasBorrowingHomes)
    #expect(!files.exists("/root/stack"))
  }
}
