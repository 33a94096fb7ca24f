import ClusterControl
import EngineTypes
import LabFiles
import SimBase

/// Follows the `sleep` or `swarmlab wait` of a terminal's command, so that the page can count it down and skip it.
final class WaitCountdown {
  private let promptSession: LabShellSession
  private let backend: any ClusterBackend
  /// The seconds of the current wait; nil if there is none.
  private var seconds: (left: Int64, total: Int64)?
  /// The shell that is advancing the clock for `skip`.
  private var skippingSession: LabShellSession?

  /// A shorter wait is over before its countdown could be read.
  private static let shortestWait: Duration = .seconds(4)

  init(of promptSession: LabShellSession, on backend: any ClusterBackend) {
    self.promptSession = promptSession
    self.backend = backend
  }

  var json: JSON { seconds.map { ["secondsLeft": .int($0.left), "totalSeconds": .int($0.total)] } ?? .null }

  private var waitEnd: Instant? { promptSession.isBusy ? promptSession.shell?.waitEnd : nil }

  /// Counts down each long wait until the command has ended. Between waits it does not read the clock.
  func run(until isFinished: @escaping () -> Bool, onChange: () -> Void) {
    while backend.scheduler.wait(for: { isFinished() || self.waitEnd != nil }), !isFinished(), let end = waitEnd {
      // Each input to a shell moves its deadlines by a nanosecond.
      let hasEnded = { self.waitEnd.map { abs(($0 - end).milliseconds) > 100 } ?? true }
      if end - backend.now < Self.shortestWait {
        backend.scheduler.wait(for: hasEnded)
        continue
      }
      repeat {
        let left = max(0, ((end - backend.now).milliseconds + 999) / 1_000)
        if left != seconds?.left {
          seconds = (left, max(left, seconds?.total ?? 0))
          onChange()
        }
      } while !backend.scheduler.wait(atMost: .milliseconds(250), for: hasEnded)
      seconds = nil
      onChange()
    }
  }

  /// Advances the lab's clock to the end of the wait. Returns the error message if the lab refuses.
  func skip() -> [UInt8] {
    guard skippingSession == nil, let end = waitEnd else { return [] }
    let session = promptSession.makeSessionSharingFiles()
    skippingSession = session
    defer { skippingSession = nil }
    let milliseconds = max(0, (end - backend.now).milliseconds) + 1
    return session.runScript("swarmlab clock advance \(milliseconds)ms >/dev/null", timeout: nil).output
  }

  func cancelSkip() { skippingSession?.shell?.kill() }
}
