/// A point in virtual time: nanoseconds since the simulation started.
///
/// The simulation has no wall-clock dates. The server converts instants to dates using a `VirtualTimeEpoch`.
public struct Instant: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// Nanoseconds since the simulation started.
  public var nanoseconds: Int64

  public init(nanoseconds: Int64) { self.nanoseconds = nanoseconds }

  /// The start of the simulation.
  public static let zero = Instant(nanoseconds: 0)
  /// An instant later than any event in a simulation.
  public static let distantFuture = Instant(nanoseconds: .max)

  public static func < (a: Instant, b: Instant) -> Bool { a.nanoseconds < b.nanoseconds }
  /// Returns the instant `d` after `a`. A sum that overflows gives `distantFuture`.
  public static func + (a: Instant, d: Duration) -> Instant {
    Instant(nanoseconds: a.nanoseconds.saturatingAdd(d.nanoseconds))
  }
  /// The moment `d` before `a`.
  public static func - (a: Instant, d: Duration) -> Instant {
    Instant(nanoseconds: a.nanoseconds.saturatingSubtract(d.nanoseconds))
  }
  /// The time from `b` to `a`.
  public static func - (a: Instant, b: Instant) -> Duration {
    Duration(nanoseconds: a.nanoseconds.saturatingSubtract(b.nanoseconds))
  }
  public static func += (a: inout Instant, d: Duration) { a = a + d }

  /// The instant as seconds with nine decimal places, such as `12.000050000`, as shown in traces.
  public var description: String {
    let fraction = String(nanoseconds % 1_000_000_000)
    return "\(nanoseconds / 1_000_000_000).\(String(repeating: "0", count: max(0, 9 - fraction.count)))\(fraction)"
  }
}

/// The earlier of two deadlines, where nil means "never".
public func earliest(_ a: Instant?, _ b: Instant?) -> Instant? {
  guard let a else { return b }
  guard let b else { return a }
  return a < b ? a : b
}
