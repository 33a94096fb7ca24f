import SimBase
import YAML

/// How a text is written so that it reads back as that text.
///
/// Source: go-yaml v3 `encode.go` (`stringv`), `emitterc.go` (`yaml_emitter_analyze_scalar`).
extension YAMLWriter {
  /// A text on one line: bare if it can be, else in single quotes, else in double ones.
  static func quoted(_ text: String) -> String {
    guard case .text = YAMLScalar(plain: text), UInt64(text) == nil, !isOldTruth(text), !isSexagesimal(text),
      text.unicodeScalars.allSatisfy(isPrintable)
    else { return "\"" + text.unicodeScalars.map(escaped).joined() + "\"" }
    let spaced = text + " "
    let needsQuotes =
      " !&*{}[]|>@`%#'\",".contains(text.first ?? " ") || spaced.includes(": ") || text.includes(" #")
      || text.hasSuffix(" ") || ["- ", "? ", "---", "..."].contains { spaced.hasPrefix($0) }
    return needsQuotes ? "'" + text.replacing("'", with: "''") + "'" : text
  }

  /// Whether it has several lines that a block can hold: none ends in a blank.
  static func isBlock(_ text: String) -> Bool {
    text.contains("\n") && !(text + "\n").includes(" \n")
      && text.unicodeScalars.allSatisfy { isPrintable($0) || $0 == "\n" || $0 == "\t" }
  }

  static func block(_ text: String, after key: String, indent: Int) -> [String] {
    let margin = String(repeating: " ", count: indent)
    var body = text.pieces(separatedBy: "\n")
    let depth = text.hasPrefix(" ") || text.hasPrefix("\n") ? "2" : ""
    let ending = !text.hasSuffix("\n") ? "-" : text == "\n" || text.hasSuffix("\n\n") ? "+" : ""
    if body.last == "" { body.removeLast() }
    // Go's writer spends a first empty line on ending the key's.
    if body.first == "" { body.removeFirst() }
    return ["\(key) |\(depth)\(ending)"] + body.map { $0.isEmpty ? "" : margin + $0 }
  }

  private static func isOldTruth(_ text: String) -> Bool {
    ["y", "n", "yes", "no", "on", "off"].contains { [$0, $0.uppercased(), prettyWord($0)].contains(text) }
  }

  /// `22:22`, which YAML 1.1 takes for a number of base 60.
  private static func isSexagesimal(_ text: String) -> Bool {
    let bare = String(text.dropFirst(text.hasPrefix("-") || text.hasPrefix("+") ? 1 : 0))
    let (whole, fraction) = bare.cut(".") ?? (bare, "")
    let parts = whole.pieces(separatedBy: ":")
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

  private static func escaped(_ scalar: Unicode.Scalar) -> String {
    if let letter = escapes[scalar.value] { return "\\" + letter }
    if isPrintable(scalar) { return String(scalar) }
    let (letter, width) = scalar.value <= 0xFF ? ("x", 2) : scalar.value <= 0xFFFF ? ("u", 4) : ("U", 8)
    let digits = String(scalar.value, radix: 16, uppercase: true)
    return "\\\(letter)\(String(repeating: "0", count: width - digits.count))\(digits)"
  }
}
