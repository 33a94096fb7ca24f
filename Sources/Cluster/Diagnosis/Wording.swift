import EngineTypes
import SimBase
import SwarmModel

/// Returns a count with its noun, such as `1 task` or `3 tasks`.
func counted(_ count: Int, _ noun: String) -> String { "\(count) \(noun)\(count == 1 ? "" : "s")" }

extension [String] {
  /// The strings in order, each once.
  var distinct: [String] { Set(self).sorted() }

  /// Such as `a, b and c`. A long list is cut short.
  var listed: String {
    let named = count > 6 ? prefix(5) + ["\(count - 5) more"] : self
    guard let last = named.last, count > 1 else { return joined() }
    return named.dropLast().joined(separator: ", ") + " and " + last
  }

  /// The list with the verb that agrees with it.
  func listed(_ singular: String, _ plural: String) -> String { "\(listed) \(count == 1 ? singular : plural)" }

  package func overlaps(_ other: [String]) -> Bool { contains(where: other.contains) }
}

extension Duration {
  /// Such as `about a minute`.
  var inWords: String { humanText.lowercased() }
}

extension String {
  /// The text up to the first separator, or all of it.
  func prefix(before separator: Character) -> String { String(prefix { $0 != separator }) }

  /// The text after the first occurrence of a phrase; nil if it does not occur.
  func suffix(after phrase: String) -> String? { firstRange(of: phrase).map { String(self[$0.upperBound...]) } }

  /// The host of `host:port` or `[host]:port`.
  var withoutPort: String { String(self[..<(lastIndex(of: ":") ?? endIndex)].filter { !"[]".contains($0) }) }

  /// An image's name without its digest.
  var withoutDigest: String { prefix(before: "@") }

  func includes(anyOf phrases: [String]) -> Bool { phrases.contains(where: includes) }
}

extension Timestamp {
  static let distantPast: Timestamp = Timestamp(unixNanoseconds: 0)
}

extension JSON {
  var elements: [JSON] { array ?? [] }
  var timestamp: Timestamp? { string.flatMap { Timestamp(rfc3339: $0) } }
}
