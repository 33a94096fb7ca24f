import Archives
import Builder
import Engine
import EngineTypes
import Shell
import SimBase
import SwarmNode
import Workloads

// Images that are created immediately, from a container or from an archive.

/// The parameters of `POST /commit`, which creates an image from a container's config and files.
///
/// Source: moby/moby `daemon/commit.go`, `daemon/server/router/container/container_routes.go` (`postCommit`).
public struct ImageCommitRequest: Sendable {
  /// The container's ID or name.
  public var container: String
  /// The image's name without a tag; empty for none.
  public var repository: String
  /// The image's tag; empty for `latest`.
  public var tag: String
  /// The commit message.
  public var comment: String
  /// The image's author.
  public var author: String
  /// Whether to pause the container during the commit.
  public var pauses: Bool
  /// Dockerfile instructions to apply to the image's config.
  public var changes: [String]
  /// Settings that override the container's; `null` for none.
  public var config: JSON

  init(_ query: URLQuery, changes: [String], config: JSON) {
    container = query["container"]
    repository = query["repo"]
    tag = query["tag"]
    comment = query["comment"]
    author = query["author"]
    self.changes = changes
    self.config = config
    pauses = query.boolValue("pause", default: true)
  }

  func execute(
    on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    let key = ContainerReference.typed(container)
    let reference = repository.isEmpty ? nil : try ImageReference(repository, tag: tag)
    let known = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(key) }
    let own = ImageConfig(known.config.value)
    let settled: ImageConfig
    do throws(JSONDecodingError) { settled = config.isNull ? own : try ImageConfig(config) } catch {
      switch error {
      case .malformed(let text), .conversion(let text), .unspecific(let text):
        throw APIError(.invalidParameter, text)
      }
    }
    var change = ImageConfigEditor(settled)
    try change.applyDockerfileInstructions(changes)
    let settings = change.config.fillingUnsetValues(from: own)
    let isRunning = known.state.status == .running && pauses
    if isRunning {
      try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.pauseContainer(key, at: now, into: &out)
      }
    }
    let made = try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
      let layer = try engine.makeLayerFromChanges(of: key, at: now)
      let parent = (try? engine.findImage(known.image.description)) ?? Image.scratch(at: now)
      let image = engine.imageWithLayerContentsLoaded(parent).makeChildImage(
        layer: layer, config: settings, step: [known.path] + known.arguments, author: author, comment: comment,
        dockerVersion: engine.dockerVersion.release.number, at: now
      ).withComputedID()
      engine.storeImage(image)
      engine.emitEvent("create", ofImage: image.id, at: now, into: &out)
      if let reference { try engine.tagImage(image.id.description, as: reference, at: now, into: &out) }
      let attributes = [
        ("comment", comment), ("imageID", "sha256:\(image.id)"),
        ("imageRef", reference?.withDefaultTag.familiar ?? ""),
      ]
      engine.emitEvent("commit", of: known.id, attributes: attributes, at: now, into: &out)
      return image.id
    }
    if isRunning {
      try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.unpauseContainer(key, at: now, into: &out)
      }
    }
    return .jsonResponse(201) { $0.object { $0.field("Id", "sha256:\(made)") } }
  }
}

/// The parameters of `POST /images/create?fromSrc=-`, which creates an image from the files of an archive.
///
/// Source: moby/moby `daemon/images/image_import.go`.
public struct ImageImportRequest: Sendable {
  /// The archive's URL, or `-` for the request body.
  public var source: String
  /// The image's name without a tag; empty for none.
  public var repository: String
  /// The image's tag; empty for `latest`.
  public var tag: String
  /// The commit message; if empty, one that names the source is used.
  public var message: String
  /// Dockerfile instructions to apply to the image's config.
  public var changes: [String]
  /// The image's platform, as `os/arch`; empty for the engine's own platform.
  public var platform: String
  /// The bytes of the tar archive.
  public var archive: [UInt8]

  init(_ query: URLQuery, changes: [String], archive: [UInt8]) {
    source = query["fromSrc"]
    repository = query["repo"]
    tag = query["tag"]
    message = query["message"]
    platform = query["platform"]
    self.changes = changes
    self.archive = archive
  }

  func execute(
    on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    let reference = repository.isEmpty ? nil : try ImageReference(repository, tag: tag)
    let platform = try ImagePlatformParser.parse(platform)
    if let platform, platform.os != "linux" {
      throw APIError(.invalidParameter, "operating system is not supported")
    }
    if source != "-" { throw unreachableSourceError }
    var change = ImageConfigEditor(ImageConfig())
    try change.applyDockerfileInstructions(changes)
    let (files, plain): (TarArchive, [UInt8])
    do { (files, plain) = try TarArchive.decompressAndParse(archive) } catch { throw APIError(.system, error.message) }
    let content = plain.isEmpty ? LayerTarball(files.bytes) : LayerTarball(plain)
    let layer = Image.Layer(content, unpacked: files)
    let persona = node.engine.inferPersona(fromImageNames: reference.map { [$0] } ?? [], files: FileTree([layer]))
    let step = Image.HistoryEntry(created: now, comment: message.isEmpty ? "Imported from \(source)" : message)
    let image = Image(
      persona: persona.name, tag: persona.tag, config: change.config, layers: [layer], history: [step], author: "",
      dockerVersion: node.engine.dockerVersion.release.number, created: now,
      architecture: platform?.architecture ?? node.engine.architecture.rawValue
    ).withComputedID()
    try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
      engine.storeImage(image)
      if let reference { try engine.tagImage(image.id.description, as: reference, at: now, into: &out) }
      engine.emitEvent("import", ofImage: image.id, at: now, into: &out)
    }
    return SimulatedAPIResponse(
      status: 200, headers: [HTTPHeader("Content-Type", "application/json")],
      body: ImageTransferProgressMessage(status: "sha256:\(image.id)").bytes)
  }

  /// The error for an archive at a URL. The simulation never reaches outside hosts.
  private var unreachableSourceError: APIError {
    if source.isEmpty { return APIError(.system, "Get \"http:\": http: no Host in request URL") }
    let address = source.includes("://") ? source : "http://" + source
    let host = address.split(separator: "/").dropFirst().first ?? ""
    return APIError(.system, "Get \(address.goQuoted): dial tcp: lookup \(host): no such host")
  }
}

extension ImageConfigEditor {
  /// Applies `--change` instructions. Source: moby/moby `daemon/builder/dockerfile/builder.go` (`BuildFromConfig`).
  mutating func applyDockerfileInstructions(_ changes: [String]) throws(APIError) {
    let known = [
      "CMD", "ENTRYPOINT", "HEALTHCHECK", "ENV", "EXPOSE", "LABEL", "ONBUILD", "STOPSIGNAL", "USER", "VOLUME",
      "WORKDIR",
    ]
    var instructions: [DockerfileInstruction] = []
    for change in changes where !change.trimmed().isEmpty {
      let instruction: DockerfileInstruction
      do throws(DockerfileError) { instruction = try DockerfileInstruction(change.trimmed()) } catch {
        let word = change.trimmed().prefix { $0 != " " }.uppercased()
        throw APIError(
          .invalidParameter,
          DockerfileInstruction.isInstructionName(word) && known.contains(word)
            ? error.reason : "\(word) is not a valid change command")
      }
      let word = change.trimmed().prefix { $0 != " " }.uppercased()
      if !known.contains(word) { throw APIError(.invalidParameter, "\(word) is not a valid change command") }
      instructions.append(instruction)
    }
    for instruction in instructions {
      do throws(ImageConfigEditor.InstructionError) { _ = try applyInstructionReturningHistoryText(instruction) } catch
      {
        throw APIError(.invalidParameter, error.message)
      }
    }
  }
}

extension ImageConfig {
  /// Returns this config with its unset values filled in from a container's.
  ///
  /// Source: moby/moby `daemon/commit.go` (`merge`).
  fileprivate func fillingUnsetValues(from container: ImageConfig) -> ImageConfig {
    var config = ContainerConfig()
    config.user = user
    config.exposedPorts = exposedPorts
    config.env = env
    config.entrypoint = entrypoint
    config.command = command
    config.volumes = volumes
    config.workingDirectory = workingDirectory
    config.stopSignal = stopSignal
    config.healthCheck = healthCheck
    config.labels = SortedMap(labels.map { ($0.key, $0.value) })
    var filled = ImageConfig(config.withDefaults(from: container))
    filled.triggers = triggers
    filled.shell = shell
    return filled
  }
}
