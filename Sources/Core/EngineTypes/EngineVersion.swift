/// A release of Docker Engine that a node can run. ``EngineRelease`` has the table of their differences.
public enum EngineVersion: String, Sendable, CaseIterable, Comparable, CustomStringConvertible {
  case v28 = "28.5"
  case v29 = "29.7"

  /// The version of a node for which none is chosen.
  public static let `default`: EngineVersion = .v28
  public static let newest: EngineVersion = .v29

  /// The major and minor version: `29.7`.
  public var description: String { rawValue }

  /// The `dockerd` flag that installs this version on a simulated machine.
  public var daemonFlag: String { "--lab-engine-version=\(rawValue)" }

  public static func < (a: EngineVersion, b: EngineVersion) -> Bool { a.release.major < b.release.major }

  /// Finds the simulated version nearest to `text`, or returns nil if that is no version.
  ///
  /// It accepts the spellings of tags and packages: `29`, `v28.5.2`, `20.10.24+dfsg1`, `5:29.1.3-1~debian.12`.
  public init?(nearestTo text: String) {
    guard let major = SoftwareVersion(text)?.numbers.first else { return nil }
    self = Self.allCases.last { $0.release.major <= major } ?? .v28
  }

  /// Returns the sentence that says that this version stands in for `text`, or nil if `text` names this version.
  public func substitutionNote(for text: String) -> String? {
    if let wanted = SoftwareVersion(text), SoftwareVersion(release.number)?.numbers.starts(with: wanted.numbers) == true
    {
      return nil
    }
    return "Docker \(text) is not simulated; the nearest version, \(release.number), is used instead."
  }
}
