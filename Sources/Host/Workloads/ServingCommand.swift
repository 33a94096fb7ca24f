import SimBase
import SimServers
import SimSockets

/// A command that serves as long as it runs: `python -m http.server` in a shell, or as a container's own command.
public struct ServingCommand: NetProgram {
  private let command: CommandServer
  private var server: Server
  private let isTerminal: Bool

  /// The command that these words start in a directory; nil if they start no server that is known.
  public init?(_ words: [String], in directory: String, isTerminal: Bool) {
    guard let command = CommandServer.known(words, in: directory) else { return nil }
    (self.command, self.isTerminal) = (command, isTerminal)
    server = Server(command.service.server)
  }

  /// Whether the command ends at once and leaves the server behind.
  public var isDaemon: Bool { command.isDaemon }
  /// The port on which it answers.
  public var openPort: ListeningPort? { command.service.port.map { ListeningPort($0.number, $0.transport) } }
  /// When it goes on by itself.
  public var nextDeadline: Instant? { server.nextDeadline }

  /// Takes what has happened, and says what it wants done.
  public mutating func step(_ event: NetEvent, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {
    if case .signal(let number) = event { return out.post(.exit(Int32(truncatingIfNeeded: 128 + number))) }
    if event == .started, isTerminal, let greeting = command.greeting {
      out.post(.write(.output, Array((greeting + "\n").utf8)))
    }
    server.step(event, in: place, at: now, into: &out)
  }
}
