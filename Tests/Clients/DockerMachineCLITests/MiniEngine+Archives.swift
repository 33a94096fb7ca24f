import Archives
import EngineTypes
import SimBase

extension MiniEngine {
  /// Answers `GET`, `HEAD` and `PUT` of a container's archive.
  func archive(
    _ method: String, _ path: String, _ body: [UInt8], of container: inout Container
  ) -> EngineResponse {
    let isFolder = container.folders.contains(path) || container.files.keys.contains { $0.hasPrefix(path + "/") }
    if !isFolder, container.files[path] == nil {
      return refusal(404, "Could not find the file \(path) in container \(container.name)")
    }
    let name = path.split(separator: "/").last.map(String.init) ?? "/"
    switch method {
    case "HEAD":
      let facts = JSON.object([.init("name", .string(name)), .init("mode", .int(isFolder ? 1 << 31 : 0o644))])
      let header = HTTPHeader("X-Docker-Container-Path-Stat", Base64.encode(Array(facts.text.utf8)))
      return EngineResponse(status: 200, headers: [header])
    case "PUT":
      for item in TarArchive(body)?.items ?? [] {
        let place = (path == "/" ? "" : path) + item.path
        if case .file(let bytes) = item.kind { container.files[place] = bytes } else { container.folders.insert(place) }
      }
      return EngineResponse(status: 200)
    default:
      var archive = TarArchive()
      if let bytes = container.files[path] {
        archive.add(.init(path: name, kind: .file(bytes), mode: 0o644))
        return EngineResponse(status: 200, body: archive.bytes)
      }
      archive.add(.init(path: name, kind: .directory, mode: 0o755))
      for folder in container.folders.sorted() where folder.hasPrefix(path + "/") {
        archive.add(.init(path: name + folder.dropFirst(path.count), kind: .directory, mode: 0o755))
      }
      for (file, bytes) in container.files.sorted(by: { $0.key < $1.key }) where file.hasPrefix(path + "/") {
        archive.add(.init(path: name + file.dropFirst(path.count), kind: .file(bytes), mode: 0o644))
      }
      return EngineResponse(status: 200, body: archive.bytes)
    }
  }
}
