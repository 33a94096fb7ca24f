import Foundation

/// The limit of every wait in a test. It only ends a test that hangs, so it is far beyond what a busy machine needs.
public enum Deadline {
  public static let seconds: Int = 600
}

/// A condition did not come true within `Deadline.seconds`.
public struct DeadlineError: Error, CustomStringConvertible {
  public let description: String
}

/// Polls until another thread or process has made a condition true, and throws if the deadline passes first.
public func eventually(
  _ expectation: String, file: StaticString = #fileID, line: Int = #line, _ condition: () throws -> Bool
) throws {
  let deadline = SuspendingClock.now + .seconds(Deadline.seconds)
  var pauseMicroseconds: UInt32 = 200
  while try !condition() {
    if SuspendingClock.now > deadline {
      throw DeadlineError(description: "\(file):\(line): waited \(Deadline.seconds) s in vain until \(expectation)")
    }
    usleep(pauseMicroseconds)
    pauseMicroseconds = min(2 * pauseMicroseconds, 40_000)
  }
}
