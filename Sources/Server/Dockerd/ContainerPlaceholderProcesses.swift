import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Manages real placeholder processes, one for each simulated container. Running `kill` on a container's `State.Pid`
/// then signals that container instead of an unrelated process.
///
/// Each placeholder is a shell that reports the signals that it receives. It exits when its pipe from this process
/// closes, so it never outlives this process.
final class ContainerPlaceholderProcesses {
  /// The maximum number of placeholder processes. Further containers get process IDs that no real process has.
  private static let limit = 500
  private static let script = """
    for s in HUP INT QUIT USR1 USR2 TERM; do trap "echo $$ $s; again=1" $s; done
    again=1; while [ "$again" ]; do again=; read -r _; done
    """

  private let lifetimePipe: (reading: Int32, writing: Int32)
  private let reports: (reading: Int32, writing: Int32)
  /// The child processes that have not been reaped, whose process IDs therefore cannot have been reused.
  private var children: Set<pid_t> = []

  init() throws(LabError) {
    lifetimePipe = try ChildProcess.makePipe()
    reports = try ChildProcess.makePipe()
    _ = fcntl(reports.reading, F_SETFL, O_NONBLOCK)
  }

  /// Starts a placeholder process and returns its ID, or nil if the limit is reached or spawning fails.
  func spawnProcessReturningPID() -> Int? {
    let commandLine = ["swarmlab-container", "-c", ContainerPlaceholderProcesses.script]
    guard children.count < ContainerPlaceholderProcesses.limit,
      let pid = try? ChildProcess.spawn(
        "/bin/sh", commandLine: commandLine, fileDescriptors: [lifetimePipe.reading, reports.writing, reports.writing])
    else { return nil }
    children.insert(pid)
    return Int(pid)
  }

  /// Sends SIGKILL to a placeholder process, if it belongs to this pool.
  func killProcess(_ pid: Int) { if children.contains(pid_t(pid)) { kill(pid_t(pid), SIGKILL) } }

  /// Returns the signals that the placeholder processes have received since the last call. An exit counts as `KILL`.
  func takeReceivedSignals() -> [(pid: Int, name: String)] {
    let text = String(unsafeUninitializedCapacity: 1 << 16) { max(0, read(reports.reading, $0.baseAddress, $0.count)) }
    var signals: [(pid: Int, name: String)] = []
    for fields in text.split(separator: "\n").map({ $0.split(separator: " ") }) where fields.count == 2 {
      if let pid = Int(fields[0]) { signals.append((pid, String(fields[1]))) }
    }
    while let pid = children.remove(waitpid(-1, nil, WNOHANG)) { signals.append((Int(pid), "KILL")) }
    return signals
  }
}
