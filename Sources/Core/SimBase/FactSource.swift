/// Where a fact about a user's system comes from, such as the folder in which a service keeps its data.
public struct FactSource: Hashable, Sendable, CustomStringConvertible {
  /// The cases are ordered from the weakest to the strongest. The raw values appear in reports.
  public enum Kind: String, CaseIterable, Sendable {
    /// Nothing is known, so a default applies.
    case unknown
    /// Concluded from a name or a pattern, or assumed without a check.
    case guessed
    /// Taken from the catalogue of common images.
    case catalogued
    /// Read from the image's configuration or its Dockerfile.
    case image
    /// Written by the user, in a stack file, an experiment file or a flag.
    case stated
    /// Measured on real containers, or read from a real swarm.
    case observed
  }

  public let kind: Kind
  /// The evidence, as a phrase for a report: `it can write to /data`.
  public var detail: String

  public init(_ kind: Kind, _ detail: String = "") {
    self.kind = kind
    self.detail = detail
  }

  public static let unknown: FactSource = FactSource(.unknown)

  public var description: String {
    let name = kind == .image ? "read from the image" : kind.rawValue
    return detail.isEmpty ? name : "\(name): \(detail)"
  }
}
