import Archives
import EngineTypes
import SimBase
import Testing

@testable import LabServer
@testable import OSSupport

@Suite struct LaptopFilesTests {
  private let folder = "/tmp/swarmlab-laptop-\(UInt64.random(in: 1...UInt64.max))"

  private func creation(_ binds: String...) -> EngineRequest {
    let binds = binds.map { "\"\($0)\"" }.joined(separator: ",")
    return EngineRequest(
      "POST", "/v1.51/containers/create?name=x", body: Array("{\"HostConfig\":{\"Binds\":[\(binds)]}}".utf8))
  }

  @Test("a folder is uploaded when a container mounts it, and again only after its content has changed")
  func changes() throws {
    defer { try? Files.remove(folder) }
    try Files.makeFolder(folder + "/stack")
    try Files.write(Array("one".utf8), to: folder + "/stack/a.yml")
    let files = BindMountUploader { Issue.record("said \($0)") }
    let first = files.fileUploadRequests(
      before: creation(folder + "/stack:/stack:rw", "pages:/d"), existingMountSources: { [] })
    #expect(first.map(\.method) == ["PUT"])
    let archive = try #require(first.first.flatMap { TarArchive($0.body) })
    #expect(archive.items.contains { $0.path == "/a.yml" && $0.kind == .file(Array("one".utf8)) })
    let start = EngineRequest("POST", "/v1.51/containers/x/start")
    #expect(files.fileUploadRequests(before: start, existingMountSources: { [folder + "/stack"] }) == [])
    try Files.write(Array("two and more".utf8), to: folder + "/stack/a.yml")
    #expect(files.fileUploadRequests(before: start, existingMountSources: { [folder + "/stack"] }).count == 1)
  }

  @Test("system paths stay those of the simulated machine, and list requests read no files")
  func systemPaths() {
    let files = BindMountUploader { Issue.record("said \($0)") }
    #expect(
      files.fileUploadRequests(
        before: creation("/:/host", "/etc:/e", "/var/run/docker.sock:/s"), existingMountSources: { ["/proc"] })
        == [])
    #expect(
      files.fileUploadRequests(
        before: EngineRequest("GET", "/v1.51/containers/json"), existingMountSources: { ["/tmp"] }) == [])
  }

  @Test("a folder over the lab's limit is skipped, and the log says so once")
  func oversizedFolder() throws {
    defer { try? Files.remove(folder) }
    try Files.makeFolder(folder)
    try Files.write([UInt8](repeating: 1, count: 33 << 20), to: folder + "/large", flushesToDisk: false)
    var said: [String] = []
    let files = BindMountUploader { said.append($0) }
    for _ in 0..<2 {
      #expect(files.fileUploadRequests(before: creation(folder + ":/d"), existingMountSources: { [] }) == [])
    }
    #expect(said.count == 1 && said[0].includes("is not shown to containers"))
  }
}
