#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Starts a detached thread with a stack as large as a main thread's, enough for a CLI command or a simulation.
package func startThread(_ body: @escaping () -> Void) {
  #if canImport(Darwin)
    var thread: pthread_t?
  #else
    var thread = pthread_t()
  #endif
  var attributes = pthread_attr_t()
  pthread_attr_init(&attributes)
  pthread_attr_setstacksize(&attributes, 8 << 20)
  pthread_attr_setdetachstate(&attributes, Int32(PTHREAD_CREATE_DETACHED))
  let box = Unmanaged.passRetained(ThreadClosureBox(body: body)).toOpaque()
  let failure = pthread_create(
    &thread, &attributes,
    { argument in
      #if canImport(Darwin)
        let start = Unmanaged<ThreadClosureBox>.fromOpaque(argument).takeRetainedValue()
      #else
        guard let argument else { return nil }
        let start = Unmanaged<ThreadClosureBox>.fromOpaque(argument).takeRetainedValue()
      #endif
      // A second stack, on which a signal handler can report an overflow of the first.
      var spare = stack_t()
      spare.ss_sp = malloc(1 << 17)
      spare.ss_size = 1 << 17
      sigaltstack(&spare, nil)
      start.body()
      spare.ss_flags = Int32(SS_DISABLE)
      sigaltstack(&spare, nil)
      free(spare.ss_sp)
      return nil
    }, box)
  precondition(failure == 0, "cannot start a thread for a command: \(failure)")
  pthread_attr_destroy(&attributes)
}

/// Boxes a thread's closure so that it can be passed to `pthread_create`.
private final class ThreadClosureBox {
  let body: () -> Void
  init(body: @escaping () -> Void) { self.body = body }
}
