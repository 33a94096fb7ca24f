#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Measures this process's wall time, CPU time and memory.
enum BenchmarkClock {
  /// Monotonic time in seconds.
  static var wall: Double { readClockSeconds(CLOCK_MONOTONIC) }
  /// The CPU time that this process has used, in seconds.
  static var cpu: Double { readClockSeconds(CLOCK_PROCESS_CPUTIME_ID) }

  private static func readClockSeconds(_ clock: clockid_t) -> Double {
    var time = timespec()
    clock_gettime(clock, &time)
    return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
  }

  /// This process's resident memory in bytes; nil if the system does not report it.
  static var resident: Int? {
    guard let file = fopen("/proc/self/statm", "r") else { return nil }
    defer { fclose(file) }
    var buffer = [CChar](repeating: 0, count: 128)
    guard fgets(&buffer, 128, file) != nil else { return nil }
    let fields = buffer.map { UInt8(bitPattern: $0) }.split(separator: UInt8(ascii: " "))
    return fields.count > 1 ? Int(String(decoding: fields[1], as: UTF8.self)).map { $0 * Int(getpagesize()) } : nil
  }

  /// The number of calls to `time` so far.
  nonisolated(unsafe) private(set) static var sections: Int = 0

  /// Runs `body` and returns its result with the wall and CPU seconds that it took.
  static func time<Result>(_ body: () throws -> Result) throws -> (result: Result, wall: Double, cpu: Double) {
    sections += 1
    let wall = BenchmarkClock.wall
    let cpu = BenchmarkClock.cpu
    var result: Result?
    try runCountingInstructions { result = try body() }
    guard let result else { preconditionFailure("the work did not run") }
    return (result, BenchmarkClock.wall - wall, BenchmarkClock.cpu - cpu)
  }
}

/// Runs `body` under a fixed symbol name, so that callgrind can count the instructions of just that code. Callgrind
/// matches any symbol that contains the name, because the optimiser makes copies of this function.
@_silgen_name("swarmlab_timed") @inline(never) @_optimize(none)
func runCountingInstructions(_ body: () throws -> Void) throws { try body() }
