import SimBase

/// Stores the leader components on the heap, and remembers whether they are idle.
///
/// Most of a leader's events are Raft ticks and heartbeat replies, which do not concern the components. While these are
/// idle, the manager does not ask each of them for its output, writes and deadline.
struct LeaderComponentBox: Sendable {
  private var box: CopyOnWriteBox<LeaderComponents>
  /// Whether the components are known to have no output and nothing to write. Any mutation of `value` resets it.
  private(set) var isIdle: Bool = false
  /// The components' earliest deadline. It is valid only while they are idle.
  private var idleDeadline: Instant?

  init(_ components: LeaderComponents) { box = CopyOnWriteBox(components) }

  var value: LeaderComponents {
    unsafeAddress { box.address }
    _modify {
      isIdle = false
      yield &box.value
    }
  }

  /// Records that the components have no output and nothing to write.
  mutating func markIdle() {
    idleDeadline = box.value.findEarliestDeadline()
    isIdle = true
  }

  /// Returns the earliest time at which a component must be woken.
  mutating func findEarliestDeadline() -> Instant? { isIdle ? idleDeadline : box.value.findEarliestDeadline() }
}
