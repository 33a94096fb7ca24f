import LabStore
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

extension LabFolder {
  /// How long to wait for a stopping server to save the lab before killing the server. Killing it loses no data, but
  /// makes the next start slower.
  package static let stopTimeout = Duration.seconds(30)
  /// How long to wait for the server to exit when its lab is being removed. The timeout is short because the server
  /// does not need to save anything.
  package static let removeTimeout = Duration.seconds(5)

  /// Stops the lab's process, whatever its status, and keeps the lab's files.
  public func stop() throws(LabError) {
    if holder == nil { throw .notRunning(name) }
    try terminateLockHolder(timeout: LabFolder.stopTimeout)
  }

  /// Stops and removes the lab. Returns the unrelated files that were left in place.
  public func stopAndRemove() throws(LabError) -> [UndeletedFolder] {
    // A concurrent `up` may lock the lab first. Stop it too, a limited number of times.
    for _ in 0..<100 {
      try terminateLockHolder(timeout: LabFolder.removeTimeout)
      let lock = try folders.acquireGlobalLock()
      defer { withExtendedLifetime(lock) {} }
      if !exists { return [] }  // Another `down` was quicker.
      if holder == nil { return try remove(holdingGlobalLock: lock) }
    }
    throw .refused("lab \(name) keeps being restarted by another process.")
  }

  /// Waits up to 30 s for a stopping lab to exit.
  public func waitUntilStopped() {
    for _ in 0..<3_000 where status == .stopping && !InterruptHandler.isRaised { usleep(10_000) }
  }

  /// Waits up to 30 s for a lab that another process is starting.
  public func waitUntilStarted() throws(LabError) {
    // That process holds the global lock from before it makes the lab's folder until it has locked the lab.
    if !isRunning { _ = try folders.acquireGlobalLock() }
    for _ in 0..<3_000 where status == .starting && !InterruptHandler.isRaised { usleep(10_000) }
  }

  /// Sends SIGTERM to the lock's holder and waits for the lock to be released. Sends SIGKILL after the timeout.
  package func terminateLockHolder(timeout: Duration) throws(LabError) {
    let pollLimit = Int(timeout.milliseconds / 10)
    var signalled: Int32?
    var polls = 0
    while let holder {
      // `up` briefly holds a starting lab's lock before the server does, and the server is the process to signal.
      let isSettled = holder.status != .starting || polls >= 30
      if let pid = holder.pid, pid != signalled, isSettled, isLockHeld(byProcess: pid) {
        kill(pid, SIGTERM)
        signalled = pid
        polls = 0
      }
      // A process that is not visible from here, perhaps in another container, may still be reachable by its socket.
      if signalled == nil && polls == 50 { _ = try? LabControlSocketClient(ofAnyVersion: self).post("/stop") }
      if polls == pollLimit, let signalled { kill(signalled, SIGKILL) }
      if polls > pollLimit + 100 {
        throw .refused(
          "the process that has lab \(name) (\(holder.pid.map(String.init) ?? "of unknown number")) cannot be ended "
            + "from here. End it where it was started.")
      }
      polls += 1
      usleep(10_000)
    }
  }
}
