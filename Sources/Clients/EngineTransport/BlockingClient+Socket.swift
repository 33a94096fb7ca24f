import EngineTypes
import OSSupport
import SimBase

extension BlockingClient {
  /// A client of the engine at a `DOCKER_HOST` that waits by the wall clock, until ^C. Nothing is connected yet.
  package convenience init(
    host: String, credentials: DockerCredentials? = nil, verifying: Bool = true, observer: WaitObserver? = nil
  ) throws(EngineUnreachable) {
    let endpoint = try SocketEndpoint(EngineAddress(host), credentials: credentials, verifying: verifying)
    let waiter = WallWaiter(observer: observer)
    self.init(waiter) { request throws(EngineUnreachable) in try endpoint.open(request, waking: waiter.wakeup) }
  }
}

private final class WallWaiter: Waiter {
  let wakeup: BinarySemaphore = BinarySemaphore()
  private let observer: WaitObserver?
  /// How long the client has slept since the observer last heard of it.
  private var slept: Duration = .zero

  init(observer: WaitObserver?) { self.observer = observer }

  var date: Timestamp { WallClock.system.date() }

  /// ^C ends the wait that it falls into. Later ones go on, so that a program can clean up.
  func wait(until condition: @escaping () -> Bool) -> Bool {
    let wasInterrupted = Interrupt.isRaised
    let step = Duration.milliseconds(50)
    var waited = Duration.zero
    while !condition() {
      if Interrupt.isRaised, !wasInterrupted { return false }
      if waited >= ClientWait.reportInterval {
        waited = .zero
        observer?(.response { !condition() })
      }
      if !wakeup.wait(atMost: step) { waited += step }
    }
    return true
  }

  func sleep(_ duration: Duration) {
    BinarySemaphore().wait(atMost: duration)
    slept += duration
    if slept < ClientWait.reportInterval { return }
    slept = .zero
    observer?(.sleep)
  }
}
