import OSSupport
import SimBase

/// The lines of a lab file. Each keeps its line end, so that `lab bless` changes nothing but outputs.
public struct LabFileText: Sendable, Equatable {
  private static let maximumLineCount: Int = 1_000_000

  /// The lines without their ends.
  public private(set) var lines: [String] = []
  /// What follows each line; nothing after a last line without an end.
  private var ends: [String] = []

  /// Splits a text at LF or CRLF, or at CR if it has no LF.
  public init(_ text: String) {
    let separator: Unicode.Scalar = text.utf8.contains(0x0A) ? "\n" : "\r"
    var rest: Substring.UTF8View = text[...].utf8
    while !rest.isEmpty {
      let next: String.Index = rest.firstIndex(of: UInt8(ascii: separator)).map(rest.index(after:)) ?? rest.endIndex
      var line: Substring.UTF8View = rest[..<next]
      while line.last == 0x0A || line.last == 0x0D { line = line.dropLast() }
      lines.append(String(Substring(line)))
      ends.append(String(decoding: rest[line.endIndex..<next], as: UTF8.self))
      rest = rest[next...]
    }
  }

  /// Decodes a lab file that a user has named, unless it has too many lines.
  package init(bytes: [UInt8]) throws(LabFileError) {
    if bytes.hasMoreLines(than: Self.maximumLineCount) {
      throw LabFileError(
        line: Self.maximumLineCount + 1, "a lab file can have \(Self.maximumLineCount) lines: split it")
    }
    do { self.init(try String(fileContents: bytes)) } catch {
      throw LabFileError(line: error.line, TextEncodingError.message)
    }
  }

  /// The whole text, with LF as its line end.
  public var text: String { zip(lines, ends).map { $1.isEmpty ? $0 : $0 + "\n" }.joined() }

  package var textWithOriginalLineEnds: String { zip(lines, ends).map { $0 + $1 }.joined() }

  /// Replaces a range of lines, counted from 0, inside a code block. The new ones end as the line before them does.
  mutating func replaceLines(_ range: Range<Int>, with texts: [String]) {
    let end: String = ends[range.lowerBound - 1]
    lines.replaceSubrange(range, with: texts)
    ends.replaceSubrange(range, with: texts.map { _ in end })
  }
}
