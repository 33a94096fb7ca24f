import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The real monotonic and calendar clocks, as a value that tests can replace.
public struct SystemTimeSource: Sendable {
  /// Returns monotonic nanoseconds, excluding time during which the machine sleeps.
  public var monotonic: @Sendable () -> Int64
  /// Returns the current date.
  public var date: @Sendable () -> Timestamp

  public init(monotonic: @escaping @Sendable () -> Int64, date: @escaping @Sendable () -> Timestamp) {
    self.monotonic = monotonic
    self.date = date
  }

  /// The system's clocks.
  public static let system = SystemTimeSource(
    monotonic: {
      #if canImport(Darwin)
        currentNanoseconds(from: CLOCK_UPTIME_RAW)
      #else
        currentNanoseconds(from: CLOCK_MONOTONIC)
      #endif
    },
    date: { Timestamp(unixNanoseconds: currentNanoseconds(from: CLOCK_REALTIME)) })

  private static func currentNanoseconds(from clock: clockid_t) -> Int64 {
    var time = timespec()
    clock_gettime(clock, &time)
    return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
  }
}
