import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Real processes that stand for those of containers, so that `kill` on a container's `State.Pid` reaches the container and
/// nobody else.
///
/// Each is a shell that reports the signals it gets and waits for the end of a pipe, which comes with the end of this
/// process, however that comes.
final class StandIns {
  /// Containers beyond so many get numbers that no process has.
  private static let limit = 500
  private static let script = """
    for s in HUP INT QUIT USR1 USR2 TERM; do trap "echo $$ $s; again=1" $s; done
    again=1; while [ "$again" ]; do again=; read -r _; done
    """

  private let leash: (reading: Int32, writing: Int32)
  private let reports: (reading: Int32, writing: Int32)
  /// Those that have not been waited for: until then their numbers are nobody else's.
  private var children: Set<pid_t> = []

  init() throws(LabError) {
    (leash, reports) = (try ChildProcess.makePipe(), try ChildProcess.makePipe())
    _ = fcntl(reports.reading, F_SETFL, O_NONBLOCK)
  }

  /// Starts one; nil where there are enough, or the system refuses.
  func start() -> Int? {
    let words = ["swarmlab-container", "-c", StandIns.script]
    guard children.count < StandIns.limit,
      let pid = try? ChildProcess.start("/bin/sh", words, files: [leash.reading, reports.writing, reports.writing])
    else { return nil }
    children.insert(pid)
    return Int(pid)
  }

  /// Ends one.
  func end(_ pid: Int) { if children.contains(pid_t(pid)) { kill(pid_t(pid), SIGKILL) } }

  /// The signals that they have got since this was last asked. One that has ended counts as killed.
  func takeSignals() -> [(pid: Int, name: String)] {
    let text = String(unsafeUninitializedCapacity: 1 << 16) { max(0, read(reports.reading, $0.baseAddress, $0.count)) }
    var signals: [(pid: Int, name: String)] = []
    for words in text.split(separator: "\n").map({ $0.split(separator: " ") }) where words.count == 2 {
      if let pid = Int(words[0]) { signals.append((pid, String(words[1]))) }
    }
    while let pid = children.remove(waitpid(-1, nil, WNOHANG)) { signals.append((Int(pid), "KILL")) }
    return signals
  }
}
