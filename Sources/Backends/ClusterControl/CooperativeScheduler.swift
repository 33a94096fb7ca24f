import NIOConcurrencyHelpers
import OSSupport
import SimBase

/// Provides the two clocks on which a scheduler's tasks can wait: the cluster's clock, which can be paused, and a clock
/// for timeouts, which never pauses.
package protocol SchedulerClock: AnyObject {
  /// The current time on the cluster's clock.
  var now: Instant { get }
  /// The current time on the timeout clock, which keeps running while the cluster's clock is paused.
  var elapsed: Instant { get }

  /// Lets time pass when no task can run. Returns when something may have changed. At the latest, it returns at `alarm`
  /// on the cluster's clock, or at `timeout` on the timeout clock.
  func idle(untilAlarm alarm: Instant?, orTimeout timeout: Instant?)
}

/// Runs blocking code as cooperative tasks. Only one task runs at a time, and it runs until it waits.
///
/// The built-in command-line programs block, so each task has a thread. Of the runnable tasks, the one that has waited
/// longest runs next. With a deterministic clock the order is therefore deterministic, and tasks need no locks. The
/// thread that creates the scheduler is its first task.
package final class CooperativeScheduler {
  private struct WaitingTask {
    let resume: BinarySemaphore
    var alarm: Instant?
    var timeout: Instant?
    let condition: () -> Bool
  }

  /// Signalled by other threads when a task may be able to continue. A real-time clock blocks on it while idle.
  package let wakeup: BinarySemaphore = BinarySemaphore()
  private unowned let clock: any SchedulerClock
  private var queue: [WaitingTask] = []

  package init(_ clock: any SchedulerClock) { self.clock = clock }

  /// Starts a task, which runs once the current task waits.
  package func startTask(_ body: @escaping () -> Void) {
    let resume = BinarySemaphore()
    queue.append(WaitingTask(resume: resume) { true })
    var body: (() -> Void)? = body
    startThread { [self] in
      resume.wait()
      // Release the closure's captures while this task is still the running one.
      body.take()?()
      dequeueRunnableTask().signal()
    }
  }

  /// Suspends the current task and lets other tasks run. The wait ends when the condition holds, when the cluster's
  /// clock reaches `alarm`, or after the `atMost` duration. Returns whether the condition holds.
  @discardableResult
  package func wait(
    until alarm: Instant? = nil, atMost duration: Duration? = nil, for condition: @escaping () -> Bool = { false }
  ) -> Bool {
    if condition() { return true }
    let timeout = duration.map { clock.elapsed + $0 }
    // The only task has nobody to switch to, so it lets time pass itself.
    while queue.isEmpty {
      if hasReached(alarm: alarm, orTimeout: timeout) { return false }
      clock.idle(untilAlarm: alarm, orTimeout: timeout)
      if condition() { return true }
    }
    let own = BinarySemaphore()
    queue.append(WaitingTask(resume: own, alarm: alarm, timeout: timeout, condition: condition))
    dequeueRunnableTask().signal()
    own.wait()
    return condition()
  }

  /// Runs a blocking call on its own thread while other tasks run. The call must not touch state shared with them.
  package func runBlockingCall<Result: Sendable>(_ call: @escaping () -> Result) -> Result {
    let result = NIOLockedValueBox<Result?>(nil)
    startThread { [wakeup] in
      let value = call()
      result.withLockedValue { $0 = value }
      wakeup.signal()
    }
    while true {
      if let value = result.withLockedValue({ $0 }) { return value }
      wait { result.withLockedValue { $0 != nil } }
    }
  }

  private func hasReached(alarm: Instant?, orTimeout timeout: Instant?) -> Bool {
    if let alarm, alarm <= clock.now { return true }
    if let timeout, timeout <= clock.elapsed { return true }
    return false
  }

  private func dequeueRunnableTask() -> BinarySemaphore {
    while true {
      let alarm = queue.compactMap(\.alarm).min()
      let timeout = queue.compactMap(\.timeout).min()
      let now = alarm == nil ? .zero : clock.now
      let elapsed = clock.elapsed
      let ready = queue.firstIndex { task in
        task.alarm.map { $0 <= now } == true || task.timeout.map { $0 <= elapsed } == true || task.condition()
      }
      if let ready { return queue.remove(at: ready).resume }
      clock.idle(untilAlarm: alarm, orTimeout: timeout)
    }
  }
}
