import Engine
import EngineTypes
import SimBase

extension SimulatedAPIResponse {
  /// Returns what `GET /distribution/{name}/json` answered when a captured swarm's image was deployed, so that a client
  /// builds the same spec again. Returns nil for any other image.
  static func capturedDistribution(of image: Image, named reference: ImageReference, config: EngineConfig) -> Self? {
    guard !image.isLocallyCreated, let entry = config.captured?.value.entry(for: reference) else { return nil }
    guard entry.digest != nil || reference.digest != nil else {
      return .errorResponse(APIError(.notFound, "the captured swarm runs \(reference.familiar) without a digest"))
    }
    return .jsonResponse { writer in
      writer.object { writer in
        writer.object("Descriptor") { writer in
          writer.field("mediaType", "application/vnd.oci.image.index.v1+json")
          writer.field("digest", image.digest)
          writer.field("size", DistributionInspectOperation.manifestSize(of: image))
        }
        writer.writeObjectArray("Platforms", entry.platforms) { writer, platform in
          writer.field("architecture", platform["Architecture"].string ?? "")
          writer.field("os", platform["OS"].string ?? "")
        }
      }
    }
  }
}
