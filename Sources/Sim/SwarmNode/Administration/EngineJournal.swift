import EngineTypes
import SimBase
import SwarmModel

/// What `journalctl -u docker` shows. It outlives the engine, but not the lab's server.
public struct EngineJournal: Sendable {
  public enum Event: Sendable, Equatable {
    case started, stopped, killed, reloaded
    /// The daemon did not start, and said this.
    case failed(String)
    /// A line at `level=error`, from its `msg=` on.
    case error(String)
  }

  public struct Entry: Sendable {
    public let number: Int
    public let instant: Instant
    public let event: Event
  }

  public private(set) var entries: [Entry] = []
  /// The last start or end.
  public private(set) var lastChange: Entry?

  private static let limit: Int = 1_000
  /// Made once: all new nodes share it.
  static let ofFirstStart: EngineJournal = EngineJournal(startedAt: .zero)

  init() {}

  public init(startedAt now: Instant) { add(.started, at: now) }

  mutating func add(_ event: Event, at now: Instant) {
    if entries.count >= 2 * Self.limit { entries.removeFirst(Self.limit) }
    entries.append(Entry(number: (entries.last?.number ?? 0) + 1, instant: now, event: event))
    switch event {
    case .started, .stopped, .killed, .failed: lastChange = entries.last
    case .reloaded, .error: break
    }
  }

  mutating func add(_ error: LoggedError, at now: Instant) {
    add(.error("msg=\(error.message.goQuoted)\(error.fields) error=\(error.cause.goQuoted)"), at: now)
  }
}
