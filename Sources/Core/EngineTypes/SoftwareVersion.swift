/// The leading numbers of a version, as an image tag or a package spells it.
public struct SoftwareVersion: Sendable, Equatable {
  /// The major version first. There is at least one number.
  public let numbers: [Int]

  /// Parses `3`, `v3.1`, `2.33.5-alpine` or `5:29.1.3-1~debian.12`. Returns nil for a name such as `latest`.
  public init?(_ text: String) {
    var rest: Substring = text[...]
    if let colon = rest.firstIndex(of: ":"), UInt(rest[..<colon]) != nil { rest = rest[colon...].dropFirst() }
    if rest.first == "v" || rest.first == "V" { rest = rest.dropFirst() }
    let parts = rest.prefix { !"-+~_".contains($0) }.split(separator: ".", omittingEmptySubsequences: false)
    numbers = parts.compactMap { Int($0) }
    if numbers.count != parts.count { return nil }
  }
}
