import Archives
import EngineTypes
import SimBase
import SimKernel
import Simulation
import Testing

@Suite struct BuildContextTests {
  private func build(_ dockerfile: String, with items: [TarArchive.Item] = []) throws -> (status: Int, text: String) {
    var archive = TarArchive()
    for item in [file("Dockerfile", dockerfile)] + items { archive.add(item) }
    var bench = EngineAPIFixture.plain()
    let headers = [HTTPHeader("Content-Type", "application/x-tar")]
    let answer = try bench.lab.send(
      EngineRequest("POST", "/v1.51/build", headers: headers, body: archive.bytes), to: HostID(0))
    return (answer.status, String(decoding: answer.body, as: UTF8.self))
  }

  private func file(_ path: String, _ text: String = "") -> TarArchive.Item {
    TarArchive.Item(path: path, kind: .file(Array(text.utf8)), mode: 0o644)
  }

  @Test("a build context entry that cannot be unpacked fails the build, and the error names it")
  func entryBelowFile() throws {
    let answer = try build("FROM busybox\nCOPY . /app\n", with: [file("a"), file("a/b")])
    #expect(
      answer.status == 500 && answer.text.includes("Error processing tar file(exit status 1): /a/b: "), "\(answer)")
  }

  @Test("a later build context entry replaces an earlier one of another file type")
  func replacedEntry() throws {
    let answer = try build("FROM busybox\nCOPY a /a\nRUN cat /a\n", with: [file("a/b"), file("a", "the later one")])
    #expect(answer.text.includes("the later one") && answer.text.includes("Successfully built"), "\(answer)")
  }

  @Test("a working directory that cannot be made fails the build")
  func workingDirectory() throws {
    let answer = try build("FROM busybox\nWORKDIR /etc/passwd\n")
    #expect(answer.text.includes("Cannot mkdir: /etc/passwd is not a directory"), "\(answer)")
  }
}
