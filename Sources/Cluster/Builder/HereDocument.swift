import SimBase

/// A here-document of an instruction: the lines from `RUN <<EOF` up to `EOF`.
///
/// The classic builder skips here-documents; BuildKit turns them into scripts and files.
///
/// Source: moby/buildkit `frontend/dockerfile/parser/parser.go` (`heredocsFromLine`, `heredocFromMatch`).
public struct HereDocument: Sendable, Hashable {
  /// The delimiter that ends the document.
  public let name: String
  /// The document's lines.
  private(set) var content = ""
  /// Whether the delimiter is quoted, which disables variable expansion.
  let isLiteral: Bool
  /// Whether leading tabs are stripped, as with `<<-EOF`.
  private let isIndented: Bool

  /// Parses a here-document marker such as `<<EOF`; nil for any other word.
  init?(marker word: String) {
    var rest = word.drop { $0.isASCII && $0.isNumber }
    guard rest.hasPrefix("<<") else { return nil }
    rest = rest.dropFirst(2)
    isIndented = rest.first == "-"
    if isIndented { rest = rest.dropFirst() }
    let name = rest.trimmed()
    guard !name.isEmpty, !name.contains("<"),
      let words = try? DockerfileWordExpander.expandToWords(
        name, variables: [:], escape: "\\", options: .init(keepsUnset: true)),
      words.count == 1
    else { return nil }
    self.name = words[0]
    isLiteral = name != words[0]
  }

  /// Appends the next line. Returns false if the line is the delimiter, which ends the document.
  mutating func appendLineUnlessDelimiter(_ line: String) -> Bool {
    let line = line.drop { isIndented && $0 == "\t" }
    if line != name { content += line + "\n" }
    return line != name
  }
}

extension TokenizedInstruction {
  /// The here-documents that this instruction starts with markers such as `<<EOF`, in order.
  var announcedDocuments: [HereDocument] {
    if name == "ONBUILD" { return (try? TokenizedInstruction(rest, escape: escape))?.announcedDocuments ?? [] }
    guard ["RUN", "COPY", "ADD"].contains(name), !isList, text.includes("<<") else { return [] }
    let behavior = DockerfileWordExpander.ExpansionOptions(keepsQuotes: true, keepsEscapes: true, keepsUnset: true)
    let words = (try? DockerfileWordExpander.expandToWords(text, variables: [:], escape: "\\", options: behavior)) ?? []
    return words.compactMap(HereDocument.init)
  }
}
