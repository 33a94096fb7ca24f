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
/// The child is this program with the hidden command `serve`, in its own session so that it outlives the terminal. Its
/// output goes to the lab's log. It reports its startup over a pipe (descriptor 3) with the lines `progress TEXT`,
/// `remark TEXT` and `output TEXT`, then `ready` or `failed TEXT`. It inherits the lab's lock (descriptor 4).
public struct ServerLauncher {
  /// Receives the lines that the starting server has for the user's standard output.
  package var onOutput: (String) -> Void = { _ in }
  private let folder: LabFolder
  /// The command-line arguments of the server process.
  private let serverArguments: [String]

  /// The file descriptor on which a server reports to its parent process.
  public static let reportDescriptor: Int32 = 3

  public init(_ folder: LabFolder, allowingOtherUsers: Bool = false) {
    self.init(
      folder, arguments: ["serve", "--name", folder.name] + (allowingOtherUsers ? ["--allow-other-users"] : []))
  }

  /// Creates a launcher for a background server that does not serve a lab, such as the classroom server. `folder` holds
  /// that server's log and lock files.
  package init(_ folder: LabFolder, arguments: [String]) {
    self.folder = folder
    self.serverArguments = arguments
  }

  /// Starts the server and waits until clients can connect. After ^C the server continues to start in the background.
  ///
  /// `onProgress` receives progress messages, and `onNotice` receives notices about how the lab was restored.
  public func launch(holding labLock: LabLock, onProgress: (String) -> Void, onNotice: (String) -> Void)
    throws(LabError)
  {
    func launchAndVerifyServerResponds() throws(LabError) {
      try launchOnce(holding: labLock, onProgress: onProgress, onNotice: onNotice)
      _ = try LabControlSocketClient(folder).get("/clock")
    }
    // Each crash makes the next start roll back further (`LabOpener.rollBackAfterRepeatedCrashes`).
    for _ in 0...LabOpener.rollbackSteps.count {
      let crashesBefore = folder.crashes
      do { return try launchAndVerifyServerResponds() } catch {
        if folder.crashes == crashesBefore || !Files.exists(folder.formedPath) { throw error }
      }
    }
    try launchAndVerifyServerResponds()
  }

  /// Starts the server once, and waits until it says that it is ready.
  package func launchOnce(holding labLock: LabLock, onProgress: (String) -> Void, onNotice: (String) -> Void)
    throws(LabError)
  {
    let (reading, writing) = try ChildProcess.makePipe()
    defer { close(reading) }
    let child = try spawnServer(reportPipe: writing, holding: labLock)
    var pending: [UInt8] = []
    while let more = try readStartupReport(fromDescriptor: reading) {
      pending += more
      while let end = pending.firstIndex(of: 0x0A) {
        let line = String(decoding: pending[..<end], as: UTF8.self)
        pending.removeSubrange(...end)
        if line == "ready" { return }
        if line.hasPrefix("progress ") { onProgress(String(line.dropFirst(9))) }
        if line.hasPrefix("remark ") { onNotice(String(line.dropFirst(7))) }
        if line.hasPrefix("output ") { onOutput(String(line.dropFirst(7))) }
        if line.hasPrefix("failed ") { throw .serverEnded(lab: folder.name, lastOutput: String(line.dropFirst(7))) }
      }
    }
    if wasTerminatedBySignal(child) { throw .endedWhileStarting(folder.name) }
    throw .serverEnded(lab: folder.name, lastOutput: logTail())
  }

  /// Reads the next bytes from the server's report pipe. Returns nil at end of file.
  private func readStartupReport(fromDescriptor file: Int32) throws(LabError) -> [UInt8]? {
    while true {
      if InterruptHandler.isRaised { throw .interrupted(stillStartingMessage) }
      // Poll with a short timeout: a ^C between the check above and this call would not interrupt it.
      var wanted = pollfd(fd: file, events: Int16(POLLIN), revents: 0)
      if poll(&wanted, 1, 200) <= 0 { continue }
      return (try? Files.readChunk(fromDescriptor: file)).flatMap { $0.isEmpty ? nil : $0 }
    }
  }

  private var stillStartingMessage: String {
    let name = folder.name == LabNameRules.standard ? "" : " --name \(folder.name)"
    return "lab \(folder.name) goes on starting in the background. `swarmlab status\(name)` shows it, "
      + "`swarmlab stop\(name)` stops it."
  }

  /// Reaps the exited server process, and returns whether a signal terminated it. The signal may come from `swarmlab
  /// down`, `swarmlab stop` or the user.
  private func wasTerminatedBySignal(_ child: pid_t) -> Bool {
    var status: Int32 = 0
    while waitpid(child, &status, 0) < 0 && errno == EINTR {}
    return [SIGTERM, SIGKILL, SIGINT].contains(status & 0x7F)
  }

  /// Leaves the terminal's session and closes inherited file descriptors. The child process calls this first.
  public static func detachFromTerminal() {
    setsid()
    signal(SIGPIPE, SIG_IGN)  // The parent may exit before the report is complete.
    signal(SIGXFSZ, SIG_IGN)  // Treat a file size limit like a full disk, not as fatal.
    #if canImport(Darwin)
      let folder = "/dev/fd"
    #else
      let folder = "/proc/self/fd"
    #endif
    for file in Files.visibleEntryNames(in: folder).compactMap({ Int32($0) }) where file > LabLock.descriptor {
      close(file)
    }
    _ = fcntl(reportDescriptor, F_SETFD, FD_CLOEXEC)
  }

  /// Spawns the server and closes this process's copy of the pipe's write end.
  private func spawnServer(reportPipe report: Int32, holding labLock: LabLock) throws(LabError) -> pid_t {
    defer { close(report) }
    let log = open(folder.logPath, O_WRONLY | O_CREAT | O_APPEND, 0o600)
    if log < 0 { throw .system(doing: "write", folder.logPath, errno) }
    defer { close(log) }
    let program = CurrentProcess.executable
    return try ChildProcess.spawn(
      program, commandLine: [program] + serverArguments, fileDescriptors: [nil, log, log, report, labLock.file])
  }

  /// Returns the end of the log, for a server that exited without reporting an error over the pipe.
  private func logTail() -> String {
    guard let log = try? Files.read(folder.logPath) else { return "" }
    let lines = String(decoding: log.suffix(2_000), as: UTF8.self).split(separator: "\n")
    if lines.isEmpty { return "" }
    return "the server of lab \(folder.name) ended before it was ready. Its log (\(folder.logPath)) ends with:\n"
      + lines.suffix(6).joined(separator: "\n")
  }
}
