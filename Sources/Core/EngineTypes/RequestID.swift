/// A request at an engine's API, by a number that never repeats.
public struct RequestID: Hashable, Comparable, BitwiseCopyable, Sendable {
  /// Its number.
  public var number: UInt64
  /// The request with this number.
  public init(_ number: UInt64) { self.number = number }
  /// By number.
  public static func < (a: RequestID, b: RequestID) -> Bool { a.number < b.number }
}
