import LabStore
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

extension LabFolder {
  /// How long a server has to write down what the next start needs. Killed, it leaves its journal, which is as good but
  /// takes longer to read back.
  private static let patienceToStop = Duration.seconds(30)
  /// A lab that is to go needs nothing written down.
  private static let patienceToClear = Duration.seconds(5)

  /// Ends the lab's process, whatever it is at, and keeps the lab.
  public func stop() throws(LabError) {
    if holder == nil { throw .notRunning(name) }
    try end(patience: LabFolder.patienceToStop)
  }

  /// Ends the lab and removes all that it has; says what stays because it is not the lab's.
  public func clear() throws(LabError) -> [Remainder] {
    // An `up` that was quicker with the lab than we are is ended, too; but not for ever.
    for _ in 0..<100 {
      try end(patience: LabFolder.patienceToClear)
      let lock = try folders.lock()
      defer { withExtendedLifetime(lock) {} }
      if !isThere { return [] }  // Another `down` was quicker.
      if holder == nil { return try remove(under: lock) }
    }
    throw .refused("lab \(name) is started again and again by somebody else.")
  }

  /// Waits for a lab that has been told to end.
  public func awaitEnd() {
    for _ in 0..<3_000 where standing == .stopping && !Interrupt.isRaised { usleep(10_000) }
  }

  /// Tells whoever has the lab to end, and waits until nobody has it. One that does not listen is killed.
  private func end(patience: Duration) throws(LabError) {
    let turns = Int(patience.milliseconds / 10)
    var told: Int32?
    var turn = 0
    while let holder {
      // A lab that starts is `up`'s for a moment, before it is its server's, which is the one to tell.
      let isSettled = holder.standing != .starting || turn >= 30
      if let pid = holder.pid, pid != told, isSettled, isHeld(by: pid) {
        kill(pid, SIGTERM)
        (told, turn) = (pid, 0)
      }
      // A process that cannot be seen from here, in another container perhaps, may still have a socket that can.
      if told == nil && turn == 50 { _ = try? ControlClient(self).post("/stop") }
      if turn == turns, let told { kill(told, SIGKILL) }
      if turn > turns + 100 {
        throw .refused(
          "the process that has lab \(name) (\(holder.pid.map(String.init) ?? "of unknown number")) cannot be ended "
            + "from here. End it where it was started.")
      }
      turn += 1
      usleep(10_000)
    }
  }
}
