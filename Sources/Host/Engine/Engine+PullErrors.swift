import EngineTypes
import SimBase

extension Engine {
  /// Returns the message of a failed pull in the words of this engine's image store.
  ///
  /// Source: moby/moby `daemon/containerd/image_pull.go`; containerd `core/remotes/docker/resolver.go`.
  public func message(ofPullError error: EngineError, for reference: ImageReference) -> String {
    guard config.daemon.usesContainerdImageStore else { return error.message }
    let tag: String = reference.tag ?? "latest"
    let name: String = "\(reference.domain)/\(reference.path)" + (reference.digest.map { "@\($0)" } ?? ":\(tag)")
    let cause: String
    switch error {
    case .manifestUnknown:
      cause = "\(name): not found"
    case .pullDenied where reference.path.hasPrefix("lab/"):
      // The lab's own images are all public, so their registry has no reason to hide a missing one.
      cause = "\(name): not found"
    case .pullDenied(let repository):
      return "pull access denied for \(repository), repository does not exist or may require 'docker login'"
    case .noCredentials:
      cause =
        "pull access denied, repository does not exist or may require authorization: authorization failed: "
        + "no basic auth credentials"
    case .registryUnreachable, .registryRefused, .registrySpeaksNoTLS:
      // The network's error is the same, but containerd begins with another request.
      let url = "https://\(reference.domain)/v2/\(reference.path)/manifests/\(reference.digest ?? tag)"
      cause = "failed to do request: Head \"\(url)\"" + (error.message.split(separator: "\"").last ?? "")
    default:
      return error.message
    }
    return "failed to resolve reference \"\(name)\": \(cause)"
  }
}
