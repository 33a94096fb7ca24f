import EngineTypes
import SimBase

/// What has changed and happened in a short while.
public struct Frame: Sendable {
  /// When the first of it happened, and the last.
  var since: Instant
  var at: Instant
  var rows: Scene.Rows
  var happenings: [TimelineEvent] = []
  /// How many requests came to their end, by the way that they took.
  var requests = Table<Route, Int>()

  /// What it takes to keep, roughly in rows; 0 where nothing has changed.
  var weight: Int { rows.reduce(happenings.count + requests.count) { $0 + $1.value.count } }

  /// Takes in the frame that follows.
  mutating func absorb(_ later: Frame) {
    at = later.at
    for (kind, changed) in later.rows { for (name, row) in changed { rows[kind, default: Table()][name] = row } }
    happenings += later.happenings
    for (route, count) in later.requests { requests[route, default: 0] += count }
  }

  /// As the feed sends it.
  public var json: JSON {
    let rows = rows.map { kind, rows in JSON.Field(kind.rawValue, .object(rows.map { JSON.Field($0.key, $0.value) })) }
    return [
      "since": .of(since), "at": .of(at), "rows": .object(rows), "happenings": .array(happenings.map(\.json)),
      "requests": .array(requests.map { $0.key.json(count: $0.value) }),
    ]
  }
}

extension [Frame] {
  /// The same history in no more than so many frames.
  public func joined(atMost limit: Int) -> [Frame] {
    let size = Swift.max(1, (count + limit - 1) / limit)
    return stride(from: 0, to: count, by: size).map { start in
      self[start...].prefix(size).dropFirst().reduce(into: self[start]) { $0.absorb($1) }
    }
  }
}
