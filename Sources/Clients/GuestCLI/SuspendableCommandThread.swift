import OSSupport
import Synchronization

/// Runs a command on its own thread, which is suspended whenever the command waits for a reply.
///
/// This is only an optimization. Without the thread, the command would be replayed from its start after each reply. The
/// simulation and the command never run at the same time, so the order of events is deterministic.
///
/// When this object is deallocated, the command stops waiting for replies and runs to its end.
final class SuspendableCommandThread: @unchecked Sendable {
  let host: ReplayingCLIHost
  private let handoff: ThreadTurnCoordinator
  /// The number of replies that the suspended command has received, or nil while a copy of the simulation has claimed
  /// the command.
  private let suspendedReplyCount: Mutex<Int?> = Mutex(nil)

  /// Starts the command's thread, suspended until the first `resume()`.
  init(_ host: ReplayingCLIHost, _ body: @escaping () -> Int32) {
    self.host = host
    let handoff = ThreadTurnCoordinator()
    self.handoff = handoff
    host.handoff = handoff
    startThread { [unowned host] in
      handoff.waitForControl(as: .command)
      let status = body()
      host.status = status
      handoff.passControl(to: .world)
    }
  }

  /// Claims the command if it is suspended after exactly this many replies. Only a caller that has claimed the command
  /// may use `host` and call `resume()`; the creator has the first claim.
  ///
  /// Copies of a simulation share this object and may run on different threads. One of them wins the claim, and the
  /// reply that it adds makes all later claims of the others fail.
  func tryClaim(afterReplyCount count: Int) -> Bool {
    suspendedReplyCount.withLock { suspended in
      if suspended != count { return false }
      suspended = nil
      return true
    }
  }

  /// Runs the command until it exits or blocks on a request.
  func resume() {
    handoff.passControl(to: .command)
    handoff.waitForControl(as: .world)
    let count = host.replies.count
    suspendedReplyCount.withLock { $0 = count }
  }

  deinit {
    if host.status != nil { return }
    host.isAbandoned = true
    resume()
  }
}

/// Hands control back and forth between the simulation and a command's thread, so that only one runs at a time.
final class ThreadTurnCoordinator: Sendable {
  enum ActiveThread {
    case world
    case command
  }

  private let world: BinarySemaphore = BinarySemaphore()
  private let command: BinarySemaphore = BinarySemaphore()

  func passControl(to side: ActiveThread) { (side == .world ? world : command).signal() }
  func waitForControl(as side: ActiveThread) { (side == .world ? world : command).wait() }
}
