import Engine
import EngineAPI
import EngineTypes
import OSSupport
import SimBase
import Synchronization

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The `dockerd` process. Its node runs in the `SharedSimulationServer` as long as this process stays connected to it,
/// so SIGKILL kills the node too. Other signals are forwarded, and the connection streams the daemon's log.
public enum DaemonProcess {
  private static let wantsStop = Atomic(false)
  private static let wantsReload = Atomic(false)

  /// Runs a daemon with these arguments until it is stopped, and returns its exit status.
  public static func run(arguments: [String]) -> Int32 {
    do throws(LabError) {
      let given = try DaemonOptionValues(commandLine: arguments)
      if given.isFlagEnabled("help") {
        printLine(DaemonOptionDefinition.usage, to: 1)
      } else if given.isFlagEnabled("version") {
        let release = given.runningVersion.release
        printLine("Docker version \(release.number), build \(release.commit)", to: 1)
      } else {
        let folder = Files.absolutePath(".")
        try runDaemon { () throws(LabError) in
          try given.resolvingDefaults(
            relativeTo: folder, isRootUser: getuid() == 0, environment: LocalMachineInfo.environmentVariable)
        }
      }
      return 0
    } catch {
      printLine(error.description)
      if case .malformed = error { printLine("See 'dockerd --help'.") }
      return 1
    }
  }

  private static func runDaemon(readSettings: () throws(LabError) -> DaemonOptionValues) throws(LabError) {
    let settings = try readSettings()
    if settings.isFlagEnabled("validate") { return printLine("configuration OK") }
    watchSignals()
    printLine(DaemonLogLevel.info.formatLine("Starting up"))
    if !settings.ignoredOptions.isEmpty {
      printLine(
        DaemonLogLevel.warning.formatLine(
          "without effect in a simulated engine: --" + settings.ignoredOptions.joined(separator: ", --")))
    }
    if let path = settings["pidfile"] { try writePID(to: path) }
    defer { if let path = settings["pidfile"] { try? Files.removeFile(path) } }
    let world = try SharedSimulationClient()
    let log = try world.startNode(settings)
    var isStopping = false
    while let bytes = log.readWithoutBlocking() {
      if bytes.isEmpty { usleep(20_000) } else { _ = Files.tryWriteAll(toDescriptor: 2, bytes: bytes) }
      if !isStopping && wantsStop.load(ordering: .relaxed) {
        isStopping = true
        world.post(path: "/stop", settings: settings)
      }
      if wantsReload.exchange(false, ordering: .relaxed) {
        do {
          var fresh = settings
          fresh.copyReloadableSettings(from: try readSettings())
          world.post(path: "/reload", settings: fresh)
        } catch { printLine(DaemonLogLevel.error.formatLine("Error reloading configuration: \(error)")) }
      }
    }
    if !isStopping { throw world.worldExitedError }
    printLine(DaemonLogLevel.info.formatLine("Daemon shutdown complete"))
  }

  private static func watchSignals() {
    for number in [SIGINT, SIGTERM] { signal(number) { _ in DaemonProcess.wantsStop.store(true, ordering: .relaxed) } }
    signal(SIGHUP) { _ in DaemonProcess.wantsReload.store(true, ordering: .relaxed) }
    // Docker survives a closed log pipe, and SIGUSR1, on which it dumps its stacks.
    for number in [SIGPIPE, SIGUSR1] { signal(number, SIG_IGN) }
    var none = sigset_t()
    sigemptyset(&none)
    pthread_sigmask(SIG_SETMASK, &none, nil)
  }

  /// Writes the PID file, or throws if the process that it names is still running. Source: moby/moby `pkg/pidfile`.
  private static func writePID(to path: String) throws(LabError) {
    let known = (try? Files.read(path)).flatMap { Int32(String(decoding: $0, as: UTF8.self).trimmed()) }
    if let known, known > 0, known != getpid(), kill(known, 0) == 0 || errno == EPERM {
      throw .refused(
        "failed to start daemon, ensure docker is not running or delete \(path): process with PID \(known) is still running"
      )
    }
    var facts = stat()
    if stat(path, &facts) == 0 && facts.st_mode & S_IFMT != S_IFREG {
      throw .refused("failed to start daemon: the pidfile \(path) is not a regular file. Name another, or none.")
    }
    try Files.makeFolder(Files.parentFolder(of: path))
    try Files.write(Array("\(getpid())".utf8), to: path, flushesToDisk: false)
    chmod(path, 0o644)
  }

  private static func printLine(_ line: String, to file: Int32 = 2) {
    _ = Files.tryWriteAll(toDescriptor: file, bytes: Array((line + "\n").utf8))
  }
}

enum DaemonLogLevel {
  case info
  case warning
  case error

  /// Formats a log line as dockerd does.
  func formatLine(_ message: String) -> String {
    "time=\"\(SystemTimeSource.system.date().rfc3339)\" level=\(self) msg=\(message.goQuoted)"
  }
}
