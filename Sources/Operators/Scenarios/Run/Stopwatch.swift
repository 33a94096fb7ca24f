import OSSupport
import SimBase

/// Measures real time from its creation. Only JUnit reports show that time, and no result depends on it.
package struct Stopwatch: Sendable {
  private let startNanoseconds: Int64 = SystemTimeSource.system.monotonic()

  package init() {}

  package var elapsed: Duration { .nanoseconds(SystemTimeSource.system.monotonic() - startNanoseconds) }
}
