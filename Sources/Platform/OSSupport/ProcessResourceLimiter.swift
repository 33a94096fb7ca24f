import Synchronization

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Limits this process's CPU and memory use, without needing privileges.
///
/// The system sends a signal each time the process has used a fixed amount of CPU time, so an idle process has no
/// overhead. The signal handler sleeps if the process has exceeded its CPU limit, and aborts the process if it has
/// exceeded its memory limit.
package enum ProcessResourceLimiter {
  private static let slice: Int64 = 20_000_000
  private static let memoryLimit: Atomic<Int> = Atomic(.max)
  /// The PID of the parent process if this process must exit together with its parent; otherwise 0.
  private static let parent: Atomic<Int32> = Atomic(0)
  /// The minimum wall-clock time, in nanoseconds, between two CPU timer signals. If the process uses up its slice of
  /// CPU time sooner, it sleeps to stay within the CPU limit.
  private static let slicePeriod: Atomic<Int64> = Atomic(0)
  private static let allowedLead: Atomic<Int64> = Atomic(0)
  /// The monotonic clock time until which the process must sleep to keep its average CPU use within the limit.
  private static let earnedAt: Atomic<Int64> = Atomic(0)

  /// Starts enforcing the memory and CPU limits. The first `burstSeconds` of CPU time may be used at full speed.
  package static func start(memoryBytes: Int, cpuPercent: Int, burstSeconds: Int, endsWithParent: Bool) {
    parent.store(endsWithParent ? getppid() : 0, ordering: .relaxed)
    // On Linux, a process inherits its parent's peak memory figure.
    memoryLimit.store(max(memoryBytes, peakMemory + 16 << 20), ordering: .relaxed)
    slicePeriod.store(slice * 100 / Int64(cpuPercent), ordering: .relaxed)
    allowedLead.store(Int64(burstSeconds) * 1_000_000_000 * 100 / Int64(cpuPercent), ordering: .relaxed)
    // Call once outside the handler, so that lazy statics are initialised before a signal arrives.
    enforceCPUAndMemoryLimits()
    var action = sigaction()
    #if canImport(Darwin)
      action.__sigaction_u.__sa_handler = { _ in ProcessResourceLimiter.enforceCPUAndMemoryLimits() }
    #else
      action.__sigaction_handler.sa_handler = { _ in ProcessResourceLimiter.enforceCPUAndMemoryLimits() }
    #endif
    action.sa_flags = SA_RESTART
    sigaction(SIGPROF, &action, nil)
    var timer = itimerval()
    timer.it_interval.tv_usec = .init(slice / 1_000)
    timer.it_value = timer.it_interval
    #if canImport(Darwin)
      setitimer(ITIMER_PROF, &timer, nil)
    #else
      setitimer(__itimer_which_t(ITIMER_PROF.rawValue), &timer, nil)
    #endif
  }

  /// Enforces the CPU and memory limits. It runs in a signal handler, so it must not allocate or lock.
  private static func enforceCPUAndMemoryLimits() {
    let savedError = errno
    defer { errno = savedError }
    let parent = parent.load(ordering: .relaxed)
    if parent != 0, parent != getppid() { _exit(1) }
    if peakMemory > memoryLimit.load(ordering: .relaxed) {
      let message: StaticString = "swarmlab: this process is beyond its memory limit, and ends\n"
      write(STDERR_FILENO, message.utf8Start, message.utf8CodeUnitCount)
      abort()
    }
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    let now = Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    _ = earnedAt.max(now, ordering: .relaxed)
    let earned = earnedAt.add(slicePeriod.load(ordering: .relaxed), ordering: .relaxed).newValue
    let excess = earned - now - allowedLead.load(ordering: .relaxed)
    if excess <= 0 { return }
    var pause = timespec(tv_sec: Int(excess / 1_000_000_000), tv_nsec: Int(excess % 1_000_000_000))
    nanosleep(&pause, nil)
  }

  private static var peakMemory: Int {
    var usage = rusage()
    #if canImport(Darwin)
      getrusage(RUSAGE_SELF, &usage)
      return usage.ru_maxrss
    #else
      getrusage(RUSAGE_SELF.rawValue, &usage)
      return usage.ru_maxrss << 10
    #endif
  }
}
