#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A command that is under way on a thread of its own, which stands still whenever nobody has told it what it wants to know.
///
/// It spares the command the way from its beginning at every step, no more: who has none begins anew. One side runs at a
/// time, and they take turns, so that there is one order. With its last owner the command is told nothing any more, and ends.
final class CommandThread: @unchecked Sendable {
  let host: RetoldHost
  private let turns: Turns

  /// Starts a command; it stands still at once.
  init(_ host: RetoldHost, _ body: @escaping () -> Int32) {
    self.host = host
    let turns = Turns()
    self.turns = turns
    host.turns = turns
    startThread { [unowned host] in
      turns.await(.command)
      let status = body()
      host.status = status
      turns.pass(to: .world)
    }
  }

  /// Lets the command go on until it has ended or wants to know something.
  func goOn() {
    turns.pass(to: .command)
    turns.await(.world)
  }

  deinit {
    if host.status != nil { return }
    host.isAbandoned = true
    goOn()
  }
}

/// Starts a thread with a stack that is deep enough for a command line. Nobody waits for its end.
package func startThread(_ body: @escaping () -> Void) {
  #if canImport(Darwin)
    var thread: pthread_t?
  #else
    var thread = pthread_t()
  #endif
  var attributes = pthread_attr_t()
  pthread_attr_init(&attributes)
  pthread_attr_setstacksize(&attributes, 4 << 20)
  pthread_attr_setdetachstate(&attributes, Int32(PTHREAD_CREATE_DETACHED))
  let box = Unmanaged.passRetained(Start(body: body)).toOpaque()
  let failure = pthread_create(
    &thread, &attributes,
    { argument in
      #if canImport(Darwin)
        let start = Unmanaged<Start>.fromOpaque(argument).takeRetainedValue()
      #else
        guard let argument else { return nil }
        let start = Unmanaged<Start>.fromOpaque(argument).takeRetainedValue()
      #endif
      // A second stack, on which a signal handler can report an overflow of the first.
      var spare = stack_t()
      (spare.ss_sp, spare.ss_size) = (malloc(1 << 17), 1 << 17)
      sigaltstack(&spare, nil)
      start.body()
      spare.ss_flags = Int32(SS_DISABLE)
      sigaltstack(&spare, nil)
      free(spare.ss_sp)
      return nil
    }, box)
  precondition(failure == 0, "no thread can be had for a command: \(failure)")
  pthread_attr_destroy(&attributes)
}

/// What a thread begins with.
private final class Start {
  let body: () -> Void
  init(body: @escaping () -> Void) { self.body = body }
}

/// Whose turn it is.
final class Turns: @unchecked Sendable {
  enum Side {
    case world
    case command
  }

  private var side = Side.world
  private var lock = pthread_mutex_t()
  private var bell = pthread_cond_t()

  init() {
    pthread_mutex_init(&lock, nil)
    pthread_cond_init(&bell, nil)
  }

  deinit {
    pthread_cond_destroy(&bell)
    pthread_mutex_destroy(&lock)
  }

  func pass(to next: Side) {
    pthread_mutex_lock(&lock)
    side = next
    pthread_cond_broadcast(&bell)
    pthread_mutex_unlock(&lock)
  }

  func await(_ own: Side) {
    pthread_mutex_lock(&lock)
    while side != own { pthread_cond_wait(&bell, &lock) }
    pthread_mutex_unlock(&lock)
  }
}
