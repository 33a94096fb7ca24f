import EngineTypes
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Connects this process's terminal to a remote program that has its own TTY, such as a shell in a machine.
///
/// Keystrokes, including ^C, are forwarded raw for the remote TTY to interpret. A second thread reads them, because
/// either side may send at any time.
public enum TerminalStreamRelay {
  /// Relays input and output until the stream closes, then restores the terminal's settings.
  public static func relay(_ stream: any EngineStream) {
    var before = termios()
    let isTerminal = tcgetattr(0, &before) == 0
    if isTerminal {
      var raw = before
      cfmakeraw(&raw)
      tcsetattr(0, TCSANOW, &raw)
    }
    defer { if isTerminal { tcsetattr(0, TCSANOW, &before) } }
    // Closing the pipe wakes the thread, which may be waiting for a key that never comes.
    guard let stop = try? ChildProcess.makePipe() else { return }
    let ended = BinarySemaphore()
    startThread {
      forwardKeystrokes(to: stream, stopDescriptor: stop.reading)
      ended.signal()
    }
    while let bytes = stream.read(), Files.tryWriteAll(toDescriptor: 1, bytes: bytes) {}
    close(stop.writing)
    ended.wait()
    close(stop.reading)
  }

  /// Copies standard input to the stream on another thread. Nothing waits for that thread, so a command that ends does
  /// so although its input stays open.
  public static func startCopyingInput(to stream: any EngineStream) {
    startThread {
      while let bytes = try? Files.readChunk(fromDescriptor: 0), !bytes.isEmpty { stream.write(bytes) }
      stream.closeWriting()
    }
  }

  private static func forwardKeystrokes(to stream: any EngineStream, stopDescriptor stop: Int32) {
    while true {
      var files = [0, stop].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
      if poll(&files, 2, -1) < 0 && errno == EINTR { continue }
      if files[1].revents != 0 { return }
      guard let keys = try? Files.readChunk(fromDescriptor: 0), !keys.isEmpty else { return stream.closeWriting() }
      stream.write(keys)
    }
  }
}
