import Archives
import EngineTypes
import SidecarProgram
import SimBase

/// An image for a lab's sidecars. The lab makes it from an archive, so nothing is pulled.
@RealContainerActor final class SidecarImage {
  private let engine: RealEngineClient
  /// The value of the image's label `swarmlab.build`, by which it is found again.
  private let version: String
  private let makeArchive: @RealContainerActor () async throws -> TarArchive
  private lazy var line = SerialWorkQueue()
  private var known: String?

  nonisolated init(
    _ engine: RealEngineClient, version: String,
    makeArchive: @escaping @RealContainerActor () async throws -> TarArchive
  ) {
    self.engine = engine
    self.version = version
    self.makeArchive = makeArchive
  }

  /// Returns the image's ID, creating the image if the engine lacks it, for example after `docker image prune`.
  func findOrCreateImageID() async throws -> String {
    try await line.perform { [self] in
      if let known, try await engine.requestIgnoringNotFound(method: "GET", target: "/images/\(known)/json") != nil {
        return known
      }
      known = try await engine.listLabImages().first { $0["Labels"]["swarmlab.build"].string == version }?["Id"].string
      if known == nil { known = try await createImage() }
      return known ?? ""
    }
  }

  /// Writes the image's files into a container that an earlier build has created, and that must keep its ID.
  func update(containerWithID id: String) async throws {
    let request = EngineRequest("PUT", "/containers/\(id)/archive?path=/", archive: try await makeArchive())
    _ = try await engine.sendAndReturnLastProgressLine(request)
  }

  private func createImage() async throws -> String? {
    let labels = engine.labels.addingFields(of: ["swarmlab.build": .string(version)]).fields ?? []
    let target = "/images/create?fromSrc=-" + RealEngineClient.queryThatSets(labels: labels)
    let archive = try await makeArchive()
    let request = try await runOnNewThread { EngineRequest("POST", target, archive: archive) }
    return try await engine.sendAndReturnLastProgressLine(request)["status"].string
  }
}

extension SidecarImage {
  /// The image of the network sidecars: one small program, for the engine's own architecture.
  nonisolated static func forNetworks(on engine: RealEngineClient, build: String) -> SidecarImage {
    SidecarImage(engine, version: build + "-network") {
      let architecture = try await engine.requestJSON(method: "GET", target: "/version")["Arch"].string ?? "?"
      guard let program = SidecarProgram.executable(forArchitecture: architecture) else {
        throw RealEngineError.noSidecar(forArchitecture: architecture)
      }
      var archive = TarArchive()
      archive.add(
        TarArchive.Item(path: String(NetworkSidecar.programPath.dropFirst()), kind: .file(program), mode: 0o755))
      return archive
    }
  }

  /// The image of the file sidecar: this executable and its libraries.
  nonisolated static func forFiles(on engine: RealEngineClient, build: String) -> SidecarImage {
    SidecarImage(engine, version: build + "-files") {
      try await runOnNewThread { try OwnExecutable.makeArchive(withExecutableAt: FileSidecarProgram.path) }
    }
  }
}

extension RealEngineError {
  static func noSidecar(forArchitecture architecture: String) -> RealEngineError {
    RealEngineError(
      "this build of swarmlab has no network sidecar for \(architecture): build it with a Swift toolchain that has lld, "
        + "and use an engine for amd64 or arm64")
  }
}
