import EngineTypes
import SimBase

/// The timers and messages of a few seconds. A segment begins with the state of all timers, so any other segment may be
/// dropped.
public struct ProtocolSegment: Sendable {
  /// The number of records that a history keeps, which is about 2 MB of JSON.
  public static let historyRecordLimit: Int = 20_000

  let since: Instant
  var at: Instant
  var timers: [ProtocolTimer] = []
  var messages: [ProtocolMessage] = []
  /// Whether a timeline event, such as a fault or an election, lies in this segment or close to it.
  var isNearTimelineEvent: Bool = false

  /// The segment's size in records, counting the segment itself as one.
  var recordCount: Int { 1 + timers.count + messages.count }

  /// The segment in the JSON format of the dashboard's feed.
  public var json: JSON {
    [
      "since": .of(since), "at": .of(at), "timers": .array(timers.map(\.json)),
      "messages": .array(messages.map(\.json)),
    ]
  }
}

extension [ProtocolSegment] {
  var recordCount: Int { reduce(0) { $0 + $1.recordCount } }

  /// Drops segments until at most `limit` records remain: first the oldest uneventful ones, and then the oldest of the
  /// others. The last segment always remains.
  mutating func thinOut(toRecordCount limit: Int) {
    var excess: Int = recordCount - limit
    guard excess > 0, let newest = popLast() else { return }
    for dropsEventful in [false, true] {
      self = filter { segment in
        guard excess > 0, dropsEventful || !segment.isNearTimelineEvent else { return true }
        excess -= segment.recordCount
        return false
      }
    }
    append(newest)
  }
}
