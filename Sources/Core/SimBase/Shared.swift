/// A reference to a large immutable value, such as a spec, a committed object, a log entry or an image layer.
///
/// It has value semantics, because its content is a `let`.
public final class Shared<Value: Sendable>: Sendable {
  public let value: Value

  @inlinable
  public init(_ value: Value) { self.value = value }
}

extension Shared: Equatable where Value: Equatable {
  /// Compares the contents, skipping the comparison if both are the same instance.
  @inlinable
  public static func == (a: Shared, b: Shared) -> Bool { a === b || a.value == b.value }
}
