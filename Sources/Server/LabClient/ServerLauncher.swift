import LabStore
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Starts the process that serves a lab in the background.
///
/// The child is this same program with the hidden verb `serve`, in a session of its own, so that closing the terminal does
/// not end it; its words go to the lab's log, and over a pipe (descriptor 3) it says how its start goes on: lines
/// `progress TEXT` and `remark TEXT`, then `ready` or `failed TEXT`. It inherits the hold on the lab (descriptor 4).
public struct ServerLauncher {
  private let folder: LabFolder
  /// The child's arguments.
  private let words: [String]

  /// The descriptor over which a server reports to whoever started it.
  public static let reportDescriptor: Int32 = 3

  /// A launcher of this lab's server.
  public init(_ folder: LabFolder, allowingOtherUsers: Bool = false) {
    self.init(folder, words: ["serve", "--name", folder.name] + (allowingOtherUsers ? ["--allow-other-users"] : []))
  }

  /// A launcher of another server that has a folder, a log and a lock as a lab has.
  package init(_ folder: LabFolder, words: [String]) { (self.folder, self.words) = (folder, words) }

  /// Starts the server and waits until clients can come. `progress` gets what a long start has to say, `remark` what a person
  /// should know of how the lab came back. After ^C the server goes on by itself.
  public func launch(_ hold: LabLock, progress: (String) -> Void, remark: (String) -> Void) throws(LabError) {
    func start() throws(LabError) {
      try launchOnce(hold, progress: progress, remark: remark)
      _ = try ControlClient(folder).get("/clock")
    }
    // Each crash makes the next start more careful (`LabOpening.recoverFromCrashes`).
    for _ in 0...LabOpening.rollbackSteps.count {
      let crashesBefore = folder.crashes
      do { return try start() } catch {
        if folder.crashes == crashesBefore || !Files.exists(folder.formedPath) { throw error }
      }
    }
    try start()
  }

  /// Starts the server once, and waits until it says that it is ready.
  package func launchOnce(_ hold: LabLock, progress: (String) -> Void, remark: (String) -> Void) throws(LabError) {
    let (reading, writing) = try ChildProcess.makePipe()
    defer { close(reading) }
    let child = try spawn(report: writing, hold)
    var pending: [UInt8] = []
    while let more = try readMore(reading) {
      pending += more
      while let end = pending.firstIndex(of: 0x0A) {
        let line = String(decoding: pending[..<end], as: UTF8.self)
        pending.removeSubrange(...end)
        if line == "ready" { return }
        if line.hasPrefix("progress ") { progress(String(line.dropFirst(9))) }
        if line.hasPrefix("remark ") { remark(String(line.dropFirst(7))) }
        if line.hasPrefix("failed ") { throw .serverEnded(lab: folder.name, words: String(line.dropFirst(7))) }
      }
    }
    if wasTold(child) { throw .endedWhileStarting(folder.name) }
    throw .serverEnded(lab: folder.name, words: lastWords())
  }

  /// More of what the server says; nil once it has ended.
  private func readMore(_ file: Int32) throws(LabError) -> [UInt8]? {
    while true {
      if Interrupt.isRaised { throw .interrupted(goingOn) }
      // In short turns: a ^C between the question above and this wait would not break it.
      var wanted = pollfd(fd: file, events: Int16(POLLIN), revents: 0)
      if poll(&wanted, 1, 200) <= 0 { continue }
      return (try? Files.readSome(file)).flatMap { $0.isEmpty ? nil : $0 }
    }
  }

  private var goingOn: String {
    let name = folder.name == LabName.standard ? "" : " --name \(folder.name)"
    return "lab \(folder.name) goes on starting in the background. `swarmlab status\(name)` shows it, "
      + "`swarmlab down\(name)` ends it."
  }

  /// Whether the server, which has ended, was told to by a signal: by `down` or `stop`, or by hand.
  private func wasTold(_ child: pid_t) -> Bool {
    var status: Int32 = 0
    while waitpid(child, &status, 0) < 0 && errno == EINTR {}
    return [SIGTERM, SIGKILL, SIGINT].contains(status & 0x7F)
  }

  /// What the child does first: leaves the terminal's session, and closes what our caller had open, which must not stay
  /// open in a process that outlives it.
  public static func detach() {
    setsid()
    signal(SIGPIPE, SIG_IGN)  // Whoever started it may be gone before it has said all.
    signal(SIGXFSZ, SIG_IGN)  // A file that may not grow is a full disk, and no reason to die.
    #if canImport(Darwin)
      let folder = "/dev/fd"
    #else
      let folder = "/proc/self/fd"
    #endif
    for file in Files.names(in: folder).compactMap({ Int32($0) }) where file > LabLock.descriptor { close(file) }
    _ = fcntl(reportDescriptor, F_SETFD, FD_CLOEXEC)
  }

  /// Starts the server, and leaves the pipe's end to it alone.
  private func spawn(report: Int32, _ hold: LabLock) throws(LabError) -> pid_t {
    defer { close(report) }
    let log = open(folder.logPath, O_WRONLY | O_CREAT | O_APPEND, 0o600)
    if log < 0 { throw .system(doing: "write", folder.logPath, errno) }
    defer { close(log) }
    let program = ProcessFacts.executable
    return try ChildProcess.start(
      program, [program] + words, files: [nil, log, log, report, hold.file])
  }

  /// The end of the log, for a server that died without a word over the pipe.
  private func lastWords() -> String {
    guard let log = try? Files.read(folder.logPath) else { return "" }
    let lines = String(decoding: log.suffix(2_000), as: UTF8.self).split(separator: "\n")
    if lines.isEmpty { return "" }
    return "the server of lab \(folder.name) ended before it was ready. Its log (\(folder.logPath)) ends with:\n"
      + lines.suffix(6).joined(separator: "\n")
  }
}
