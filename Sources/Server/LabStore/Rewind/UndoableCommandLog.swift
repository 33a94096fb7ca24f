import EngineTypes
import HTTP
import SimBase

/// Records where each modifying command began, so that `clock rewind` without a duration can undo the last one.
///
/// A docker command makes several requests and begins with `/_ping`. A change belongs to the ping on its connection, or
/// else to the last ping of the same program. Consecutive changes of one ping count as one command, and so do those with
/// the same `EngineRequest.commandHeader`. Each change by another client, such as curl or a program with an SDK, is a
/// command by itself, whether or not that client pings.
package struct UndoableCommandLog {
  /// A position in a lab's history: a virtual instant and the journal's length at that instant.
  struct HistoryPosition {
    var instant: Instant
    var journalEnd: Int
  }

  struct Command {
    let number: Int
    let start: HistoryPosition
    /// A description of the command's first change, shown to the user.
    let summary: String
    /// The key that later changes must have to be grouped into this command. It is nil if no further change can belong
    /// to the command.
    let group: CommandGroupingKey?
    var changeCount: Int = 1
  }

  enum CommandGroupingKey: Equatable {
    case ping(number: Int)
    case header(String)
  }

  /// A request that is provisionally recorded as a change to the lab. The record is removed if the response shows that
  /// the request had no effect.
  package struct TentativeChange {
    fileprivate let command: Int
    fileprivate let instant: Instant
    fileprivate let isPrune: Bool

    /// Returns whether the response to this request shows that it changed nothing.
    package func hadNoEffect(status: Int, body: DatePlaceholderBuffer, at now: Instant) -> Bool {
      // A change that has timed out may still take effect.
      if status >= 500 { return now - instant < .seconds(5) }
      if status >= 300 { return true }
      guard isPrune, let report = (try? JSON.parse(body.bytes))?.fields else { return false }
      return report.allSatisfy { $0.value.array?.isEmpty ?? true }
    }
  }

  private(set) var commands: [Command] = []
  /// The most recent `/_ping` of a docker CLI, which marks the start of a docker command. `agent` is the client's user agent,
  /// and `number` is the command's sequence number. Reset to nil when a different client changes the lab.
  private var ping: (agent: String?, number: Int)?
  private var lastNumber: Int = 0

  private static let countLimit: Int = 1_000

  /// Records a client's request as an undoable change. Returns nil if the request is read-only.
  ///
  /// A request without a connection is from BuildKit. It counts as part of the command that last sent `/_ping`, because
  /// BuildKit acts on that client's behalf.
  mutating func recordIfModifyingRequest(
    _ request: EngineRequest, from connection: HTTPConnection?, at position: HistoryPosition
  )
    -> TentativeChange?
  {
    let isFromBuildKit = connection == nil
    if request.beginsDockerCommand {
      ping = (request.clientName, allocateSequenceNumber())
      connection?.dockerCommand = ping?.number
    }
    guard request.mayChangeLab else { return nil }
    if ping?.agent != request.clientName, !isFromBuildKit { ping = nil }
    let group =
      request.header(EngineRequest.commandHeader).map(CommandGroupingKey.header)
      ?? ping.map { .ping(number: connection?.dockerCommand ?? $0.number) }
    if group != nil, commands.last?.group == group {
      commands[commands.count - 1].changeCount += 1
    } else {
      addCommand(
        isFromBuildKit ? "a BuildKit request" : "\(request.method) \(request.path)", at: position, group: group)
    }
    let command = commands[commands.count - 1].number
    return TentativeChange(command: command, instant: position.instant, isPrune: request.path.hasSuffix("/prune"))
  }

  mutating func addCommand(_ summary: String, at position: HistoryPosition, group: CommandGroupingKey? = nil) {
    commands.append(Command(number: allocateSequenceNumber(), start: position, summary: summary, group: group))
    if commands.count > Self.countLimit { commands.removeFirst() }
  }

  /// Removes a change that turned out to have no effect. If it was its command's only change, the command is removed
  /// too.
  mutating func removeChangeWithoutEffect(_ change: TentativeChange) {
    guard let index = commands.lastIndex(where: { $0.number == change.command }) else { return }
    commands[index].changeCount -= 1
    if commands[index].changeCount == 0 { commands.remove(at: index) }
  }

  /// Removes the commands that began at or after the given journal offset, and returns the earliest removed command.
  mutating func removeCommandsReturningEarliest(fromJournalOffset journalEnd: Int) -> Command? {
    ping = nil
    guard let index = commands.firstIndex(where: { $0.start.journalEnd >= journalEnd }) else { return nil }
    defer { commands.removeSubrange(index...) }
    return commands[index]
  }

  private mutating func allocateSequenceNumber() -> Int {
    lastNumber += 1
    return lastNumber
  }
}
