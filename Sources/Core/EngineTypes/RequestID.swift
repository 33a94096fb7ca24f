/// The unique ID of an Engine API request.
public struct RequestID: Hashable, Comparable, BitwiseCopyable, Sendable {
  public var number: UInt64
  public init(_ number: UInt64) { self.number = number }
  public static func < (a: RequestID, b: RequestID) -> Bool { a.number < b.number }
}
