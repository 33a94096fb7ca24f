/// The spaces that come with a command that is copied from a web page or a document, and that a shell takes for letters.
enum PastedSpaces {
  /// The no-break spaces, the typographic ones, and the ideographic space of East Asian keyboards.
  private static func isVisible(_ scalar: Unicode.Scalar) -> Bool {
    !scalar.isASCII && scalar.properties.generalCategory == .spaceSeparator
  }

  private static func isZeroWidth(_ scalar: Unicode.Scalar) -> Bool { [0x200B, 0x2060, 0xFEFF].contains(scalar.value) }

  private static func isAmong(_ text: String) -> Bool {
    let isASCII: Bool = text.utf8.count == text.utf16.count
    return !isASCII && text.unicodeScalars.contains { isVisible($0) || isZeroWidth($0) }
  }

  /// Returns a line with ordinary spaces, unless it has the others only inside quotes, where the author means them.
  static func replaced(in line: String) -> String {
    guard isAmong(line) else { return line }
    if line.hasAny(of: "'\""), !isAmong(line.replacing(/'[^']*'|"(?:\\.|[^"\\])*"/, with: "")) { return line }
    let scalars: [Unicode.Scalar] = line.unicodeScalars.compactMap { isZeroWidth($0) ? nil : isVisible($0) ? " " : $0 }
    return String(String.UnicodeScalarView(scalars))
  }
}
