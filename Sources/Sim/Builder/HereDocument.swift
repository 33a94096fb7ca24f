import SimBase

/// Lines that belong to an instruction: `RUN <<EOF` and all up to `EOF`.
///
/// The classic builder reads over them; BuildKit makes scripts and files of them.
///
/// Source: moby/buildkit `frontend/dockerfile/parser/parser.go` (`heredocsFromLine`, `heredocFromMatch`).
public struct HereDocument: Sendable, Hashable {
  /// The word that ends it.
  public let name: String
  /// Its lines.
  private(set) var content = ""
  /// Whether its name stands in quotes, which keep variables from being expanded.
  let isLiteral: Bool
  /// Whether tabs before a line count for nothing: `<<-EOF`.
  private let isIndented: Bool

  /// The document that a word announces; nil if it is another word.
  init?(_ word: String) {
    var rest = word.drop { $0.isASCII && $0.isNumber }
    guard rest.hasPrefix("<<") else { return nil }
    rest = rest.dropFirst(2)
    isIndented = rest.first == "-"
    if isIndented { rest = rest.dropFirst() }
    let name = rest.trimmed()
    guard !name.isEmpty, !name.contains("<"),
      let words = try? WordExpansion.words(name, [:], escape: "\\", manner: .init(keepsUnset: true)), words.count == 1
    else { return nil }
    self.name = words[0]
    isLiteral = name != words[0]
  }

  /// Takes the next line; whether more will follow.
  mutating func take(_ line: String) -> Bool {
    let line = line.drop { isIndented && $0 == "\t" }
    if line != name { content += line + "\n" }
    return line != name
  }
}

extension InstructionWords {
  /// The documents that the instruction announces, in their order.
  var announcedDocuments: [HereDocument] {
    if name == "ONBUILD" { return (try? InstructionWords(rest, escape: escape))?.announcedDocuments ?? [] }
    guard ["RUN", "COPY", "ADD"].contains(name), !isList, text.includes("<<") else { return [] }
    let manner = WordExpansion.Manner(keepsQuotes: true, keepsEscapes: true, keepsUnset: true)
    let words = (try? WordExpansion.words(text, [:], escape: "\\", manner: manner)) ?? []
    return words.compactMap(HereDocument.init)
  }
}
