/// A queue of the actions that a state machine emits, in the order in which they must be performed.
///
/// A nested state machine appends to the outbox of the state machine that contains it. An outbox can be reused after it
/// is drained.
public struct Outbox<Order: Sendable>: Sendable {
  /// The pending actions, oldest first.
  public private(set) var actions: [Order] = []

  public init() {}

  public var isEmpty: Bool { actions.isEmpty }

  /// Appends an action.
  public mutating func post(_ action: Order) { actions.append(action) }

  /// Removes and returns all actions, oldest first.
  public mutating func drain() -> [Order] {
    let drained = actions
    actions = []
    return drained
  }
}
