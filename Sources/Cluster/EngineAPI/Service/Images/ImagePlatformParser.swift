import Engine
import EngineTypes
import SimBase
import Workloads

/// Parses and checks a requested image platform such as `linux/amd64`.
///
/// Source: containerd/platforms `platforms.go` (`Parse`); moby/moby `daemon/images/image.go` (`GetImage`).
enum ImagePlatformParser {
  private static let systems = [
    "aix", "android", "darwin", "dragonfly", "freebsd", "illumos", "linux", "netbsd", "openbsd", "plan9", "solaris",
    "windows",
  ]
  private static let architectures = [
    "386", "aarch64", "amd64", "arm", "arm64", "armel", "armhf", "i386", "loong64", "mips", "mips64", "mips64le",
    "mipsle", "ppc64", "ppc64le", "riscv64", "s390x", "wasm", "x86-64", "x86_64",
  ]
  private static let aliases: SortedMap<String, String> = [
    "aarch64": "arm64", "armel": "arm", "armhf": "arm", "i386": "386", "x86-64": "amd64", "x86_64": "amd64",
  ]

  /// Parses the platform of a pull.
  static func parseRequest(_ text: String, on engine: Engine) throws(APIError) -> RequestedPlatform {
    guard let platform = try parse(text) else { return .native }
    return .exactly(os: platform.os, architecture: platform.architecture ?? engine.architecture.rawValue)
  }

  /// Parses and normalises a platform; nil for an empty string. Throws if it is invalid.
  static func parse(_ text: String) throws(APIError) -> (os: String, architecture: String?)? {
    if text.isEmpty { return nil }
    let parts = text.lowercased().split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    if parts.count > 3 || text.contains(",") {
      throw APIError(.invalidParameter, "\(text.goQuoted): cannot parse platform specifier: invalid argument")
    }
    if parts.count > 1 { return (parts[0], aliases[parts[1]] ?? parts[1]) }
    if systems.contains(parts[0]) { return (parts[0], nil) }
    if architectures.contains(parts[0]) { return ("linux", aliases[parts[0]] ?? parts[0]) }
    throw APIError(
      .invalidParameter, "\(text.goQuoted): unknown operating system or architecture: invalid argument")
  }

  /// Throws if the named image is present but does not have the requested platform.
  static func checkLocalImageHasPlatform(_ text: String, imageName name: String, on engine: Engine) throws(APIError) {
    guard case .exactly(let os, let architecture) = try parseRequest(text, on: engine),
      let reference = try? ImageReference(name).withDefaultTag,
      let image = try? engine.findImage(name)
    else { return }
    let wanted = "\(os)/\(architecture)"
    let actual = "linux/" + engine.architectureName(of: image)
    if wanted == actual { return }
    throw APIError(
      .notFound,
      "image with reference \(reference.familiar) was found but its platform (\(actual)) does not match the specified "
        + "platform (\(wanted))")
  }

  /// Returns the error in a platform given as a JSON object such as `{"os":"linux"}`; nil if it is valid.
  static func validationError(ofPlatformJSON text: String) -> APIError? {
    if text.isEmpty { return nil }
    do {
      _ = try JSONObjectDecoder(try JSON.parse(text), goType: "v1.Platform")
      return nil
    } catch let error as JSONError {
      return APIError(.invalidParameter, "failed to parse platform: \(error.message)")
    } catch {
      return APIError(
        .invalidParameter, "failed to parse platform: json: cannot unmarshal into Go value of type v1.Platform")
    }
  }
}
