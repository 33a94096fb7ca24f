import Archives
import EngineTypes
import SimBase
import SimKernel
import Simulation
import Testing

/// Dockerfiles and contexts in all the forms that a real engine takes.
@Suite struct BuildLanguageTests {
  private static func build(
    _ bench: inout EngineAPIFixture, _ file: String, named name: String = "Dockerfile", cut: Int = 0
  )
    throws -> [JSON]
  {
    var archive = TarArchive()
    archive.add(TarArchive.Item(path: name, kind: .file(Array(file.utf8)), mode: 0o644))
    let headers = [HTTPHeader("Content-Type", "application/x-tar")]
    let answer = try bench.lab.send(
      EngineRequest("POST", "/v1.51/build?t=made", headers: headers, body: archive.bytes.dropLast(cut)), to: HostID(0))
    return JSON.parseStream(answer.body)
  }

  @Test("a build context written on Windows builds, and its archive needs no padding") func forms() throws {
    let file = "FROM busybox\nRUN echo hi \\\n  && echo ho\nCMD [\"sh\"]\n"
    var bench = EngineAPIFixture.plain()
    let plain = try Self.build(&bench, file).compactMap { $0["aux"]["ID"].string }
    #expect(plain.count == 1)
    for other in [file.replacing("\n", with: "\r\n"), "\u{FEFF}" + file] {
      // All steps are found again: the images are the same.
      let told = try Self.build(&bench, other)
      #expect(told.compactMap { $0["aux"]["ID"].string } == plain)
    }
    #expect(try Self.build(&bench, file, named: "dockerfile").compactMap { $0["aux"]["ID"].string } == plain)
    // Without the last blocks, and without what fills up the file's.
    #expect(try Self.build(&bench, file, cut: 1_024 + 400).compactMap { $0["aux"]["ID"].string } == plain)
  }

  @Test(
    "a build fails in the same cases as Docker's",
    arguments: [
      ("FROM busybox AS a\nFROM busybox AS A\n", "a stage name already used"),
      (
        "FROM --platform=foo busybox\n",
        "failed to parse platform foo: \"foo\": unknown operating system or architecture: invalid argument"
      ),
      (
        "FROM busybox\nCOPY --chmod=1 a /b\n",
        "the --chmod option requires BuildKit. Refer to https://docs.docker.com/go/buildkit/ to learn how to build images "
          + "with BuildKit enabled"
      ),
      ("FROM busybox\nCOPY <<E /f\nE\n", "COPY failed: no source files were specified"),
    ])
  func ends(_ file: String, _ error: String) throws {
    var bench = EngineAPIFixture.plain()
    #expect(try Self.build(&bench, file).last?["error"].string == error)
  }

  @Test("a build can copy a program from a published image, whether or not the simulator knows that program")
  func programs() throws {
    var bench = EngineAPIFixture.plain()
    for source in ["--from=composer /usr/bin/composer", "--from=busybox /bin/sh"] {
      let told = try Self.build(&bench, "FROM alpine\nCOPY \(source) /usr/bin/\n")
      #expect(told.last?["stream"] == "Successfully tagged made:latest\n")
    }
  }

  @Test("a push without a tag pushes all of the repository's tags") func pushingAll() throws {
    var bench = EngineAPIFixture.plain()
    try bench.pull("busybox")
    for tag in ["b", "a"] { try bench.post("/images/busybox/tag?repo=me/mine&tag=\(tag)", expecting: 201) }
    let told = JSON.parseStream(try bench.ask("POST", "/images/me/mine/push").body)
    #expect(told.compactMap { $0["aux"]["Tag"].string } == ["a", "b"])
    let one = JSON.parseStream(try bench.ask("POST", "/images/me/mine/push?tag=b").body)
    #expect(one.compactMap { $0["aux"]["Tag"].string } == ["b"])
    let none = JSON.parseStream(try bench.ask("POST", "/images/me/mine/push?tag=c").body)
    #expect(none.last?["error"] == "tag does not exist: me/mine:c")
  }
}
