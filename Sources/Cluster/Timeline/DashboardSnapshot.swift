import EngineTypes
import SimBase

/// The dashboard's state at one instant: JSON rows by kind and name. docs/reference/feed.md lists their fields.
struct DashboardSnapshot: Sendable {
  /// The kind of object that a row describes.
  enum Kind: String, Sendable, Comparable {
    case nodes, members, services, tasks, networks, faults, obstacles, beliefs

    static func < (a: Kind, b: Kind) -> Bool { a.rawValue < b.rawValue }
  }

  /// Rows by kind and name. In a set of changes, null marks a removed row.
  typealias Rows = SortedMap<Kind, SortedMap<String, JSON>>

  private(set) var rows = Rows()
  private var changes = Rows()

  /// Sets a row, or removes it if `row` is nil.
  mutating func set(_ kind: Kind, _ name: String, _ row: JSON?) {
    if rows[kind]?[name] == row { return }
    rows[kind, default: SortedMap()][name] = row
    changes[kind, default: SortedMap()][name] = row ?? .null
  }

  /// Replaces all rows of one kind.
  mutating func replace(_ kind: Kind, by new: SortedMap<String, JSON>) {
    for name in rows[kind]?.keys ?? [] where !new.contains(name) { set(kind, name, nil) }
    for (name, row) in new { set(kind, name, row) }
  }

  /// Returns the rows that have changed since the last call, and clears that record.
  mutating func takeChanges() -> Rows {
    defer { changes = Rows() }
    return changes
  }
}

/// Shorthand for converting row values to JSON.
extension JSON {
  static func of(_ text: String?) -> JSON { text.map(JSON.string) ?? .null }
  static func of(_ texts: [String]) -> JSON { .array(texts.map(JSON.string)) }
  static func of(_ number: some BinaryInteger) -> JSON { .int(Int64(clamping: number)) }
  static func of(_ labels: SortedMap<String, String>) -> JSON { .of(labels.map { "\($0.key)=\($0.value)" }) }
  /// Converts an instant to the feed's format: milliseconds since the lab started, with microsecond precision.
  public static func of(_ instant: Instant) -> JSON { .double(Double(instant.nanoseconds / 1_000) / 1_000) }
}
