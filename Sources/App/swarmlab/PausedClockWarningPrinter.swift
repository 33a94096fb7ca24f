import EngineTransport
import EngineTypes
import LabClient
import LabStore
import OSSupport
import Synchronization

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Tells the user that a command is blocked because the lab's virtual clock is paused, and how to resume the clock. The
/// notice is printed at most once per process.
///
/// The printer first asks the lab why the client is waiting, so a command that is merely slow prints no notice.
final class PausedClockWarningPrinter {
  private static let printed: Atomic<Bool> = Atomic(false)

  private let findLab: () -> LabFolder?
  /// The folder of the lab whose clock is checked. It is looked up and cached when a client first waits. A mutex
  /// protects it, because two threads may wait on the same stream.
  private let lab: Mutex<LabFolder??> = Mutex(nil)

  private init(findLab: @escaping () -> LabFolder?) { self.findLab = findLab }

  static var isPrinted: Bool { printed.load(ordering: .relaxed) }

  /// Returns a callback that prints the notice when a client of this lab is blocked by the paused clock.
  static func makePausedClockObserver(of folder: LabFolder) -> WaitObserver {
    PausedClockWarningPrinter { folder }.printIfClientWaitsOnPausedClock
  }

  /// Returns a callback that prints the paused-clock notice when a client is blocked by a paused clock. `host` is the
  /// client's `DOCKER_HOST`. The callback prints nothing if that address is not a lab's node.
  static func makePausedClockObserver(ofHost host: String) -> WaitObserver {
    PausedClockWarningPrinter { try? LabFolderLocator.current().labOwningDockerHost(host) }
      .printIfClientWaitsOnPausedClock
  }

  /// Prints the paused-clock notice if the lab's clock is paused now. Call it before a session whose commands may
  /// block.
  static func printIfPaused(_ folder: LabFolder) {
    if isPaused(folder) { printNoticeOnce(for: folder) }
  }

  /// Throws if the lab's virtual clock is paused. Commands that need a running clock call this before they start.
  static func throwIfPaused(_ folder: LabFolder, consequence: String) throws(LabError) {
    if isPaused(folder) {
      throw .refused("the clock is paused, so \(consequence): `\(resumeCommand(for: folder))` first")
    }
  }

  private static func isPaused(_ folder: LabFolder) -> Bool { fetchClockStatus(of: folder)["paused"].bool == true }

  /// Returns the `clock resume` command line for a lab, with `--name` unless that lab is the default.
  private static func resumeCommand(for folder: LabFolder) -> String {
    let isImplied = folder.name == LabNameRules.standard && CommandLineIO.environmentVariable("SWARMLAB_LAB") == nil
    return "\(CommandLineIO.program) clock resume" + (isImplied ? "" : " --name \(folder.name)")
  }

  private func printIfClientWaitsOnPausedClock(_ wait: EngineClientWaitReason) {
    guard !Self.isPrinted, let folder = cachedLabFolder() else { return }
    let clock = Self.fetchClockStatus(of: folder)
    guard clock["paused"].bool == true, clock["advancingTo"].isNull else { return }
    if case .response(let isPending) = wait, clock["waitingRequests"].int == 0 || !isPending() { return }
    Self.printNoticeOnce(for: folder)
  }

  private func cachedLabFolder() -> LabFolder? {
    if let known = lab.withLock({ $0 }) { return known }
    let found = findLab()
    lab.withLock { $0 = .some(found) }
    return found
  }

  private static func fetchClockStatus(of folder: LabFolder) -> JSON {
    (try? LabControlSocketClient(folder).get("/clock")) ?? .null
  }

  private static func printNoticeOnce(for folder: LabFolder) {
    if printed.exchange(true, ordering: .relaxed) { return }
    // The terminal may be in raw mode, where a line feed alone keeps the column.
    let carriageReturn = isatty(2) == 1 ? "\r" : ""
    CommandLineIO.writeError(
      "swarmlab: the clock of lab \(folder.name) is paused, and anything that takes time waits for it. "
        + "`\(resumeCommand(for: folder))` resumes it.\(carriageReturn)")
  }
}
