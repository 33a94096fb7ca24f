import Synchronization

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Catches ^C for commands that must report or clean up before they exit.
///
/// The first signal sets a flag and interrupts a blocking read; the second terminates the process as usual.
public enum InterruptHandler {
  private static let raised = Atomic<Bool>(false)

  /// Whether the user has pressed ^C since `installOneShotSignalHandler(_:)` was called.
  public static var isRaised: Bool { raised.load(ordering: .relaxed) }

  /// Catches SIGINT, SIGTERM and SIGHUP and ignores SIGPIPE, for work that needs cleaning up. Unless `isOneShot` is
  /// true, a second signal is caught too, so that it cannot cut the clean-up short.
  package static func catchTerminationSignals(isOneShot: Bool = true) {
    for number in [SIGINT, SIGTERM, SIGHUP] { installHandler(for: number, isOneShot: isOneShot) }
    signal(SIGPIPE, SIG_IGN)
  }

  /// Installs a one-shot handler that sets `isRaised` when the signal arrives.
  public static func installOneShotSignalHandler(_ signalNumber: Int32 = SIGINT) {
    installHandler(for: signalNumber, isOneShot: true)
  }

  private static func installHandler(for signalNumber: Int32, isOneShot: Bool) {
    var action = sigaction()
    #if canImport(Darwin)
      action.__sigaction_u.__sa_handler = { _ in InterruptHandler.raised.store(true, ordering: .relaxed) }
    #else
      action.__sigaction_handler.sa_handler = { _ in InterruptHandler.raised.store(true, ordering: .relaxed) }
    #endif
    // Without SA_RESTART, so that a waiting read returns.
    action.sa_flags = isOneShot ? Int32(bitPattern: UInt32(SA_RESETHAND)) : 0
    sigaction(signalNumber, &action, nil)
    // The parent process may have blocked the signal, as some languages' runtimes do.
    var signals = sigset_t()
    sigemptyset(&signals)
    sigaddset(&signals, signalNumber)
    pthread_sigmask(SIG_UNBLOCK, &signals, nil)
  }
}
