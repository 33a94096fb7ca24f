import DockerCLI
import EngineTypes
import Shell
import SimBase
import SimSockets

/// A command line such as `docker`, as a program on one of the lab's own machines.
///
/// Command lines are written for people's terminals: they ask, and wait. In the lab nobody may wait, a program is stepped. So
/// what holds a command is all that it was told: run anew with that, it comes to where it was, and what it has done before it
/// does not do again. It is a function of what it is told, so a copy of the world holds it like everything else. As long as
/// nobody else has gone on with it, a thread spares it the way from the beginning (`CommandThread`).
struct CommandProgram: NetProgram {
  /// A command line's words, and what it runs in; its exit code.
  typealias Body = @Sendable ([String], any CLIHost) -> Int32

  private let body: Body
  private let command: ExternalCommand
  private let hasTerminal: Bool
  /// All that it was told so far, in the order in which it asked.
  private var told: [Told] = []
  /// What it waits for.
  private var wanted: Want?
  /// How much it has done.
  private var done = 0
  /// What has come of streams, and was not read yet.
  private var streams: [Int: Inflow] = [:]
  private var input = Inflow()
  private var isReadingInput = false
  /// After how many answers somebody pressed ^C.
  private var interruption: Int?
  /// When it goes on by itself.
  private(set) var nextDeadline: Instant?
  /// The command under way; others may hold it, too, and have gone on with it.
  private var thread: CommandThread?

  init(_ command: ExternalCommand, hasTerminal: Bool, _ body: @escaping Body) {
    (self.command, self.hasTerminal, self.body) = (command, hasTerminal, body)
  }

  mutating func step(_ event: NetEvent, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {
    switch event {
    case .started: return advance(in: place, at: now, into: &out)
    case .due:
      guard case .time? = wanted, let due = nextDeadline, due <= now else { return }
      told.append(.nothing)
    case .answered(_, let response):
      switch wanted {
      case .answer?, .head?: told.append(.response(response))
      default: return
      }
    case .received(let socket, let bytes): streams[socket.number, default: Inflow()].take(bytes)
    case .finished(let socket), .reset(let socket): streams[socket.number, default: Inflow()].hasEnded = true
    case .input(let bytes): input.take(bytes)
    case .inputEnded: input.hasEnded = true
    case .signal:
      interruption = interruption ?? told.count
      // Whoever waits for more, or for time to pass, waits no longer.
      switch wanted {
      case .bytes?, .input?: told.append(.bytes(nil))
      case .time?: told.append(.nothing)
      default: return
      }
    case .resolved, .connected, .failed, .accepted, .echoed: return
    }
    if case .bytes(let stream)? = wanted, told.count == answered {
      guard let more = streams[stream]?.next() else { return }
      told.append(more)
    } else if case .input? = wanted, told.count == answered {
      guard let more = input.next() else { return }
      told.append(more)
    }
    if told.count > answered { advance(in: place, at: now, into: &out) }
  }

  /// How many answers it had when it began to wait.
  private var answered = 0

  /// Lets the command go on with all that it has been told, until it ends or wants to know more.
  private mutating func resumed(in place: NetPlace, at now: Instant) -> ReplayingCLIHost {
    let date = Epoch.fixed.date(now)
    // Whoever has gone on with it has told it something else.
    if let thread, thread.host.told.count == answered {
      (thread.host.told, thread.host.streams, thread.host.interruption) = (told, streams, interruption)
      (thread.host.place, thread.host.date) = (place, date)
      thread.goOn()
      return thread.host
    }
    let host = ReplayingCLIHost(
      command, place, told: told, interruption: interruption, hasTerminal: hasTerminal, date: date, streams: streams)
    let (words, body) = (Array(command.arguments.dropFirst()), body)
    let fresh = CommandThread(host) { [unowned host] in body(words, host) }
    thread = fresh
    fresh.goOn()
    return host
  }

  private mutating func advance(in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>) {
    while true {
      nextDeadline = nil
      let host = resumed(in: place, at: now)
      (told, streams) = (host.told, host.streams)
      for order in host.orders.dropFirst(done) { out.post(order) }
      done = max(done, host.orders.count)
      (wanted, answered) = (host.wanted, told.count)
      switch host.wanted {
      case nil:
        thread = nil
        return out.post(.exit(host.status ?? 1))
      case .answer(let request, let socket): return out.post(.ask(.own(socket), request, streams: false))
      case .head(let request, let socket): return out.post(.ask(.own(socket), request, streams: true))
      case .time(let span):
        nextDeadline = now + span
        return
      case .bytes(let stream):
        guard let more = streams[stream]?.next() else { return }
        told.append(more)
      case .input:
        if !isReadingInput { out.post(.readInput) }
        isReadingInput = true
        guard let more = input.next() else { return }
        told.append(more)
      }
    }
  }
}

extension SocketNumber {
  fileprivate var number: Int {
    switch self {
    case .own(let number), .accepted(let number): number
    }
  }
}

/// Bytes that have come and wait to be read.
struct Inflow: Sendable {
  private var bytes: [UInt8] = []
  var hasEnded = false

  mutating func take(_ more: [UInt8]) { bytes += more }

  /// What has come by now, perhaps nothing; nil at the end.
  mutating func takeAll() -> [UInt8]? {
    if bytes.isEmpty { return hasEnded ? nil : [] }
    defer { bytes = [] }
    return bytes
  }

  /// What a reader is told now; nil if he has to wait.
  mutating func next() -> Told? {
    if bytes.isEmpty { return hasEnded ? .bytes(nil) : nil }
    defer { bytes = [] }
    return .bytes(bytes)
  }
}

/// What a command was told when it asked for something.
enum Told: Sendable {
  /// An engine's answer, or the head of one; nil where none answers.
  case response(EngineResponse?)
  /// Bytes; nil at their end, and for a file that is not there.
  case bytes([UInt8]?)
  /// Names in a folder; nil where there is none.
  case names([String]?)
  /// The date.
  case date(Timestamp)
  /// That the time is over.
  case nothing
}

/// What a command waits for.
enum Want: Sendable {
  case answer(EngineRequest, Int)
  case head(EngineRequest, Int)
  case bytes(Int)
  case input
  case time(Duration)
}
