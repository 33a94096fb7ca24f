import Engine
import EngineTypes
import SimBase
import Workloads

/// Parses and checks a requested image platform such as `linux/amd64`. Simulated engines have only their own platform.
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

  /// Parses and normalises a platform; nil for an empty string. Throws if it is invalid.
  static func parse(_ text: String) throws(APIError) -> String? {
    if text.isEmpty { return nil }
    let parts = text.lowercased().split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    if parts.count > 3 {
      throw APIError(.invalidParameter, "\(text.goQuoted): cannot parse platform specifier: invalid argument")
    }
    if parts.count > 1 { return parts.joined(separator: "/") }
    if systems.contains(parts[0]) { return "\(parts[0])/amd64" }
    if architectures.contains(parts[0]) { return "linux/\(parts[0])" }
    throw APIError(
      .invalidParameter, "\(text.goQuoted): unknown operating system or architecture: invalid argument")
  }

  /// Throws if the named image is present but does not have the requested platform.
  static func checkLocalImageHasPlatform(_ text: String, imageName name: String, on engine: Engine) throws(APIError) {
    guard let wanted = try parse(text), !isSupportedPlatform(wanted),
      let reference = try? ImageReference(name).withDefaultTag,
      (try? engine.findImage(name)) != nil
    else { return }
    throw APIError(
      .notFound,
      "image with reference \(reference.familiar) was found but its platform (linux/amd64) does not match the specified "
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

  /// Returns whether `platform` names `linux/amd64`, the platform of the simulated engines.
  static func isSupportedPlatform(_ platform: String) -> Bool {
    ["linux/amd64", "linux/x86_64", "linux/x86-64"].contains(platform)
  }
}
