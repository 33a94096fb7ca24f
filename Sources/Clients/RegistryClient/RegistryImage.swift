import Crypto
import EngineTypes
import SimBase

/// An image as its manifests and its configuration describe it. No layer is downloaded.
///
/// Source: opencontainers/image-spec `image-index.md`, `manifest.md`.
package struct RegistryImage {
  /// The digest of the index, or of the manifest if there is no index.
  package let digest: String
  package let platforms: [String]
  /// The defaults for containers on linux/amd64, or else on linux/arm64, or else on the first platform.
  package let config: JSON

  private static let manifestTypes: [String] = [
    "application/vnd.oci.image.index.v1+json", "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.oci.image.manifest.v1+json", "application/vnd.docker.distribution.manifest.v2+json",
  ]
  private static let configTypes: [String] = [
    "application/vnd.oci.image.config.v1+json", "application/vnd.docker.container.image.v1+json",
    "application/octet-stream",
  ]
  private static let manifestByteLimit: Int = 4 << 20
  private static let indexDepthLimit: Int = 3

  package init(_ reference: ImageReference, from session: RegistrySession) throws(RegistryError) {
    /// Gets a document by its tag or digest, and verifies it.
    func fetch(_ name: String, isManifest: Bool) throws(RegistryError) -> (json: JSON, digest: String) {
      let response = try session.get(
        (isManifest ? "manifests/" : "blobs/") + name, of: reference.path,
        accepting: isManifest ? Self.manifestTypes : ["*/*"],
        byteLimit: isManifest ? Self.manifestByteLimit : InputLimits.jsonBytes)
      let actual = "sha256:" + hexText(SHA256.digest(response.body))
      let expected = name.contains(":") ? name : response.header("Docker-Content-Digest") ?? actual
      guard let json = try? JSON.parse(response.body), json.fields != nil else {
        throw .invalid("the answer is not JSON. Check that \(reference.domain) is a registry")
      }
      if json["schemaVersion"].int == 1 { throw .invalid("its manifest has the obsolete schema 1. Push it again") }
      if expected.hasPrefix("sha256:"), expected != actual {
        throw .invalid("what the registry sent does not match its digest \(expected.prefix(19)). Try again")
      }
      return (json, actual)
    }
    session.beginImage()
    let top = try fetch(reference.digest ?? reference.tag ?? "latest", isManifest: true)
    var manifest = top.json
    var listed: [String] = []
    for _ in 0..<Self.indexDepthLimit {
      guard let all = manifest["manifests"].array else { break }
      // BuildKit lists its attestations under the platform unknown/unknown.
      let entries = all.filter { $0["platform"]["os"] != "unknown" }
      listed += entries.compactMap { Self.platformName($0["platform"]) }
      let preferred = ["linux/amd64", "linux/arm64", "linux/"].compactMap { prefix in
        entries.first { Self.platformName($0["platform"])?.hasPrefix(prefix) == true }
      }
      guard let entry = preferred.first ?? entries.first else { throw .invalid("its index lists no image") }
      manifest = try fetch(Self.digest(of: entry), isManifest: true).json
    }
    guard Self.configTypes.contains(manifest["config"]["mediaType"].string ?? "") else {
      throw .invalid("it is not a container image. Check the name and tag")
    }
    let document = try fetch(Self.digest(of: manifest["config"]), isManifest: false).json
    digest = top.digest
    platforms = Set(listed.isEmpty ? [Self.platformName(document)].compactMap { $0 } : listed).sorted()
    config = document["config"]
  }

  /// Returns the digest that a reference has now; nil if the registry does not say. Docker Hub counts no pull for this.
  package static func currentDigest(of reference: ImageReference, from session: RegistrySession) throws(RegistryError)
    -> String?
  {
    session.beginImage()
    let path = "manifests/" + (reference.digest ?? reference.tag ?? "latest")
    do {
      return try session.get(path, of: reference.path, accepting: manifestTypes, byteLimit: 0, isHead: true)
        .header("Docker-Content-Digest")
    } catch {
      if case .unreachable = error { throw error }
      return nil
    }
  }

  private static func digest(of descriptor: JSON) throws(RegistryError) -> String {
    guard let digest = descriptor["digest"].string, digest.wholeMatch(of: /sha256:[0-9a-f]{64}/) != nil else {
      throw .invalid("its manifest has a digest that is not SHA-256. Read it from an engine with --context")
    }
    return digest
  }

  private static func platformName(_ platform: JSON) -> String? {
    let parts = ["os", "architecture", "variant"].compactMap { platform[$0].string }.filter { !$0.isEmpty }
    return parts.count < 2 ? nil : parts.joined(separator: "/")
  }
}
