import SimBase

/// The target of a Markdown link or picture.
struct LinkTarget {
  private let text: Substring

  init(_ target: String) {
    text = target.hasPrefix("<") && target.hasSuffix(">") ? target.dropFirst().dropLast() : target[...]
  }

  /// Returns a heading's anchor, formed as on GitHub: `Lose one!` is `lose-one`.
  static func anchor(ofHeading title: String) -> String {
    title.lowercased().filter { $0.isLetter || $0.isNumber || " -_".contains($0) }.replacing(" ", with: "-")
  }

  /// Whether the target names a scheme or a host.
  var isURL: Bool { text.hasPrefix("//") || text.prefix { !"/#?".contains($0) }.contains(":") }

  var isWebURL: Bool { ["http://", "https://"].contains(where: text.lowercased().hasPrefix) }

  /// The decoded part before any `?` or `#`.
  var path: String { PercentEncoding.decodeText(text.prefix { $0 != "#" && $0 != "?" }) }

  /// The decoded part after `#`; empty if there is none.
  var fragment: String { PercentEncoding.decodeText(text.drop { $0 != "#" }.dropFirst()) }
}
