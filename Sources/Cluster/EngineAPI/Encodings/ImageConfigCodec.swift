import Engine
import EngineTypes
import SimBase
import Workloads

/// Encodes and decodes an image's config, which is the JSON document whose SHA-256 is the image ID.
///
/// swarmlab adds a field that names the image's simulated behaviour (its persona). Real engines preserve this field but
/// ignore it. An image saved in one lab therefore behaves the same in another.
///
/// **Differs from Docker:** dates are written as if the simulation began in 2026, because they affect the image ID.
///
/// Source: OCI image specification `config.md`; moby/moby `image/image.go`.
enum ImageConfigCodec {
  /// The name of swarmlab's extra field.
  static let extensionFieldName: StaticString = "swarmlab"

  /// Encodes an image's config document. All of the image's layers must have their content.
  static func encodeDocument(of image: Image) -> [UInt8] {
    var writer = JSONWriter()
    writer.object { writer in
      writer.field("architecture", image.architecture ?? MachineArchitecture.default.rawValue)
      writer.writeUnlessEmpty("author", image.author)
      writer.object("config") { $0.writeImageConfigObject(image.config) }
      writer.field("created", image.created)
      writer.writeUnlessEmpty("docker_version", image.dockerVersion)
      writer.writeObjectArray("history", image.history) { writer, step in
        writer.field("created", step.created)
        writer.writeUnlessEmpty("created_by", step.createdBy)
        writer.writeUnlessEmpty("author", step.author)
        writer.writeUnlessEmpty("comment", step.comment)
        writer.writeIfTrue("empty_layer", step.isEmpty)
      }
      writer.field("os", "linux")
      writer.object("rootfs") { writer in
        writer.field("type", "layers")
        writer.field("diff_ids", image.layers.compactMap { $0.content.map { "sha256:\($0.digest)" } })
      }
      writer.object(extensionFieldName) { writer in
        writer.field("persona", image.persona)
        if let tag = image.personaTag { writer.field("tag", tag) }
        if !image.isLocallyCreated && !image.digest.isEmpty { writer.field("digest", image.digest) }
        // Layers from a registry keep the registry's digests and sizes.
        writer.writeObjectArray("layers", image.layers.filter { $0.content?.digest != $0.digest }) { writer, layer in
          writer.field("digest", layer.digest)
          writer.field("size", layer.size)
          writer.field("wire", layer.downloadSize)
        }
      }
    }
    return writer.content.bytesWithFormattedDates(using: .fixed)
  }
}

extension Image {
  /// Returns a copy of this image with its config document encoded, and its ID set to the digest of that document.
  func withComputedID() -> Image {
    var image = self
    // An image derived from a persona's image no longer has the registry's digest.
    image.setConfigJSON([])
    image.setConfigJSON(ImageConfigCodec.encodeDocument(of: image))
    return image
  }
}

extension JSONWriter {
  /// Writes the `config` object of an image's config document. The object has the same fields as a container's config,
  /// although images use few of them.
  mutating func writeImageConfigObject(_ config: ImageConfig) {
    for key in ["Hostname", "Domainname"] as [StaticString] { field(key, "") }
    field("User", config.user)
    for key in ["AttachStdin", "AttachStdout", "AttachStderr"] as [StaticString] { field(key, false) }
    writeExposedPorts(config.exposedPorts)
    for key in ["Tty", "OpenStdin", "StdinOnce"] as [StaticString] { field(key, false) }
    writeNonEmptyArrayOrNull("Env", strings: config.env.isEmpty ? nil : config.env)
    writeNonEmptyArrayOrNull("Cmd", strings: config.command)
    if let check = config.healthCheck { object("Healthcheck") { $0.writeHealthCheck(check) } }
    field("Image", "")
    writeVolumePaths(config.volumes)
    field("WorkingDir", config.workingDirectory)
    writeNonEmptyArrayOrNull("Entrypoint", strings: config.entrypoint)
    writeNonEmptyArrayOrNull("OnBuild", strings: config.triggers.isEmpty ? nil : config.triggers)
    if config.labels.isEmpty {
      writeNullField("Labels")
    } else {
      field("Labels", SortedMap(config.labels.map { ($0.key, $0.value) }))
    }
    writeUnlessEmpty("StopSignal", config.stopSignal ?? "")
    if let shell = config.shell { field("Shell", shell) }
  }
}
