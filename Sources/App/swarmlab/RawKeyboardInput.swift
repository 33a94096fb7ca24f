#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Reads single keystrokes from the terminal without echo, and restores the terminal's settings when the process ends,
/// even by a signal.
enum RawKeyboardInput {
  // Signal handlers can use only globals. Both are set before a handler is installed.
  nonisolated(unsafe) private static var originalSettings = termios()
  nonisolated(unsafe) private static var rawSettings = termios()
  private static let fatalSignals = [
    SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE, SIGILL, SIGTRAP, SIGABRT, SIGSEGV, SIGBUS,
  ]

  /// Puts the terminal in raw mode while `body` runs. Input that was typed ahead is preserved.
  static func withRawMode<T>(for body: () throws -> T) rethrows -> T {
    tcgetattr(0, &originalSettings)
    rawSettings = originalSettings
    rawSettings.c_lflag &= ~tcflag_t(ICANON | ECHO | IEXTEN)
    // A stray ^S would freeze the screen.
    rawSettings.c_iflag &= ~tcflag_t(IXON)
    withUnsafeMutableBytes(of: &rawSettings.c_cc) {
      $0[Int(VMIN)] = 1
      $0[Int(VTIME)] = 0
    }
    for number in fatalSignals { signal(number) { RawKeyboardInput.restoreTerminalAndRaise(signal: $0) } }
    signal(SIGCONT) { _ in RawKeyboardInput.enterRawMode() }
    enterRawMode()
    defer {
      tcsetattr(0, TCSANOW, &originalSettings)
      for number in fatalSignals + [SIGTSTP, SIGCONT] { signal(number, SIG_DFL) }
    }
    return try body()
  }

  /// Reads the next byte. Returns nil if the terminal is closed, or if no byte is ready and `waits` is false.
  ///
  /// While this call waits, Ctrl+C is returned as a byte, so that the caller can discard the line being typed. At all
  /// other times Ctrl+C ends the process.
  static func readByte(blocking waits: Bool) -> UInt8? {
    var listening = rawSettings
    withUnsafeMutableBytes(of: &listening.c_cc) {
      $0[Int(VINTR)] = UInt8(truncatingIfNeeded: fpathconf(0, Int32(_PC_VDISABLE)))
    }
    defer { tcsetattr(0, TCSANOW, &rawSettings) }
    var input = pollfd(fd: 0, events: Int16(POLLIN), revents: 0)
    var ready: Int32
    repeat {
      tcsetattr(0, TCSANOW, &listening)
      ready = poll(&input, 1, waits ? -1 : 50)
    } while ready < 0 && errno == EINTR
    var byte: UInt8 = 0
    return ready > 0 && read(0, &byte, 1) == 1 ? byte : nil
  }

  private static func enterRawMode() {
    signal(SIGTSTP) { RawKeyboardInput.restoreTerminalAndRaise(signal: $0) }
    tcsetattr(0, TCSANOW, &rawSettings)
  }

  /// Restores the terminal's settings, and then raises the signal again with its default action.
  private static func restoreTerminalAndRaise(signal number: Int32) {
    tcsetattr(0, TCSANOW, &originalSettings)
    signal(number, SIG_DFL)
    raise(number)
  }
}
