/// How a leader's updates settle what swarmkit leaves to chance.
public enum UpdateManner: Sendable {
  /// Slots in the order of their numbers, and a rollback without any is complete at once. So went the histories of format 1.
  case plain
  /// As seen on a real swarm: slots in another order each time (they come out of a map of Go's), and a client sees every
  /// rollback begin.
  case lifelike
}
