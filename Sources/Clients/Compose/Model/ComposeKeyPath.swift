/// The path of a value in a Compose file. It can be matched against patterns such as `services.*.ports.[]`.
struct ComposeKeyPath: Sendable, CustomStringConvertible {
  private(set) var parts: [String]

  init(_ parts: [String] = []) { self.parts = parts }

  /// Returns the path with `part` appended; `[]` stands for any element of a list.
  func appending(_ part: String) -> ComposeKeyPath { ComposeKeyPath(parts + [part]) }

  /// Returns whether the path matches `pattern`, in which `*` matches any one component.
  func matches(_ pattern: String) -> Bool {
    let wanted = pattern.split(separator: ".")
    return wanted.count == parts.count && zip(wanted, parts).allSatisfy { $0 == "*" || $0 == $1 }
  }

  var description: String { parts.joined(separator: ".") }
}
