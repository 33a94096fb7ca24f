/// Selects whether rolling updates imitate swarmkit's random ordering and timing, or use a simple fixed order.
public enum RollingUpdateRealismLevel: Sendable {
  /// Slots are updated in numeric order, and a rollback with no tasks to replace completes immediately. This mode is
  /// used to replay labs that were saved in lab folder format 1.
  case plain
  /// As on a real swarm: slots are updated in random order (swarmkit iterates over a Go map), and clients see every
  /// rollback start.
  case lifelike
}
