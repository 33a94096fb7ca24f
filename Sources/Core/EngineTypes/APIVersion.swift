/// A version of the Engine API: `1.51`. Versions compare part by part, and a missing part counts as 0.
///
/// Source: moby/moby `daemon/server/middleware/version.go`, `api/types/versions/compare.go`.
public struct APIVersion: Sendable, Comparable, CustomStringConvertible {
  /// The version as the client wrote it.
  public let description: String
  private let parts: [Int]

  /// Parses a dotted version. A component that is not a number counts as 0, as in Docker.
  public init(_ text: String) {
    description = text
    parts = text.split(separator: ".", omittingEmptySubsequences: false).map { Int($0) ?? 0 }
  }

  /// The newest supported API version. It is also used for a request whose path has no version.
  public static let newest = APIVersion("1.51")
  /// The oldest version that is served.
  public static let oldest = APIVersion("1.24")

  /// Compares two versions component by component.
  public static func < (a: APIVersion, b: APIVersion) -> Bool {
    for index in 0..<max(a.parts.count, b.parts.count) {
      let left = a.component(at: index)
      let right = b.component(at: index)
      if left != right { return left < right }
    }
    return false
  }

  /// Returns whether all components are equal; a missing component counts as 0.
  public static func == (a: APIVersion, b: APIVersion) -> Bool { !(a < b) && !(b < a) }

  private func component(at index: Int) -> Int { index < parts.count ? parts[index] : 0 }

  /// Throws if this API version is not supported.
  public func checkSupported() throws(APIError) {
    if self < .oldest {
      throw APIError(
        .invalidParameter,
        "client version \(description) is too old. Minimum supported API version is \(APIVersion.oldest), "
          + "please upgrade your client to a newer version")
    }
    if self > .newest {
      throw APIError(
        .invalidParameter,
        "client version \(description) is too new. Maximum supported API version is \(APIVersion.newest)")
    }
  }
}
