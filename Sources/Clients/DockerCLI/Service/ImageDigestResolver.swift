import EngineTypes
import SimBase

/// Pins a service's image to a digest, so that every node runs the same image.
///
/// Source: docker/docker `client/service_create.go` (`resolveContainerSpecImage`, `digestWarning`).
enum ImageDigestResolver {
  /// Adds the default tag to the task's image if it has none. If `queryRegistry` is true, also sets the image's digest
  /// and platforms from the registry. Returns a warning if that query fails.
  static func pinImageDigestReturningWarning(
    in task: inout GoValue, queryRegistry asksRegistry: Bool, authorization: String?, engine: DaemonClient
  )
    -> String?
  {
    guard var image = task["ContainerSpec"]["Image"].string else { return nil }
    if var reference = try? ImageReference(image) {
      reference = reference.withDefaultTag
      image = reference.familiar
      task["ContainerSpec"]["Image"] = .string(image)
    }
    if !asksRegistry { return nil }
    let headers = authorization.map { [HTTPHeader("X-Registry-Auth", $0)] } ?? []
    guard
      let answer = try? engine.send(method: "GET", path: "/distribution/\(pathEscaped(image))/json", headers: headers),
      let document = try? JSON.parse(answer.body)
    else { return unpinnedImageWarning(image) }
    if var reference = try? ImageReference(image), reference.digest == nil {
      reference.digest = document["Descriptor"]["digest"].string
      task["ContainerSpec"]["Image"] = .string(reference.familiar)
    }
    let platforms = document["Platforms"].array ?? []
    if !platforms.isEmpty {
      let type = GoType.structure(engineStructs["swarm.Platform"])
      task["Placement"]["Platforms"] = .slice(
        type,
        platforms.map { platform in
          var result = type.zero
          let architecture = platform["architecture"].string ?? ""
          // Nodes name arm with its variant; a plain "arm" would match none.
          result["Architecture"] = .string(architecture.lowercased() == "arm" ? "" : architecture)
          result["OS"] = .string(platform["os"].string ?? "")
          return result
        })
    }
    return nil
  }

  private static func unpinnedImageWarning(_ image: String) -> String {
    """
    image \(image) could not be accessed on a registry to record
    its digest. Each node will access \(image) independently,
    possibly leading to different nodes running different
    versions of the image.

    """
  }
}
