/// Selects whether rolling updates imitate swarmkit's random ordering and timing, or use a simple fixed order.
public enum RollingUpdateRealismLevel: Sendable {
  /// Slots are updated in numeric order, and a rollback with nothing to replace completes immediately. Early versions
  /// of swarmlab (lab folder format 1) behaved this way, so their recorded labs are replayed in this mode.
  case plain
  /// As on a real swarm: slots are updated in random order (swarmkit iterates over a Go map), and clients see every
  /// rollback start.
  case lifelike
}
