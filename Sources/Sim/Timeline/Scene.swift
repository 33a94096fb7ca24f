import EngineTypes
import SimBase

/// All that the dashboard shows of one instant: rows of JSON by kind and name. docs/FEED.md lists their fields.
struct Scene: Sendable {
  /// What a row is about.
  enum Kind: String, Sendable, Comparable {
    case nodes, members, services, tasks, networks, faults, obstacles, beliefs

    static func < (a: Kind, b: Kind) -> Bool { a.rawValue < b.rawValue }
  }

  /// Rows by kind and name. Among changes, null stands for one that is gone.
  typealias Rows = Table<Kind, Table<String, JSON>>

  private(set) var rows = Rows()
  private var changes = Rows()

  /// Puts a row in; nil takes it out.
  mutating func set(_ kind: Kind, _ name: String, _ row: JSON?) {
    if rows[kind]?[name] == row { return }
    rows[kind, default: Table()][name] = row
    changes[kind, default: Table()][name] = row ?? .null
  }

  /// Makes these the only rows of their kind.
  mutating func replace(_ kind: Kind, by new: Table<String, JSON>) {
    for name in rows[kind]?.keys ?? [] where !new.contains(name) { set(kind, name, nil) }
    for (name, row) in new { set(kind, name, row) }
  }

  /// What has changed since this was last asked.
  mutating func takeChanges() -> Rows {
    defer { changes = Rows() }
    return changes
  }
}

/// The values of rows, in few letters.
extension JSON {
  static func of(_ text: String?) -> JSON { text.map(JSON.string) ?? .null }
  static func of(_ texts: [String]) -> JSON { .array(texts.map(JSON.string)) }
  static func of(_ number: some BinaryInteger) -> JSON { .int(Int64(clamping: number)) }
  static func of(_ labels: Table<String, String>) -> JSON { .of(labels.map { "\($0.key)=\($0.value)" }) }
  /// An instant as the feed has it: milliseconds since the lab began, to the microsecond.
  public static func of(_ instant: Instant) -> JSON { .double(Double(instant.nanoseconds / 1_000) / 1_000) }
}
