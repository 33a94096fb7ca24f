import OSSupport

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

/// Lets the world and a command run in turn.
final class Turns: Sendable {
  enum Side {
    case world
    case command
  }

  private let world: BinarySemaphore = BinarySemaphore()
  private let command: BinarySemaphore = BinarySemaphore()

  func pass(to side: Side) { (side == .world ? world : command).signal() }
  func await(_ side: Side) { (side == .world ? world : command).wait() }
}
