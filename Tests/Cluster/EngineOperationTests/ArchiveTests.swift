import Archives
import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import Simulation
import Testing

@testable import EngineAPI

@Suite struct ArchiveTests {
  @Test("a tar archive round-trips, including long names and links") func roundTrip() throws {
    var archive = TarArchive()
    let long = "/" + String(repeating: "d/", count: 70) + "f"
    archive.addEntry(at: "/dir", entry: FileEntry(.directory, mode: 0o755, modified: .zero))
    archive.addEntry(
      at: "/dir/a", entry: FileEntry(.file(Array("hello".utf8)), mode: 0o640, modified: .zero + .seconds(7)))
    archive.addEntry(at: "/dir/l", entry: FileEntry(.link("a"), mode: 0o777, modified: .zero))
    archive.addEntry(at: long, entry: FileEntry(.file([]), mode: 0o644, modified: .zero))
    let bytes = archive.bytes
    #expect(bytes.count % 512 == 0)
    #expect(try #require(TarArchive(bytes)).items == archive.items)
    var broken = bytes
    broken[0] ^= 1
    #expect(TarArchive(broken) == nil)
  }

  @Test("files can be copied into and out of a container, and appear in its diff") func copying() throws {
    var bench = EngineAPIFixture.plain()
    try bench.pull("busybox")
    try bench.run("c1", ["Image": "busybox", "Cmd": ["sleep", "99"]])
    var archive = TarArchive()
    archive.addEntry(at: "/note", entry: FileEntry(.file(Array("hi\n".utf8)), mode: 0o600, modified: .zero))
    var put = EngineRequest(
      "PUT", "/containers/c1/archive?path=/tmp", headers: [HTTPHeader("Content-Type", "text/plain")])
    put.body = archive.bytes
    #expect(try bench.lab.send(put, to: .init(0)).status == 200)
    let out = try bench.ask("GET", "/containers/c1/archive?path=/tmp/note")
    let items = try #require(TarArchive(out.body)).items
    #expect(items.map(\.path) == ["/note"] && items[0].kind == .file(Array("hi\n".utf8)))
    let stat = try bench.ask("HEAD", "/containers/c1/archive?path=/tmp/note")
    let told = try JSON.parse(Base64.decode(stat.header("X-Docker-Container-Path-Stat") ?? "") ?? [])
    #expect(told["name"] == "note" && told["size"] == 3 && told["mode"] == 0o600)
    #expect(
      try bench.refusal("GET", "/containers/c1/archive?path=/nope")
        == "404 Could not find the file /nope in container c1")
    let changes = try bench.get("/containers/c1/changes").array ?? []
    #expect(changes.contains { $0["Path"] == "/tmp/note" && $0["Kind"] == 1 })
  }
}
