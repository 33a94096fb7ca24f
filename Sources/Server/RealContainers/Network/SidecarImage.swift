import Archives
import EngineTypes
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The image for a lab's network sidecars. It is built from this executable and its libraries, so nothing is pulled.
@RealContainerActor final class SidecarImage {
  private let engine: RealEngineClient
  private let build: String
  private lazy var line = SerialWorkQueue()
  private var known: String?

  #if arch(arm64)
    nonisolated static let platform = "linux/arm64"
  #else
    nonisolated static let platform = "linux/amd64"
  #endif

  /// The paths of the shared libraries that this process has loaded, including the dynamic loader.
  ///
  /// Source: glibc `elf/link.h`. A library handle points to a `link_map`, whose fields are the load address, the file
  /// name, the dynamic section and the next `link_map`.
  nonisolated static let libraries: [String] = {
    var paths: [String] = []
    #if os(Linux)
      var link = dlopen(nil, RTLD_NOW)
      while let fields = link?.assumingMemoryBound(to: UnsafeMutableRawPointer?.self) {
        if let name = fields[1] { paths.append(String(cString: name.assumingMemoryBound(to: CChar.self))) }
        link = fields[3]
      }
    #endif
    return paths.filter { $0.hasPrefix("/") }
  }()

  /// The `LD_LIBRARY_PATH` setting that lets the dynamic loader find the shared libraries in the sidecar image.
  nonisolated static let libraryPath =
    "LD_LIBRARY_PATH=" + libraries.map { $0[..<($0.lastIndex(of: "/") ?? $0.endIndex)] }.joined(separator: ":")

  nonisolated init(_ engine: RealEngineClient, build: String) {
    self.engine = engine
    self.build = build
  }

  /// Returns the image's ID, creating the image if the engine lacks it, for example after `docker image prune`.
  func findOrCreateImageID() async throws -> String {
    try await line.perform { [self] in
      if let known, try await engine.requestIgnoringNotFound(method: "GET", target: "/images/\(known)/json") != nil {
        return known
      }
      known = try await engine.listLabImages().first { $0["Labels"]["swarmlab.build"].string == build }?["Id"].string
      if known == nil { known = try await createImage() }
      return known ?? ""
    }
  }

  private func createImage() async throws -> String? {
    let labels = engine.labels.addingFields(of: ["swarmlab.build": .string(build)]).fields ?? []
    let change = "LABEL " + labels.map { "\($0.key)=\($0.value.text)" }.joined(separator: " ")
    let request = try await runOnNewThread {
      var archive = TarArchive()
      // Docker 20.10, rootless or on vfs, gives the folders that an archive leaves out mode 0600.
      let folders = (SidecarImage.libraries + [NetworkSidecarProgram.path]).flatMap { path in
        path.indices.dropFirst().filter { path[$0] == "/" }.map { String(path[..<$0].dropFirst()) }
      }
      for path in Set(folders).sorted() { archive.add(TarArchive.Item(path: path, kind: .directory, mode: 0o755)) }
      for (source, path) in [("/proc/self/exe", NetworkSidecarProgram.path)] + SidecarImage.libraries.map({ ($0, $0) })
      {
        archive.add(
          TarArchive.Item(path: String(path.dropFirst()), kind: .file(try SidecarImage.readFile(source)), mode: 0o755))
      }
      let target = "/images/create?fromSrc=-&changes=" + PercentEncoding.encode(change)
      return EngineRequest("POST", target, archive: archive)
    }
    return try await engine.sendAndReturnLastProgressLine(request)["status"].string
  }

  private nonisolated static func readFile(_ path: String) throws -> [UInt8] {
    guard let file = fopen(path, "r") else { throw RealEngineError("\(path), a part of swarmlab, cannot be read") }
    defer { fclose(file) }
    fseek(file, 0, SEEK_END)
    let size = ftell(file)
    rewind(file)
    return [UInt8](unsafeUninitializedCapacity: size) { bytes, count in
      if let start = bytes.baseAddress { count = fread(start, 1, size, file) }
    }
  }
}
