import SimBase
import YAML

/// Quotes and escapes strings so that YAML reads them back unchanged.
///
/// Source: go-yaml v3 `encode.go` (`stringv`), `emitterc.go` (`yaml_emitter_analyze_scalar`).
extension YAMLWriter {
  /// Formats a string on one line: unquoted if possible, else in single quotes, else in double quotes.
  static func quoteIfNeeded(_ text: String) -> String {
    guard case .text = YAMLScalar(plain: text), UInt64(text) == nil, !isYAML11Boolean(text), !isBase60Number(text),
      text.unicodeScalars.allSatisfy(isPrintable)
    else { return "\"" + text.unicodeScalars.map(escapeUnicodeScalar).joined() + "\"" }
    let spaced = text + " "
    let needsQuotes =
      " !&*{}[]|>@`%#'\",".contains(text.first ?? " ") || spaced.includes(": ") || text.includes(" #")
      || text.hasSuffix(" ") || ["- ", "? ", "---", "..."].contains { spaced.hasPrefix($0) }
    return needsQuotes ? "'" + text.replacing("'", with: "''") + "'" : text
  }

  /// Returns whether a string can be a block scalar: it has several printable lines, none ending in a space.
  static func canBeBlockScalar(_ text: String) -> Bool {
    text.contains("\n") && !(text + "\n").includes(" \n")
      && text.unicodeScalars.allSatisfy { isPrintable($0) || $0 == "\n" || $0 == "\t" }
  }

  static func formatBlockScalar(_ text: String, after key: String, indent: Int) -> [String] {
    let margin = String(repeating: " ", count: indent)
    var body = text.splitKeepingEmpty(separatedBy: "\n")
    let depth = text.hasPrefix(" ") || text.hasPrefix("\n") ? "2" : ""
    let newlineEnding = text == "\n" || text.hasSuffix("\n\n") ? "+" : ""
    let ending = text.hasSuffix("\n") ? newlineEnding : "-"
    if body.last == "" { body.removeLast() }
    // go-yaml uses a leading empty line to end the key's line.
    if body.first == "" { body.removeFirst() }
    return ["\(key) |\(depth)\(ending)"] + body.map { $0.isEmpty ? "" : margin + $0 }
  }

  private static func isYAML11Boolean(_ text: String) -> Bool {
    ["y", "n", "yes", "no", "on", "off"].contains { [$0, $0.uppercased(), capitalizedWord($0)].contains(text) }
  }

  /// Returns whether YAML 1.1 would read `text` as a base-60 number, such as `22:22`.
  private static func isBase60Number(_ text: String) -> Bool {
    let bare = String(text.dropFirst(text.hasPrefix("-") || text.hasPrefix("+") ? 1 : 0))
    let (whole, fraction) = bare.splitOnce(".") ?? (bare, "")
    let parts = whole.splitKeepingEmpty(separatedBy: ":")
    return parts.count > 1 && whole.first?.isNumber == true
      && (parts.joined() + fraction).allSatisfy { "0123456789_".contains($0) }
      && parts.dropFirst().allSatisfy { $0.count <= 2 && UInt($0) ?? 60 < 60 }
  }

  private static func isPrintable(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.value {
    case 0xFEFF, 0x2028, 0x2029: false
    case 0x20...0x7E, 0xA0...0xFFFD: true
    default: false
    }
  }

  private static let escapes: [UInt32: String] = [
    0: "0", 7: "a", 8: "b", 9: "t", 10: "n", 11: "v", 12: "f", 13: "r", 0x1B: "e", 0x22: "\"", 0x5C: "\\", 0x85: "N",
    0x2028: "L", 0x2029: "P",
  ]

  private static func escapeUnicodeScalar(_ scalar: Unicode.Scalar) -> String {
    if let letter = escapes[scalar.value] { return "\\" + letter }
    if isPrintable(scalar) { return String(scalar) }
    let unicodeEscape = scalar.value <= 0xFFFF ? ("u", 4) : ("U", 8)
    let (letter, width) = scalar.value <= 0xFF ? ("x", 2) : unicodeEscape
    let digits = String(scalar.value, radix: 16, uppercase: true)
    return "\\\(letter)\(String(repeating: "0", count: width - digits.count))\(digits)"
  }
}
