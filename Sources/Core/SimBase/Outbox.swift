/// A queue of the actions that a state machine emits, in the order in which they must be performed.
///
/// A nested state machine appends to the outbox of the state machine that contains it. An outbox can be reused after it
/// is drained.
public struct Outbox<Order: Sendable>: Sendable {
  @usableFromInline var pending: [Order] = []

  /// The pending actions, oldest first.
  @inlinable
  public var actions: [Order] { pending }

  @inlinable
  public init() {}

  @inlinable
  public var isEmpty: Bool { pending.isEmpty }

  /// Appends an action.
  @inlinable
  public mutating func post(_ action: Order) { pending.append(action) }

  /// Removes and returns all actions, oldest first.
  @inlinable
  public mutating func drain() -> [Order] {
    let drained = actions
    pending = []
    return drained
  }
}
