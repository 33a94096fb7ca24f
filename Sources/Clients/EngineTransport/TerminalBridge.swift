import EngineTypes
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// This process's terminal, joined with a program that has one of its own, as a shell in a machine has.
///
/// Keys go through as they are typed, ^C too: what they mean is for the program's terminal to say. A second thread reads
/// them, because either side may speak at any time.
public enum TerminalBridge {
  /// Returns once the program has hung up, with the terminal as it was.
  public static func join(_ stream: any EngineStream) {
    var before = termios()
    let isTerminal = tcgetattr(0, &before) == 0
    if isTerminal {
      var raw = before
      cfmakeraw(&raw)
      tcsetattr(0, TCSANOW, &raw)
    }
    defer { if isTerminal { tcsetattr(0, TCSANOW, &before) } }
    let typist = InputForwarder(stream)
    defer { typist?.dismiss() }
    while let bytes = stream.read(), Files.writeAll(1, bytes) {}
  }
}

/// The thread that hands on what is typed, until it is dismissed.
private final class InputForwarder {
  private let stream: any EngineStream
  /// A pipe: its closing wakes the thread, which may be waiting for a key that never comes.
  private var bell: [Int32] = [-1, -1]
  #if canImport(Darwin)
    private var thread: pthread_t?
  #else
    private var thread = pthread_t()
  #endif

  /// Begins at once; nil where the system has neither pipe nor thread to spare.
  init?(_ stream: any EngineStream) {
    self.stream = stream
    if pipe(&bell) != 0 { return nil }
    let context = Unmanaged.passUnretained(self).toOpaque()
    #if canImport(Darwin)
      let failure = pthread_create(&thread, nil, { InputForwarder.work($0) }, context)
    #else
      let failure = pthread_create(&thread, nil, { $0.flatMap(InputForwarder.work) }, context)
    #endif
    if failure == 0 { return }
    close(bell[0])
    close(bell[1])
    return nil
  }

  private static func work(_ context: UnsafeMutableRawPointer) -> UnsafeMutableRawPointer? {
    Unmanaged<InputForwarder>.fromOpaque(context).takeUnretainedValue().type()
    return nil
  }

  private func type() {
    var chunk = [UInt8](repeating: 0, count: 1 << 12)
    while true {
      var waits = [
        pollfd(fd: 0, events: Int16(POLLIN), revents: 0), pollfd(fd: bell[0], events: Int16(POLLIN), revents: 0),
      ]
      if poll(&waits, 2, -1) < 0 && errno == EINTR { continue }
      if waits[1].revents != 0 { return }
      let count = chunk.withUnsafeMutableBytes { Glue.read(0, $0.baseAddress, $0.count) }
      if count <= 0 { return stream.closeWriting() }
      stream.write(Array(chunk[..<count]))
    }
  }

  /// Ends the thread and waits for it: afterwards nobody reads the terminal any more.
  func dismiss() {
    close(bell[1])
    #if canImport(Darwin)
      if let thread { pthread_join(thread, nil) }
    #else
      pthread_join(thread, nil)
    #endif
    close(bell[0])
  }
}
