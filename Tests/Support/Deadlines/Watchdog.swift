import Foundation

/// Ends the test run, and names the test, if it is still alive after twice the deadline.
///
/// A fixture holds one for the calls that block, such as reads from a socket, which `.timeLimit` cannot interrupt.
public final class Watchdog: Sendable {
  private let released: DispatchSemaphore = DispatchSemaphore(value: 0)

  public init(file: StaticString = #fileID, line: UInt = #line) {
    let limit = 2 * Deadline.seconds
    // A thread of its own, as tests that hang may occupy all threads of the shared pools.
    Thread.detachNewThread { [released] in
      if released.wait(timeout: .now() + .seconds(limit)) == .success { return }
      fatalError("this test has not ended after \(limit) s", file: file, line: line)
    }
  }

  deinit { released.signal() }
}
