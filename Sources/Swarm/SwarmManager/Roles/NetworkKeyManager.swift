import SimBase
import SwarmModel
import SwarmStore

/// Rotates the encryption keys of overlay networks. The first leader creates three keys for each subsystem that needs
/// them. Each subsystem gets one more key after every 12 h without a leader change.
///
/// Only the keys' logical clock is stored. The keys are derived from the cluster's secret and that clock, and the
/// simulation never decrypts with them.
///
/// Source: moby/swarmkit `manager/keymanager/keymanager.go`.
public struct NetworkKeyManager: LeaderOnlyComponent {
  static let rotation = Duration.hours(12)
  static let subsystems: UInt64 = 2
  static let keysPerSubsystem: UInt64 = 3

  private var dueAt: Instant?
  private var isDue = false

  public init() {}

  /// Schedules the first keys if there are none, and starts the 12 h rotation timer.
  public mutating func start(with store: Store, at now: Instant, rng: inout SeededRNG) {
    dueAt = now + NetworkKeyManager.rotation
    isDue = store.cluster.map { $0.value.encryptionKeyClock == 0 } ?? true
  }

  /// Does nothing, because store events do not affect the keys.
  public mutating func handleStoreEvent(_ event: StoreEvent, in store: Store, at now: Instant, rng: inout SeededRNG) {}

  /// The time of the next key rotation.
  public var nextDeadline: Instant? { dueAt }

  /// Marks a key rotation as due once its time has come.
  public mutating func handleDeadline(in store: Store, at now: Instant, rng: inout SeededRNG) {
    guard let due = dueAt, due <= now else { return }
    dueAt = due + NetworkKeyManager.rotation
    isDue = true
  }

  /// Whether new keys are due.
  public var wantsToWrite: Bool { isDue }

  /// Advances the cluster's `encryptionKeyClock` by one for each new network encryption key.
  public mutating func writeChanges(_ tx: inout Transaction, rng: inout SeededRNG) {
    guard var cluster = tx.store.cluster?.value else { return }
    isDue = false
    if cluster.encryptionKeyClock == 0 {
      cluster.encryptionKeyClock =
        1 + rng.nextBelow(65_536) + NetworkKeyManager.subsystems * NetworkKeyManager.keysPerSubsystem
    } else {
      cluster.encryptionKeyClock += NetworkKeyManager.subsystems
    }
    tx.put(cluster)
  }
}
