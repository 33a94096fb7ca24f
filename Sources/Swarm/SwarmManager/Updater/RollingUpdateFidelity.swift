/// Selects whether rolling updates imitate swarmkit's random ordering and timing, or use a simple fixed order.
public enum RollingUpdateFidelity: Sendable {
  /// Slots are updated in numeric order, and a rollback with no tasks to replace completes immediately. Labs saved in
  /// version 1 of the lab folder format need this mode to replay identically.
  case plain
  /// As on a real swarm: slots are updated in random order (swarmkit iterates over a Go map), and clients see every
  /// rollback start.
  case lifelike
}
