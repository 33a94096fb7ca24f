import Shell
import SimBase
import Testing

@testable import Builder

@Suite struct FileCopyTests {
  private static func context() throws -> FileTree {
    var tree = FileTree()
    try tree.makeDirectory("/sub/deep", createsParents: true, at: .zero)
    for path in ["/a.txt", "/b.txt", "/sub/c", "/sub/deep/d"] {
      try tree.write(path, contents: Array(path.utf8), mode: 0o640, at: .zero)
    }
    return tree
  }

  private static func copied(_ patterns: [String], to target: String) throws -> [String] {
    var tree = FileTree()
    try tree.makeDirectory("/there", at: .zero)
    let copy = BuildFileCopier(from: try context(), isFromContext: true, isAddition: false, owner: nil)
    _ = try copy.copyMatchingFilesReturningDigest(patterns, to: target, workingDirectory: "/w", into: &tree, at: .zero)
    return try ["/", "/w", "/there", "/new"].flatMap { folder in
      try tree.isDirectory(folder) ? tree.listDirectory(folder).map { FileTree.normalizedPath(folder + "/" + $0) } : []
    }
  }

  @Test("a copied file's destination depends on what exists there and on a trailing slash") func places() throws {
    #expect(try Self.copied(["a.txt"], to: "/new") == ["/new", "/there"])
    #expect(try Self.copied(["a.txt"], to: "/new/") == ["/new", "/there", "/new/a.txt"])
    #expect(try Self.copied(["a.txt"], to: "/there") == ["/there", "/there/a.txt"])
    #expect(try Self.copied(["a.txt"], to: "x") == ["/there", "/w", "/w/x"])
    #expect(try Self.copied(["*.txt"], to: "./") == ["/there", "/w", "/w/a.txt", "/w/b.txt"])
    // A directory's content is copied, not itself.
    #expect(try Self.copied(["sub"], to: "/new") == ["/new", "/there", "/new/c", "/new/deep"])
  }

  @Test(
    "an invalid copy is rejected with Docker's error message",
    arguments: [
      (["nope"], "/x", "file not found in build context or excluded by .dockerignore: stat nope: file does not exist"),
      (["../x"], "/x", "forbidden path outside the build context: ../x ()"),
      (["no*"], "/x", "no source files were specified"),
    ])
  func refusals(_ patterns: [String], _ target: String, _ reason: String) {
    let fault = #expect(throws: BuildFileCopier.CopyError.self) { try Self.copied(patterns, to: target) }
    #expect(fault?.message == "COPY failed: \(reason)")
  }

  @Test("copying several files requires a directory as the destination") func several() {
    let fault = #expect(throws: BuildFileCopier.CopyError.self) { try Self.copied(["a.txt", "b.txt"], to: "/x") }
    #expect(fault?.message.hasSuffix("the destination must be a directory and end with a /") == true)
  }

  @Test("the digest of copied files depends on their content, not their timestamps") func digests() throws {
    var (one, two) = (try Self.context(), try Self.context())
    try two.touch("/a.txt", at: .zero + .seconds(5))
    func digest(_ tree: FileTree) throws -> String {
      var target = FileTree()
      let copy = BuildFileCopier(from: tree, isFromContext: true, isAddition: false, owner: nil)
      return try copy.copyMatchingFilesReturningDigest(
        ["a.txt"], to: "/x", workingDirectory: "/", into: &target, at: .zero)
    }
    #expect(try digest(one) == digest(two))
    try one.write("/a.txt", contents: [1], at: .zero)
    #expect(try digest(one) != digest(two))
  }
}
