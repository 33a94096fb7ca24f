import OSSupport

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
  let host: ReplayingCLIHost
  private let turns: Turns

  /// Starts a command; it stands still at once.
  init(_ host: ReplayingCLIHost, _ body: @escaping () -> Int32) {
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
