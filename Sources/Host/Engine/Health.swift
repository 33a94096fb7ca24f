import SimBase

/// A container's health status and recent probe results.
public struct Health: Equatable, Sendable {
  /// The health status of a container that has a health check.
  public enum Status: UInt8, Hashable, Sendable {
    /// No probe has succeeded yet, and the consecutive failures have not reached the retry limit.
    case starting
    /// A probe has succeeded, and the consecutive failures since then have not reached the retry limit.
    case healthy
    /// The number of consecutive failures reached the retry limit.
    case unhealthy

    /// The status as Docker prints it.
    public var text: String {
      switch self {
      case .starting: "starting"
      case .healthy: "healthy"
      case .unhealthy: "unhealthy"
      }
    }
  }

  /// The result of one health probe.
  public struct Result: Hashable, Sendable {
    public var start: Instant
    public var end: Instant
    /// The probe's exit code; -1 if it timed out or could not start.
    public var exitCode: Int32
    /// The probe's output, truncated to 4096 bytes plus an ellipsis.
    public var output: String
  }

  public internal(set) var status = Status.starting
  /// How many probes have failed in a row.
  public internal(set) var failingStreak = 0
  /// The last five probes, oldest first.
  public internal(set) var log: [Result] = []

  public init() {}
}

extension Health: Archivable {
  public mutating func archive(_ a: inout Archive) {
    a.field(&status)
    a.field(&failingStreak)
    a.archiveArray(&log, blank: Result(start: .zero, end: .zero, exitCode: 0, output: "")) { archive, result in
      archive.field(&result.start)
      archive.field(&result.end)
      var code = Int64(result.exitCode)
      archive.field(&code)
      result.exitCode = Int32(truncatingIfNeeded: code)
      archive.field(&result.output)
    }
  }
}
