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
    let first = files.uploads(
      before: creation(folder + "/stack:/stack:rw", "pages:/d"), existingMountSources: { [] })
    #expect(first.map(\.request.method) == ["PUT"])
    let archive = try #require(first.first.flatMap { TarArchive($0.request.body) })
    #expect(archive.items.contains { $0.path == "/a.yml" && $0.kind == .file(Array("one".utf8)) })
    let start = EngineRequest("POST", "/v1.51/containers/x/start")
    #expect(files.uploads(before: start, existingMountSources: { [folder + "/stack"] }).isEmpty)
    try Files.write(Array("two and more".utf8), to: folder + "/stack/a.yml")
    #expect(files.uploads(before: start, existingMountSources: { [folder + "/stack"] }).count == 1)
  }

  @Test("system paths stay those of the simulated machine, and list requests read no files")
  func systemPaths() {
    let files = BindMountUploader { Issue.record("said \($0)") }
    #expect(
      files.uploads(
        before: creation("/:/host", "/etc:/e", "/var/run/docker.sock:/s"), existingMountSources: { ["/proc"] }
      ).isEmpty)
    #expect(
      files.uploads(
        before: EngineRequest("GET", "/v1.51/containers/json"), existingMountSources: { ["/tmp"] }
      ).isEmpty)
  }

  @Test("a folder over the lab's limit is skipped and reported")
  func oversizedFolder() throws {
    defer { try? Files.remove(folder) }
    try Files.makeFolder(folder)
    try Files.write([UInt8](repeating: 1, count: 33 << 20), to: folder + "/large", flushesToDisk: false)
    let files = BindMountUploader { Issue.record("said \($0)") }
    #expect(files.uploads(before: creation(folder + ":/d"), existingMountSources: { [] }).isEmpty)
    let notices = files.outdatedSources(among: [folder, folder + "/never-there"]) { _ in false }
    #expect(notices.count == 1 && notices[0].includes("32 MiB"))
  }

  @Test("an upload that could not be stored is reported, and is sent again")
  func refusedUpload() throws {
    defer { try? Files.remove(folder) }
    try Files.makeFolder(folder)
    let files = BindMountUploader { Issue.record("said \($0)") }
    for (status, noticeCount) in [(500, 1), (200, 0)] {
      let uploads = files.uploads(before: creation(folder + ":/d"), existingMountSources: { [] })
      #expect(uploads.count == 1)
      uploads.first?.answer.response = EngineResponse(status: status)
      #expect(files.outdatedSources(among: [folder]) { _ in true }.count == noticeCount)
    }
  }
}
