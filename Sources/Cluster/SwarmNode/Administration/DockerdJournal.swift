import EngineTypes
import SimBase
import SwarmModel

/// The daemon log that `journalctl -u docker` shows. The log is kept when the simulated engine restarts, but lost when
/// swarmlab's own server restarts.
public struct DockerdJournal: Sendable {
  public enum Event: Sendable, Equatable {
    case started, stopped, killed, reloaded
    /// The daemon failed to start, with this message.
    case failed(String)
    /// An error logged by the daemon. The string is the part of the log line from `msg=` onwards.
    case error(String)
    /// A message that the daemon logs at `level=info`.
    case info(String)
    case warning(String)
  }

  public struct Entry: Sendable {
    public let number: Int
    public let instant: Instant
    public let event: Event
  }

  public private(set) var entries: [Entry] = []
  /// The most recent start, stop or failure of the daemon.
  public private(set) var lastChange: Entry?

  private static let limit: Int = 1_000
  /// The initial journal of a new node, which records a start at time zero. All new nodes use this one instance.
  static let ofFirstStart: DockerdJournal = DockerdJournal(startedAt: .zero)

  init() {}

  public init(startedAt now: Instant) { appendEntry(.started, at: now) }

  mutating func appendEntry(_ event: Event, at now: Instant) {
    if entries.count >= 2 * Self.limit { entries.removeFirst(Self.limit) }
    entries.append(Entry(number: (entries.last?.number ?? 0) + 1, instant: now, event: event))
    switch event {
    case .started, .stopped, .killed, .failed: lastChange = entries.last
    case .reloaded, .error, .info, .warning: break
    }
  }

  mutating func appendEntry(_ error: DaemonLogError, at now: Instant) {
    appendEntry(.error("msg=\(error.message.goQuoted)\(error.fields) error=\(error.cause.goQuoted)"), at: now)
  }
}
