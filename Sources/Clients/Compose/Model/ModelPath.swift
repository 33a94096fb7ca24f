/// A place in a compose file, and patterns of places: `services.*.ports.[]`.
struct ModelPath: Sendable, CustomStringConvertible {
  private(set) var parts: [String]

  init(_ parts: [String] = []) { self.parts = parts }

  /// The place below this one; `[]` is any element of a list.
  func next(_ part: String) -> ModelPath { ModelPath(parts + [part]) }

  /// Whether a pattern is about this place; `*` stands for any part.
  func matches(_ pattern: String) -> Bool {
    let wanted = pattern.split(separator: ".")
    return wanted.count == parts.count && zip(wanted, parts).allSatisfy { $0 == "*" || $0 == $1 }
  }

  var description: String { parts.joined(separator: ".") }
}
