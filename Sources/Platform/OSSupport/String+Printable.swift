import SimBase

extension String {
  /// The text with nothing in it that a terminal would obey: but for tabs and line feeds, control characters and the
  /// marks that turn the direction of writing become `�`.
  public var printable: String {
    String(
      UnicodeScalarView(
        unicodeScalars.map { scalar in
          switch scalar.value {
          case 0..<9, 11..<0x20, 0x7f...0x9f, 0x202a...0x202e, 0x2066...0x2069: "\u{fffd}"
          default: scalar
          }
        }))
  }

  /// The text as one word of a shell's, whatever is in it.
  package var shellQuoted: String { "'" + replacing("'", with: "'\\''") + "'" }

  /// The same, without quotes where it needs none.
  package var shellWord: String {
    !isEmpty && allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_./=:,%".contains($0)) }
      ? self : shellQuoted
  }

  /// As a cell that a spreadsheet takes for text, never for a formula.
  package var csvCell: String {
    let isFormula = unicodeScalars.first.map("=+-@\t\n".unicodeScalars.contains) ?? false
    return "\"" + (isFormula ? "'" : "") + printable.unicodeScalars.map { $0 == "\"" ? "\"\"" : String($0) }.joined()
      + "\""
  }
}
