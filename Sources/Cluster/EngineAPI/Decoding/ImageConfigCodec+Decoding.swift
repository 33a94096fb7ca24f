import Engine
import EngineTypes
import SimBase
import Workloads

extension ImageConfigCodec {
  /// swarmlab's extra field in an image config, which names the image's simulated behaviour (its persona).
  struct PersonaMetadata {
    var persona: String
    var tag: String?
    /// The image's registry digest, if it came from a registry.
    var digest: String?
    /// The layers of the base image, each with its registry digest, its size and its download size.
    var layers: [(digest: String, size: UInt64, wire: UInt64)]

    init?(_ document: JSON) {
      let fields = document[extensionFieldName.description]
      guard let name = fields["persona"].string else { return nil }
      persona = name
      tag = fields["tag"].string
      digest = fields["digest"].string
      layers = (fields["layers"].array ?? []).map {
        ($0["digest"].string ?? "", UInt64(max(0, $0["size"].int ?? 0)), UInt64(max(0, $0["wire"].int ?? 0)))
      }
    }
  }

  /// Decodes the history entries of an image config.
  static func decodeHistory(_ document: JSON) -> [Image.HistoryEntry] {
    (document["history"].array ?? []).map { step in
      Image.HistoryEntry(
        created: parseDate(step["created"]), createdBy: step["created_by"].string ?? "",
        comment: step["comment"].string ?? "", author: step["author"].string ?? "",
        isEmpty: step["empty_layer"].bool ?? false)
    }
  }

  /// Parses an RFC 3339 date in an image config.
  static func parseDate(_ json: JSON) -> Instant {
    json.string.flatMap { Timestamp(rfc3339: $0) }.map(VirtualTimeEpoch.fixed.instant) ?? .zero
  }

  /// Returns the layer digests of an image config, without `sha256:`.
  static func decodeLayerDigests(_ document: JSON) -> [String] {
    (document["rootfs"]["diff_ids"].array ?? []).compactMap { $0.string.map { String($0.dropFirst(7)) } }
  }
}

extension ImageConfig {
  /// Decodes the settings in an image config or a commit request.
  init(_ json: JSON) throws(JSONDecodingError) {
    let fields = try JSONObjectDecoder(json, goType: "container.Config")
    let config = try ContainerConfig(fields)
    self.init(config)
    triggers = try fields.decodeStrings("OnBuild")
    shell = try fields.decodeOptionalStrings("Shell")
  }

  /// Decodes the settings from a real engine's image inspect output; nil if they are invalid.
  public init?(inspectOutput json: JSON) { try? self.init(json) }

  /// Creates an image config from a container's config, copying the settings that both have.
  init(_ config: ContainerConfig) {
    self.init()
    user = config.user
    exposedPorts = config.exposedPorts
    env = config.env
    entrypoint = config.entrypoint
    command = config.command
    volumes = config.volumes
    workingDirectory = config.workingDirectory
    stopSignal = config.stopSignal
    healthCheck = config.healthCheck
    labels = config.labels.map { Label($0.key, $0.value) }
  }
}
