import Engine
import EngineTypes
import SimBase
import Workloads

/// An image as the API presents it, with its names and the number of containers that use it.
///
/// Source: moby/moby `api/types/image/summary.go`, `image_inspect.go`.
struct ImageResponseModel {
  let image: Image
  /// The image's tagged names.
  let tags: [String]
  /// The image's names with digests.
  let digests: [String]
  /// The number of containers that use the image.
  let containers: Int
  /// When the image was last tagged; nil if it was only pulled by digest.
  let taggedAt: Instant?
  let isInContainerd: Bool

  init(_ image: Image, _ engine: Engine) {
    self.image = image
    (tags, digests) = engine.tagsAndDigests(of: image.id)
    containers = engine.containerCount(usingImage: image.id)
    isInContainerd = engine.config.daemon.usesContainerdImageStore
    taggedAt = engine.lastTagTime(image.id)
  }

  private init(_ view: ImageResponseModel, tags: [String], digests: [String]) {
    image = view.image
    containers = view.containers
    isInContainerd = view.isInContainerd
    taggedAt = view.taggedAt
    self.tags = tags
    self.digests = digests
  }

  /// Returns a copy with only the tags and digests for which the predicate returns true.
  func filteringTagsAndDigests(_ isIncluded: (String) -> Bool) -> ImageResponseModel {
    ImageResponseModel(self, tags: tags.filter(isIncluded), digests: digests.filter(isIncluded))
  }

  /// The image's labels, by key.
  var labels: SortedMap<String, String> { SortedMap(image.config.labels.map { ($0.key, $0.value) }) }
}

extension Image {
  /// The creation date in the image's config if a real Docker engine built the image; otherwise nil. It is a real date,
  /// unrelated to the simulated clock.
  fileprivate var foreignDate: String? {
    guard parent == nil, let bytes = document?.value, let json = try? JSON.parse(bytes),
      ImageConfigCodec.PersonaMetadata(json) == nil
    else { return nil }
    return json["created"].string
  }

  /// The parent image's ID as clients see it; empty if there is none.
  fileprivate var parentText: String { parent.map { "sha256:\($0)" } ?? "" }
}

extension JSONWriter {
  /// Writes an image as `GET /images/json` lists it. `sharedSize` is -1 if it was not requested.
  mutating func writeImageSummary(
    _ view: ImageResponseModel, sharedSize: Int64, manifestsOn engine: Engine? = nil, for version: APIVersion
  ) {
    object { writer in
      writer.field("Containers", view.containers)
      if let date = view.image.foreignDate.flatMap({ Timestamp(rfc3339: $0) }) {
        writer.field("Created", date.unixNanoseconds / 1_000_000_000)
      } else {
        writer.field("Created") { $0.writeDate(view.image.created, as: .unixSeconds) }
      }
      writer.field("Id", "sha256:\(view.image.id)")
      if view.labels.isEmpty { writer.writeNullField("Labels") } else { writer.field("Labels", view.labels) }
      writer.field("ParentId", view.image.parentText)
      if let engine, view.isInContainerd {
        writer.writeObjectArray("Manifests", [view.image]) { $0.writeManifest(of: $1, on: engine) }
      }
      writer.field("RepoDigests", view.digests)
      writer.field("RepoTags", view.tags)
      writer.field("SharedSize", sharedSize)
      writer.field("Size", view.image.size)
      // Before API 1.44, the size is repeated as `VirtualSize`.
      if version < APIVersion("1.44") { writer.field("VirtualSize", view.image.size) }
    }
  }

  /// Writes the manifest of the one platform that an engine has of an image.
  ///
  /// **Differs from Docker:** the total leaves out the compressed layers, which a simulated engine does not keep.
  private mutating func writeManifest(of image: Image, on engine: Engine) {
    field("ID", image.digest)
    object("Descriptor") { writer in
      writer.field("mediaType", "application/vnd.oci.image.manifest.v1+json")
      writer.field("digest", image.digest)
    }
    field("Available", true)
    object("Size") { writer in
      writer.field("Content", image.layers.reduce(UInt64(0)) { $0 + $1.downloadSize })
      writer.field("Total", image.size)
    }
    field("Kind", "image")
    object("ImageData") { writer in
      writer.object("Platform") { writer in
        writer.field("architecture", engine.architectureName(of: image))
        writer.field("os", "linux")
      }
      writer.object("Size") { $0.field("Unpacked", image.size) }
      writer.field("Containers", engine.containers.filter { $0.image == image.id }.map(\.id.description))
    }
  }

  /// Writes an image as `GET /images/{name}/json` returns it.
  mutating func writeImage(_ view: ImageResponseModel, for version: APIVersion) {
    let image = view.image
    let keepsEmpty = !version.isAtLeast(minor: 52)
    object { writer in
      writer.field("Id", "sha256:\(image.id)")
      writer.field("RepoTags", view.tags)
      writer.field("RepoDigests", view.digests)
      if keepsEmpty || !image.parentText.isEmpty { writer.field("Parent", image.parentText) }
      if keepsEmpty || !image.comment.isEmpty { writer.field("Comment", image.comment) }
      if let date = image.foreignDate { writer.field("Created", date) } else { writer.field("Created", image.created) }
      if version < APIVersion("1.45") { writer.object("ContainerConfig") { $0.writeEmptyContainerConfig() } }
      if keepsEmpty || !image.dockerVersion.isEmpty { writer.field("DockerVersion", image.dockerVersion) }
      if keepsEmpty || !image.author.isEmpty { writer.field("Author", image.author) }
      writer.field("Architecture", image.architecture ?? MachineArchitecture.default.rawValue)
      writer.field("Os", "linux")
      writer.field("Size", image.size)
      if version < APIVersion("1.44") { writer.field("VirtualSize", image.size) }
      if keepsEmpty || !view.isInContainerd {
        writer.object("GraphDriver") {
          $0.writeGraphDriver(id: image.id.description, isContainer: false, isInContainerd: view.isInContainerd)
        }
      }
      writer.object("RootFS") { writer in
        writer.field("Type", "layers")
        writer.field("Layers", image.layers.map { "sha256:\($0.digest)" })
      }
      writer.object("Metadata") { $0.writeDateOrZeroTime("LastTagTime", view.taggedAt) }
      guard keepsEmpty else { return writer.object("Config") { $0.writeImageConfigWithoutEmptyFields(view) } }
      // Older API versions also get unused container fields. Docker builds this object from a map, so keys are sorted.
      writer.field("Config") { writer in
        writer.writeSortedObject { writer in
          writer.writeImageConfig(view)
          if version < APIVersion("1.50") { writer.writeConstantContainerConfigFields() }
        }
      }
    }
  }

  /// Writes the legacy `ContainerConfig` object, which is always empty.
  private mutating func writeEmptyContainerConfig() {
    for key in ["Hostname", "Domainname", "User"] as [StaticString] { field(key, "") }
    for key in ["AttachStdin", "AttachStdout", "AttachStderr", "Tty", "OpenStdin", "StdinOnce"] as [StaticString] {
      field(key, false)
    }
    writeNullField("Env")
    writeNullField("Cmd")
    field("Image", "")
    writeNullField("Volumes")
    field("WorkingDir", "")
    for key in ["Entrypoint", "OnBuild", "Labels"] as [StaticString] { writeNullField(key) }
  }

  private mutating func writeConstantContainerConfigFields() {
    for key in ["AttachStderr", "AttachStdin", "AttachStdout", "OpenStdin", "StdinOnce", "Tty"] as [StaticString] {
      field(key, false)
    }
    for key in ["Domainname", "Hostname", "Image"] as [StaticString] { field(key, "") }
  }

  /// Writes the image's default container settings, sorted by key.
  private mutating func writeImageConfig(_ view: ImageResponseModel) {
    let config = view.image.config
    writeNonEmptyArrayOrNull("Cmd", strings: config.command)
    writeNonEmptyArrayOrNull("Entrypoint", strings: config.entrypoint)
    writeNonEmptyArrayOrNull("Env", strings: view.image.isLocallyCreated && config.env.isEmpty ? nil : config.env)
    writeExposedPorts(config.exposedPorts)
    if let check = config.healthCheck { object("Healthcheck") { $0.writeHealthCheck(check) } }
    if view.labels.isEmpty { writeNullField("Labels") } else { field("Labels", view.labels) }
    writeNonEmptyArrayOrNull("OnBuild", strings: config.triggers.isEmpty ? nil : config.triggers)
    if let shell = config.shell { field("Shell", shell) }
    writeUnlessEmpty("StopSignal", config.stopSignal ?? "")
    field("User", config.user)
    writeVolumePaths(config.volumes)
    field("WorkingDir", config.workingDirectory)
  }

  /// Writes the image's default container settings as API 1.52 does, in the order of the OCI specification.
  private mutating func writeImageConfigWithoutEmptyFields(_ view: ImageResponseModel) {
    let config = view.image.config
    writeUnlessEmpty("User", config.user)
    writeExposedPorts(config.exposedPorts)
    writeUnlessEmpty("Env", config.env)
    writeUnlessEmpty("Entrypoint", config.entrypoint ?? [])
    writeUnlessEmpty("Cmd", config.command ?? [])
    if !config.volumes.isEmpty { writeVolumePaths(config.volumes) }
    writeUnlessEmpty("WorkingDir", config.workingDirectory)
    writeUnlessEmpty("Labels", view.labels)
    writeUnlessEmpty("StopSignal", config.stopSignal ?? "")
    if let check = config.healthCheck { object("Healthcheck") { $0.writeHealthCheck(check) } }
    writeUnlessEmpty("OnBuild", config.triggers)
    writeUnlessEmpty("Shell", config.shell ?? [])
  }

  /// Writes the untagged names and deleted IDs that an image removal produced.
  mutating func writeImageRemovals(_ removals: [Engine.ImageDeleteResponseItem]) {
    array(removals) { writer, removal in
      writer.object { writer in
        switch removal {
        case .untagged(let name): writer.field("Untagged", name)
        case .deleted(let digest): writer.field("Deleted", digest)
        }
      }
    }
  }
}
