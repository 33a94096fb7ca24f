/// Selects how rolling updates behave where swarmkit is nondeterministic.
public enum RollingUpdateFidelity: Sendable {
  /// Slots are updated in numeric order, and a rollback with nothing to replace completes immediately. This is used to
  /// replay labs that were recorded in format 1.
  case plain
  /// As on a real swarm: slots are updated in random order (swarmkit iterates over a Go map), and clients see every
  /// rollback start.
  case lifelike
}
