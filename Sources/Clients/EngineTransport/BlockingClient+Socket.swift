import EngineTypes
import OSSupport
import SimBase

extension BlockingClient {
  /// A client of the engine at a `DOCKER_HOST` that waits by the wall clock, until ^C. Nothing is connected yet.
  package convenience init(
    host: String, credentials: DockerCredentials? = nil, verifying: Bool = true
  ) throws(EngineUnreachable) {
    let endpoint = try SocketEndpoint(EngineAddress(host), credentials: credentials, verifying: verifying)
    let waiter = WallWaiter()
    self.init(waiter) { request throws(EngineUnreachable) in try endpoint.open(request, waking: waiter.wakeup) }
  }
}

private final class WallWaiter: Waiter {
  let wakeup: BinarySemaphore = BinarySemaphore()

  var date: Timestamp { WallClock.system.date() }

  /// ^C ends the wait that it falls into. Later ones go on, so that a program can clean up.
  func wait(until condition: @escaping () -> Bool) -> Bool {
    let wasInterrupted = Interrupt.isRaised
    while !condition() {
      if Interrupt.isRaised, !wasInterrupted { return false }
      wakeup.wait(atMost: .milliseconds(50))
    }
    return true
  }

  func sleep(_ duration: Duration) { BinarySemaphore().wait(atMost: duration) }
}
