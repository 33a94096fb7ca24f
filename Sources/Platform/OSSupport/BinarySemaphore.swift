import NIOConcurrencyHelpers
import SimBase

/// Lets one thread wake another. Several signals before a wait count as one.
package final class BinarySemaphore: Sendable {
  private let lock: ConditionLock<Bool> = ConditionLock(value: false)

  package init() {}

  package func signal() {
    lock.lock()
    lock.unlock(withValue: true)
  }

  package func wait() {
    lock.lock(whenValue: true)
    lock.unlock(withValue: false)
  }

  /// Waits for a signal for at most `duration`. Returns false on timeout.
  @discardableResult
  package func waitUntilSignaled(atMost duration: Duration) -> Bool {
    guard lock.lock(whenValue: true, timeoutSeconds: Double(max(0, duration.nanoseconds)) / 1e9) else { return false }
    lock.unlock(withValue: false)
    return true
  }
}
