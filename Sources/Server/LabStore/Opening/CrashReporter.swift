import EngineTypes
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Records the cause of a server crash in the log and in the lab's `crashes` file. The next start reads that file to
/// decide how to recover.
///
/// The signal handler must not allocate, so its messages are prepared in static memory.
package enum CrashReporter {
  private static let capacity: Int = 512
  nonisolated(unsafe) private static var path: UnsafeMutablePointer<CChar>?
  nonisolated(unsafe) private static var hangSeconds: Int = 0
  nonisolated(unsafe) private static let lastInput: UnsafeMutablePointer<CChar> = .allocate(capacity: capacity)
  nonisolated(unsafe) private static let lastChange: UnsafeMutablePointer<CChar> = .allocate(capacity: capacity)

  private static let causes: [(signal: Int32, words: StaticString)] = [
    (SIGILL, "a failed runtime check (SIGILL)"), (SIGTRAP, "a failed runtime check (SIGTRAP)"),
    (SIGSEGV, "a stack overflow or bad memory access (SIGSEGV)"), (SIGBUS, "a bad memory access (SIGBUS)"),
    (SIGABRT, "an abort, perhaps for lack of memory (SIGABRT)"), (SIGFPE, "an arithmetic error (SIGFPE)"),
    (SIGVTALRM, "a hang while the lab was opening"),
  ]

  /// Installs the signal handlers. Call it on the simulation thread, which gets a signal stack to report
  /// stack overflows.
  package static func install(for folder: LabFolder) {
    path = strdup(folder.crashesPath)
    for text in [lastInput, lastChange] { strcpy(text, "none") }
    var stack = stack_t()
    stack.ss_size = 1 << 17
    stack.ss_sp = malloc(1 << 17)
    sigaltstack(&stack, nil)
    var action = sigaction()
    #if canImport(Darwin)
      action.__sigaction_u.__sa_handler = { CrashReporter.reportCrash(signal: $0) }
    #else
      action.__sigaction_handler.sa_handler = { CrashReporter.reportCrash(signal: $0) }
    #endif
    action.sa_flags = SA_ONSTACK | Int32(bitPattern: UInt32(SA_RESETHAND))
    for cause in causes { sigaction(cause.signal, &action, nil) }
  }

  /// Reports a hang as a crash once the process has used this much more CPU time. 0 disables the watchdog.
  package static func startHangWatchdog(cpuSecondsLimit cpuSeconds: Int) {
    guard path != nil else { return }
    hangSeconds = cpuSeconds
    var timer = itimerval()
    timer.it_value.tv_sec = cpuSeconds
    #if canImport(Darwin)
      setitimer(ITIMER_VIRTUAL, &timer, nil)
    #else
      setitimer(__itimer_which_t(ITIMER_VIRTUAL.rawValue), &timer, nil)
    #endif
  }

  /// Resets the hang watchdog's timer. Call it when the virtual clock advances, which shows that the lab is not hung.
  package static func resetWatchdog() { if hangSeconds > 0 { startHangWatchdog(cpuSecondsLimit: hangSeconds) } }

  /// Stores a description of the latest input, so that a crash report can name it.
  package static func recordInput(_ input: JournalInput) {
    guard path != nil else { return }
    let arguments: [String]
    switch input {
    case .request(_, _, let request): arguments = [request.method, request.target]
    case .fault(let fault): arguments = ["chaos"] + fault
    case .run(_, _, let command): arguments = command
    case .files: arguments = ["a change of a node's files"]
    case .bytes, .closeWriting, .hangUp, .connect, .real: return
    }
    strncpy(lastInput, arguments.joined(separator: " "), capacity - 1)
    lastInput[capacity - 1] = 0
    strchr(lastInput, 0x0A)?.pointee = 0
    if input.isChange { strcpy(lastChange, lastInput) }
  }

  private static func reportCrash(signal: Int32) {
    writeCrashReport(signal: signal, to: 2)
    if let path { writeCrashReport(signal: signal, to: open(path, O_WRONLY | O_CREAT | O_APPEND, 0o600)) }
    raise(signal)
  }

  private static func writeCrashReport(signal: Int32, to file: Int32) {
    func writeText(_ text: StaticString) { write(file, text.utf8Start, text.utf8CodeUnitCount) }
    writeText("the lab's server crashed with ")
    var index = 0
    while causes[index].signal != signal { index += 1 }
    writeText(causes[index].words)
    writeText("; last input: ")
    write(file, lastInput, strlen(lastInput))
    writeText("; last change: ")
    write(file, lastChange, strlen(lastChange))
    writeText("\n")
  }
}

extension LabFolder {
  /// The server's crashes since the lab last opened successfully, with one entry per crash, oldest first.
  package var crashes: [String] {
    ((try? Files.read(crashesPath)) ?? []).split(separator: 0x0A).map { String(decoding: $0, as: UTF8.self) }
  }
}
