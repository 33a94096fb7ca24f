import GuestCLI
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Lets the threads of a desk take turns: one runs, and hands the baton on only while it waits.
///
/// The built-in command lines block, so each needs a thread. With the baton nothing else in this room needs a lock. The
/// thread that makes it has it.
final class Baton {
  private let lock = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
  private let bell = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)

  init() {
    pthread_mutex_init(lock, nil)
    pthread_cond_init(bell, nil)
    pthread_mutex_lock(lock)
  }

  deinit {
    lock.deallocate()
    bell.deallocate()
  }

  /// The time on the wall, from some moment on.
  var now: Instant { Instant(nanoseconds: WallClock.system.monotonic()) }

  /// Does something on a thread of its own, once the baton is free.
  func start(_ body: @escaping () -> Void) { startThread { self.holding(body) } }

  /// Lets the others run until something is so, or so much wall time has passed; whether it is so.
  @discardableResult
  func wait(atMost span: Duration = .hours(100_000), until isDone: () -> Bool = { false }) -> Bool {
    let end = now + span
    pthread_cond_broadcast(bell)
    while !isDone() {
      if now >= end { return false }
      let date = WallClock.system.date().unixNanoseconds + (end - now).nanoseconds
      var limit = timespec(tv_sec: Int(date / 1_000_000_000), tv_nsec: Int(date % 1_000_000_000))
      pthread_cond_timedwait(bell, lock, &limit)
    }
    return true
  }

  /// Lets the others run during a call that blocks. It must touch nothing that they see.
  func aside<Result, Failure>(_ call: () throws(Failure) -> Result) throws(Failure) -> Result {
    release()
    defer { pthread_mutex_lock(lock) }
    return try call()
  }

  /// Takes the baton for a while, on a thread that does not have it.
  func holding(_ body: () -> Void) {
    pthread_mutex_lock(lock)
    body()
    release()
  }

  private func release() {
    pthread_cond_broadcast(bell)
    pthread_mutex_unlock(lock)
  }
}
