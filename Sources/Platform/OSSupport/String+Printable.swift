import SimBase

extension String {
  /// The text made safe for a terminal: control characters other than tab and line feed, bidirectional overrides,
  /// and the two code points that XML forbids become `�`.
  public var printable: String {
    String(
      UnicodeScalarView(
        unicodeScalars.map { scalar in
          switch scalar.value {
          case 0..<9, 11..<0x20, 0x7f...0x9f, 0x202a...0x202e, 0x2066...0x2069, 0xfffe, 0xffff: "\u{fffd}"
          default: scalar
          }
        }))
  }

  /// The text single-quoted as one shell argument.
  package var shellQuoted: String { "'" + replacing("'", with: "'\\''") + "'" }

  /// The text as one shell argument, quoted only if necessary.
  package var shellWord: String {
    !isEmpty && allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_./=:,%".contains($0)) }
      ? self : shellQuoted
  }

  /// The text as a quoted CSV cell that a spreadsheet never evaluates as a formula.
  package var csvCell: String {
    let isFormula = unicodeScalars.first.map("=+-@\t\n".unicodeScalars.contains) ?? false
    return "\"" + (isFormula ? "'" : "") + printable.unicodeScalars.map { $0 == "\"" ? "\"\"" : String($0) }.joined()
      + "\""
  }
}
